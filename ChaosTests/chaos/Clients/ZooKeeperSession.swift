import Base
import FaultTesting
import SystemIO
import ZooKeeperWire

/// Keeps a ZooKeeper session alive at any node, and opens a new one when it has expired. It has one
/// request under way at most.
///
///     away ──dial──▶ greeting ──▶ idle ◀──▶ waiting
///      ▲                └──────────┴──────────┴── closed, or no answer in time
final class ZooKeeperSession {
    enum Answer {
        case body(ReplyBody)
        case refused(ZooKeeperError)
        /// The connection has ended before the answer came.
        case lost
    }

    private enum State {
        case away(until: WorldTime)
        /// The handshake. `call` is its index in the history, once the node has accepted the
        /// connection.
        case greeting(call: Int?, until: WorldTime)
        case idle(since: WorldTime)
        case waiting(Xid, OperationCode, until: WorldTime)
    }

    private static let timeoutMilliseconds: Int32 = 4_000
    private static let greetingTimeout = 2 * Nanoseconds.second

    let name: String
    /// The index of the node that was dialled last.
    private(set) var node = 0
    private unowned let run: PlanRun
    private var random: SeededRandom
    private var state = State.away(until: .start)
    private var key: UInt64?
    private var decoder = ZooKeeperReplyDecoder()
    private var granted: ConnectResponse?
    /// Whether a node has called the session expired. The client then tries that session once more,
    /// to check that no node revives it.
    private var hasExpired = false
    private var lastZxid = Zxid.zero
    private var lastXid: Int32 = 0

    init(_ name: String, random: SeededRandom, _ run: PlanRun) {
        self.name = name
        self.random = random
        self.run = run
    }

    var id: CoordinationSessionID { granted?.session ?? .none }
    var isIdle: Bool { if case .idle = state { true } else { false } }

    /// The session timeout that the node has granted, in nanoseconds.
    var timeout: Int64 {
        Int64(granted?.timeoutMilliseconds ?? Self.timeoutMilliseconds) * Nanoseconds.millisecond
    }

    /// - Precondition: `isIdle`.
    func send(_ request: ZooKeeperRequest) {
        guard isIdle, let key else { unreachable("\(name) sends while it is not idle") }
        lastXid += 1
        let xid = request == .ping ? Xid.ping : Xid(lastXid)
        var writer = ByteWriter()
        writer.write(request: RequestFrame(request, xid: xid))
        run.turns.sockets.send(writer.take(), over: key)
        // The last third of the timeout is for finding another node.
        state = .waiting(xid, request.operation, until: run.now.advanced(by: timeout / 3 * 2))
    }

    /// Dials, pings, or gives up on a node. `owner` passes the socket's events to `handle`.
    func advance(for owner: any SocketOwner) -> Answer? {
        switch state {
        case .away(let until): if until <= run.now { dial(for: owner) }
        case .idle(let since): if since.advanced(by: timeout / 4) <= run.now { send(.ping) }
        case .greeting(_, let until), .waiting(_, _, let until):
            if until <= run.now { return disconnect() }
        }
        return nil
    }

    func handle(_ event: SocketLoop.Event) -> Answer? {
        switch event {
        case .connected:
            greet()
            return nil
        case .closed: return disconnect()
        case .received(let bytes):
            decoder.append(bytes)
            do {
                // The node sends one frame for each of ours, since no request sets a watch.
                return try decoder.next().flatMap(take)
            } catch {
                return reject("\(error)")
            }
        }
    }

    /// Closes the connection. A later `advance` connects to a random node.
    ///
    /// - Returns: `lost` if a request was under way.
    func disconnect() -> Answer? {
        if let key { run.turns.sockets.close(key) }
        let before = state
        let pause = random.within(0...200 * Nanoseconds.millisecond)
        (key, state) = (nil, .away(until: run.now.advanced(by: pause)))
        if case .greeting(let call?, _) = before { complete(call, .info, .null) }
        guard case .waiting(let xid, _, _) = before, xid != .ping else { return nil }
        return .lost
    }

    private func dial(for owner: any SocketOwner) {
        let wanted = run.machines.filter(\.isWanted).map(\.files)
        guard !wanted.isEmpty else { return }
        let chosen = random.choice(of: wanted)
        (node, decoder) = (chosen.index, ZooKeeperReplyDecoder())
        key = run.turns.sockets.open(chosen.coordination, for: owner)
        state = .greeting(call: nil, until: run.now.advanced(by: Self.greetingTimeout))
    }

    private func greet() {
        guard let key, case .greeting(nil, let until) = state else { return }
        var call = Call(
            CoordinationCall.connect.rawValue, key: name,
            granted == nil ? .null : .text("\(id)"), by: name, at: run.now)
        call.node = node
        state = .greeting(call: run.history.begin(call), until: until)
        var writer = ByteWriter()
        writer.write(
            connect: ConnectRequest(
                lastZxidSeen: lastZxid, timeoutMilliseconds: Self.timeoutMilliseconds, session: id,
                password: granted?.password ?? ConnectResponse.noPassword))
        run.turns.sockets.send(writer.take(), over: key)
    }

    private func take(_ output: ZooKeeperOutput) throws(DecodeFailure) -> Answer? {
        if case .connected(let response) = output, case .greeting(let call?, _) = state {
            state = .idle(since: run.now)
            guard response.timeoutMilliseconds > 0 else {
                complete(call, .fail, "sessionExpired")
                if hasExpired { granted = nil }
                hasExpired.toggle()
                return disconnect()
            }
            (granted, hasExpired) = (response, false)
            complete(call, .ok, .text("\(id)"))
            return nil
        }
        guard case .reply(let reply) = output, case .waiting(let xid, let operation, _) = state,
            reply.header.xid == xid
        else { return reject("it has not asked for \(output)") }
        let answer: Answer =
            if let error = reply.header.error { .refused(error) } else {
                .body(try reply.body(answering: operation))
            }
        (lastZxid, state) = (max(lastZxid, reply.header.zxid), .idle(since: run.now))
        return xid == .ping ? nil : answer
    }

    private func complete(_ call: Int, _ outcome: Call.Outcome, _ output: JSONValue) {
        let now = run.now
        run.history.calls[call].complete(outcome, output, at: now)
    }

    private func reject(_ why: String) -> Answer? {
        run.report(
            Violation("AnswersAreWellFormed", "\(run.files.nodes[node].id) to \(name): \(why)"))
        return disconnect()
    }
}
