import Base

/// Measures the time from a proposal to its apply at the leader, for one batch of each group at a
/// time.
struct CommitTimer: Sendable {
    private(set) var durations = Histogram()
    private var batches = SortedMap<ReplicaGroupID, (last: LogIndex, since: Instant)>()

    func isTiming(_ group: ReplicaGroupID) -> Bool { batches[group] != nil }

    /// The group's leader has proposed a batch that ends at `last`.
    mutating func begin(_ group: ReplicaGroupID, through last: LogIndex, at now: Instant) {
        batches[group] = (last, now)
    }

    /// - Parameter applied: what the leader has applied; nil if the replica no longer leads.
    mutating func end(_ group: ReplicaGroupID, applied: LogIndex?, at now: Instant) {
        guard let (last, since) = batches[group] else { return }
        if let applied {
            guard last <= applied else { return }
            let nanoseconds = now.nanoseconds - since.nanoseconds
            durations.record(microseconds: UInt64(clamping: nanoseconds / 1_000))
        }
        batches.removeValue(forKey: group)
    }
}
