public import Base

/// The cluster that a run starts, before it has ports and directories.
public struct ClusterDraft: Hashable, Sendable {
    /// A zone for each node; nodes are numbered 1, 2, 3, ...
    public var zones: [String]
    /// For each node the last number of its address in 127.0.0.x. Nodes beyond the list have 1.
    public var hosts: [Int] = []
    /// The roles of each node. Nodes beyond the list have all roles.
    public var roles: [[NodeRole]] = []
    /// The number of message groups.
    public var shardsCount: Int
    /// Replicas of each group.
    public var replicas: Int
    /// The clients of a run register themselves.
    static let accounts = ["openRegistration: true"]

    /// The settings objects of the configuration file, as text.
    public var settings: String
    public var ports = FreePorts.usual
    /// Ports that the run leaves alone, also if they are free.
    public var avoidedPorts: [UInt16] = []
    /// Whether nodes listen for ZooKeeper clients.
    public var servesCoordination = false

    public init(zones: [String], shardsCount: Int, replicas: Int, settings: String) {
        self.zones = zones
        self.shardsCount = shardsCount
        self.replicas = replicas
        self.settings = settings
    }
}
