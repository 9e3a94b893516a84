import Base
import Settings

/// Bounds the moves of replicas that run at the same time, in the cluster and on each node.
///
/// A move counts for its target and for each running voter, since any voter may supply the data.
struct MoveBudget {
    /// Whether the cluster has room for a move that is necessary, or for one that is optional.
    private(set) var allowsMove = true
    private(set) var allowsBalance = true
    private var busy: Set<NodeID> = []

    init() {}

    /// - Parameter moves: the nodes that take part in each running move.
    init(moves: [Set<NodeID>], nodesCount: Int, _ settings: ControllerSettings) {
        let scale = max(1, nodesCount / settings.nodesPerMove)
        allowsMove = moves.count < settings.groupsMovingMaximum * scale
        allowsBalance = moves.count < scale
        // With few nodes, the cluster's bound is also that of each node.
        guard scale > 1 else { return }
        busy = Set(moves.joined()).filter { node in
            moves.count { $0.contains(node) } >= settings.groupsMovingMaximum
        }
    }

    func isFree(_ node: NodeID) -> Bool { !busy.contains(node) }
}
