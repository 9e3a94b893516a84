import Base

/// Spaces out the parts of uploads while clients send messages.
///
/// Parts and messages share the logs and the links, so a message waits for each part before it. The
/// **cost** of a part is how much longer it takes than the fastest recent message. That leaves out
/// the distance between the nodes, and grows when parts queue up.
package struct UploadPace<Part: Sendable>: Sendable {
    /// Smaller parts cost little more than a message, and need no pace.
    package static var bytesMinimum: Int { 64 << 10 }
    /// The distance between two parts in costs. Each replica also takes the parts of other nodes.
    private static var costsPerPart: Int { 16 }
    /// Leaves the uploads of a node 4 MB/s, however slow a part was.
    private static var nanosecondsPerByteMaximum: Int { 250 }
    /// Keeps each of very many uploads going.
    private static var waitMaximum: Duration { .seconds(1) }
    /// How long a message counts as recent.
    private static var memoryNanoseconds: Int64 { 1_000_000_000 }

    /// At most one for each request, oldest first.
    private var waiting: [(part: Part, bytes: Int, since: Instant)] = []
    private var fastest: (nanoseconds: Int64, at: Instant)?
    private var pacedUntil = Instant(nanoseconds: 0)
    private var freeAt = Instant(nanoseconds: 0)
    private var nanosecondsPerByte = Self.nanosecondsPerByteMaximum

    package init() {}

    package var nextDeadline: Instant? {
        waiting.first.map { min(freeAt, $0.since + Self.waitMaximum) }
    }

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
