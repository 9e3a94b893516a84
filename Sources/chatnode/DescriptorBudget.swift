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
    /// For chat and coordination clients together.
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

/// The open connections of each kind.
struct ConnectionCounts {
    private var peers = 0
    private var admins = 0
    private var clients = 0

    mutating func change(_ kind: ShellConnection.Kind, by difference: Int) {
        switch kind {
        case .peer: peers += difference
        case .admin: admins += difference
        case .chat, .coordination: clients += difference
        }
    }

    func hasRoom(for kind: ShellConnection.Kind, in budget: DescriptorBudget) -> Bool {
        switch kind {
        case .peer: peers < budget.peersMaximum
        case .admin: admins < budget.adminsMaximum
        case .chat, .coordination: clients < budget.clientsMaximum
        }
    }
}
