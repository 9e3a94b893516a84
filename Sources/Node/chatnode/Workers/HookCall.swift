public import Base
import HTTPWire
public import Hooks
public import Settings
public import SystemIO

/// One request that posts events to a hook, an HTTP endpoint of the operator's, on a connection of
/// its own. Only the final status decides whether it has succeeded. Redirects are not followed.
public struct HookCall: Sendable {
    /// After the status, the call reads the rest of the answer within these bounds. A server that
    /// is still writing would otherwise see a reset, and log an error.
    private static let answerBytesMaximum = 64 << 10
    private static let restTimeout: Duration = .milliseconds(250)

    private let address: HookAddress
    private let trust: TLSTrust?
    private let proxy: HTTPProxy?
    /// The time limit for the whole request.
    ///
    /// Source: Standard Webhooks, "Request timeouts" — 15 to 30 s. A request that hangs holds up
    /// the later events of its chats, so this is the lower end.
    public var timeout: Duration = .seconds(15)
    /// Where the request may go if the address has `http`.
    public var plainText: PlainTextRule = PlainTextRule()

    public init(to address: HookAddress, trusting trust: TLSTrust?, proxy: HTTPProxy?) {
        invariant(address.usesTLS == (trust != nil), "only https has, and needs, trusted CAs")
        self.address = address
        self.trust = trust
        self.proxy = proxy
    }

    /// - Parameter headers: further lines of the head.
    public func post(_ body: Bytes, signature: String, headers: [String] = []) -> HookAnswer {
        let connection: BlockingConnection
        do {
            connection = try connect(until: SystemClock.instant() + timeout)
        } catch {
            return .unreached("\(error)")
        }
        var head = HTTPStatusReader()
        let request = request(body, headers: ["Rookery-Signature: \(signature)"] + headers)
        let reason = Self.exchange(request, on: connection, into: &head)
        guard let status = head.status else {
            return connection.isEstablished ? .none(reason) : .unreached(reason)
        }
        let wait = head.retryAfter.flatMap { RetryAfter.delay($0, at: SystemClock.now().wall) }
        return .status(status, retryAfter: wait ?? .zero)
    }

    private func connect(until deadline: Instant) throws -> BlockingConnection {
        let rule: PlainTextRule? = address.usesTLS ? nil : plainText
        guard let proxy, proxy.carries(address.host) else {
            return try BlockingConnection.open(
                to: address.host, port: address.port, trusting: trust, until: deadline, within: rule
            )
        }
        let tunnel = try proxy.openTunnel(
            to: address.host, port: address.port, until: deadline, within: rule)
        if let trust { try tunnel.startTLS(to: address.host, trusting: trust) }
        return tunnel
    }

    /// The request as bytes. The path is sent as the operator wrote it, without `HTTPTarget`, whose
    /// rules are those of our own server.
    private func request(_ body: Bytes, headers: [String]) -> Bytes {
        let lines = [
            "POST \(address.target) HTTP/1.1", "Host: \(address.authority)",
            "Content-Type: application/json",
            "User-Agent: Rookery/\(Release.version)", "Connection: close",
            "Content-Length: \(body.count)",
        ]
        var writer = ByteWriter(reserving: 512 + body.count)
        writer.writeRaw(Bytes((lines + headers + ["", ""]).joined(separator: "\r\n")))
        writer.writeRaw(body)
        return writer.take()
    }

    /// - Returns: why the exchange has ended, which matters only if `head` has no status.
    private static func exchange(
        _ request: Bytes, on connection: BlockingConnection, into head: inout HTTPStatusReader
    ) -> String {
        do {
            do {
                try connection.send(request)
                try read(from: connection, into: &head)
            } catch let failure as SystemCallFailure {
                // A server may answer and close before it has read the request, as with 413.
                if head.status == nil { try read(from: connection, into: &head) }
                return "\(failure)"
            }
            return "closed without an answer"
        } catch let failure as HTTPFailure {
            return "invalid HTTP: \(failure)"
        } catch {
            return "\(error)"
        }
    }

    private static func read(
        from connection: BlockingConnection, into head: inout HTTPStatusReader
    ) throws {
        var whole = HTTPResponseDecoder()
        var count = 0
        while let bytes = try connection.receive() {
            try head.append(bytes)
            whole.append(bytes)
            count += bytes.count
            guard head.status != nil else { continue }
            connection.deadline = min(connection.deadline, SystemClock.instant() + restTimeout)
            // `whole` only finds the end of the answer. If it throws, the status still counts.
            if head.isComplete, try count > answerBytesMaximum || whole.next() != nil { return }
        }
        try head.finish()
    }
}
