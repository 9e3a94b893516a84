import Base
import SystemIO
import ZooKeeperWire

/// A ZooKeeper client that connects to one server and writes one znode over and over, with one
/// write in flight. It resumes its session whenever it loses the connection.
final class FailoverClient {
    static let path = ZnodePath("/failover")
    private static let redialPause: Duration = .milliseconds(10)
    private static let timeoutMilliseconds: Int32 = 30_000

    private let server: SocketAddress
    private let loop: SocketLoop
    /// The connection's key in `loop`; nil while the client is not connected.
    private var key: UInt64?
    /// When to connect again.
    private var dialAt = Instant(nanoseconds: 0)
    private var decoder = ZooKeeperReplyDecoder()
    private var session = CoordinationSessionID.none
    private var password = ConnectResponse.noPassword
    private var lastXid: Int32 = 0
    private var sentAt = Instant(nanoseconds: 0)
    /// When the client sent the latest accepted write.
    private(set) var acceptedSentAt: Instant?

    init(of server: SocketAddress, in loop: SocketLoop) {
        self.server = server
        self.loop = loop
    }

    func dialIfDue(at now: Instant) {
        if key == nil, dialAt <= now { key = loop.open(server) }
    }

    /// Ignores the events of other connections.
    func handle(_ event: SocketLoop.Event, of key: UInt64, at now: Instant) {
        guard key == self.key else { return }
        switch event {
        case .connected: sendHandshake()
        case .closed: disconnect(at: now)
        case .received(let bytes):
            decoder.append(bytes)
            do throws(ZooKeeperStreamFailure) {
                while let output = try decoder.next() { receive(output, at: now) }
            } catch {
                disconnect(at: now)
            }
        }
    }

    private func receive(_ output: ZooKeeperOutput, at now: Instant) {
        switch output {
        case .connected(let response):
            session = response.session
            password = response.password
            // The session has expired. Create a new one on a new connection.
            guard response.timeoutMilliseconds > 0 else { return disconnect(at: now) }
            send(.create(CreateRequest(path: Self.path, data: Bytes(), mode: .persistent)), at: now)
        case .reply(let reply):
            switch reply.header.error {
            case nil: acceptedSentAt = sentAt
            case .nodeExists: break
            default: return disconnect(at: now)
            }
            send(.setData(SetDataRequest(path: Self.path, data: "x")), at: now)
        case .event: break
        }
    }

    private func sendHandshake() {
        var writer = ByteWriter()
        writer.write(
            connect: ConnectRequest(
                timeoutMilliseconds: Self.timeoutMilliseconds, session: session,
                password: password))
        if let key { loop.send(writer.take(), over: key) }
    }

    private func send(_ request: ZooKeeperRequest, at now: Instant) {
        lastXid += 1
        sentAt = now
        var writer = ByteWriter()
        writer.write(request: RequestFrame(request, xid: Xid(lastXid)))
        if let key { loop.send(writer.take(), over: key) }
    }

    private func disconnect(at now: Instant) {
        if let key = key.take() { loop.close(key) }
        decoder = ZooKeeperReplyDecoder()
        dialAt = now + Self.redialPause
    }
}
