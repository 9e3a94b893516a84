import AdminWire
import Base
import Placement
import Settings

/// The part of the tables that decides how many voters a group should have.
struct WantedVoters: Sendable {
    private let roster: SortedMap<NodeID, NodeRecord>
    private let replicas: Int?
    /// The assigned voters of the coordination group.
    private let coordinators: [NodeID]

    init(_ tables: ClusterTables) {
        roster = tables.roster
        replicas = tables.settings?.replicas
        coordinators = tables.assignments[GroupNumbers.coordination]?.voters ?? []
    }

    /// The number of voters that the group should have, limited by the nodes that may vote. Nil
    /// until the tables have a node list.
    func count(of group: ReplicaGroupID) -> Int? {
        guard let replicas, !roster.isEmpty else { return nil }
        let nodes = roster.staying(with: NodeRole(votingIn: group))
        guard group == GroupNumbers.coordination else { return min(replicas, nodes.count) }
        return VoterSpread.coordinationVotersCount(among: nodes, replicas: replicas) {
            roster[$0]?.state == .active || coordinators.contains($0)
        }
    }
}

/// What the node list and the settings expect of nodes and groups.
extension ClusterTables {
    /// Whether an operator has drained the node, or is removing or has removed it.
    func isDrained(_ node: NodeID) -> Bool { roster[node]?.state ?? .active != .active }

    func wantedVotersCount(of group: ReplicaGroupID) -> Int? { WantedVoters(self).count(of: group) }

    /// The groups that should serve: during a split that is the parent until the controller has
    /// written the new partition map into the tables, and the successors afterwards. Nil until the
    /// tables have a node list.
    var plannedGroups: [PlannedGroup]? {
        guard let stored = wantedVotersCount(of: GroupNumbers.membership),
            let coordinating = wantedVotersCount(of: GroupNumbers.coordination)
        else { return nil }
        // Both maps give the membership group of each partition: the first as the tables have it,
        // and the second as this node routes its requests.
        let serving = Set(
            [GroupNumbers.coordination] + (publishedAccounts ?? accounts).membershipGroups)
        return groups.filter { $0.shard != nil || serving.contains($0.id) }.map { group in
            var planned = PlannedGroup(group, replicasCount: .max)
            // The voters that the group's leader has reported. Further nodes may be voters if a
            // change of voters has not been reported yet.
            planned.lastVoters = voters[group.id] ?? []
            planned.possibleVoters =
                Set(possibleVoters(of: group.id)).subtracting(planned.lastVoters).sorted()
            // A group that is being split keeps its voters, so the wanted count does not apply to
            // it.
            if assignments[group.id]?.successors.isEmpty != false {
                planned.votersCount = UInt16(group.kind == .coordination ? coordinating : stored)
            }
            return planned
        }
    }
}
