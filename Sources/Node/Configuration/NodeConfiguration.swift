public import Base
import Placement

/// The ports of a node. A port's key in the configuration file is its name followed by `Port`.
public enum NodePort: String, CaseIterable, Sendable {
    case client, admin, coordination, peer
}

/// One node in a configuration file.
public struct NodeConfiguration: Hashable, Sendable {
    public var id: NodeID
    /// The name or the address of the machine. Nodes with the same host fail together.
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
    /// The node's roles: at least one, ascending by name.
    public var roles: [NodeRole]

    /// What apps and browsers use instead of the host and the port, such as the address of a proxy.
    public var publicURL: String?
    /// The address that all ports but the admin port are bound to, if it is not `host`.
    public var bindHost: String?
    var hasTLS = false

    /// The URL for apps and browsers.
    public var clientURL: String {
        publicURL ?? (hasTLS ? "https://" : "http://") + HostName.join(host, clientPort)
    }

    /// The URL to which apps are redirected; empty if the node has no `publicURL` and its host is a
    /// wildcard address.
    var announcedURL: String {
        publicURL == nil && ["0.0.0.0", "::"].contains(host) ? "" : clientURL
    }

    /// The address for other nodes.
    public var peerAddress: String { HostName.join(host, peerPort) }

    /// The address for operators.
    public var adminAddress: String { HostName.join(adminHost, adminPort) }

    /// The address for ZooKeeper clients.
    public var coordinationAddress: String? { coordinationPort.map { HostName.join(host, $0) } }

    /// Where the node listens; nil for a port that is closed.
    public func binding(of port: NodePort) -> (host: String, port: UInt16)? {
        switch port {
        case .client: (bindHost ?? host, clientPort)
        case .admin: (adminHost, adminPort)
        case .coordination: coordinationPort.map { (bindHost ?? host, $0) }
        case .peer: (bindHost ?? host, peerPort)
        }
    }

    public func has(_ role: NodeRole) -> Bool { roles.contains(role) }
}
