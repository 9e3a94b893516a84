import Base

/// Spaces out the attachment parts of uploads, so that they do not slow down messages.
///
/// Parts and messages share the Raft logs and the links between nodes, so a message waits for each
/// part ahead of it. The **cost** of a part is how much longer it takes to commit than the fastest
/// recent message. That excludes the network's latency, and grows when parts queue up. The pause
/// between parts follows their cost: while parts of 448 KiB cost 2 ms each, one is sent about every
/// 32 ms. Without a message in the last second, there is no pause.
package struct UploadPace<Part: Sendable>: Sendable {
    /// Smaller parts cost little more than a message, so they are sent at once.
    package static var bytesMinimum: Int { 64 << 10 }
    /// The pause between two parts, as a multiple of a part's cost. It leaves room for the parts
    /// that other nodes send to the same replicas.
    private static var costsPerPart: Int { 16 }
    /// Limits the pause, so that a node's uploads get at least 4 MB/s however slow a part was.
    private static var nanosecondsPerByteMaximum: Int { 250 }
    /// No part waits longer, so each upload makes progress even if there are very many.
    private static var waitMaximum: Duration { .seconds(1) }
    /// How long a message counts as recent.
    private static var memoryNanoseconds: Int64 { 1_000_000_000 }

    /// The parts that wait, oldest first. Each request has at most one here.
    private var waiting: [(part: Part, bytes: Int, since: Instant)] = []
    /// The latency of the fastest recent message, and when it was measured.
    private var fastest: (nanoseconds: Int64, at: Instant)?
    /// Parts are spaced out until this time, one second after the last message.
    private var pacedUntil = Instant(nanoseconds: 0)
    /// When the next part may be sent.
    private var freeAt = Instant(nanoseconds: 0)
    /// The pause after a part, for each of its bytes. It is a moving average.
    private var nanosecondsPerByte = Self.nanosecondsPerByteMaximum

    package init() {}

    package var nextDeadline: Instant? {
        waiting.first.map { min(freeAt, $0.since + Self.waitMaximum) }
    }

    /// Records that a message which was sent at `since` is committed.
    package mutating func messageAccepted(since: Instant, at now: Instant) {
        pacedUntil = Instant(nanoseconds: now.nanoseconds + Self.memoryNanoseconds)
        let latency = now.nanoseconds - since.nanoseconds
        if let fastest, fastest.nanoseconds < latency,
            now.nanoseconds - fastest.at.nanoseconds < Self.memoryNanoseconds
        {
            return
        }
        fastest = (latency, now)
    }

    /// Records that a part which was sent at `since` is committed.
    package mutating func partStored(bytes: Int, since: Instant, at now: Instant) {
        guard let fastest else { return }
        let cost = Int(max(0, now.nanoseconds - since.nanoseconds - fastest.nanoseconds))
        let wanted = min(cost * Self.costsPerPart / bytes, Self.nanosecondsPerByteMaximum)
        nanosecondsPerByte = (3 * nanosecondsPerByte + wanted) / 4
    }

    package mutating func add(_ part: Part, bytes: Int, at now: Instant) {
        waiting.append((part, bytes, now))
    }

    package mutating func takeDue(at now: Instant) -> Part? {
        guard let due = nextDeadline, due <= now else { return nil }
        let next = waiting.removeFirst()
        freeAt = now < pacedUntil ? now + .nanoseconds(next.bytes * nanosecondsPerByte) : now
        return next.part
    }
}
