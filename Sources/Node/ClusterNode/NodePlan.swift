public import Base
import Controller
public import Placement
public import Settings

/// What a node has to know before it starts: its cluster, its groups and its settings.
public struct NodePlan: Sendable {
    public var cluster: String
    public var node: NodeID
    /// The nodes that the configuration file names, including this one.
    public var nodes: [NodeDescription]
    /// Peer addresses of running nodes, through which this one joins. A node with seeds creates no
    /// cluster, and the plan's groups, ring and partitions only stand in until it has read the
    /// tree.
    public var seeds: [String] = []
    /// Whether the node list on the disk has nodes that the configuration file lacks. The voters in
    /// `groups`, which are calculated from that file, are then outdated.
    var isOutgrown = false
    /// Whether the disk has a cluster id with its nonce. The cluster then exists, so this node must
    /// not found one.
    var isFounded = false
    /// Whether the order of `clusterctl cluster init` comes with the start. Only programs that run
    /// nodes in memory set this, never `chatnode`.
    public var hasFoundingOrder = false
    public var groups: [GroupPlan]
    public var ring: Ring
    public var partitions: PartitionMap
    public var secrets: NodeSecrets {
        get { storedSecrets.read { $0 } }
        set { storedSecrets = Boxed(newValue) }
    }
    private var storedSecrets: Boxed<NodeSecrets>
    public var settings: NodeSettings
    /// The cluster formats that the node reads. Tests narrow them, to run older programs.
    public var formats = ClusterFormat.supported
    /// `replicas` of the configuration file; nil for as many as the groups have.
    public var replicasCount: Int?
    /// The Git commit that the program was built from; nil if that is unknown.
    public var commit: String?
    /// The term that was given with `--recover-coordination`. With it, an operator says that the
    /// coordination group has lost its majority for good, and that its replica here has this term.
    public var lostCoordinationTerm: Term?
    /// The entries that were named with `--halt`, because they crash this program.
    public var halts: SortedMap<ReplicaGroupID, (index: LogIndex, era: Era)> = SortedMap()
    /// The number that was given with `--keep-log`. A node that finds its disk rolled back to an
    /// older copy stops using its write-ahead log. It logs a number, and an operator who passes
    /// that number tells it to use the log anyway.
    public var keptLog: UInt64?
    /// Whether this start has renamed the files of the `keptLog` back, after an earlier start had
    /// set them aside.
    var isLogPutBack = false
    /// Decodes the snapshots when the node starts, and returns the results in the same order. A
    /// shell may use threads for that.
    public var restoreAll: @Sendable ([any MachineRestoration]) -> [any Sendable] = {
        $0.map { $0.restore() }
    }

    public init(
        cluster: String, node: NodeID, nodes: [NodeDescription], groups: [GroupPlan], ring: Ring,
        partitions: PartitionMap, secrets: NodeSecrets, settings: NodeSettings
    ) {
        self.cluster = cluster
        self.node = node
        self.nodes = nodes
        self.groups = groups
        self.ring = ring
        self.partitions = partitions
        storedSecrets = Boxed(secrets)
        self.settings = settings
    }

    /// The version of this program, as its registration tells other nodes.
    var version: String { Release.version }

    /// The tables of a new cluster.
    var foundation: ControllerFoundation {
        var assignments: SortedMap<ReplicaGroupID, GroupAssignment> = SortedMap()
        for group in groups {
            assignments[group.id] = GroupAssignment(
                epoch: 1, voters: group.voters, preferredLeader: group.preferredLeader)
        }
        var registrations: SortedMap<NodeID, NodeRegistration> = SortedMap()
        for node in nodes {
            registrations[node.id] = NodeRegistration(
                node, version: version, incarnation: Incarnation(0))
        }
        return ControllerFoundation(
            ring: ring, partitions: partitions, groups: assignments, nodes: registrations,
            limits: settings.limits, formats: formats, replicas: replicasCount)
    }

    /// The ring of the configuration file. It may name other nodes than the cluster has, so it gets
    /// epoch 0, and any ring in the tree replaces it.
    var ringAtStart: Ring {
        Ring(epoch: RingEpoch(0), owners: ring.owners)
    }

    /// The group as the file plans it. Of any other group the node knows only the kind.
    func group(_ id: ReplicaGroupID) -> GroupPlan {
        groups.first { $0.id == id }
            ?? GroupPlan(id: id, kind: GroupPlan.Kind(of: id), shard: nil, voters: [node])
    }

    var coordinationGroup: GroupPlan? { groups.first { $0.kind == .coordination } }
    var membershipGroup: GroupPlan? { groups.first { $0.kind == .membership } }
    var messageGroups: [GroupPlan] { groups.filter { $0.kind == .messages } }
}
