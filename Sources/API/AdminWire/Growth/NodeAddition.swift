public import Base

/// The body of `POST /admin/v1/nodes/add`: where a new node will run.
public struct NodeAddition: AdminShape, AdminInput {
    /// The longest DNS name. It also limits the names of zones.
    public static let nameBytesMaximum = 253

    /// A name, or an IP address without brackets.
    public let host: String
    /// The availability zone; empty if the node names none.
    public let zone: String
    public let peerPort: UInt16
    public let adminPort: UInt16

    public init(host: String, zone: String, peerPort: UInt16, adminPort: UInt16) {
        (self.host, self.zone, self.peerPort, self.adminPort) = (host, zone, peerPort, adminPort)
    }

    /// The address for other nodes. If the node list has this address already, the request adds no
    /// second node.
    public var peerAddress: String { address(peerPort) }
    public var adminAddress: String { address(adminPort) }

    private func address(_ port: UInt16) -> String {
        (host.contains(":") ? "[\(host)]" : host) + ":\(port)"
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("host", host)
        json.member("zone", zone)
        json.member("peer_port", UInt64(peerPort))
        json.member("admin_port", UInt64(adminPort))
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "node")
        host = try fields.text("host")
        zone = try fields.textIfAny("zone") ?? ""
        peerPort = try fields.number("peer_port")
        adminPort = try fields.number("admin_port")
        guard (1...Self.nameBytesMaximum).contains(host.utf8.count),
            host.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-_.:".contains($0)) })
        else { throw .invalidField("host", expected: "a name or an IP address") }
        guard zone.utf8.count <= Self.nameBytesMaximum else {
            throw .invalidField("zone", expected: "at most \(Self.nameBytesMaximum) bytes")
        }
        for (name, port) in [("peer_port", peerPort), ("admin_port", adminPort)] where port == 0 {
            throw .invalidField(name, expected: "1 to 65535")
        }
    }
}

/// The response to a `NodeAddition` that was not refused.
public struct NodeAdded: AdminShape {
    public var node: NodeID
    public var state: RosterNode.State
    /// `unchanged` if the cluster had a node with this address.
    public var outcome: GroupChanged.Outcome

    public init(node: NodeID, state: RosterNode.State, outcome: GroupChanged.Outcome) {
        (self.node, self.state, self.outcome) = (node, state, outcome)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("node", numbered: node)
        json.member("state", state.rawValue)
        json.member("outcome", outcome.rawValue)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        node = try fields.numbered("node")
        state = try fields.choice("state")
        outcome = try fields.choice("outcome")
    }
}
