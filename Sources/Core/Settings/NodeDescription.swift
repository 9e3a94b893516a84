public import Base

/// What a node knows about itself or another node, from the node list or from its configuration
/// file.
public struct NodeDescription: Hashable, Sendable {
    public var id: NodeID
    /// The URL for clients, such as `http://127.0.0.1:8081`.
    public var clientURL: String
    /// The address at which other nodes reach this one, such as `127.0.0.1:7081`.
    public var peerAddress: String
    /// The address for ZooKeeper clients; nil if the port is closed.
    public var coordinationAddress: String?
    /// The address for operators; empty if it is not known.
    public var adminAddress = ""
    /// Nodes with the same host fail together; so may nodes with the same zone.
    public var host: String
    public var zone: String
    public var roles: [NodeRole]

    public init(
        id: NodeID, clientURL: String, peerAddress: String = "", coordinationAddress: String? = nil,
        host: String = "", zone: String = "",
        roles: [NodeRole] = NodeRole.allCases
    ) {
        self.roles = roles
        self.host = host
        self.zone = zone
        self.id = id
        self.clientURL = clientURL
        self.peerAddress = peerAddress
        self.coordinationAddress = coordinationAddress
    }
}
