public import Base

/// The ring that one node last read, with all nodes that own arcs or could own some.
///
/// The node answers from its own state, without asking others, so it answers even when it is cut
/// off. `isFenced` tells that the answer may be out of date.
public struct RingStatus: AdminShape {
    /// The node that answered.
    public var node: NodeID
    /// Whether that node is fenced, so that its answer may be out of date.
    public var isFenced: Bool
    public var epoch: RingEpoch
    /// Ascending.
    public var nodes: [RingNodeStatus]
    /// The owners of all arcs, as ranges of adjacent arcs in ascending order; nil unless requested.
    public var runs: [RingRun]?
    /// Paths of the cluster's tables that could not be decoded. Their previous values stay in
    /// force.
    public var undecodable: [String]

    public init(
        node: NodeID, isFenced: Bool, epoch: RingEpoch, nodes: [RingNodeStatus],
        runs: [RingRun]? = nil, undecodable: [String] = []
    ) {
        self.node = node
        self.isFenced = isFenced
        self.epoch = epoch
        self.nodes = nodes
        self.runs = runs
        self.undecodable = undecodable
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("node", numbered: node)
        json.member("fenced", isFenced)
        json.member("epoch", numbered: epoch)
        json.member("arcs", UInt64(Limits.arcsCount))
        json.member("nodes", nodes)
        if let runs { json.member("runs", runs) }
        json.member("undecodable", texts: undecodable)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "ring")
        node = try fields.numbered("node")
        isFenced = try fields.flag("fenced")
        epoch = try fields.numbered("epoch")
        nodes = try fields.list("nodes")
        runs = fields.value("runs") == nil ? nil : try fields.list("runs")
        undecodable = try fields.textsIfAny("undecodable")
    }
}

/// One node's part of the ring.
public struct RingNodeStatus: AdminShape {
    public var node: NodeID
    /// How many of the `Limits.arcsCount` arcs it owns.
    public var arcs: UInt16
    /// The weight with which the node has registered in the coordination group. A higher weight
    /// gets more arcs. Nil for a node that is not registered.
    public var weight: UInt16?
    public var host: String
    public var zone: String
    /// The URL for clients.
    public var url: String
    /// Whether the node is registered as running; nil if the answering node has no replica of the
    /// coordination group.
    public var isRegistered: Bool?
    /// The node is about to stop, and its arcs move to others.
    public var isDraining = false

    public init(
        node: NodeID, arcs: UInt16, weight: UInt16? = nil, host: String = "", zone: String = "",
        url: String = "", isRegistered: Bool? = nil
    ) {
        self.node = node
        self.arcs = arcs
        self.weight = weight
        self.host = host
        self.zone = zone
        self.url = url
        self.isRegistered = isRegistered
    }

    /// Its share of all arcs, 0 ... 1. Exact, since the number of arcs is a power of two.
    public var share: Double { Double(arcs) / Double(Limits.arcsCount) }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("node", numbered: node)
        json.member("arcs", UInt64(arcs))
        json.key("share")
        json.value(share)
        json.key("weight")
        if let weight { json.value(UInt64(weight)) } else { json.null() }
        json.member("host", host)
        json.member("zone", zone)
        json.member("url", url)
        json.key("registered")
        if let isRegistered { json.value(isRegistered) } else { json.null() }
        json.member("draining", isDraining)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "node of the ring")
        node = try fields.numbered("node")
        arcs = try fields.number("arcs")
        weight = fields.value("weight") == nil ? nil : try fields.number("weight")
        host = try fields.text("host")
        zone = try fields.text("zone")
        url = try fields.text("url")
        isRegistered = fields.value("registered") == nil ? nil : try fields.flag("registered")
        isDraining = try fields.flag("draining")
    }
}

/// Adjacent arcs with the same owner.
public struct RingRun: AdminShape {
    public var first: ArcID
    /// At least 1.
    public var count: UInt16
    public var owner: NodeID

    public init(first: ArcID, count: UInt16, owner: NodeID) {
        self.first = first
        self.count = count
        self.owner = owner
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("first", numbered: first)
        json.member("count", UInt64(count))
        json.member("owner", numbered: owner)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "run")
        let first: UInt16 = try fields.number("first")
        count = try fields.number("count")
        guard count > 0, Int(first) + Int(count) <= Int(Limits.arcsCount) else {
            throw .invalidField("count", expected: "arcs of the ring")
        }
        self.first = ArcID(first)
        owner = try fields.numbered("owner")
    }
}
