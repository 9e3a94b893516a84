import Base
import ClusterNode
import Configuration
import Gateway
import SystemIO

/// Decides which connections use TLS, and which are trusted without it.
///
/// TLS and plain text share each port. The first byte tells them apart, because no other protocol
/// here begins with the first byte of TLS.
///
/// A node dials with the cluster's pre-shared key, also on loopback, so that tests run the path of
/// real clusters. The key grants no right: the peers' handshake and the admin token are still
/// checked.
extension NodeShell {
    // MARK: Accepted connections

    /// Whether the connection comes from this machine, or from one of `trustedNetworks`.
    /// During an upgrade all are, until it is finished.
    func isTrusted(_ connection: ShellConnection) -> Bool {
        guard !keepsOldRules else {
            oldConnections.clients.insert(connection.id)
            return true
        }
        guard let source = connection.transport.socket.peerAddress,
            let target = connection.transport.socket.localAddress
        else { return false }
        return configuration.trustedNetworks.include(source, connectedTo: target)
    }

    /// Begins TLS if the other side does, and tells the node if a client is not trusted. Output for
    /// the connection was held back until this byte told whether to encrypt it, and is sent now.
    ///
    /// - Returns: false if the connection was closed.
    func acceptFirstByte(_ byte: UInt8, of connection: ShellConnection) throws(TLSFailure) -> Bool {
        connection.awaitsFirstByte = false
        if byte == TLSSession.firstByte {
            connection.transport.tls = try TLSSession(
                accepting: connection.port == .peer ? clusterKey : adminKey,
                orAs: certificates?.identity, tickets: tickets)
            if connection.port == .peer { connection.transport.tls?.keepRecordBuffers() }
        }
        let usesTLS = connection.transport.tls != nil
        var untrusted: UntrustedClient?
        if !usesTLS, configuration.requiresTLS(on: connection.port), keepsOldRules {
            guard connection.speaksHTTP else {
                reportTLS("plain text, but the port requires TLS", of: connection)
                drop(connection)
                return false
            }
            untrusted = .lacksRequiredTLS
        } else if connection.speaksHTTP, !isTrusted(connection) {
            untrusted = usesTLS ? .encrypted : .plain(host: connection.host ?? "?")
        }
        if let untrusted, connection.phase == .open {
            handle(.clientDistrusted(connection.id, untrusted))
        }
        if connection.releaseHeld() || connection.phase == .draining { markDirty(connection) }
        return true
    }

    // MARK: Dialled connections

    /// The stored format alone chooses how to dial. Nothing is tried first, so the network cannot
    /// force a link into plain text.
    func beginTLS(dialling host: String, over connection: ShellConnection) throws(TLSFailure) {
        guard keepsOldRules else {
            connection.transport.tls = try TLSSession(offering: clusterKey)
            connection.transport.tls?.keepRecordBuffers()
            return
        }
        if let trust = certificates?.trust {
            connection.transport.tls = try TLSSession(to: host, trusting: trust)
        }
        oldConnections.links.insert(connection.id)
    }

    /// Tells the workers where hooks, checks, push and the bucket may get plain text. During an
    /// upgrade that is everywhere, because the previous release refuses `trustedNetworks`.
    func updatePlainTextRule() {
        let listed: [IPNetwork] = configuration.trustedNetworks.listed
        settings.plainText.trust(only: keepsOldRules ? IPNetwork.everything : listed)
    }

    // MARK: Failures

    func failTLS(of connection: ShellConnection, _ failure: TLSFailure) {
        reportTLS(
            failure.isWrongKey ? "the other side has another secret" : "\(failure)", of: connection)
        guard connection.port == .peer else { return drop(connection) }
        handle(
            failure.isWrongKey
                ? .peerRefusedKey(connection.id)
                : .peerFailedTLS(connection.id, reason: "\(failure)"))
        guard connection.phase == .open, holdIfUnwelcome(connection) else {
            return drop(connection)
        }
        handle(.peerClosed(connection.id))
    }

    private func reportTLS(_ reason: String, of connection: ShellConnection) {
        let address = connection.transport.socket.peerAddress?.description ?? "?"
        printer.print(ShellObservation.tlsFailed(connection.port, address: address, reason: reason))
    }
}
