public import SystemIO

/// The networks with which a node exchanges plain text, and from which it accepts ZooKeeper's
/// clients. It is the key `trustedNetworks`, and like the protected mode of Redis.
public struct TrustedNetworks: Hashable, Sendable {
    /// Each new connection is compared with all of them.
    private static let countMaximum: Int = 256

    /// Nil if the file lacks the key.
    private var networks: [IPNetwork]?

    init() {}

    init(from root: inout ObjectReader) {
        guard let list = root.listIfAny("trustedNetworks") else { return }
        guard list.elements.count <= Self.countMaximum else {
            root.report(
                list.line, "\"trustedNetworks\" must have at most \(Self.countMaximum) elements")
            return
        }
        networks = list.elements.compactMap { element in
            var found: String = element.content.kind
            if case .text(let text) = element.content {
                if let network = IPNetwork(text) { return network }
                found = NewCluster.quoted(String(text.prefix(64)))
            }
            root.report(
                element.line,
                "\"trustedNetworks\" must list IP addresses, such as \"10.0.0.5\", or networks by"
                    + " their first address, such as \"10.0.0.0/24\", and not \(found)")
            return nil
        }
    }

    /// Whether the file has the key, even with an empty list.
    public var isGiven: Bool { networks != nil }

    public var listed: [IPNetwork] { networks ?? [] }

    /// Whether a connection from `source` to `target` is trusted. One from the node's own machine
    /// always is, because it crosses no network.
    public func include(_ source: SocketAddress, connectedTo target: SocketAddress) -> Bool {
        source.isLoopback || source.host == target.host || listed.contains { $0.contains(source) }
    }
}
