import AdminWire
import HTTPWire
import ClusterNode
import Raft
import Settings
import Testing
import Base

/// What tests change and read of groups.
extension Cluster {
    /// An operator's change, sent to `node` (0-based). Returns "done", "unchanged", "begun" or the
    /// code of a refusal.
    mutating func change(
        _ group: ReplicaGroupID, _ action: GroupChange.Action, _ number: UInt16, at node: Int
    ) throws -> String {
        let change = GroupChange(action, NodeID(number))
        let response = try ask(AdminRoutes.changeGroup(group, change), at: node)
        guard response.status == 200 else { return try AdminError.decode(response.body).code }
        return try GroupChanged.decode(response.body).outcome.rawValue
    }

    /// The same, sent to the leader, which must exist.
    mutating func change(
        _ group: ReplicaGroupID, _ action: GroupChange.Action, _ number: UInt16
    ) throws -> String {
        let leader = try #require(self.leader(of: group))
        return try change(group, action, number, at: leader)
    }

    /// The configuration as the leader has it.
    func configuration(of group: ReplicaGroupID) throws -> RaftConfiguration {
        let leader = try #require(self.leader(of: group))
        return try #require(nodes[leader].instance?.consensus(of: group)?.configuration)
    }

    func voters(of group: ReplicaGroupID) throws -> [UInt16] {
        try configuration(of: group).voters.map(\.node.rawValue)
    }

    func replica(of group: ReplicaGroupID, at node: Int) -> ReplicaID? {
        nodes[node].instance?.consensus(of: group)?.identity.replica
    }

    /// All replicas of the group have applied the same entries and have the same state.
    func agrees(on group: ReplicaGroupID) -> Bool {
        let copies = nodes.compactMap(\.instance).filter { $0.consensus(of: group) != nil }
        return Set(copies.map { $0.applied(of: group) }).count == 1
            && Set(copies.map { $0.digest(of: group) }).count == 1
    }

    /// Every group is led by its preferred leader.
    var isLedAsPreferred: Bool {
        groups.allSatisfy { group in
            let wanted = nodes.compactMap { $0.instance?.preferredLeader(of: group.id) }
            return leader(of: group.id).map { wanted.contains(NodeID(UInt16($0 + 1))) } ?? false
                && Set(wanted).count == 1
        }
    }

    /// As the node's answers on the admin port name it.
    mutating func clusterID(at node: Int) throws -> ClusterID {
        let headers = try ask(AdminRoutes.health(), at: node).headers
        let answerer = try #require(
            Answerer(
                node: headers[Answerer.nodeHeader], clusterID: headers[Answerer.clusterIDHeader]))
        #expect(answerer.node == nodes[node].plan.node)
        return answerer.clusterID
    }
}
