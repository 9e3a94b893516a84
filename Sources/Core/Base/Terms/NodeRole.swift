/// A role of a node.
public enum NodeRole: String, Hashable, Sendable, CaseIterable {
    /// May vote on coordination.
    case coordination
    /// May hold replicas of messages and membership.
    case storage
    /// Serves clients, and so owns arcs.
    case gateway
}
