import Base

/// Measures how long it takes from the proposal of a batch of commands until the leader has applied
/// it. In each group, one batch at a time is measured.
public struct CommitTimer: Sendable {
    private(set) var durations = Histogram()
    @usableFromInline private(set) var batches = SortedMap<
        ReplicaGroupID, (last: LogIndex, since: Instant)
    >()

    @inlinable public func isTiming(_ group: ReplicaGroupID) -> Bool { batches[group] != nil }

    /// The group's leader has proposed a batch that ends at `last`.
    public mutating func begin(_ group: ReplicaGroupID, through last: LogIndex, at now: Instant) {
        batches[group] = (last, now)
    }

    /// Records the batch's duration if the leader has applied the whole batch by now.
    ///
    /// - Parameter applied: what the leader has applied. Nil if the replica no longer leads, which
    ///   discards the measurement.
    public mutating func end(_ group: ReplicaGroupID, applied: LogIndex?, at now: Instant) {
        guard let (last, since) = batches[group] else { return }
        if let applied {
            guard last <= applied else { return }
            let nanoseconds = now.nanoseconds - since.nanoseconds
            durations.record(microseconds: UInt64(clamping: nanoseconds / 1_000))
        }
        batches.removeValue(forKey: group)
    }
}
