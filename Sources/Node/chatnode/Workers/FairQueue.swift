public import Base

/// The clients with bytes to read for which the event loop has had no time yet. The one that has
/// used the least time is next.
///
/// Each client has a tag, its virtual time, which grows by the time that it uses while others wait.
/// The queue's own clock follows WF²Q+ (Bennett and Zhang, 1997), so it moves even if new clients
/// keep coming.
public struct FairQueue {
    /// How much unused time a quiet client may save up, so that it comes before all busy ones. A
    /// client is quiet if its last read was short.
    private static let creditNanoseconds: Int64 = 5_000_000

    /// The clients, ordered by their tags in place of deadlines.
    private var waiting = DeadlineQueue<ConnectionID>()
    /// The queue's own clock: the tag of a client that has used exactly its share.
    private var present: Int64 = 0

    public init() {}

    public var isEmpty: Bool { waiting.isEmpty }
    var count: Int { waiting.count }

    public mutating func add(_ client: ConnectionID, tag: inout Int64, isQuiet: Bool = true) {
        tag = max(tag, isQuiet ? present - Self.creditNanoseconds : present)
        waiting.set(client, atNanoseconds: tag)
    }

    public mutating func next() -> ConnectionID? {
        present = max(present, waiting.earliestNanoseconds ?? present)
        return waiting.popDue(atNanoseconds: .max)
    }

    public mutating func remove(_ client: ConnectionID) { waiting.cancel(client) }

    /// Adds the time that a client has just used to its tag. The queue's clock advances by an equal
    /// share of that time among this client and the waiting ones.
    public mutating func charge(_ cost: Duration, to tag: inout Int64) {
        tag += cost.nanoseconds
        present += cost.nanoseconds / Int64(count + 1)
    }
}
