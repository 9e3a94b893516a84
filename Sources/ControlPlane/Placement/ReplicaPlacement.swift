public import Base

/// A node that may hold replicas, with its failure domains.
public struct PlacementNode: Hashable, Sendable {
    public let id: NodeID
    /// The machine it runs on.
    public let host: String
    /// The room, rack or data centre of the machine.
    public let zone: String

    public init(id: NodeID, host: String, zone: String) {
        self.id = id
        self.host = host
        self.zone = zone
    }

    /// What can fail together with the node: itself, its host and its zone.
    public var domains: [FailureDomain] { FailureDomain.around(id, host: host, zone: zone) }
}

/// The nodes that hold each group's replicas, and the preferred leaders.
///
/// - Every group has `replicas` different nodes, or all nodes if there are fewer.
/// - Two replicas share a zone only if there is no unused zone, and a host only if there is no
///   unused host.
/// - The same nodes and groups lead to the same placement, whatever their order.
public struct ReplicaPlacement: Equatable, Sendable {
    public struct Group: Hashable, Sendable {
        /// In ascending order.
        public let voters: [NodeID]
        /// The voter that campaigns first after a start. Any voter may lead.
        public let preferredLeader: NodeID
    }

    public let groups: SortedMap<ReplicaGroupID, Group>

    /// - Parameters:
    ///   - groups: duplicates are ignored.
    ///   - nodes: at least one, each id once.
    ///   - replicas: the number of replicas of each group, 1 ... `Limits.votersMaximum`.
    public init(groups: [ReplicaGroupID], nodes: [PlacementNode], replicas: Int) {
        invariant(!nodes.isEmpty, "no nodes for the replicas")
        invariant(1...Limits.votersMaximum ~= replicas, "\(replicas) replicas")
        let nodes = nodes.sorted { $0.id < $1.id }
        var held = [Int](repeating: 0, count: nodes.count)
        var led = [Int](repeating: 0, count: nodes.count)
        var placed = SortedMap<ReplicaGroupID, Group>()
        for group in Set(groups).sorted() {
            let chosen = Self.choose(min(replicas, nodes.count), of: nodes, held: held)
            let leader = chosen.min { (led[$0], $0) < (led[$1], $1) } ?? chosen[0]
            led[leader] += 1
            for index in chosen { held[index] += 1 }
            placed[group] = Group(
                voters: chosen.sorted().map { nodes[$0].id }, preferredLeader: nodes[leader].id)
        }
        self.groups = placed
    }

    /// Chooses `count` voters among `nodes`, so that as few as possible share a zone or a host.
    public static func spread(_ count: Int, over nodes: [PlacementNode]) -> [PlacementNode] {
        choose(count, of: nodes, held: nodes.map { _ in 0 }).map { nodes[$0] }
    }

    /// The groups that `node` holds a replica of, ascending.
    public func groups(on node: NodeID) -> [ReplicaGroupID] {
        groups.filter { $0.value.voters.contains(node) }.map(\.key)
    }

    /// Chooses nodes one by one: from the zone least used by this group, then on the host least
    /// used, then the node with the fewest replicas, then the lowest id. `held` counts each node's
    /// replicas, and the result has indexes in `nodes`.
    private static func choose(_ count: Int, of nodes: [PlacementNode], held: [Int]) -> [Int] {
        var chosen: [Int] = []
        while chosen.count < count {
            let candidates = nodes.indices.filter { !chosen.contains($0) }
            let costs = candidates.map { index in
                (
                    chosen.count { nodes[$0].zone == nodes[index].zone },
                    chosen.count { nodes[$0].host == nodes[index].host }, held[index], index
                )
            }
            guard let best = costs.min(by: <) else { return chosen }
            chosen.append(best.3)
        }
        return chosen
    }
}
