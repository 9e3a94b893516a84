import Base
import Settings

/// Bounds the moves of replicas that run at the same time, in the cluster and on each node.
///
/// A move counts for its target and for each running voter, since any voter may supply the data.
struct MoveBudget {
    /// Whether another necessary move may begin.
    private(set) var allowsMove = true
    /// Whether an optional move may begin: one that evens out the load of the nodes, or spreads a
    /// group's voters better over zones and hosts.
    private(set) var allowsBalance = true
    private var busy: Set<NodeID> = []

    init() {}

    /// - Parameter moves: the nodes that take part in each running move.
    init(moves: [Set<NodeID>], nodesCount: Int, _ settings: ControllerSettings) {
        // The limits on both kinds of move grow with `scale`, so that a larger cluster runs more
        // moves at once.
        let scale = max(1, nodesCount / settings.nodesPerMove)
        allowsMove = moves.count < settings.groupsMovingMaximum * scale
        allowsBalance = moves.count < scale
        // In a small cluster the limit for the whole cluster equals the limit for one node, so no
        // node needs to be marked as busy.
        guard scale > 1 else { return }
        busy = Set(moves.joined()).filter { node in
            moves.count { $0.contains(node) } >= settings.groupsMovingMaximum
        }
    }

    func isFree(_ node: NodeID) -> Bool { !busy.contains(node) }
}
