import Admin
import AdminWire
package import Base
import HistoryStorage
import NodeReplicas
import Placement
import Raft
import Settings

extension ReplicaReadiness {
    /// Sets `isWhole` once this node has caught up in all its groups, according to the status
    /// reports of all nodes. A readiness probe can wait for that.
    mutating func judge(_ reports: [StatusReport], on node: borrowing NodeInstance) {
        // Wait for the tables: a node with an empty disk learns its groups there, and its
        // configuration file may name others.
        guard !isWhole, node.isCurrent, node.tables.publishedPartitions != nil else { return }
        let facts = GrowthFacts(of: node, reports: reports)
        let roles = facts.tables.nodes.first { $0.id == facts.node }?.roles ?? []
        // Skip a group that is being split. Its successors have its voters, and will have its data.
        for group in facts.tables.groups
        where facts.tables.assignments[group.id]?.successors.isEmpty != false {
            var duty = ReplicaDuty(of: group, facts, on: node, beganEmpty: beganEmpty)
            duty.mayBeSubstitute = beganEmpty && roles.contains(NodeRole(votingIn: group.id))
            guard duty.isMet else { return }
        }
        isWhole = true
    }
}

/// Decides whether a restarted or replaced node has caught up in one group, so that the operator
/// may take the next machine down.
package struct ReplicaDuty: Sendable {
    package let node: NodeID
    /// The voters that the group shall have.
    package var assigned: [NodeID]
    /// The voters that the group has at present, as its leader has recorded them in the tables.
    package var written: [NodeID]
    /// The configuration as the leader reports it; nil if no leader has answered.
    package var members: [GroupMember]?
    /// The id of the node's replica, if the replica is whole: it is a voter in a committed
    /// configuration, and it lacks no history file or attachment part that it could still get.
    package var wholeReplica: ReplicaID?
    /// Whether the controller may still give the group to this node, in place of a lost voter.
    package var mayBeSubstitute = false

    package init(of node: NodeID, assigned: [NodeID], written: [NodeID]) {
        (self.node, self.assigned, self.written) = (node, assigned, written)
    }

    /// Whether the group needs nothing more from this node.
    package var isMet: Bool {
        let voters = members?.filter { $0.standing != .learner } ?? []
        // Compare the replica's id too. After the loss of a disk, the voter on this node is a
        // replica that no longer exists.
        if written.contains(node) || voters.contains(where: { $0.node == node }) {
            return voters.allSatisfy { $0.standing == .voter }
                && voters.contains {
                    $0.node == node && $0.replica == wholeReplica && $0.isInStep == true
                }
        }
        guard assigned.contains(node) || mayBeSubstitute else { return true }
        // This node is not a voter yet. Do not wait for that if the group has enough healthy voters
        // without it, because moving a replica to balance the load may take hours.
        return voters.count >= assigned.count && voters.allSatisfy { $0.isInStep == true }
    }
}

extension ReplicaDuty {
    fileprivate init(
        of group: GroupPlan, _ facts: GrowthFacts, on node: borrowing NodeInstance, beganEmpty: Bool
    ) {
        self.init(of: facts.node, assigned: group.voters, written: facts.voters(of: group.id))
        members = facts.leading(group.id)?.members
        guard let raft = node.replicas.raft(of: group.id), !raft.configuration.isJoint,
            raft.configuration.isVoter(raft.identity.member),
            raft.configurationIndex <= raft.commitIndex
        else { return }
        // A missing file counts as lost, and is not waited for, if all voters in `asked` lack it. A
        // restart takes no copy away, so it need not wait for a voter that is down. A node with a
        // new disk must wait, or the next machine to be replaced could be the one with the last
        // copy.
        var asked = raft.configuration.voterNodes.filter { beganEmpty || facts.answers($0) }
        if isPlanted(.probeAwaitsAbsentVoter) { asked = raft.configuration.voterNodes }
        if let shortfall = node.history.shortfall(of: group.id),
            !shortfall.isLostForGood(among: asked, facts)
        {
            return
        }
        wholeReplica = raft.identity.replica
    }
}

extension HistoryShortfall {
    /// Whether no voter has the files that are missing here. If nodes waited for such a file, none
    /// of the group's voters would ever become ready after a restart.
    fileprivate func isLostForGood(among voters: [NodeID], _ facts: GrowthFacts) -> Bool {
        let flushesCount = { (ranges: [ClosedRange<UInt64>]) in ranges.reduce(0) { $0 + $1.count } }
        return !isCatchingUp && unsuppliedParts.count == partsCount
            && flushesCount(unsuppliedFlushes) == flushesCount(flushes)
            && voters.allSatisfy {
                facts.report(of: $0)?.health?.groupsLackingHistory.contains(group) == true
            }
    }
}
