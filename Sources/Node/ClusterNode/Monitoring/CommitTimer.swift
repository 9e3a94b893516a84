import Base
import NodeReplicas

/// Measures the time from a proposal to its apply at the leader, for one batch of each group at a
/// time.
struct CommitTimer: Sendable {
    private(set) var durations = Histogram()
    private var batches = SortedMap<ReplicaGroupID, (last: LogIndex, since: Instant)>()

    /// The group's leader may have proposed a batch.
    mutating func begin(_ group: ReplicaGroupID, replicas: ReplicaSet, at now: Instant) {
        guard batches[group] == nil else { return }
        let last = replicas.lastIndex(of: group)
        if replicas.applied(of: group) < last { batches[group] = (last, now) }
    }

    /// The replica may have applied entries.
    mutating func end(_ group: ReplicaGroupID, replicas: ReplicaSet, at now: Instant) {
        guard let (last, since) = batches[group] else { return }
        if replicas.isLeader(of: group) {
            guard last <= replicas.applied(of: group) else { return }
            let nanoseconds = now.nanoseconds - since.nanoseconds
            durations.record(microseconds: UInt64(clamping: nanoseconds / 1_000))
        }
        batches.removeValue(forKey: group)
    }
}
