import Base
import Controller
import Peering
import Placement
import Raft
import Replication

/// Moves a group's voters towards its assignment, the wanted voters in `/rookery/groups/<id>`.
///
/// Only the group's leader does this. It also records the actual voters in the tree once they are
/// committed. The methods get what this node knows about the group as `GroupFacts`.
///
/// A replica that hears from no leader asks all nodes who leads the group, and reports itself to
/// that node, which keeps or removes it (`place`). So a node whose replicas were moved while it was
/// away gives them up, even if it knows none of the present voters. If a leader adds a replica in
/// the moment in which another has it removed, the node creates a new one as soon as the leader
/// writes to it.
///
/// A replica whose log or snapshot is damaged or missing returns under another id, and so does
/// every replica on a wiped disk: the node reports the new id when the leader writes to the old
/// one, becomes a learner and is promoted in the old one's place without an operator.
package struct VoterReconciler: Sendable {
    /// The targets of moves that this leader has seen: nodes that the assignment has wanted as new
    /// voters. A target first becomes a learner. If its move is cancelled, it must not stay one.
    /// Learners that an operator has added do stay.
    private struct Newcomers {
        let term: Term
        /// Whether this leader has begun a write to the tree, and whether its own replica of the
        /// tree has applied one.
        var (hasBegunWrite, hasWritten): (Bool, Bool) = (false, false)
        var nodes: Set<NodeID> = []
        /// What `droppedTargets` returned at the last check.
        private var dropped: [NodeID] = []

        init(in term: Term) { self.term = term }

        /// Adds the dropped targets, which an earlier leader may have made learners.
        /// Each is added only once in a term, so that it stays if an operator then adds it as a
        /// learner.
        mutating func record(dropped: [NodeID]) {
            nodes.formUnion(dropped.filter { !self.dropped.contains($0) })
            self.dropped = dropped
        }
    }

    private var newcomers: SortedMap<ReplicaGroupID, Newcomers> = SortedMap()

    /// Writes down the voters of a new group at once. Until the tree has them, a node that has lost
    /// its disk cannot know that the group exists, and would create it again.
    static func writeFirstVoters(of group: GroupFacts) -> [GroupDirective] {
        guard group.isLeader, group.writtenVoters == nil, !group.isCoordinationGroup,
            let raft = group.raft, !raft.configuration.isJoint,
            raft.configurationIndex <= raft.commitIndex
        else { return [] }
        return [write(raft.configuration.voterNodes, of: group.id)]
    }

    private static func write(_ voters: [NodeID], of group: ReplicaGroupID) -> GroupDirective {
        .writeVoters(group, NodeList(voters).encoded(), to: ClusterTables.voters(of: group))
    }

    /// Writes down the committed voters, and takes the next step towards the assigned ones.
    mutating func check(_ group: GroupFacts) -> [GroupDirective] {
        guard group.isLeader, let raft = group.raft, !raft.configuration.isJoint,
            raft.configurationIndex <= raft.commitIndex
        else { return [] }
        let voters = raft.configuration.voterNodes
        let isReported = group.writtenVoters == voters && group.hasVotersZnode
        let confirmation = Self.confirmation(of: voters, in: group)
        let report =
            confirmation.map { [$0] } ?? (isReported ? [] : [Self.write(voters, of: group.id)])
        if let lost = Self.lostAssignment(of: group, voters: voters) { return [lost] }
        if newcomers[group.id]?.term != raft.term { newcomers[group.id] = Newcomers(in: raft.term) }
        if !group.isCoordinationGroup {
            newcomers[group.id]?.record(dropped: Self.droppedTargets(of: group))
        }
        // Remove a dropped target's learner before the confirmation takes it out of `formerVoters`.
        // After that, the next leader could not tell it from a learner that an operator has added.
        let former: [NodeID] = group.assignment?.formerVoters ?? []
        let targets: Set<NodeID> = newcomers[group.id]?.nodes ?? []
        // A node can have both a voter and the learner that replaces it. `remove` would take both.
        let unwanted: NodeID? = raft.configuration.learners.map(\.node).first {
            former.contains($0) && targets.contains($0) && !voters.contains($0)
        }
        if let unwanted { return [.change(group.id, .remove(unwanted))] }
        guard let assigned = group.assignment?.voters, assigned != voters else {
            let gone = raft.configuration.learners.first {
                Self.isDeparting($0.node, from: group)
                    || group.assignment != nil
                        && newcomers[group.id]?.nodes.contains($0.node) == true
            }
            if let gone { return report + [.change(group.id, .remove(gone.node))] }
            newcomers[group.id]?.nodes = []
            return report
        }
        // Change nothing while the cluster's format is too old for this release and waits for its
        // upgrade, because the previous release must still be able to take over.
        guard group.node.isFormatServed else { return report }
        // This node's replica of the tree may lag, and still have an assignment that was replaced.
        // So the leader first makes a write of its own. That is answered only when the replica has
        // applied it, and so everything before it.
        guard isReported, newcomers[group.id]?.hasWritten == true else {
            return [confirmation ?? Self.write(voters, of: group.id)]
        }
        if !group.isCoordinationGroup {
            let nodes = Set(assigned).union(newcomers[group.id]?.nodes ?? [])
            newcomers[group.id]?.nodes = nodes.subtracting(voters)
        }
        guard group.isCoordinationGroup else {
            return report + Self.move(group, from: raft.configuration, to: assigned)
        }
        return report + Self.shift(group.id, from: raft.configuration, to: assigned)
    }

    mutating func writeBegan(for group: ReplicaGroupID) { newcomers[group]?.hasBegunWrite = true }

    /// The tree has taken a write of this node for the group. The write may have begun in an
    /// earlier term, and then does not count.
    mutating func writeSucceeded(for group: ReplicaGroupID) {
        if newcomers[group]?.hasBegunWrite == true { newcomers[group]?.hasWritten = true }
    }

    /// An assignment lists the nodes of earlier assignments that may still vote (`formerVoters`).
    /// This returns the write that removes those which no longer vote from that list. It waits
    /// until this leader has committed an entry of its own, because until then an earlier leader's
    /// change could still take effect.
    private static func confirmation(of voters: [NodeID], in group: GroupFacts) -> GroupDirective? {
        guard group.isCaughtUpLeader, let current = group.assignment,
            !current.formerVoters.allSatisfy(voters.contains)
        else { return nil }
        var next = current.led(by: current.preferredLeader)
        next.formerVoters = current.formerVoters.filter(voters.contains)
        return .confirm(next, voters: voters, of: group.id)
    }

    /// The nodes that were to become voters, and that the assignment no longer wants. `avoided` has
    /// only those whose move failed. `formerVoters` also has the others, such as a target that a
    /// lower `replicas` has made needless.
    ///
    /// But `formerVoters` also lists a voter that an operator has demoted, which must stay a
    /// learner. So a node in that list does not count if it is reported as a voter, or while an
    /// operator's choice of voters (`orderedEpoch`) is in force.
    private static func droppedTargets(of group: GroupFacts) -> [NodeID] {
        guard let assignment = group.assignment else { return [] }
        guard assignment.orderedEpoch == nil else { return assignment.avoided }
        let reported: [NodeID] = group.writtenVoters ?? []
        return assignment.avoided + assignment.formerVoters.filter { !reported.contains($0) }
    }

    /// Whether a learner must be removed because its node leaves the cluster. A message group
    /// already removes the learner while its node is still leaving, because the node counts as gone
    /// only once it has given up its history files.
    private static func isDeparting(_ learner: NodeID, from group: GroupFacts) -> Bool {
        let state = group.node.roster[learner]?.state
        return state == .gone || state == .leaving && GroupNumbers.storesMessages(group.id)
    }

    /// Writes a deleted assignment again, from the current voters. The controller could do that
    /// only for a group whose nodes are in its configuration file.
    private static func lostAssignment(of group: GroupFacts, voters: [NodeID]) -> GroupDirective? {
        guard !group.isAssigned, !group.node.roster.isEmpty, !group.node.isFenced,
            group.plan != nil, !group.isRetired, !group.isOutgrown, group.rules?.end == nil,
            !GroupNumbers.isSuccessor(group.id), voters.contains(group.node.id)
        else { return nil }
        let assignment = GroupAssignment(epoch: 1, voters: voters, preferredLeader: group.node.id)
        return .write(
            assignment.encoded(), to: RookeryPaths.group(group.id), for: .assignment(group.id))
    }

    /// The next change for the coordination group. Every node needs its replica of the tree, so
    /// this group only promotes and demotes. It replaces a voter in one joint change: with four
    /// voters in between, two of them could be in one zone.
    private static func shift(
        _ group: ReplicaGroupID, from configuration: RaftConfiguration, to assigned: [NodeID]
    ) -> [GroupDirective] {
        let voters = configuration.voterNodes
        let missing = assigned.filter { !voters.contains($0) }
        // Raft begins the first of these changes whose learner has caught up.
        guard let going = voters.first(where: { !assigned.contains($0) }) else {
            return missing.map { .change(group, .promote($0)) }
        }
        guard !missing.isEmpty else { return [.change(group, .demote(going))] }
        return missing.map { .change(group, .swap(voter: going, learner: $0)) }
    }

    /// The next steps for a membership or message group: asks the new nodes to create replicas, and
    /// then changes the voters.
    private static func move(
        _ group: GroupFacts, from configuration: RaftConfiguration, to assigned: [NodeID]
    ) -> [GroupDirective] {
        let members = configuration.members.map(\.node)
        let missing = assigned.filter { !members.contains($0) }
        let requests = missing.map {
            GroupDirective.send(GroupMessage(.createReplica, of: group.id, to: $0))
        }
        // To replace voters, wait until all new replicas exist. A group that only lacks voters
        // takes each new one at once. The exception is a single voter with a low disk: with two
        // voters, every commit would need that disk.
        let present = assigned.filter(members.contains)
        let voters = configuration.voters.map(\.node)
        let grows: Bool = present.count > voters.count && voters.allSatisfy(present.contains)
        let needsFullDisk: Bool = present.count == 2 && group.node.space != .ample
        guard missing.isEmpty || grows && !needsFullDisk else { return requests }
        return requests + [.setVoters(group.id, present)]
    }

    /// A node reports a replica that is not in the group's configuration, and that no operator has
    /// asked for. It becomes a learner if the tables want it. Otherwise the report goes to Raft,
    /// which tells a replica of a node outside the group that it was removed.
    static func place(_ member: RaftMember, in group: GroupFacts) -> [GroupDirective] {
        if group.id == GroupNumbers.coordination && group.node.roster[member.node]?.state != .gone
            || group.assignment?.voters.contains(member.node) == true
        {
            return [.addLearner(group.id, member)]
        }
        guard let term = group.raft?.term else { return [] }
        let report = RaftMessage.announcement(.init(term: term))
        return [.drive(group.id, .received(report, from: member, to: .none))]
    }

    /// An operator has decided about this node's replica, so it stays if it is a learner now.
    mutating func operatorChanged(_ node: NodeID, in group: ReplicaGroupID) {
        newcomers[group]?.nodes.remove(node)
    }
}

extension RaftConfiguration {
    /// The voters' nodes in ascending order, as the tables list them.
    var voterNodes: [NodeID] { voters.map(\.node).sorted() }
}
