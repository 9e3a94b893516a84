public import Configuration

/// Divides the descriptors that the process may open, so that connections never take those that its
/// files and the other nodes need.
public struct DescriptorBudget: Hashable, Sendable {
    /// Files of the log and of snapshots, listeners, mailboxes, and what is opened for a moment.
    private static let processMaximum = 48

    /// What the system permits.
    public let limit: Int
    /// For other nodes: two connections to each, some more while they are replaced.
    public let peersMaximum: Int
    public let adminsMaximum: Int
    /// For chat and coordination clients together. Each leaves some for the other.
    public let clientsMaximum: Int

    public init(limit: Int, otherNodes: Int, hooksCount: Int = 0) {
        self.limit = limit
        // A hook has a mailbox, a socket, and a file while it looks for an address.
        let connections = max(0, limit - Self.processMaximum - 3 * hooksCount)
        peersMaximum = 4 * otherNodes + 8
        adminsMaximum = min(128, max(8, connections / 8))
        clientsMaximum = max(0, connections - peersMaximum - adminsMaximum)
    }
}

/// The open connections of each port.
public struct ConnectionCounts {
    private var counts: [NodePort: Int] = [:]

    public init() {}

    public mutating func change(_ port: NodePort, by difference: Int) {
        counts[port, default: 0] += difference
    }

    public func hasRoom(on port: NodePort, in budget: DescriptorBudget) -> Bool {
        let own = counts[port] ?? 0
        switch port {
        case .peer: return own < budget.peersMaximum
        case .admin: return own < budget.adminsMaximum
        case .client, .coordination:
            let other = counts[port == .client ? .coordination : .client] ?? 0
            let reserved = min(256, budget.clientsMaximum / 8)
            return own + max(other, reserved) < budget.clientsMaximum
        }
    }
}
