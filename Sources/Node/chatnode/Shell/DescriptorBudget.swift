public import Configuration
public import Settings

/// Divides the descriptors that the process may open, so that connections never take those that its
/// files and the other nodes need.
public struct DescriptorBudget: Hashable, Sendable {
    /// The descriptors reserved for the log, snapshots, history files, listeners, mailboxes, and
    /// files that are opened for a moment.
    private static let processMaximum = 64

    /// What the system permits.
    public let limit: Int
    /// For other nodes: two connections to each, some more while they are replaced.
    public let peersMaximum: Int
    /// For connections to the admin port.
    public let adminsMaximum: Int
    /// For chat clients and ZooKeeper clients together. Neither kind may take all: see `hasRoom`.
    public let clientsMaximum: Int
    /// The most connections to each push provider.
    public let pushConnectionsMaximum: Int

    /// - Parameter mailboxesCount: the number of threads that write to clients or compute their
    ///   TLS handshakes. Each needs a descriptor for its mailbox, the queue of its tasks.
    public init(
        limit: Int, otherNodes: Int, hooks: [HookSettings] = [], providersCount: Int = 0,
        issuersCount: Int = 0, mailServersCount: Int = 0, mailboxesCount: Int = 0,
        bucketsCount: Int = 0
    ) {
        self.limit = limit
        pushConnectionsMaximum = min(256, max(4, limit / 64))
        // A connection to a push provider takes two descriptors while it resolves a name, or tries
        // IPv6 beside IPv4. The worker's mailbox and libcurl's own wake-up take three more.
        let pushing = providersCount * (2 * pushConnectionsMaximum + 3)
        let mailing = mailServersCount * MailWorker.descriptorsMaximum
        let posting = hooks.reduce(mailing) {
            $0 + ($1.check == nil ? HookWorker.descriptorsMaximum : CheckWorker.descriptorsMaximum)
        }
        let checking = issuersCount * IssuerWorker.descriptorsMaximum
        let process =
            Self.processMaximum + mailboxesCount + bucketsCount * BucketWorker.descriptorsMaximum
        let connections = max(0, limit - process - pushing - posting - checking)
        peersMaximum = 4 * otherNodes + 8
        adminsMaximum = min(128, max(8, connections / 8))
        clientsMaximum = max(0, connections - peersMaximum - adminsMaximum)
    }
}

/// Counts the open connections of each port. On the peer and admin ports, which have few
/// descriptors, it also counts them by host. The services behind the other ports do that
/// themselves.
public struct ConnectionCounts {
    private struct Source: Hashable {
        let port: NodePort
        let host: String?
    }

    private var counts: [NodePort: Int] = [:]
    private var hostCounts: [Source: Int] = [:]
    /// The connections that are refused but not closed yet. They use descriptors of the clients'
    /// share.
    public var refused = 0

    public init() {}

    public mutating func change(_ port: NodePort, of host: String?, by difference: Int) {
        counts[port, default: 0] += difference
        guard port == .peer || port == .admin else { return }
        let source = Source(port: port, host: host)
        let count = hostCounts[source, default: 0] + difference
        hostCounts[source] = count > 0 ? count : nil
    }

    /// Whether another connection may be accepted. One host may take three quarters of the peer
    /// port or the admin port. Chat clients and ZooKeeper clients each leave an eighth of their
    /// common share, and at most 256 descriptors, for the other kind.
    public func hasRoom(on port: NodePort, for host: String, in budget: DescriptorBudget) -> Bool {
        let own = counts[port] ?? 0
        switch port {
        case .peer, .admin:
            let maximum = port == .peer ? budget.peersMaximum : budget.adminsMaximum
            return own < maximum
                && hostCounts[Source(port: port, host: host)] ?? 0 < maximum * 3 / 4
        case .client, .coordination:
            let other = counts[port == .client ? .coordination : .client] ?? 0
            let reserved = min(256, budget.clientsMaximum / 8)
            return own + max(other, reserved) + refused < budget.clientsMaximum
        }
    }

    /// Whether a refused connection may be kept open for a while, to slow its client's retries.
    /// That is so while half of the clients' descriptors are free.
    public func hasRoomForRefused(in budget: DescriptorBudget) -> Bool {
        let clients = counts[.client, default: 0] + counts[.coordination, default: 0]
        return clients + refused < budget.clientsMaximum / 2
    }
}
