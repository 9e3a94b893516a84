import Base
import HTTPWire
import SystemIO

extension HTTPProxy {
    /// A connection whose further bytes the proxy passes to `host` and back (RFC 9110 §9.3.6).
    ///
    /// - Parameter rule: nil if the tunnel will carry TLS.
    func openTunnel(
        to host: String, port: UInt16, until deadline: Instant, within rule: PlainTextRule?
    ) throws(HTTPTransfer.Failure) -> BlockingConnection {
        if let refusal = rule?.refusal(behindProxy: host) { throw refusal }
        let connection: BlockingConnection
        do {
            connection = try .open(
                to: self.host, port: self.port, trusting: nil, until: deadline, within: rule)
        } catch let refusal as HTTPTransfer.Failure {
            throw refusal
        } catch {
            throw .init(reason: Self.absence("\(error)"))
        }
        var head = HTTPStatusReader()
        do {
            let lines = tunnelRequest(to: host, port: port) + ["", ""]
            try connection.send(Bytes(lines.joined(separator: "\r\n")))
            while !head.isComplete, let bytes = try connection.receive() { try head.append(bytes) }
        } catch {
            // A proxy that refuses may reset the connection after its status. Report the status,
            // which says more.
            let refusal = head.status.flatMap(Self.refusal)
            throw .init(reason: refusal ?? "the proxy opened no tunnel: \(error)")
        }
        if let refusal = head.status.flatMap(Self.refusal) { throw .init(reason: refusal) }
        guard head.isComplete else {
            throw .init(reason: "the proxy opened no tunnel: closed without an answer")
        }
        return connection
    }
}
