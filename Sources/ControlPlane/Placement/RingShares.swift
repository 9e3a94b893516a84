import Base

/// The number of arcs that each node should own: the floor or the ceiling of its weighted share.
///
/// The ceiling goes to the nodes for which the fewest arcs move: first those that own that many
/// already, then those with the largest remainder, then those with the lowest id.
struct RingShares {
    /// The target of every node, including 0.
    private(set) var targets = SortedMap<NodeID, Int>()
    /// Whether a disconnected (`away`) node owns fewer arcs than its share. The other nodes own
    /// them for now, so their targets will change when it returns.
    private(set) var areProvisional = false

    /// Returns nil if no node may own arcs.
    ///
    /// - Parameters:
    ///   - nodes: each id once.
    ///   - held: the number of arcs that each node owns now.
    init?(nodes: [RingNode], held: SortedMap<NodeID, Int>) {
        let able = nodes.filter { $0.weight > 0 }
        // Only nodes in the best available state get arcs. If all nodes are draining, no node can
        // take over, so they keep their arcs.
        let states: [RingNode.State] = [.active, .unsteady, .draining]
        guard let state = states.first(where: { state in able.contains { $0.state == state } })
        else { return nil }
        let owners = able.filter { $0.state == state }
        for node in nodes { targets[node.id] = 0 }
        // Nodes that are disconnected (`away`), or that disconnect repeatedly (`unsteady`), keep
        // their arcs up to their shares, but get no more.
        var waiting = able.filter {
            $0.state == .away || ($0.state == .unsteady && state != .unsteady)
        }
        var arcsLeft = Int(Limits.arcsCount)
        while true {
            let shared = Self.share(arcsLeft, among: owners + waiting, held: held)
            let short = waiting.filter { (shared[$0.id] ?? 0) > (held[$0.id] ?? 0) }
            guard !short.isEmpty else {
                for (id, count) in shared { targets[id] = count }
                return
            }
            // These nodes receive no more arcs, so the others share what they would have gained.
            areProvisional = areProvisional || short.contains { $0.state == .away }
            for node in short {
                targets[node.id] = held[node.id] ?? 0
                arcsLeft -= held[node.id] ?? 0
            }
            waiting.removeAll { node in short.contains { $0.id == node.id } }
        }
    }

    private static func share(
        _ arcs: Int, among nodes: [RingNode], held: SortedMap<NodeID, Int>
    ) -> SortedMap<NodeID, Int> {
        let weights = nodes.reduce(0) { $0 + Int($1.weight) }
        var shares = SortedMap<NodeID, Int>()
        // The nodes that may get one arc more than the floor. Lower tuples win, so `lacksIt` is 0
        // for a node that owns that many already, and the remainder is negated.
        var rivals: [(lacksIt: Int, remainder: Int, id: NodeID)] = []
        var left = arcs
        for node in nodes {
            let (floor, remainder) = (arcs * Int(node.weight)).quotientAndRemainder(
                dividingBy: weights)
            shares[node.id] = floor
            left -= floor
            if remainder > 0 {
                let hasIt = (held[node.id] ?? 0) > floor
                rivals.append((hasIt ? 0 : 1, -remainder, node.id))
            }
        }
        for rival in rivals.sorted(by: <).prefix(left) { shares[rival.id, default: 0] += 1 }
        return shares
    }
}
