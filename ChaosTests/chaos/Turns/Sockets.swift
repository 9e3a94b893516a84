import Base
import SystemIO

/// Gets the events of the sockets that it has opened.
protocol SocketOwner: AnyObject {
    func handle(_ key: UInt64, _ event: SocketLoop.Event)
}

/// All connections of a run, each with its owner. Owners see plain text, also in a run with TLS.
///
/// A class, because it owns file descriptors.
final class Sockets {
    private struct Connection {
        weak var owner: (any SocketOwner)?
        var session: TLSSession?
        /// The address to report if TLS fails. Nil for a connection from `trying`, whose failure is
        /// expected.
        var checked: SocketAddress?
    }

    let loop: SocketLoop
    /// The certificates to trust, in a run with TLS. Open connections keep those that they began
    /// with.
    var trust: TLSTrust?
    /// Why TLS with nodes has failed. `RunCertificates` reports and removes these texts.
    var tlsFailures: [String] = []
    private var trialTrust: TLSTrust?
    private var connections: [UInt64: Connection] = [:]
    /// Connections whose TLS has ended; `wait` tells their owners.
    private var ended: [UInt64] = []

    init(_ loop: SocketLoop) { self.loop = loop }

    /// - Parameter isSecure: whether the port needs TLS if the run has it.
    func open(_ address: SocketAddress, for owner: any SocketOwner, isSecure: Bool = true) -> UInt64
    {
        let key = loop.open(address)
        connections[key] = Connection(owner: owner, checked: trialTrust == nil ? address : nil)
        guard isSecure, let trust = trialTrust ?? trust else { return key }
        do throws(TLSFailure) {
            let session = try TLSSession(to: address.host, trusting: trust)
            connections[key]?.session = session
            flush(session, over: key)
        } catch {
            fail(key, error)
        }
        return key
    }

    /// The connections that `body` opens trust only `trust`. If the node's certificate does not
    /// fit, they close without reporting a failure.
    func trying<Result>(_ trust: TLSTrust, _ body: () -> Result) -> Result {
        trialTrust = trust
        defer { trialTrust = nil }
        return body()
    }

    /// `owner` gets `connected` for each accepted connection, with a new key. These have no TLS.
    ///
    /// - Returns: the listener's key.
    func listen(on address: SocketAddress, for owner: any SocketOwner) throws(ChaosFailure)
        -> UInt64
    {
        let key = try system { () throws(SystemCallFailure) in try loop.listen(on: address) }
        connections[key] = Connection(owner: owner)
        return key
    }

    func send(_ bytes: Bytes, over key: UInt64) {
        guard let session = connections[key]?.session else { return loop.send(bytes, over: key) }
        session.send(bytes)
        flush(session, over: key)
    }

    /// No further events follow.
    func close(_ key: UInt64) {
        if let session = connections[key]?.session {
            session.end()
            flush(session, over: key)
        }
        connections[key] = nil
        loop.close(key)
    }

    /// Waits for events, at most for `timeout`, and passes them to their owners.
    func wait(timeout: Duration) throws(ChaosFailure) {
        try system { () throws(SystemCallFailure) in
            try loop.wait(timeout: ended.isEmpty ? timeout : .zero, handle)
        }
        while let key = ended.popLast() { handle(key, .closed) }
    }

    private func handle(_ key: UInt64, _ event: SocketLoop.Event) {
        if connections[key] == nil, let listener = loop.listener(of: key) {
            connections[key] = connections[listener]
        }
        guard let owner = connections[key]?.owner else { return close(key) }
        if event == .closed { connections[key] = nil }
        guard case .received(let bytes) = event, let session = connections[key]?.session else {
            return owner.handle(key, event)
        }
        do throws(TLSFailure) {
            let plain = try session.receive(bytes)
            if session.isEnded { end(key) } else { flush(session, over: key) }
            if !plain.isEmpty { owner.handle(key, .received(plain)) }
        } catch {
            fail(key, error)
        }
    }

    // MARK: TLS

    private func flush(_ session: TLSSession, over key: UInt64) {
        do throws(TLSFailure) {
            loop.send(try session.takeOutgoing(), over: key)
        } catch {
            fail(key, error)
        }
    }

    private func fail(_ key: UInt64, _ failure: TLSFailure) {
        if let address = connections[key]?.checked { tlsFailures.append("\(address): \(failure)") }
        end(key)
    }

    private func end(_ key: UInt64) {
        connections[key]?.session = nil
        loop.close(key)
        ended.append(key)
    }
}
