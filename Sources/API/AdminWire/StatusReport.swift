public import Base

/// The state of a node and of its replicas: the response to `/admin/v1/status`.
public struct StatusReport: AdminShape {
    /// The cluster's name.
    public var cluster: String
    public var node: NodeStatus
    public var groups: [GroupStatus]
    /// The node's measurements, and what it sees going wrong.
    public var health: NodeHealth?
    /// The sizes of the replicas on the node's disk. Nil in old cluster formats, which have no node
    /// list.
    public var holdings: NodeHoldings?

    public init(cluster: String, node: NodeStatus, groups: [GroupStatus]) {
        self.cluster = cluster
        self.node = node
        self.groups = groups
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("cluster", cluster)
        json.key("node")
        node.write(into: &json)
        json.member("groups", groups)
        if let health { json.member("health", shape: health) }
        if let holdings { json.member("holdings", shape: holdings) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "status")
        cluster = try fields.text("cluster")
        guard let status = fields.value("node") else {
            throw .invalidField("node", expected: "an object")
        }
        node = try NodeStatus(from: status)
        groups = try fields.list("groups")
        health = try fields.value("health").map(NodeHealth.init)
        holdings = try fields.value("holdings").map(NodeHoldings.init)
    }
}
