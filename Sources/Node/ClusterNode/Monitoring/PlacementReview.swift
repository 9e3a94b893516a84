import AdminWire
import Base
import NodeReplicas
import Placement
import Raft
import Settings

/// Finds the groups that would lose their majority if a single node, host or zone failed, and says
/// what would help.
///
/// It judges only where the voters are placed. Other problem codes report a voter that is down or
/// behind.
///
/// A node judges this, and not `clusterctl`, because only nodes have the tables that explain why
/// nothing moves.
struct PlacementReview {
    /// The symptoms of the groups that this node leads, at most one of each code for a group. The
    /// leader of the coordination group also reports if all gateways are in one place.
    private(set) var symptoms: [Symptom] = []

    init(on node: borrowing NodeInstance) {
        // Judge nothing before the tables are read, or while the cluster waits for its upgrade.
        guard node.tables.isFormatServed else { return }
        let tables = node.tables
        if node.replicas.isLeader(of: GroupNumbers.coordination),
            let symptom = Self.gatewaySymptom(among: tables.nodes)
                ?? Self.unknownZonesSymptom(among: tables.nodes)
        {
            symptoms.append(symptom)
        }
        // A group with successors is being split and will be replaced, so it is skipped.
        for group in node.ledGroups where tables.assignments[group]?.successors.isEmpty == true {
            guard let configuration = node.replicas.raft(of: group)?.configuration else { continue }
            let voterNodes = configuration.voterNodes
            let voters = tables.nodes.filter { voterNodes.contains($0.id) }
            let spread = VoterSpread(voters.map(PlacementNode.init))
            // The kinds of failure (node, host or zone) that the group would not survive. Skip a
            // kind of which the cluster has only one, such as a single zone. `clusterctl status`
            // already says that.
            let exposed = FailureDomain.Kind.allCases.filter {
                !spread.survivesAny($0) && Self.domainsCount($0, of: tables.nodes) > 1
            }
            guard !exposed.isEmpty else { continue }
            let wanted = tables.wantedVotersCount(of: group) ?? voters.count
            // A group with too few voters is reported as `voters_missing` instead.
            guard voters.count >= wanted else { continue }
            review(group, voters.map(PlacementNode.init), wanted: wanted, exposed, on: node)
        }
    }

    /// Reports `badlyPlaced` if a better placement on the existing nodes would survive a failure,
    /// and `singlePoint` if none would.
    ///
    /// - Parameter exposed: the kinds of failure that the group would not survive now.
    private mutating func review(
        _ group: ReplicaGroupID, _ voters: [PlacementNode], wanted: Int,
        _ exposed: [FailureDomain.Kind], on node: borrowing NodeInstance
    ) {
        let tables = node.tables
        let able = tables.nodes.filter {
            $0.roles.contains(NodeRole(votingIn: group)) && tables.roster[$0.id]?.state != .leaving
        }
        let best = VoterSpread(ReplicaPlacement.spread(wanted, over: able.map(PlacementNode.init)))
        func verdict(_ kind: FailureDomain.Kind) -> String {
            VoterSpread(voters).indispensable(kind).map { "\($0)" }.joined(separator: " and ")
                + " must not fail"
        }
        if let kind = exposed.first(where: best.survivesAny) {
            let takers = able.filter { Self.helps(PlacementNode($0), among: voters) }
            let obstacle = Self.obstacle(in: group, takers.map(\.id), on: node)
            symptoms.append(
                Symptom(.badlyPlaced, group: group, detail: "\(verdict(kind)): \(obstacle)"))
        }
        if let kind = exposed.first(where: { !best.survivesAny($0) }) {
            let (isTree, count) = (
                group == GroupNumbers.coordination, Self.domainsCount(kind, of: able)
            )
            // The coordination group gets three voters on three nodes whatever the setting
            // `replicas` is, so the advice for it leaves that setting out.
            let replicas = isTree ? 3 : tables.settings?.replicas ?? wanted
            let advice = Self.advice(kind, count, replicas: replicas)
            symptoms.append(
                Symptom(.singlePoint, group: group, detail: "\(verdict(kind)): \(advice)"))
        }
    }

    /// Whether fewer voters would share a zone or a host if `node` replaced one of them.
    private static func helps(_ node: PlacementNode, among voters: [PlacementNode]) -> Bool {
        voters.contains { going in
            VoterSpread(voters.filter { $0 != going } + [node]).colocatedPairs
                < VoterSpread(voters).colocatedPairs
        }
    }

    /// A symptom if only one node, host or zone serves clients, although the cluster has others. It
    /// names the smallest of these that has all gateways.
    private static func gatewaySymptom(among nodes: [NodeDescription]) -> Symptom? {
        let places = nodes.filter { $0.roles.contains(.gateway) }.map { PlacementNode($0).domains }
        let shared = places.first?.first { domain in
            places.allSatisfy { $0.contains(domain) } && domainsCount(domain.kind, of: nodes) > 1
        }
        return shared.map {
            Symptom(
                .singlePoint,
                detail: "\($0) must not fail: give the role gateway to a node outside of it")
        }
    }

    /// The Helm chart names a node's zone `worker:NAME` if Kubernetes does not tell the real one.
    /// The voters then look well spread, although their workers may share a zone.
    private static func unknownZonesSymptom(among nodes: [NodeDescription]) -> Symptom? {
        let count = nodes.count { $0.zone.hasPrefix("worker:") }
        guard count > 0, nodes.count > 1 else { return nil }
        return Symptom(
            .singlePoint,
            detail: "the real zone of \(count) of \(nodes.count) nodes is unknown, so groups may"
                + " depend on one zone: let Kubernetes label the pods with their zones")
    }

    /// Why the controller has not mended the placement yet.
    ///
    /// - Parameter takers: the nodes that would help.
    private static func obstacle(
        in group: ReplicaGroupID, _ takers: [NodeID], on node: borrowing NodeInstance
    ) -> String {
        let assignment = node.tables.assignments[group]
        if assignment?.voters != node.tables.voters[group] { return "the voters are changing" }
        if assignment?.orderedEpoch != nil {
            return "an operator has chosen the voters in the last ten minutes; wait, or move one"
                + " with `clusterctl group move`"
        }
        if assignment?.voters.count ?? 0 > node.tables.wantedVotersCount(of: group) ?? .max {
            return "the controller is about to lower the number of voters"
        }
        return ChangeProgress(GrowthFacts(of: node)).obstacle(in: group, takers)
    }

    /// What the operator should do so that a group has three voters in three nodes, hosts or zones,
    /// and survives the loss of any one.
    ///
    /// - Parameter count: how many nodes, hosts or zones (by `kind`) can have a voter now.
    private static func advice(_ kind: FailureDomain.Kind, _ count: Int, replicas: Int) -> String {
        let more =
            kind == .node
            ? "add nodes until three can vote"
            : "add nodes until they are in three \(kind.rawValue)s"
        let setting = "set `replicas` to 3"
        guard count < 3 else { return setting }
        return replicas < 3 ? "\(more), and \(setting)" : more
    }

    private static func domainsCount(_ kind: FailureDomain.Kind, of nodes: [NodeDescription]) -> Int
    {
        switch kind {
        case .node: nodes.count
        case .host: Set(nodes.map(\.host)).count
        case .zone: Set(nodes.map(\.zone)).count
        }
    }
}

extension PlacementNode {
    fileprivate init(_ node: NodeDescription) {
        self.init(id: node.id, host: node.host, zone: node.zone)
    }
}
