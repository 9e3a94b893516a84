import Base

/// Queries that wait for a linearizable read: first for a quorum to confirm that this node leads,
/// then for the state machine to apply the index that was committed by then.
struct PendingReads: Sendable {
    /// The queries that wait for the quorum. Those of one iteration of the event loop form a batch,
    /// which shares one confirmation.
    private var batches: SortedMap<RequestID, [QueuedRequest]> = SortedMap()
    /// The confirmed batches, each with the log index that must be applied before it is answered.
    private var confirmed: [(index: LogIndex, queries: [QueuedRequest])] = []
    private var lastBatch: UInt64 = 0

    var hasUnconfirmed: Bool { !batches.isEmpty }
    var hasConfirmed: Bool { !confirmed.isEmpty }

    mutating func add(_ queries: [QueuedRequest]) -> RequestID {
        lastBatch += 1
        let batch = RequestID(lastBatch)
        batches[batch] = queries
        return batch
    }

    mutating func confirm(_ ids: [RequestID], at index: LogIndex) {
        for batch in ids {
            guard let queries = batches.removeValue(forKey: batch) else { continue }
            confirmed.append((index, queries))
        }
    }

    mutating func refuse(_ ids: [RequestID]) -> [QueuedRequest] {
        ids.flatMap { batches.removeValue(forKey: $0) ?? [] }
    }

    /// Removes all queries, confirmed or not.
    mutating func takeAll() -> [QueuedRequest] {
        defer {
            batches = SortedMap()
            confirmed = []
        }
        return batches.values.flatMap { $0 } + confirmed.flatMap(\.queries)
    }

    /// The confirmed queries that a state which has applied `index` may answer.
    mutating func takeAnswerable(at index: LogIndex) -> [QueuedRequest] {
        guard confirmed.contains(where: { $0.index <= index }) else { return [] }
        // The usual case needs no new array.
        if confirmed.count == 1 { return confirmed.removeLast().queries }
        let ready = confirmed.filter { $0.index <= index }.flatMap(\.queries)
        confirmed.removeAll { $0.index <= index }
        return ready
    }
}

/// A command or query, and its requester.
struct QueuedRequest: Sendable {
    var requester: Requester
    var payload: Bytes
    /// False if the requester wants a reply only when its command fails.
    var needsReply = true
}
