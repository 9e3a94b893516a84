internal import Base

/// When the files of ended attachments leave the disks.
///
/// That takes a seal and a whole snapshot, however small the files are. So after such a seal the
/// group pauses its removals for a time that grows with its state, and for a second at least. A
/// purge ends the pause, and so does the erasure of a user with files. The pause follows from the
/// log alone, so all replicas remove the same files with the same seal. In a quiet group, the
/// leader sends a tick to move log time past the pause.
extension MessageMachine {
    private static let snapshotBytesPerSecond = 64 << 10
    private static let pauseSecondsMaximum = 3_600
    /// An estimate, because the real size differs between replicas while they write their seals.
    private static let rowBytesEstimate = 128

    func isRemovalDue(at time: WallTime) -> Bool {
        !attachments.removed.isEmpty && chats.erasures.removalPause?.contains(time) != true
    }

    /// Call it for each seal.
    mutating func takeRemovedPartsIfDue() -> [AttachmentPart] {
        let now = applied.time
        guard isRemovalDue(at: now) else { return [] }
        let bytes = appendix.bytesEstimate + Self.rowBytesEstimate * chatsCount
        let seconds = min(1 + bytes / Self.snapshotBytesPerSecond, Self.pauseSecondsMaximum)
        let end = now.advanced(bySeconds: seconds)
        chats.erasures.removalPause = rules.has(.removalPauses) && now < end ? now..<end : nil
        return attachments.takeRemoved()
    }
}
