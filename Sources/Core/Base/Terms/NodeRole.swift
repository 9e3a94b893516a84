/// A role of a node.
public enum NodeRole: String, Hashable, Sendable, CaseIterable {
    /// May be a voter of the coordination group.
    case coordination
    /// May hold replicas of messages and membership.
    case storage
    /// Serves clients, and so owns arcs of the ring that assigns users to nodes.
    case gateway
}
