import Base
import Placement
import Raft
import Replication
import Settings

/// Who creates a group, and when.
///
/// The configuration file names initial voters for every group. It may have changed since the group
/// was created, so it counts only as long as no node has data of the group. The coordination tree
/// says whether that is so: the leader of a group writes down its voters. The coordination group
/// itself comes first and asks the nodes that the file names.
extension NodeInstance {
    /// The initial voters that count before this node has read the coordination tree.
    func votersAtStart(of group: GroupPlan) -> [NodeID] {
        group.kind == .coordination || plan.coordinationGroup == nil
            || isPlanted(.groupsCreatedFromFile)
            ? group.initialVoters : []
    }

    /// Creates the groups that the tree assigns to this node and that no node has data of.
    ///
    /// An unfenced node has read everything that was in the tree when it registered.
    mutating func bootstrapGroups(at moment: Moment) {
        guard canBootstrapGroups else { return }
        for group in plan.groups { bootstrapIfNew(group.id, at: moment) }
    }

    var canBootstrapGroups: Bool {
        coordination != nil && isReady && !isFenced && stopping == nil
    }

    mutating func bootstrapIfNew(_ group: ReplicaGroupID, at moment: Moment) {
        guard group != GroupNumbers.coordination, tables.voters[group] == nil,
            let assignment = tables.assignments[group],
            assignment.voters.contains(plan.node), !replicas.wasRemoved(group)
        else { return }
        if replicas.hasReplica(of: group) {
            drive(group, .bootstrapAllowed(by: assignment.initialVoters), at: moment)
        } else {
            createReplica(of: group, for: nil, at: moment)
        }
    }
}

extension GroupAssignment {
    /// The voters. The first one creates the group, so it also is its first leader.
    fileprivate var initialVoters: [NodeID] {
        [preferredLeader] + voters.filter { $0 != preferredLeader }
    }
}
