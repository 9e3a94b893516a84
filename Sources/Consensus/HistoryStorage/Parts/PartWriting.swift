package import Base
package import LogStorage

/// Writes the attachment parts of a flush in steps. Written at once, they would delay the syncs of
/// the write-ahead log, so there are pauses (rests) between the steps.
///
/// But if flushes queue up, the group stops taking messages. So there are pauses only for half of
/// the interval between the previous flush and this one. Any remaining parts then go in one step.
package struct PartWriting: Sendable {
    private static let stepBytes = 256 << 10
    /// The pauses end at the latest this long after the writing began, because a split of the group
    /// may be waiting for the flush.
    private static let restingMaximum: Duration = .milliseconds(400)

    private var parts: ArraySlice<(part: AttachmentPart, bytes: Bytes)>
    private let restsUntil: Instant
    private var stepBegan: Instant

    package init(
        _ parts: [(part: AttachmentPart, bytes: Bytes)], previousFlush: Instant?, at now: Instant
    ) {
        self.parts = parts[...]
        let half = previousFlush.map { (now - $0) / 2 } ?? Self.restingMaximum
        restsUntil = now + min(half, Self.restingMaximum)
        stepBegan = now
    }

    package var isAtEnd: Bool { parts.isEmpty }

    package mutating func nextStep(at now: Instant) -> [StorageDirective] {
        stepBegan = now
        var step: [StorageDirective] = []
        var bytes = 0
        while bytes < Self.stepBytes || now >= restsUntil, let next = parts.popFirst() {
            step += next.part.write(next.bytes)
            bytes += next.bytes.count
        }
        return step
    }

    /// When the pause after the step that was just written ends; nil for no pause. It lasts three
    /// times as long as the step took.
    package func endOfRest(at now: Instant) -> Instant? {
        let end = min(now + (now - stepBegan) * 3, restsUntil)
        return end > now ? end : nil
    }
}
