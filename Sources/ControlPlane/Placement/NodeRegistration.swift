public import Base

/// What a running node reports about itself in the ephemeral znode `/rookery/nodes/<id>`.
public struct NodeRegistration: Hashable, Sendable {
    /// Where clients connect, such as `http://127.0.0.1:8081`.
    public var clientURL: String
    /// Where other nodes connect, such as `127.0.0.1:7081`.
    public var peerAddress: String
    /// Where clients of the coordination service connect; empty if they may not.
    public var coordinationAddress: String
    /// Where operators connect; empty if the node does not say it.
    public var adminAddress = ""
    /// The machine that the node runs on.
    public var host: String
    /// The room, rack or data centre that the machine stands in.
    public var zone: String
    /// The version of the node's program.
    public var version: String
    public var incarnation: Incarnation
    /// The node's share of arcs relative to other nodes. The default is `RingNode.weightOrdinary`.
    public var weight: UInt16
    /// What the node may do: serve clients, store replicas, or vote in the coordination group.
    public var roles: [NodeRole]
    /// The cluster formats that the node's program can read.
    public var formats = ClusterFormat.supported
    /// Whether the node is about to stop. The controller then moves its users away, and soon after
    /// its leaderships.
    public var isDraining: Bool
    /// Hashes of the node's configuration and secrets; nil if the node does not report them.
    public var files: FileHashes?
    /// The settings that say who gets in and finds others; nil if the node does not report them.
    /// They are not part of `files`, because they change while a node runs, and keep no node from
    /// joining.
    public var accounts: AccountRules?

    public init(
        host: String, zone: String, incarnation: Incarnation,
        weight: UInt16 = RingNode.weightOrdinary, roles: [NodeRole] = NodeRole.allCases
    ) {
        clientURL = ""
        peerAddress = ""
        coordinationAddress = ""
        self.host = host
        self.zone = zone
        version = ""
        self.incarnation = incarnation
        self.weight = weight
        self.roles = roles
        isDraining = false
    }

    public func has(_ role: NodeRole) -> Bool { roles.contains(role) }

    /// The node as input for `RingPlan`. A node that serves no clients gets the weight 0.
    public func ringNode(_ id: NodeID, state: RingNode.State) -> RingNode {
        RingNode(
            id: id, host: host, zone: zone, weight: has(.gateway) ? weight : 0, state: state)
    }
}

/// Encoded as JSON. The incarnation is a string, because it may need all 64 bits.
extension NodeRegistration {
    public func encoded() -> Bytes {
        var json = JSONWriter(reserving: 256)
        json.beginObject()
        json.member("client", clientURL)
        json.member("peer", peerAddress)
        json.member("coordination", coordinationAddress)
        if !adminAddress.isEmpty { json.member("admin", adminAddress) }
        json.member("host", host)
        json.member("zone", zone)
        json.member("version", version)
        json.member("incarnation", incarnation.digits)
        json.member("weight", UInt64(weight))
        json.key("roles")
        json.beginArray()
        for role in roles { json.value(role.rawValue) }
        json.endArray()
        json.member("draining", isDraining)
        json.member("formats", numbers: [formats.lowerBound.rawValue, formats.upperBound.rawValue])
        if let files {
            json.key("files")
            files.write(into: &json)
        }
        if let accounts {
            json.key("accounts")
            accounts.write(into: &json)
        }
        json.endObject()
        return json.take()
    }

    /// Ignores unknown keys and roles, so that nodes of newer releases can register. A missing
    /// weight and missing roles get their defaults. A registration without `formats` is from a
    /// program that reads only the first format.
    public init(decoding bytes: Bytes) throws(DecodeFailure) {
        let object = try JSONValue.parsed(bytes)
        guard let host = object["host"]?.string, let zone = object["zone"]?.string else {
            throw .invalid(what: "a node without host or zone", offset: 0)
        }
        guard let digits = object["incarnation"]?.string,
            let incarnation = Incarnation(digits: digits)
        else { throw .invalid(what: "a node's incarnation", offset: 0) }
        self.init(host: host, zone: zone, incarnation: incarnation)
        if let value = object["weight"] {
            guard let weight = value.integer.flatMap({ UInt16(exactly: $0) }) else {
                throw .invalid(what: "a node's weight", offset: 0)
            }
            self.weight = weight
        }
        if let value = object["roles"] {
            guard let roles = value.array else {
                throw .invalid(what: "a node's roles", offset: 0)
            }
            self.roles = roles.compactMap { $0.string.flatMap { NodeRole(rawValue: $0) } }
        }
        clientURL = object["client"]?.string ?? ""
        peerAddress = object["peer"]?.string ?? ""
        coordinationAddress = object["coordination"]?.string ?? ""
        adminAddress = object["admin"]?.string ?? ""
        version = object["version"]?.string ?? ""
        isDraining = object["draining"]?.bool ?? false
        formats = try Self.formats(object["formats"])
        if let value = object["files"] { files = try FileHashes(value) }
        if let value = object["accounts"] { accounts = try AccountRules(value) }
    }

    static func formats(
        _ value: JSONValue?
    ) throws(DecodeFailure) -> ClosedRange<ClusterFormat> {
        guard let value else { return .first ... .first }
        let numbers = value.array?.compactMap { $0.integer.flatMap { UInt8(exactly: $0) } } ?? []
        guard numbers.count == 2, numbers[0] <= numbers[1] else {
            throw .invalid(what: "a node's formats", offset: 0)
        }
        return ClusterFormat(numbers[0])...ClusterFormat(numbers[1])
    }
}
