public import Base
import Placement

/// One node in a configuration file.
public struct NodeConfiguration: Hashable, Sendable {
    public var id: NodeID
    /// The IPv4 address of the machine. Nodes with the same host fail together.
    public var host: String
    /// A rack, room or data centre whose nodes fail together.
    public var zone: String
    /// The port for other nodes.
    public var peerPort: UInt16
    /// The port for apps and browsers.
    public var clientPort: UInt16
    /// The port for ZooKeeper clients; nil if it is closed.
    public var coordinationPort: UInt16?
    /// The port for operators.
    public var adminPort: UInt16
    /// The address that the admin port is bound to. The default is loopback.
    public var adminHost: String
    /// Absolute path.
    public var dataDirectory: String
    /// At least one, ascending by name.
    public var roles: [NodeRole]

    /// What apps and browsers use instead of the host and the port, such as the address of a proxy.
    public var publicURL: String?
    /// The address that all ports but the admin port are bound to, if it is not `host`.
    public var bindHost: String?

    /// The URL for apps and browsers.
    public var clientURL: String { publicURL ?? "http://\(host):\(clientPort)" }

    /// Where apps are sent; empty for a node whose host stands for all its addresses.
    var announcedURL: String { publicURL == nil && host == "0.0.0.0" ? "" : clientURL }

    /// The address for other nodes.
    public var peerAddress: String { "\(host):\(peerPort)" }

    /// The address for ZooKeeper clients.
    public var coordinationAddress: String? { coordinationPort.map { "\(host):\($0)" } }

    public func has(_ role: NodeRole) -> Bool { roles.contains(role) }
}
