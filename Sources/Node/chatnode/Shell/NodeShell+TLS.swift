import Base
import ClusterNode
import Configuration
import HTTPWire
import SystemIO

/// TLS and plain text share each port. The first byte tells them apart, because no other protocol
/// here begins with the first byte of TLS.
extension NodeShell {
    /// Begins TLS if the other side does. Returns false if the port requires TLS and the other side
    /// sends plain text. Output for the connection was held back until this byte told whether to
    /// encrypt it, and is sent now.
    func acceptFirstByte(_ byte: UInt8, of connection: ShellConnection) throws(TLSFailure) -> Bool {
        connection.awaitsFirstByte = false
        markDirty(connection)
        if byte == TLSSession.firstByte, let certificates {
            connection.transport.tls = try TLSSession(as: certificates.identity, tickets: tickets)
        } else if configuration.requiresTLS(on: connection.port) {
            connection.discardHeld()
            refusePlainText(connection)
            return false
        }
        connection.releaseHeld()
        return true
    }

    private func refusePlainText(_ connection: ShellConnection) {
        reportTLS("plain text, but the port requires TLS", of: connection)
        guard connection.speaksHTTP else { return drop(connection) }
        let response = HTTPResponse(
            status: 400, headers: ["Content-Type": "text/plain", "Connection": "close"],
            body: "This port requires TLS: use https.\n")
        connection.append(response.encoded())
        guard connection.phase == .open else { return }
        handle(.clientClosed(connection.id))
        close(connection.id)
    }

    func reportTLS(_ reason: String, of connection: ShellConnection) {
        let address = connection.transport.socket.peerAddress?.description ?? "?"
        printer.print(ShellObservation.tlsFailed(connection.port, address: address, reason: reason))
    }
}
