import Base
import Raft
import Settings

/// A split ends a group, and creates two successors from its state, each with half of its
/// partitions. A `GroupShare` names a group and its partitions.
///
/// The end is logged as a change of the rules, so every later snapshot has it too. From that index
/// on, the state and the rules no longer change. So each replica makes the same successors, however
/// late it does so. Raft keeps running, because a follower may not know yet that the end is
/// committed.
extension ReplicaInstance {
    /// Nil while the group serves.
    public var end: GroupEnd? { loggedRules?.end }

    /// The result of each request after the end; nil before.
    var resultAfterEnd: RequestResult? { end.map { .ended(successors: $0.successors) } }

    /// Proposes the end, unless a history flush or a change of voters is under way: the end must
    /// name the voters that are in force. The node asks again until the end is applied.
    mutating func proposeEnd(
        of parent: GroupShare, for successors: [GroupShare], clock: GroupClock, at now: Instant,
        into directives: inout [ReplicaDirective]
    ) {
        guard isLeader, hasAppliedOwnTerm, applied >= flushes.barrier, var next = loggedRules,
            next.end == nil, next.has(.splits), !raft.configuration.isJoint,
            raft.configurationIndex <= raft.commitIndex
        else { return }
        // A leader that has yet to log the beginning of a new timeline does that first.
        guard !awaitsTimeline else {
            return proposeTimeline(clock: clock, at: now, into: &directives)
        }
        let index = raft.lastIndex.next
        next.end = GroupEnd(
            of: parent, successors: successors,
            voters: raft.configuration.voters.map { .init(node: $0.node, replica: $0.replica) },
            index: index, term: term)
        guard propose(RulesEntry(next), at: now) else { return }
        // The leader proposes no command until it has applied the end, as after proposing a flush.
        (flushes.barrier, flushes.proposedEnd) = (index, index)
        translate(at: now, into: &directives)
    }

    /// Answers all waiting commands with `ended`. Returns false, and does nothing, if the group has
    /// not ended.
    @discardableResult
    mutating func refuseCommandsIfEnded(into directives: inout [ReplicaDirective]) -> Bool {
        guard let result = resultAfterEnd else { return false }
        for request in held.takeAll().map(\.request) + queuedCommands {
            directives.append(.reply(request.requester, result))
        }
        queuedCommands = []
        return true
    }

    /// Reports the end once, and has a voter make its successors. It waits until all history files
    /// are written, because the successors' snapshots leave out the entries of those files.
    mutating func reportEndIfDue(into directives: inout [ReplicaDirective]) {
        // The successors get these rules without the end, and with their list of ancestors.
        guard !hasReportedEnd, loggedRules?.end?.index != nil, flushes.unwritten.isEmpty,
            var rules = loggedRules, let end = rules.end.take()
        else { return }
        hasReportedEnd = true
        refuseCommandsIfEnded(into: &directives)
        directives.append(.ended(end))
        let voters = end.voters.map { RaftMember(node: $0.node, replica: $0.replica) }
        guard voters.contains(raft.identity.member) else { return }
        let ancestors =
            (rules.descent?.ancestors ?? [])
            + [Ancestor(end.parent, lastIndex: end.index, lastFlush: machine.lastFlush)]
        var index = end.index
        if isPlanted(.successorCountsAnew) { index = LogIndex(1) }
        for successor in end.successors {
            rules.descent = Descent(of: successor, from: ancestors)
            let making = SuccessorMaking(
                parent: machine, share: successor,
                position: SnapshotPosition(index: index, term: end.term),
                configuration: RaftConfiguration(voters: voters), time: logTime, rules: rules)
            directives.append(.makeSuccessor(successor.group, making))
        }
    }
}
