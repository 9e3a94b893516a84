/// Limits on which all modules must agree. Limits of a single module are in its settings.
public enum Limits {
    /// The number of partitions of every replicated state. A chat's partition never changes, but a
    /// split moves the partition to another replica group.
    @inlinable public static var partitionsCount: UInt16 { 1_024 }
    /// The number of arcs of the ring of users.
    public static let arcsCount: UInt16 = 16_384
    /// The most Unicode scalars in the text of a message. A longer text gets the error `too_long`.
    public static let textScalarsMaximum = 100_000
    /// The longest expiry of a chat, and the longest retention that an operator can set: ten years.
    public static let lifetimeSecondsMaximum: UInt32 = 3_653 * 86_400
    /// Bytes of a WebSocket message or an HTTP body.
    public static let clientMessageBytesMaximum = 2 << 20
    /// Nodes of a cluster. Each is a voter or a learner of the coordination group.
    public static let nodesMaximum = 512
    /// A cluster with more nodes is large: its nodes batch and index the work that they would
    /// otherwise repeat for each peer. In a small cluster that would cost more than it saves.
    public static let smallClusterNodesMaximum = 16
    /// Voters of one replica group.
    public static let votersMaximum = 7
    /// Bytes of one command of a chat client: the longest text in four-byte scalars, and its other
    /// fields.
    public static let commandBytesMaximum = 512 << 10
    /// Members of a group chat, unless the configuration says otherwise.
    public static let chatMembersMaximum = 100
    /// Bytes of all paths, data and ACLs of the coordination tree, unless the configuration says
    /// otherwise. Every node keeps them in memory.
    public static let treeBytesMaximum = 256 << 20
    /// Znodes of the coordination tree, unless the configuration says otherwise.
    public static let znodesMaximum = 1_000_000
    /// The longest that expired messages wait for a purge. It is an hour less than a day, so that
    /// the purge begins within a day of their expiry.
    public static let expiryDelayMaximum: Duration = .seconds(23 * 3_600)

    /// The most nodes of a cluster in this format. Older formats allow fewer.
    public static func nodesMaximum(in format: ClusterFormat) -> Int {
        if format.has(.twoByteLearnerCount) { return nodesMaximum }
        return format.has(.largeClusters) ? 256 : 100
    }
}
