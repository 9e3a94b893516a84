import Base

/// The connections and suspended sessions that have been ended, and wait for their turn to be
/// closed.
///
/// One event can end all sessions of a node, and closing thousands in one step would stall it. So
/// they are closed in batches. Until then, nothing is written to them, their requests are not
/// started, and their sessions can be neither suspended nor resumed. So a node may acknowledge a
/// new token epoch before it has closed the last socket with an old token.
struct PendingCloses: Sendable {
    enum Reason: Sendable { case restart, tokenRevoked }

    static let batchMaximum = 64
    static let batchInterval: Duration = .milliseconds(1)

    private var reasons = HashTable<ConnectionID, Reason>()
    /// In the order of closing. Some may have been closed out of turn.
    private var queue: ArraySlice<ConnectionID> = []
    /// When the next batch is due; nil if none is planned.
    private(set) var nextDeadline: Instant?

    @inline(__always) func contains(_ connection: ConnectionID) -> Bool {
        reasons.contains(connection)
    }

    /// A connection that waits already keeps its first reason.
    mutating func add(_ connection: ConnectionID, for reason: Reason) {
        guard !contains(connection) else { return }
        reasons[connection] = reason
        queue.append(connection)
    }

    mutating func remove(_ connection: ConnectionID) -> Reason? {
        guard let reason = reasons[connection] else { return nil }
        reasons[connection] = nil
        return reason
    }

    /// The connections to close now. The caller must `remove` each.
    mutating func takeBatch(at now: Instant) -> [ConnectionID] {
        guard !queue.isEmpty, (nextDeadline ?? now) <= now else { return [] }
        let batch = Array(queue.prefix(Self.batchMaximum))
        queue.removeFirst(batch.count)
        // An empty slice would keep the memory of the whole queue.
        if queue.isEmpty { queue = [] }
        nextDeadline = queue.isEmpty ? nil : now + Self.batchInterval
        return batch
    }
}
