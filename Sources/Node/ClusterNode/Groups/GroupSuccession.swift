import Base
import Controller
import NodeReplicas
import Placement
import Raft
import Replication
import Settings

/// Takes a split from its plan in the tables to the removal of the parent (see `GroupEnd`).
///
/// 1. An operator's order or the controller writes a `SplitPlan` into the tables.
/// 2. The parent's leader finds the plan, and proposes the entry that ends the group.
/// 3. Each voter that has applied the end makes its replicas of the successors.
/// 4. When both successors have had a leader, the controller writes the new partition map into the
///    tables.
/// 5. A successor's leader takes `parent` out of its assignment when all its voters have their
///    replicas. If an operator has recovered the parent, the leader first copies the znode that
///    records this recovery to its own group.
/// 6. When no successor names the parent, the controller retires it: it deletes the parent's
///    assignment, and the nodes remove their replicas.
///
/// No node coordinates these steps or remembers how far they are, since that node could crash. Each
/// step follows from the tables and the local replica alone, so it goes on after any crash. If a
/// recovery of the coordination group loses the plan after the end, the leaders write the
/// assignments again, from the rules in their groups' logs.
///
/// A group's *assignment* is its znode with the wanted voters. It also names the group's successors
/// or its parent during a split. A successor's `Descent`, in its rules, says where it comes from.
///
/// After a split, the router passes on only requests about one chat. A list asks the successors in
/// the parent's place, a search or a total begins anew, marks are divided again, and `erase` and
/// `purge` go to the groups that were not asked yet. Hooks and sweeps work for the groups of the
/// map that this node leads, so to them a split is a change of leader.
enum GroupSuccession {
    static func check(_ group: GroupFacts) -> [GroupDirective] {
        guard group.id != GroupNumbers.coordination, group.node.isRunning, !group.node.isFenced,
            let raft = group.raft
        else { return [] }
        // Also remove an empty replica of a group that the tables do not have. It cannot know its
        // partitions, and has nothing to lose.
        if group.isRetired || group.plan == nil && raft.lastIndex == .zero {
            return [.drive(group.id, .retired)]
        }
        guard group.isLeader, let rules = group.rules, let share = group.share else { return [] }
        guard group.isAssigned, let assignment = group.assignment else {
            return rules.descent.map { writeAgain($0, of: group, raft) } ?? []
        }
        // The parent's recovery counts for a successor only while the successor's assignment names
        // the parent. So copy it before `release` removes that name.
        if group.isRecoveryInherited, let recovery = group.recovery {
            let path = RookeryPaths.recovery(of: group.id)
            return [.writeVoters(group.id, recovery.encoded(), to: path)]
        }
        if let end = rules.end { return mark(assignment, with: end) }
        if let descent = rules.descent, assignment.parent != nil {
            return release(assignment, of: descent, raft)
        }
        guard group.plannedSuccessors.divide(share) else { return [] }
        return [.end(share, successors: group.plannedSuccessors)]
    }

    /// Releases the parent for retirement once each voter has the successor's first entry, and so
    /// its snapshot. Until then a voter may still need the parent's log to reach the split.
    private static func release(
        _ assignment: GroupAssignment, of descent: Descent, _ raft: RaftInstance
    ) -> [GroupDirective] {
        let first = descent.parent.lastIndex
        guard !raft.configuration.isJoint, raft.configurationIndex <= raft.commitIndex,
            raft.commitIndex > first,
            raft.followers.allSatisfy({ !$0.isVoter || $0.match > first })
        else { return [] }
        var next = assignment.led(by: assignment.preferredLeader)
        next.parent = nil
        let group = descent.share.group
        return [.writeVoters(group, next.encoded(), to: RookeryPaths.group(group))]
    }

    // MARK: A tree that was recovered without the plan

    /// Writes the successors into the assignment of a parent that has already ended.
    private static func mark(_ assignment: GroupAssignment, with end: GroupEnd) -> [GroupDirective]
    {
        let (group, successors) = (end.parent.group, end.successors.map(\.group))
        guard assignment.successors != successors else { return [] }
        var next = assignment.led(by: assignment.preferredLeader)
        (next.partitions, next.successors) = (end.parent.partitions, successors)
        return [.writeVoters(group, next.encoded(), to: RookeryPaths.group(group))]
    }

    /// Writes a successor's missing assignment again, from its own rules and voters.
    private static func writeAgain(
        _ descent: Descent, of group: GroupFacts, _ raft: RaftInstance
    ) -> [GroupDirective] {
        let voters = raft.configuration.voterNodes
        guard voters.contains(group.node.id) else { return [] }
        var assignment = GroupAssignment(epoch: 1, voters: voters, preferredLeader: group.node.id)
        assignment.partitions = descent.share.partitions
        assignment.parent = descent.parent.share.group
        return [
            .write(
                assignment.encoded(), to: RookeryPaths.group(group.id), for: .assignment(group.id))
        ]
    }
}

extension ReplicaSet {
    /// Whether this node may still create its replica of the successor `group` from its replica of
    /// the parent, which must have the id `replica`.
    func canBegin(_ group: ReplicaGroupID, as replica: ReplicaID, tables: ClusterTables) -> Bool {
        guard let parent = tables.assignments[group]?.parent else { return false }
        return replicaID(of: parent) == replica && !wasRemoved(group)
    }

    /// Whether this node has or had a replica of the group. A node creates a successor's replica
    /// only once, because a second creation would forget votes and entries.
    func knows(_ group: ReplicaGroupID) -> Bool {
        if isPlanted(.successorBegunTwice) { return false }
        return hasReplica(of: group) || wasRemoved(group)
    }
}
