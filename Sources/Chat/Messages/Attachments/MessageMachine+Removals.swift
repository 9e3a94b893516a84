internal import Base

/// Decides when the files of deleted attachments leave the disks.
///
/// A flush orders the removal of files, and they go only when a snapshot on disk includes that
/// flush. So even a small removal costs a whole snapshot. After such a flush the group therefore
/// pauses its removals for a time that grows with its state, and for a second at least. A purge
/// ends the pause, and so does the erasure of a user with attachments. The pause depends only on
/// the log, so all replicas remove the same files at the same flush. In a quiet group, the leader
/// proposes `ExpiryCommand.tick`, which moves log time past the pause.
extension MessageMachine {
    /// The pause lasts one second, plus the snapshot's size divided by this rate.
    private static let snapshotBytesPerSecond = 64 << 10
    private static let pauseSecondsMaximum = 3_600
    /// The assumed size of a chat in a snapshot. The real size cannot be used, because it differs
    /// between replicas while they write their flushes.
    private static let rowBytesEstimate = 128

    func isRemovalDue(at time: WallTime) -> Bool {
        !attachments.removed.isEmpty && chats.erasures.removalPause?.contains(time) != true
    }

    /// Returns the attachment parts whose files this flush removes, and begins the next pause. Call
    /// it for each flush.
    mutating func takeRemovedPartsIfDue() -> [AttachmentPart] {
        let now = applied.time
        guard isRemovalDue(at: now) else { return [] }
        // `appendix` is the part of a snapshot that describes the attachments.
        let bytes = appendix.bytesEstimate + Self.rowBytesEstimate * chatsCount
        let seconds = min(1 + bytes / Self.snapshotBytesPerSecond, Self.pauseSecondsMaximum)
        let end = now.advanced(bySeconds: seconds)
        chats.erasures.removalPause = rules.has(.removalPauses) && now < end ? now..<end : nil
        return attachments.takeRemoved()
    }
}
