import Base
import Peering
import Placement
import Raft
import Replication
import Settings

/// Every node has a replica of the coordination tree: a voter where the plan says, else a learner.
extension NodeInstance {
    /// The leader asks all nodes without a replica to create one. It adds the first learner that is
    /// reported and, once that is committed, asks the others again.
    mutating func spreadCoordination() {
        let group = GroupNumbers.coordination
        guard replicas.isLeader(of: group), let raft = replicas.raft(of: group),
            raft.configuration.learners.count < coordinationLearnersMaximum
        else { return }
        let members = raft.configuration.members.map(\.node)
        for node in plan.nodes.map(\.id) where !members.contains(node) {
            peers.send(
                PeerSection(kind: .createReplica, group: group, body: Bytes()), to: node,
                over: .consensus)
        }
    }

    private var coordinationLearnersMaximum: Int {
        if isPlanted(.fewCoordinationLearners) { return 7 }
        return storage.format < .rules
            ? RaftConfiguration.learnersMaximumInFirstFormat : RaftConfiguration.learnersMaximum
    }

    /// Adds a replica for which no operator waits.
    mutating func addLearner(
        _ member: RaftMember, to group: ReplicaGroupID, at moment: Moment
    ) {
        guard replicas.isLeader(of: group), let present = replicas.raft(of: group)?.configuration,
            !present.contains(member),
            group != GroupNumbers.coordination
                || present.learners.count < coordinationLearnersMaximum
        else { return }
        // Raft refuses while another change is in progress. The next check tries again.
        _ = change(group, .addLearner(member), at: moment)
    }
}
