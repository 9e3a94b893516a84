import Admin
import AdminWire
import Base
import Controller
import Placement
import Settings

/// Plans an operator's orders to move a replica, cancel a move, or split a group. `facts` has this
/// node's tables and the status reports of all nodes. The orders change a group's *assignment*,
/// which is the table of the voters that it should have. A move or a cancellation also sets its
/// `orderedEpoch`, so that the controller does not undo the operator's choice of voters.
extension GrowthOrder {
    private static func assignment(
        of group: ReplicaGroupID, _ facts: GrowthFacts
    ) throws(Refusal) -> GroupAssignment {
        if let assignment = facts.tables.assignments[group] { return assignment }
        let successors = descendants(of: group, facts)
        let message =
            successors.isEmpty
            ? "there is no group \(group): see \"clusterctl groups\""
            : "\(group) has ended, and \(successors.names) have its partitions"
        let refusal = Refusal("not_found", message, status: 404)
        // The reports of the nodes may be ahead of this node's tables.
        let isReported = facts.reports?.contains { $0.groups.contains { $0.group == group } }
        throw isReported == true && successors.isEmpty ? refusal.temporary : refusal
    }

    /// The groups that now have the partitions of a retired group, in the order of these
    /// partitions. A group is *retired* when it was split and the controller has deleted its
    /// assignment.
    private static func descendants(
        of group: ReplicaGroupID, _ facts: GrowthFacts
    ) -> [ReplicaGroupID] {
        let successors = (facts.reports ?? []).flatMap { $0.holdings?.replicas ?? [] }
            .filter { $0.ancestors.contains(group) }.map(\.group)
        let tables = facts.tables
        let map =
            GroupNumbers.storesAccounts(group)
            ? tables.publishedAccounts : tables.publishedPartitions
        return map?.shares.map(\.group).filter(successors.contains) ?? []
    }

    private static func splitRunning(_ group: ReplicaGroupID) -> Refusal {
        Refusal("change_running", "\(group) is being split: try again when it is retired")
    }

    /// Refuses unless the group has a quorum and already has its assigned voters.
    private static func requireSettled(
        _ group: ReplicaGroupID, _ assignment: GroupAssignment, _ facts: GrowthFacts
    ) throws(Refusal) {
        try requireQuorum(of: group, facts)
        guard facts.voters(of: group) != assignment.voters else { return }
        let message =
            "the voters of \(group) are changing: try again when \"clusterctl node list\" shows"
            + " that this is done"
        throw Refusal("change_running", message).temporary
    }

    private static func requireSpace(on node: NodeID, _ facts: GrowthFacts) throws(Refusal) {
        guard facts.isDiskLow(on: node) else { return }
        throw Refusal("disk_low", "the disk of \(node) is low: make room there first")
    }

    // MARK: Moves

    static func plan(
        _ move: ReplicaMove, in group: ReplicaGroupID, _ facts: GrowthFacts
    ) throws(Refusal) -> Plan {
        let current = try assignment(of: group, facts)
        _ = try record(of: move.from, facts)
        let target = try record(of: move.to, facts)
        guard current.successors.isEmpty else { throw splitRunning(group) }
        let (tables, path) = (facts.tables, RookeryPaths.group(group))
        var answer = ReplicaMoved(group: group, move: move, outcome: .begun)
        // Whether the source and the target are among the assigned voters.
        switch (current.voters.contains(move.from), current.voters.contains(move.to)) {
        case (true, true):
            let message = "\(move.to) votes in \(group) already: choose a node that does not"
            throw Refusal("is_voter", message)
        case (false, false):
            let message =
                "\(move.from) is no voter of \(group): name one of \(current.voters.names)"
            throw Refusal("unknown_member", message)
        case (false, true):
            let voters = facts.voters(of: group)
            if voters.contains(move.to), !voters.contains(move.from) { answer.outcome = .unchanged }
            return Plan(
                operations: tables.checking([path]), answer: answer.encoded(), result: .unchanged)
        case (true, false): break
        }
        try requireFit(move.to, target, for: group, facts)
        try requireSettled(group, current, facts)
        var next = current.replacing(move.from, with: move.to)
        next.orderedEpoch = next.epoch
        return Plan(
            operations: tables.checking([RookeryPaths.record(of: move.to)])
                + [tables.assigning(next, to: group)],
            answer: answer.encoded(), result: .begun)
    }

    /// Refuses unless the node can take a new replica of the group.
    private static func requireFit(
        _ node: NodeID, _ record: NodeRecord, for group: ReplicaGroupID, _ facts: GrowthFacts
    ) throws(Refusal) {
        guard record.state != .gone else { throw gone(node) }
        guard record.state == .active else {
            let message = "\(node) is \(record.state.rawValue): undrain it, or choose another node"
            throw Refusal("node_unfit", message)
        }
        let role = NodeRole(votingIn: group)
        guard record.has(role) else {
            throw Refusal(
                "node_unfit", "\(node) lacks the role \(role.rawValue): choose another node")
        }
        guard facts.answers(node) else {
            throw Refusal("unreachable", "\(node) does not answer: start it first").temporary
        }
        try requireSpace(on: node, facts)
        if let lack = facts.lackOfRoom(on: node, for: group) {
            throw Refusal("disk_low", "\(lack): make room there first")
        }
    }

