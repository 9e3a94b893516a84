import Base
import LogStorage
import Replication

/// Replicas that wait until their records in the write-ahead log are durable, in the order of the
/// log's batches.
struct DurabilityQueue: Sendable {
    private struct Wait: Sendable {
        /// Identifies the batch of the write-ahead log that has the awaited records.
        var token: StorageToken
        var group: ReplicaGroupID
        var awaited: AwaitedRecords
        var since: Instant
    }

    private var waiting: [Wait] = []
    /// The index of the first element of `waiting` that has not been taken.
    private var head = 0

    mutating func wait(
        _ group: ReplicaGroupID, _ awaited: AwaitedRecords, until token: StorageToken,
        at now: Instant
    ) {
        var since = now
        // Two writes of a group in one batch become durable together, and Raft needs to hear only
        // of the later one.
        if let last = waiting.last, waiting.count > head, last.token == token, last.group == group,
            case .write = last.awaited, case .write = awaited
        {
            since = last.since
            waiting.removeLast()
        }
        waiting.append(Wait(token: token, group: group, awaited: awaited, since: since))
    }

    /// When the oldest wait began; nil if none waits.
    var oldestWait: Instant? { head < waiting.count ? waiting[head].since : nil }

    /// The group's replica was removed.
    mutating func forget(_ group: ReplicaGroupID) {
        waiting.removeFirst(head)
        head = 0
        waiting.removeAll { $0.group == group }
    }

    /// Takes the next wait whose records the batches up to `token` have made durable.
    mutating func take(
        through token: StorageToken
    ) -> (group: ReplicaGroupID, awaited: AwaitedRecords)? {
        guard head < waiting.count, waiting[head].token <= token else { return nil }
        let taken = (waiting[head].group, waiting[head].awaited)
        head += 1
        // Compact here, because under steady load the queue never becomes empty.
        if head * 2 >= waiting.count {
            waiting.removeFirst(head)
            head = 0
        }
        return taken
    }
}
