public import Base

/// Clients with bytes to read for whom a turn had no time. The one that has used least is next.
///
/// This is start-time fair queueing (Goyal, Vin and Cheng, 1996). Each client has a tag, which
/// grows by the time that it uses while others wait.
public struct FairQueue {
    /// How far a quiet client may fall behind the busy ones, and so come before all of them.
    private static let creditNanoseconds: Int64 = 5_000_000

    private var waiting = DeadlineQueue<ConnectionID>()
    /// The highest tag that was served. A new client begins with it, so it has no credit.
    public private(set) var present: Int64 = 0

    public init() {}

    public var isEmpty: Bool { waiting.isEmpty }

    public mutating func add(_ client: ConnectionID, tag: inout Int64) {
        tag = max(tag, present - Self.creditNanoseconds)
        waiting.set(client, atNanoseconds: tag)
    }

    public mutating func next() -> ConnectionID? {
        present = max(present, waiting.earliestNanoseconds ?? present)
        return waiting.popDue(atNanoseconds: .max)
    }
}
