import Base
import ClusterNode
import Configuration
import Gateway
import SystemIO

/// The connections that were opened while the cluster had a format of release 0.9.
struct OldConnections {
    /// The connections that this node has dialled without the pre-shared key.
    var links: Set<ConnectionID> = []
    /// The clients that were trusted without a look at their addresses.
    var clients: Set<ConnectionID> = []
    var nextReview: Instant = Instant(nanoseconds: 0)

    var isEmpty: Bool { links.isEmpty && clients.isEmpty }

    mutating func remove(_ id: ConnectionID) {
        guard !isEmpty else { return }
        links.remove(id)
        clients.remove(id)
    }
}

/// Crosses from the plain text of release 0.9 to the rules of `NodeShell+TLS`.
///
/// Release 0.9 knows no pre-shared key. The stored format alone decides how a node dials, and
/// nothing is tried first, so the network cannot force a downgrade. The peer port still accepts the
/// old kinds of link, because a node that has missed `upgrade finish` learns the new format only
/// over one. They need the cluster's secret too. The next release can delete them, together with
/// `tls.required`, `Certificates.trust` and `misfit`.
extension NodeShell {
    /// A link is back long before the next review, so this node lacks only one at a time.
    private static var reviewInterval: Duration { .milliseconds(250) }

    /// Whether nodes and clients of the previous release may still depend on plain text. The node
    /// then dials without the pre-shared key, and trusts all networks.
    var keepsOldRules: Bool { node.hasFormatOfPreviousRelease && (knowsFormat || !node.isFenced) }

    /// After the upgrade, ends the connections that the new rules would not have allowed, a few at
    /// a time. The node dials each link again at once.
    func reviewOldConnections(at now: Instant) {
        guard !oldConnections.isEmpty, oldConnections.nextReview <= now else { return }
        oldConnections.nextReview = now + Self.reviewInterval
        guard !keepsOldRules else { return }
        if let id = oldConnections.links.popFirst(), let link = connections[id] {
            let wasConnecting: Bool = link.phase == .connecting
            drop(link)
            if wasConnecting { handle(.peerDialFailed(id, wasRefused: false)) }
        }
        for id in Array(oldConnections.clients.prefix(Self.socketCallsMaximum)) {
            guard let client = connections[id], !client.isHandedOver else { continue }
            oldConnections.clients.remove(id)
            guard client.phase == .open, !isTrusted(client) else { continue }
            if client.speaksHTTP, client.transport.tls != nil {
                handle(.clientDistrusted(id, .encrypted))
            } else {
                drop(client)
            }
        }
    }
}
