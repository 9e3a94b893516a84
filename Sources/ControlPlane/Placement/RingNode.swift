public import Base

/// A node as input for `RingPlan`. Nodes that are not in the input have left: their arcs move at
/// once.
public struct RingNode: Hashable, Sendable {
    public enum State: Hashable, Sendable {
        /// Owns its share of arcs.
        case active
        /// Gives up all its arcs, but only a limited number in each ring epoch.
        case draining
        /// Disconnected, perhaps briefly. It keeps its arcs up to its share but receives no more.
        /// While it has less than its share, no arcs move merely for balance, since they would move
        /// again when it returns.
        case away
        /// Connects and disconnects repeatedly. It is treated like `away`, but does not delay the
        /// moves for balance. If there is no active node, it counts as active.
        case unsteady
    }

    public let id: NodeID
    /// The machine it runs on.
    public let host: String
    /// The room, rack or data centre of the machine. Arcs stay in their zone where possible.
    public let zone: String
    /// The node's share of arcs relative to other nodes. With 0 it owns nothing.
    public let weight: UInt16
    public let state: State

    /// The default weight.
    public static let weightOrdinary: UInt16 = 100

    public init(
        id: NodeID, host: String = "", zone: String = "", weight: UInt16 = weightOrdinary,
        state: State = .active
    ) {
        self.id = id
        self.host = host
        self.zone = zone
        self.weight = weight
        self.state = state
    }
}
