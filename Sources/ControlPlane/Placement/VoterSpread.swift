public import Base
import Settings

/// How the voters of one group are spread over zones and hosts.
public struct VoterSpread: Sendable {
    private let voters: [PlacementNode]

    public init(_ voters: [PlacementNode]) { self.voters = voters }

    /// The pairs of voters that share a zone, and the pairs that share a host. Fewer are better,
    /// and the zones count first.
    public var colocatedPairs: (inZone: Int, onHost: Int) {
        var pairs = (inZone: 0, onHost: 0)
        for (place, voter) in voters.enumerated() {
            pairs.inZone += voters[..<place].count { $0.zone == voter.zone }
            pairs.onHost += voters[..<place].count { $0.host == voter.host }
        }
        return pairs
    }

    /// The nodes, hosts or zones, as `kind` says, whose failure would leave the voters without a
    /// majority, ascending.
    public func indispensable(_ kind: FailureDomain.Kind) -> [FailureDomain] {
        var counts = SortedMap<FailureDomain, Int>()
        for domain in voters.flatMap(\.domains) where domain.kind == kind {
            counts[domain, default: 0] += 1
        }
        return counts.filter { 2 * $0.value >= voters.count }.map(\.key)
    }

    public func survivesAny(_ kind: FailureDomain.Kind) -> Bool { indispensable(kind).isEmpty }

    /// How many voters the coordination group should have.
    ///
    /// Five voters survive two lost nodes, but not always a lost zone. With nodes in the zones a,
    /// a, a, b and c, five voters lose their majority with zone a, while three voters in a, b and c
    /// survive any zone. Such a cluster gets three. A group of two voters stops if either node
    /// fails, so a cluster of two nodes with `replicas` 1 gets one voter here as well.
    ///
    /// - Parameters:
    ///   - nodes: the nodes that have the role `coordination` and are not being removed.
    ///   - replicas: the number of voters that the other groups should have.
    public static func coordinationVotersCount(
        among nodes: [PlacementNode], replicas: Int
    ) -> Int {
        let usual = nodes.count >= 5 ? 5 : min(3, nodes.count)
        if isPlanted(.coordinationCountsNodes) { return usual }
        guard usual == 5 else { return usual == 2 ? min(2, replicas) : usual }
        let three = VoterSpread(ReplicaPlacement.spread(3, over: nodes))
        let five = VoterSpread(ReplicaPlacement.spread(5, over: nodes))
        let isThreeSafer = FailureDomain.Kind.allCases.contains {
            three.survivesAny($0) && !five.survivesAny($0)
        }
        return isThreeSafer ? 3 : 5
    }

    /// Like `coordinationVotersCount(among:replicas:)`, but returns three instead of five as long
    /// as the nodes that can vote now do not allow five. Otherwise the group, which grows one voter
    /// at a time, could get stuck at four.
    ///
    /// Four voters survive no more lost nodes than three, and may depend on one zone: in the zones
    /// a, b, c and a, the loss of zone a leaves no majority.
    ///
    /// - Parameter canVote: whether the node is a voter, or could become one now.
    public static func coordinationVotersCount(
        among nodes: [PlacementNode], replicas: Int,
        where canVote: (NodeID) -> Bool
    ) -> Int {
        let count = coordinationVotersCount(among: nodes, replicas: replicas)
        guard count == 5 else { return count }
        let able = nodes.filter { canVote($0.id) }
        return max(3, coordinationVotersCount(among: able, replicas: replicas))
    }
}

extension SortedMap<NodeID, NodeRecord> {
    /// The nodes of the node list that have this role and are not being removed.
    public func staying(with role: NodeRole) -> [PlacementNode] {
        filter { $0.value.has(role) && [.active, .draining].contains($0.value.state) }
            .map { PlacementNode(id: $0.key, host: $0.value.host, zone: $0.value.zone) }
    }
}

extension NodeRole {
    /// The role that a node needs to be a voter of this group.
    public init(votingIn group: ReplicaGroupID) {
        self = group == GroupNumbers.coordination ? .coordination : .storage
    }
}
