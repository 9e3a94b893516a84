public import Placement
public import Base
public import ZooKeeperWire

/// The controller's input: the tree below `/rookery`, and what the groups and this node report.
public struct ControllerFacts: Equatable, Sendable {
    public struct Znode: Hashable, Sendable {
        public var data: Bytes
        public var version: Int32
        /// The transaction that created the znode. In a running node's ephemeral znode, it changes
        /// whenever the node registers again.
        public var created: Zxid

        public init(data: Bytes, version: Int32, created: Zxid) {
            self.data = data
            self.version = version
            self.created = created
        }
    }

    /// `/rookery` and all below it.
    public var znodes: SortedMap<ZnodePath, Znode>
    /// The present voters, as reported by the groups' leaders. A group that has not reported yet is
    /// missing.
    public var votersInForce: SortedMap<ReplicaGroupID, [NodeID]>
    /// The nodes whose disks hang, or whose replicas of the tree have fallen behind. They cannot
    /// write that into the tree, so the controller's own node supplies this list.
    public var stalledNodes: [NodeID] = []

    /// The rules in the log of the coordination group; nil if it has none.
    public var rules: MachineRules?
    /// The cluster id that the tree should have. It is the id of the controller's node, with a
    /// random nonce if that node has none yet.
    public var clusterID: ClusterID?
    /// Whether the controller's node has all of `clusterID` already, including the nonce.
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

/// The initial tables, computed from the configuration file. The controller writes one of them only
/// if the tree lacks that table.
public struct ControllerFoundation: Sendable {
    public var ring: Ring
    public var partitions: PartitionMap
    /// The voters and the preferred leader of each replica group.
    public var groups: SortedMap<ReplicaGroupID, GroupAssignment>
    /// What the configuration file says of each node. A node's own registration takes precedence.
    public var nodes: SortedMap<NodeID, NodeRegistration>
    /// The limits in the configuration file.
    public var limits: MachineLimits
    /// The cluster formats that this program can read.
    public var formats: ClosedRange<ClusterFormat>
    /// The number of voters of each group, as the setting `replicas` of the configuration file
    /// gives it. If it is nil, the number of voters that the groups have is used.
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
