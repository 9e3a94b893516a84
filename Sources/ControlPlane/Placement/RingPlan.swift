public import Base

/// Plans the next ring, in which the given nodes own their shares of the arcs, in proportion to
/// their weights.
///
/// - In the end every active node owns the floor or the ceiling of its weighted share.
/// - The plan moves the fewest possible arcs, and none between two nodes that both keep their
///   shares.
/// - Arcs of nodes that have left move at once. The number of other moves in one step is bounded.
/// - Several bounded steps lead to the same shares as one unbounded step, and move as many arcs in
///   total.
/// - While a disconnected node owns less than its share, only the arcs of nodes that have left or
///   are draining move. A draining node is one that gives up all its arcs.
/// - The same ring and nodes lead to the same plan, whatever the order of the nodes.
public struct RingPlan: Hashable, Sendable {
    /// The planned ring, one epoch after the present one.
    public let next: Ring
    /// The number of arcs whose owners have left. All of them move.
    public let forcedArcsCount: Int
    /// The number of arcs that move in this step from draining nodes, or from nodes that own too
    /// many.
    public let voluntaryArcsCount: Int
    /// The number of arcs that later steps will move.
    public let remainingArcsCount: Int
    /// The nodes that receive arcs, in ascending order.
    public let receivers: [NodeID]

    /// Returns nil if nothing can or must move in this step.
    ///
    /// - Parameters:
    ///   - nodes: all nodes that have not left, each id once.
    ///   - voluntaryArcsMaximum: the number of arcs that may move although their owners have not
    ///     left; not negative.
    public init?(from ring: Ring, nodes: [RingNode], voluntaryArcsMaximum: Int = .max) {
        var work = RingMoves(ring: ring, nodes: nodes.sorted { $0.id < $1.id })
        guard let movable = work?.carryOut(voluntaryArcsMaximum: voluntaryArcsMaximum),
            let work, movable.forced + movable.voluntary > 0
        else { return nil }
        next = Ring(epoch: RingEpoch(ring.epoch.rawValue + 1), owners: work.owners)
        forcedArcsCount = movable.forced
        voluntaryArcsCount = movable.voluntary
        remainingArcsCount = movable.later
        receivers = work.receivers.keys
    }
}

/// The owners of the arcs while some of them move from nodes with too many to nodes with too few.
private struct RingMoves {
    /// A node that gives up arcs: first those that have left, then those that drain, then those
    /// that own too many, each in the order of their ids.
    private struct Giver {
        let id: NodeID
        let zone: String?
        let surplus: Int
        let isGone: Bool
        let isDraining: Bool
    }

    private(set) var owners: [NodeID]
    /// How many arcs each node has received.
    private(set) var receivers = SortedMap<NodeID, Int>()
    /// How many arcs each node still needs to reach its share.
    private var lacking = SortedMap<NodeID, Int>()
    private var zones = SortedMap<NodeID, String>()
    private var givers: [Giver] = []
    private let runs: [Ring.Run]
    /// Whether a disconnected node owns less than its share, so that the targets will change when
    /// it returns. No arcs then move for balance alone, because they would have to move again.
    private let areProvisional: Bool

    init?(ring: Ring, nodes: [RingNode]) {
        let shares = ring.shares
        guard let wanted = RingShares(nodes: nodes, held: shares) else { return nil }
        let targets = wanted.targets
        areProvisional = wanted.areProvisional
        owners = ring.owners
        runs = ring.runs
        var draining: Set<NodeID> = []
        for node in nodes {
            zones[node.id] = node.zone
            if node.state == .draining { draining.insert(node.id) }
            let lack = (targets[node.id] ?? 0) - (shares[node.id] ?? 0)
            if lack > 0 { lacking[node.id] = lack }
        }
        for (id, count) in shares {
            let surplus = count - (targets[id] ?? 0)
            guard surplus > 0 else { continue }
            givers.append(
                Giver(
                    id: id, zone: zones[id], surplus: surplus, isGone: targets[id] == nil,
                    isDraining: draining.contains(id)))
        }
        givers.sort { Self.rank($0) < Self.rank($1) }
    }

    private static func rank(_ giver: Giver) -> (Int, NodeID) {
        (giver.isGone ? 0 : giver.isDraining ? 1 : 2, giver.id)
    }

    /// Moves the arcs of this step. Returns how many came from nodes that have left, how many from
    /// other nodes, and how many later steps must move.
    mutating func carryOut(
        voluntaryArcsMaximum: Int
    ) -> (forced: Int, voluntary: Int, later: Int) {
        var (forced, voluntary, later) = (0, 0, 0)
        for giver in givers {
            let isIdle = areProvisional && !giver.isGone && !giver.isDraining
            let count =
                giver.isGone
                ? giver.surplus
                : isIdle ? 0 : min(giver.surplus, max(0, voluntaryArcsMaximum - voluntary))
            move(count, from: giver)
            if giver.isGone { forced += count } else { voluntary += count }
            later += giver.surplus - count
        }
        return (forced, voluntary, later)
    }

    /// Moves arcs to nodes in the giver's zone first, so that home nodes stay near their users,
    /// then to other nodes that lack arcs, in the order of their ids.
    private mutating func move(_ count: Int, from giver: Giver) {
        guard count > 0 else { return }
        var left = lastArcs(count, of: giver.id)[...]
        let near = lacking.keys.filter { giver.zone != nil && zones[$0] == giver.zone }
        let far = lacking.keys.filter { giver.zone == nil || zones[$0] != giver.zone }
        for receiver in near + far {
            let count = min(left.count, lacking[receiver] ?? 0)
            guard count > 0 else { continue }
            for arc in left.prefix(count) { owners[arc] = receiver }
            left = left.dropFirst(count)
            receivers[receiver, default: 0] += count
            lacking[receiver, default: 0] -= count
        }
        invariant(left.isEmpty, "\(left.count) arcs of \(giver.id) without a receiver")
    }

    /// Returns the last arcs of a node's share, in descending order, so that each share stays in
    /// few ranges of adjacent arcs.
    private func lastArcs(_ count: Int, of id: NodeID) -> [Int] {
        var arcs: [Int] = []
        arcs.reserveCapacity(count)
        for run in runs.reversed() where run.owner == id {
            arcs += run.arcs.reversed().prefix(count - arcs.count).map { Int($0) }
            if arcs.count == count { break }
        }
        return arcs
    }
}
