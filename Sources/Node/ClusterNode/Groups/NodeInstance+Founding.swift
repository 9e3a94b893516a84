import AdminWire
import Base
import NodeReplicas
internal import NodeRoster
import Placement
import Raft
import Replication
import Settings

/// Founds a cluster, which a node does only on an operator's order.
///
/// An empty data directory proves nothing: the disk may be lost, or not mounted yet. A cluster that
/// began there would give the names of existing users to strangers. The order is never stored, so
/// no later start can act on it.
extension NodeInstance {
    /// Whether this node has no data and no seeds, and knows of no cluster.
    var isEmpty: Bool {
        guard !peers.clusterID.mustBeStored, roster.read({ $0.known.isEmpty && !$0.isJoining })
        else { return false }
        return replicas.groups.allSatisfy { group in
            guard let raft = replicas.raft(of: group) else { return true }
            return raft.isPassive && raft.term == .zero
        }
    }

    /// Call this once, at the start.
    mutating func awaitClusterIfEmpty(at moment: Moment, into directives: inout [NodeDirective]) {
        guard isEmpty else { return }
        if plan.hasFoundingOrder { return foundCluster(at: moment) }
        directives.append(.observe(.roster(.empty(advice: NodeStatus.adviceForEmptyNode))))
    }

    /// Carries out the order on an empty node. Only the first initial voter of the coordination
    /// group creates that group, once the others have confirmed that they have no data of it.
    mutating func foundCluster(at moment: Moment) {
        roster.call { $0.foundingBegan() }
        guard let group = plan.coordinationGroup, replicas.hasReplica(of: group.id) else { return }
        // Unlike `drive`, this keeps the order for a node that does not take part yet.
        replicas.handle(
            .bootstrapAllowed(by: group.initialVoters), in: group.id, at: moment.monotonic)
    }
}
