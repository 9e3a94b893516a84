public import Base

/// A node's entry in the node list (the roster), stored in the persistent znode
/// `/rookery/roster/<id>`. The record stays while the node is down. Only the ephemeral
/// `NodeRegistration` shows whether the node is alive.
public struct NodeRecord: Hashable, Sendable {
    public enum State: String, Hashable, Sendable, CaseIterable {
        case active
        /// The node keeps its replicas, but owns no arcs, leads no group and gets no more replicas.
        case draining
        /// The node is being removed: it is drained, and other nodes take its replicas.
        case leaving
        /// The node was removed. Its id is never used again.
        case gone
    }

    public var state: State
    /// Where clients connect, such as `http://127.0.0.1:8081`.
    public var clientURL = ""
    /// Where other nodes connect, such as `127.0.0.1:7081`.
    public var peerAddress = ""
    /// Where clients of the coordination service connect; empty if they may not.
    public var coordinationAddress = ""
    /// Where operators connect; empty if that is not known.
    public var adminAddress = ""
    public var host = ""
    public var zone = ""
    /// What the node may do: serve clients, store replicas, or vote in the coordination group.
    public var roles = NodeRole.allCases
    /// The cluster formats that the node's program could read when the node last registered.
    public var formats = ClusterFormat.supported

    public init(state: State = .active) { self.state = state }

    /// Creates a record from what a node has reported in its registration.
    public init(_ registration: NodeRegistration, state: State = .active) {
        self.state = state
        (clientURL, peerAddress) = (registration.clientURL, registration.peerAddress)
        coordinationAddress = registration.coordinationAddress
        adminAddress = registration.adminAddress
        (host, zone) = (registration.host, registration.zone)
        (roles, formats) = (registration.roles, registration.formats)
    }

    public func has(_ role: NodeRole) -> Bool { roles.contains(role) }
}

/// As JSON, with the keys of a registration and `state`.
extension NodeRecord {
    public func encoded() -> Bytes {
        var json = JSONWriter(reserving: 256)
        json.beginObject()
        json.member("state", state.rawValue)
        json.member("client", clientURL)
        json.member("peer", peerAddress)
        json.member("coordination", coordinationAddress)
        json.member("admin", adminAddress)
        json.member("host", host)
        json.member("zone", zone)
        json.key("roles")
        json.beginArray()
        for role in roles { json.value(role.rawValue) }
        json.endArray()
        json.member("formats", numbers: [formats.lowerBound.rawValue, formats.upperBound.rawValue])
        json.endObject()
        return json.take()
    }

    /// Ignores unknown keys and roles.
    public init(decoding bytes: Bytes) throws(DecodeFailure) {
        let object = try JSONValue.parsed(bytes)
        guard let state = object["state"]?.string.flatMap(State.init) else {
            throw .invalid(what: "a node's state", offset: 0)
        }
        guard let peer = object["peer"]?.string, let roles = object["roles"]?.array else {
            throw .invalid(what: "a node without peer address or roles", offset: 0)
        }
        self.state = state
        (clientURL, peerAddress) = (object["client"]?.string ?? "", peer)
        coordinationAddress = object["coordination"]?.string ?? ""
        adminAddress = object["admin"]?.string ?? ""
        (host, zone) = (object["host"]?.string ?? "", object["zone"]?.string ?? "")
        self.roles = roles.compactMap { $0.string.flatMap { NodeRole(rawValue: $0) } }
        formats = try NodeRegistration.formats(object["formats"])
    }
}
