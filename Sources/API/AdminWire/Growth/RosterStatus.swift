public import Base

/// The roster (the cluster's node list) and the groups, as one node last read them in its tables.
public struct RosterStatus: AdminShape {
    /// The node that answers.
    public var node: NodeID
    /// Whether the answering node is fenced, so that its answer may be out of date.
    public var isFenced: Bool
    /// The cluster format. Old formats have no node list, and `nodes` then comes from the node's
    /// configuration file.
    public var format: ClusterFormat
    /// Ascending. It includes nodes that were removed.
    public var nodes: [RosterNode] = []
    /// Ascending. It includes groups that have ended in a split, and planned successors.
    public var groups: [RosterGroup] = []
    /// How many voters each group should have; nil while the configuration files decide that.
    public var replicas: UInt16?

    public init(node: NodeID, isFenced: Bool, format: ClusterFormat) {
        self.node = node
        self.isFenced = isFenced
        self.format = format
    }

    public subscript(node: NodeID) -> RosterNode? { nodes.first { $0.node == node } }
    public subscript(group: ReplicaGroupID) -> RosterGroup? { groups.first { $0.group == group } }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("node", numbered: node)
        json.member("fenced", isFenced)
        json.member("format", numbered: format)
        if let replicas { json.member("replicas", UInt64(replicas)) }
        json.member("nodes", nodes)
        json.member("groups", groups)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "roster")
        node = try fields.numbered("node")
        isFenced = try fields.flag("fenced")
        format = try fields.numbered("format")
        if fields.value("replicas") != nil { replicas = try fields.number("replicas", UInt16.self) }
        nodes = try fields.list("nodes")
        groups = try fields.list("groups")
    }
}

/// A node of the node list, with its share of the ring, its replicas and its addresses.
public struct RosterNode: AdminShape {
    /// A `draining` node keeps its replicas, but gives up its users and leaderships. A `leaving`
    /// node is being removed, and gives up its replicas too. A `gone` node was removed.
    public enum State: String, CaseIterable, Hashable, Sendable {
        case active, draining, leaving, gone
    }

    public var node: NodeID
    public var state: State
    /// Whether the node is registered in the coordination group, and answers.
    public var isAlive = false
    /// How many arcs of the ring it owns.
    public var arcs: UInt16 = 0
    /// The groups in which it votes or is assigned to vote, ascending.
    public var replicas: [ReplicaGroupID] = []
    /// The groups that it leads, ascending.
    public var leads: [ReplicaGroupID] = []
    /// What has yet to move off a draining or leaving node. Each sentence names one thing, with the
    /// bytes that are left or with the obstacle.
    public var waitsFor: [String] = []
    /// Its addresses. Those of closed or unknown ports are empty.
    public var adminAddress = ""
    public var clientURL = ""
    public var peerAddress = ""
    public var coordinationAddress = ""
    public var host = ""
    public var zone = ""
    /// What the node may do: vote in the coordination group, store replicas, or serve clients.
    public var roles: [NodeRole] = []

    public init(node: NodeID, state: State) {
        self.node = node
        self.state = state
    }

    /// An operator has drained or removed it, and it has no arcs and leads nothing.
    public var isDrained: Bool { state != .active && arcs == 0 && leads.isEmpty }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("node", numbered: node)
        json.member("state", state.rawValue)
        json.member("alive", isAlive)
        json.member("arcs", UInt64(arcs))
        json.member("replicas", ids: replicas)
        json.member("leads", ids: leads)
        json.member("waits_for", texts: waitsFor)
        json.member("admin", adminAddress)
        json.member("client", clientURL)
        json.member("peer", peerAddress)
        json.member("coordination", coordinationAddress)
        json.member("host", host)
        json.member("zone", zone)
        json.member("roles", texts: roles.map(\.rawValue))
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "node")
        node = try fields.numbered("node")
        state = try fields.choice("state")
        isAlive = try fields.flag("alive")
        arcs = try fields.number("arcs")
        replicas = try fields.idsIfAny("replicas")
        leads = try fields.idsIfAny("leads")
        waitsFor = try fields.textsIfAny("waits_for")
        adminAddress = try fields.text("admin")
        clientURL = try fields.text("client")
        peerAddress = try fields.text("peer")
        coordinationAddress = try fields.text("coordination")
        host = try fields.text("host")
        zone = try fields.text("zone")
        roles = try fields.textsIfAny("roles").compactMap { NodeRole(rawValue: $0) }
    }
}

/// A replica group, as the tables have it.
public struct RosterGroup: AdminShape {
    public var group: ReplicaGroupID
    public var kind: GroupStatus.Kind
    /// The group's current voters, as its leader last wrote them into the tables. Empty until the
    /// group has had a leader.
    public var voters: [NodeID] = []
    /// The voters that the controller has assigned to it.
    public var assigned: [NodeID] = []
    public var leader: NodeID?
    /// The partitions of a message group.
    public var partitions: PartitionRange?
    /// The group from whose split this group comes. Nil again once all voters of this group have
    /// started their replicas.
    public var parent: ReplicaGroupID?
    /// The groups into which this group is being split, or was split.
    public var successors: [ReplicaGroupID] = []
    /// What its move or its split still needs, as sentences.
    public var waitsFor: [String] = []

    public init(group: ReplicaGroupID, kind: GroupStatus.Kind) {
        self.group = group
        self.kind = kind
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("group", numbered: group)
        json.member("kind", kind.rawValue)
        json.member("voters", ids: voters)
        json.member("assigned", ids: assigned)
        json.member("leader", numbered: leader)
        json.member(partitions: partitions)
        if let parent { json.member("parent", numbered: parent) }
        if !successors.isEmpty { json.member("successors", ids: successors) }
        json.member("waits_for", texts: waitsFor)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "group")
        group = try fields.numbered("group")
        kind = try fields.choice("kind")
        voters = try fields.idsIfAny("voters")
        assigned = try fields.idsIfAny("assigned")
        leader = try fields.numberedIfAny("leader")
        partitions = try fields.partitionsIfAny()
        parent = try fields.numberedIfAny("parent")
        successors = try fields.idsIfAny("successors")
        waitsFor = try fields.textsIfAny("waits_for")
    }
}

extension JSONWriter {
    /// Writes the first and the last partition, or nothing for nil.
    public mutating func member(partitions: PartitionRange?) {
        guard let partitions else { return }
        member(
            "partitions",
            ids: [partitions.lowerBound, partitions.upperBound - 1].map(PartitionID.init(rawValue:))
        )
    }
}

extension AdminFields {
    func partitionsIfAny() throws(AdminFailure) -> PartitionRange? {
        guard let found = value("partitions") else { return nil }
        let ends = found.array?.compactMap { $0.integer.flatMap { UInt16(exactly: $0) } } ?? []
        guard ends.count == 2, ends[0] <= ends[1], ends[1] < Limits.partitionsCount else {
            throw .invalidField("partitions", expected: "the first and the last partition")
        }
        return ends[0]..<ends[1] + 1
    }
}
