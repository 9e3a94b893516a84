import Base
import Placement
import Raft
import Replication
import Settings

/// Decides which nodes create a group, and when.
///
/// The configuration file names initial voters for every group. It may have changed since the group
/// was created, so the file counts only as long as no node has data of the group. The coordination
/// tree shows whether a group exists, because a group's first leader writes its voters there. The
/// coordination group itself is created before there is a tree, and only on an operator's order:
/// see `NodeInstance.foundCluster`.
enum GroupBootstrap {
    /// The nodes that begin with an empty replica, before they have read the coordination tree.
    /// Only the coordination group has any, and only if nothing shows that the cluster exists
    /// already. It does exist if the node joins through other nodes (`seeds`), or if its disk has a
    /// cluster id (`isFounded`) or lists nodes that the configuration file lacks (`isOutgrown`).
    static func votersAtStart(of group: GroupPlan, in plan: NodePlan) -> [NodeID] {
        guard plan.seeds.isEmpty, !plan.isOutgrown, !plan.isFounded else { return [] }
        var counts = group.kind == .coordination
        if isPlanted(.groupsCreatedFromFile) { counts = true }
        return counts && plan.groups.contains(group) ? group.initialVoters : []
    }

    /// Creates the group if the tree assigns it to this node and no node has data of it.
    ///
    /// Only an unfenced node decides this, because it has read everything that was in the tree when
    /// it registered. Successors are never created here, because they come from their parent's
    /// state. Nor is an initial group created again after its split (`group.isOutgrown`).
    ///
    /// A replica probes the other voters until all have answered, which can take long. So a node
    /// that may no longer create the group withdraws the replica's permission. Otherwise a node
    /// that is cut off could create the group after an operator has rebuilt it on another node.
    static func check(_ group: GroupFacts) -> [GroupDirective] {
        guard !GroupNumbers.isSuccessor(group.id), group.id != GroupNumbers.coordination else {
            return []
        }
        guard group.node.isRunning, !group.node.isFenced, group.writtenVoters == nil,
            !group.wasRemoved, !group.isOutgrown,
            let assignment = group.assignment, assignment.voters.contains(group.node.id)
        else {
            guard group.raft?.isPassive == true else { return [] }
            return [.drive(group.id, .bootstrapAllowed(by: []))]
        }
        guard group.raft != nil else { return [.createReplica(group.id)] }
        return [.drive(group.id, .bootstrapAllowed(by: assignment.initialVoters))]
    }
}

extension GroupAssignment {
    /// The voters, with the preferred leader first. The first one creates the group, so it is also
    /// its first leader.
    fileprivate var initialVoters: [NodeID] {
        [preferredLeader] + voters.filter { $0 != preferredLeader }
    }
}
