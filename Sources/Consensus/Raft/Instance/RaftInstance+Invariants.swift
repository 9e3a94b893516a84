import Base

// Rules that hold between any two calls of the instance. One call is a *step*.
//
// - Of the log indexes: dropped <= snapshot, dropped <= applied <= commit <= last, and durable
//   <= last. Dropped is the last entry that compaction has removed. Applied is below commit only
//   while more committed entries wait to be applied in the next batch.
// - No entry has a term above the current one.
// - A leader tracks the progress of each voter, a candidate counts votes, a follower does neither.
// - A leader voted for itself, and its log has the first entry of its term.
// - A follower's match index is below its next index, and both are within the leader's log.
// - Quorums are counted by the last configuration in the log, and the leader tracks each of its
//   replicas.
// - Leadership is transferred only to a voter of a committed configuration that is not joint.
// - A node that bootstraps a group has no data of it.
// - When a step ends, nothing is left to write, apply or send.
extension RaftInstance {
    /// Stops the process if one of the rules above is broken.
    public func checkInvariants() {
        checkLog()
        checkConfigurations()
        switch role {
        case .follower:
            invariant(leadership == nil, "a follower leads")
            invariant(ballot == nil, "a follower counts votes")
        case .preCandidate, .candidate:
            invariant(leadership == nil, "a candidate leads")
            invariant(ballot != nil, "a candidate counts no votes")
            invariant(leader == nil, "a candidate follows")
        case .leader:
            invariant(ballot == nil, "a leader counts votes")
            checkLeadership()
        }
        invariant(hardState == hardStateIssued, "\(hardState) is not written")
        invariant(log.unwrittenFrom == nil, "entries are not written")
        invariant(recentEntries == nil, "entries are kept between steps")
        invariant(
            barrier.hasWritesInFlight || barrier.heldCount == 0, "messages are held without a write"
        )
    }

    private func checkLog() {
        let dropped = log.base.index
        invariant(
            dropped <= snapshotPosition?.index ?? .zero,
            "dropped through \(dropped), snapshot \(snapshotPosition ?? .zero)")
        invariant(dropped <= appliedIndex, "dropped \(dropped), applied \(appliedIndex)")
        invariant(
            appliedIndex == commitIndex || appliesSince != nil && appliedIndex < commitIndex,
            "applied \(appliedIndex), commit \(commitIndex)")
        invariant(commitIndex <= lastIndex, "commit \(commitIndex), last \(lastIndex)")
        invariant(durableIndex <= lastIndex, "durable \(durableIndex), last \(lastIndex)")
        invariant(lastTerm <= term, "an entry of \(lastTerm) in \(term)")
        invariant(
            log.termRunsCount <= log.count, "\(log.termRunsCount) runs in \(log.count) entries")
    }

    private func checkConfigurations() {
        let place = configurations.inForce
        invariant(place.index <= lastIndex, "configuration at \(place.index), last \(lastIndex)")
        invariant(
            configurations.committed.index <= commitIndex,
            "configuration committed at \(configurations.committed.index), commit \(commitIndex)")
        invariant(
            electorate.members == place.configuration.members,
            "counted \(electorate.members), in force \(place.configuration)")
        invariant(bootstrap == nil || !hasGroupData, "bootstrap with data of the group")
    }

    private func checkTransfer(_ leadership: Leadership) {
        invariant(pendingTransferTarget == nil, "a leader still awaits an earlier transfer")
        guard let transfer = leadership.transfer else { return }
        invariant(transfer.target != identity.member, "a leader transfers to itself")
        invariant(
            configurations.isCommitted && configuration.isVoter(transfer.target),
            "\(transfer.target) is the target, but no voter of \(configuration)")
    }

    private func checkLeadership() {
        guard let leadership else {
            invariant(false, "a leader without leadership state")
            return
        }
        checkTransfer(leadership)
        invariant(
            leadership.followers.count == electorate.members.count,
            "\(leadership.followers.count) followers, \(electorate.members.count) replicas")
        invariant(leader == identity.node, "a leader follows")
        invariant(hardState.vote == identity.node, "a leader did not vote for itself")
        invariant(
            leadership.firstIndex <= lastIndex,
            "first \(leadership.firstIndex), last \(lastIndex)")
        invariant(!leadership.hasNewCommit, "followers do not know the commit index")
        invariant(leadership.uncommittedBytes >= 0, "\(leadership.uncommittedBytes) uncommitted")
        for follower in followers {
            invariant(
                follower.match < follower.next,
                "match \(follower.match), next \(follower.next)")
            invariant(
                follower.next <= lastIndex.next, "next \(follower.next), last \(lastIndex)")
        }
    }
}