    /// Cancels a move by assigning the current voters again, as the controller does after a stall.
    /// It counts as an operator's choice of voters, so that balancing does not begin the same move
    /// again.
    static func planCancellation(
        in group: ReplicaGroupID, _ facts: GrowthFacts
    ) throws(Refusal) -> Plan {
        let current = try assignment(of: group, facts)
        guard current.successors.isEmpty else {
            throw Refusal(
                "change_running", "\(group) is being split, and a split cannot be cancelled")
        }
        let (tables, path, voters) = (
            facts.tables, RookeryPaths.group(group), facts.voters(of: group)
        )
        guard (1...Limits.votersMaximum).contains(voters.count), voters != current.voters else {
            let answer = MoveCancelled(group: group, voters: current.voters, outcome: .unchanged)
            return Plan(
                operations: tables.checking([path]), answer: answer.encoded(), result: .unchanged)
        }
        var next = current.goingBack(
            to: voters, avoiding: current.voters.filter { !voters.contains($0) })
        next.orderedEpoch = next.epoch
        return Plan(
            operations: tables.checking([RookeryPaths.voters(of: group)])
                + [tables.assigning(next, to: group)],
            answer: MoveCancelled(group: group, voters: voters, outcome: .done).encoded(),
            result: .done)
    }

    // MARK: Splits

    static func planSplit(of group: ReplicaGroupID, _ facts: GrowthFacts) throws(Refusal) -> Plan {
        let (tables, path) = (facts.tables, RookeryPaths.group(group))
        let successors = tables.assignments[group]?.successors ?? descendants(of: group, facts)
        guard successors.isEmpty else {
            let isRetired = tables.assignments[group] == nil
            let answer = GroupSplit(
                ended: [group], begun: successors, outcome: isRetired ? .unchanged : .begun)
            return Plan(operations: [], answer: answer.encoded(), result: .unchanged)
        }
        let parent = try assignment(of: group, facts)
        let partitions = try divisiblePartitions(of: group, facts)
        try requireCalm(group, parent, facts)
        let split = SplitPlan(
            of: GroupShare(group, partitions: partitions), parent,
            leaders: tables.groups.map { ($0.id, $0.preferredLeader) },
            active: parent.voters.filter { tables.roster[$0]?.state == .active })
        let answer = GroupSplit(ended: [group], begun: split.parent.successors, outcome: .begun)
        return Plan(
            operations: tables.checking([RookeryPaths.voters(of: group)])
                + [tables.writing(split.parent.encoded(), to: path)] + split.creations,
            answer: answer.encoded(), result: .begun)
    }

    private static func divisiblePartitions(
        of group: ReplicaGroupID, _ facts: GrowthFacts
    ) throws(Refusal) -> PartitionRange {
        guard group != GroupNumbers.coordination else {
            throw Refusal(
                "coordination_group",
                "\(group) cannot be split: choose another group from \"clusterctl groups\"")
        }
        guard let partitions = facts.tables.share(of: group)?.partitions else {
            let message = "the controller has not written the partitions of \(group): try again"
            throw Refusal("not_ready", message, status: 503).temporary
        }
        guard partitions.count > 1 else {
            throw Refusal("one_partition", "\(group) has only one partition: split another group")
        }
        return partitions
    }

    /// Refuses a split unless all voters are healthy and no other change runs. The successors
    /// cannot serve without a majority of the voters, and the parent cannot be retired without all
    /// of them.
    private static func requireCalm(
        _ group: ReplicaGroupID, _ assignment: GroupAssignment, _ facts: GrowthFacts
    ) throws(Refusal) {
        for (other, assignment) in facts.tables.assignments where !assignment.successors.isEmpty {
            throw splitRunning(other).temporary
        }
        try requireSettled(group, assignment, facts)
        // The successors are assigned to these voters, so they must be the real ones.
        guard assignment.formerVoters.isEmpty else {
            let message =
                "the leader of \(group) has not confirmed its voters: try again when"
                + " \"clusterctl status\" exits with 0"
            throw Refusal("change_running", message).temporary
        }
        for voter in assignment.voters { try requireSpace(on: voter, facts) }
        try requireAllFiles(of: group, on: assignment.voters, facts)
        let leading = facts.leading(group)
        let late = assignment.voters.filter { voter in
            let member = leading?.members.first { $0.node == voter && $0.standing == .voter }
            return member?.isInStep != true || !facts.answers(voter)
                || facts.report(of: voter)?.health?.groupsLackingHistory.contains(group) == true
        }
        guard !late.isEmpty else { return }
        let what =
            leading == nil ? "\(group) has no leader" : "\(group) is not in step on \(late.names)"
        throw Refusal("lagging", "\(what): try again when \"clusterctl status\" exits with 0")
            .temporary
    }

    private static func requireAllFiles(
        of group: ReplicaGroupID, on voters: [NodeID], _ facts: GrowthFacts
    ) throws(Refusal) {
        let code = ProblemCode.historyUnreadable.rawValue
        let symptoms = voters.flatMap { facts.report(of: $0)?.health?.symptoms ?? [] }
        guard
            let lost = symptoms.first(where: { $0.code == code && $0.group == group })
        else { return }
        let message =
            "\(group) cannot split without \(lost.detail): see history_unreadable in"
            + " \"clusterctl problems\""
        throw Refusal("lagging", message)
    }
}
