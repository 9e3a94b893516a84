package import Base
package import LogStorage

/// Writes the parts of a seal in steps, with rests in which the log has the disk to itself.
///
/// Seals that queue up would stop the group's messages. So the rests end after half of the time
/// that lay between this seal and the previous one.
package struct PartWriting: Sendable {
    private static let stepBytes = 256 << 10
    /// A split waits for the seal, so the rests never go on for longer.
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

    /// The step is written. A rest is three times as long; nil if there is none.
    package func endOfRest(at now: Instant) -> Instant? {
        let end = min(now + (now - stepBegan) * 3, restsUntil)
        return end > now ? end : nil
    }
}
