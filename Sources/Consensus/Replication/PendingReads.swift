import Base
import Raft

/// Queries that wait for a linearizable read: first for a quorum to confirm that this node leads,
/// then for the state machine to apply the index that was committed by then.
struct PendingReads: Sendable {
    /// The queries that wait for the quorum. Those of one iteration of the event loop form a batch,
    /// which shares one confirmation.
    private var batches: SortedMap<RequestID, [QueuedRequest]> = SortedMap()
    /// The confirmed batches, each with the log index that must be applied before it is answered.
    private var confirmed: [(index: LogIndex, queries: [QueuedRequest])] = []
    private var lastBatch: UInt64 = 0
    /// For each node, the newest batch in which one of its queries needed a round.
    private var newestBatches: SortedMap<NodeID, RequestID> = SortedMap()
    /// No batch is answered before this index is applied. A query that has joined a batch after its
    /// round began may need a later index than the round gives.
    private var indexMinimum: LogIndex = .zero

    var hasUnconfirmed: Bool { !batches.isEmpty }
    var hasConfirmed: Bool { !confirmed.isEmpty }
    private var openBatch: RequestID { RequestID(lastBatch + 1) }

    /// Adds a query that needs a round of heartbeats. Call `closeBatch` after the last one.
    mutating func add(_ query: QueuedRequest) {
        let batch: RequestID = openBatch
        batches[batch, default: []].append(query)
        newestBatches[query.requester.node] = batch
    }

    /// Adds a query that has brought its own confirmation.
    ///
    /// It must not overtake an earlier query of its node that waits for a round. So it joins that
    /// query's batch. If it began a round of its own, the node's next query would have to wait for
    /// that one, and a busy node would never get back to reads without rounds.
    mutating func add(_ query: QueuedRequest, confirmedAt index: LogIndex) {
        if let newest = newestBatches[query.requester.node],
            let batch = batches.keys.last(where: { $0 <= newest })
        {
            batches[batch, default: []].append(query)
            indexMinimum = index
        } else if confirmed.last?.index == index {
            confirmed[confirmed.count - 1].queries.append(query)
        } else {
            confirmed.append((index, [query]))
        }
    }

    /// Returns the id under which the added queries wait for the quorum; nil if there are none.
    mutating func closeBatch() -> RequestID? {
        let batch: RequestID = openBatch
        guard batches.keys.last == batch else { return nil }
        lastBatch += 1
        return batch
    }

    mutating func confirm(_ ids: [RequestID], at index: LogIndex) {
        for batch in ids {
            guard let queries = batches.removeValue(forKey: batch) else { continue }
            confirmed.append((max(index, indexMinimum), queries))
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
    /// Set only for a query: see `RoutedRequest.confirmation`.
    var confirmation: LeaderConfirmation?
}
