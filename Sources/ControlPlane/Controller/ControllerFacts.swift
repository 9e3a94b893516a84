public import Placement
public import Base
public import ZooKeeperWire

/// What the controller looks at: the tree below `/rookery`, and what the groups say of themselves.
public struct ControllerFacts: Equatable, Sendable {
    public struct Znode: Hashable, Sendable {
        public var data: Bytes
        public var version: Int32
        /// The change that created it; differs for each incarnation of a node.
        public var created: Zxid

        public init(data: Bytes, version: Int32, created: Zxid) {
            self.data = data
            self.version = version
            self.created = created
        }
    }

    /// `/rookery` and all below it.
    public var znodes: SortedMap<ZnodePath, Znode>
    /// The present voters, as reported by the groups' leaders; without groups that report nothing.
    public var votersInForce: SortedMap<ReplicaGroupID, [NodeID]>
    /// The nodes whose disks hang, or whose replicas of the tree have fallen behind. They cannot
    /// write that into the tree, so the controller's node has to tell it.
    public var stalledNodes: [NodeID] = []

    /// The rules in the log of the coordination group; nil if it has none.
    public var rules: MachineRules?
    /// The id that the tree should have: that of the controller's node, completed at random.
    public var clusterID: ClusterID?
    /// Whether the controller's node has all of that id already.
    public var isClusterIDInUse = false
    /// The newest format that the controller's node, or the log of one of its groups, follows.
    public var formatInUse = ClusterFormat.first

    public init(
        znodes: SortedMap<ZnodePath, Znode> = SortedMap(),
        votersInForce: SortedMap<ReplicaGroupID, [NodeID]> = SortedMap()
    ) {
        self.znodes = znodes
        self.votersInForce = votersInForce
    }
}

/// What was fixed when the cluster was made, and is written down if the tree does not have it.
public struct ControllerFoundation: Sendable {
    public var ring: Ring
    public var partitions: PartitionMap
    public var groups: SortedMap<ReplicaGroupID, GroupAssignment>
    /// What the configuration says of each node; what a node says of itself counts more.
    public var nodes: SortedMap<NodeID, NodeRegistration>
    /// The limits in the configuration file.
    public var limits: MachineLimits
    /// Those that this program reads.
    public var formats: ClosedRange<ClusterFormat>
    /// `replicas` of the configuration file; nil for as many as the groups have.
    public var replicas: Int?

    public init(
        ring: Ring, partitions: PartitionMap,
        groups: SortedMap<ReplicaGroupID, GroupAssignment>,
        nodes: SortedMap<NodeID, NodeRegistration>, limits: MachineLimits = MachineLimits(),
        formats: ClosedRange<ClusterFormat> = ClusterFormat.supported, replicas: Int? = nil
    ) {
        self.replicas = replicas
        self.limits = limits
        self.formats = formats
        self.ring = ring
        self.partitions = partitions
        self.groups = groups
        self.nodes = nodes
    }
}
