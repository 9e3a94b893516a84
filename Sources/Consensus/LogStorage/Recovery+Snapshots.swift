public import Base

extension Recovery {
    /// Replaces this node's replica of `group` by a new, empty one that keeps only the term. This
    /// is needed if the snapshot's file is damaged or missing, because the entries after a snapshot
    /// are useless without it. No other group is affected.
    ///
    /// Call this at the node's start, before anything is appended to the write-ahead log.
    ///
    /// - Parameters:
    ///   - file: the snapshot's file, which the report of the damage names.
    ///   - random: for the new replica's id.
    /// - Returns: the new replica, which also replaces the old one in `groups`.
    @discardableResult
    public mutating func startOver(
        _ group: ReplicaGroupID, without file: FileName, because what: String,
        random: inout SeededRandom
    ) -> RecoveredGroup {
        let term = max(groups[group]?.term ?? .zero, groups[group]?.snapshot?.term ?? .zero)
        // The replica id 0 means none.
        let fresh = RecoveredGroup(replica: ReplicaID(max(1, random.next())), term: term)
        log.append(.replicaCreated(group, fresh.replica))
        log.append(.hardState(group, term: term, vote: nil))
        groups[group] = fresh
        var lost = LogDamage(file, offset: 0, what)
        lost.affected = [group]
        damage.append(lost)
        return fresh
    }
}
