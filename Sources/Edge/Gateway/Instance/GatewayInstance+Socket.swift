import Base
import ChatWire
import ClientOperations
import HTTPWire
import Settings

// WebSockets: the handshake, messages, and closing.
extension GatewayInstance {
    /// With the setting `servesEcho`, a WebSocket at this path sends every message back. Tests use
    /// it.
    static let echoPath = "/echo"

    /// `GET /v1/socket`: the connection becomes a WebSocket, or the client gets an error.
    mutating func upgrade(
        _ request: HTTPRequest, for context: RequestContext
    ) -> OperationResult? {
        let answer = WebSocketHandshake.answer(to: request, subprotocols: ["rookery.v1"])
        guard case .exchange(let exchange) = context.form else {
            return .refused(.unexpectedAnswer)
        }
        let connection = context.connection
        switch answer {
        case .refused(let status, let what, let fields):
            var response = HTTPResponse(
                status: status, headers: ["Content-Type": "application/json"],
                body: ErrorReport(.malformed, what).encodedDocument())
            for field in fields { response.headers.append(field.name, field.value) }
            traffic.refused(.malformed)
            self.answer(exchange, with: response, on: connection)
        case .accepted(_, let fields):
            if let report = admitSession() { return .refused(report) }
            var response = HTTPResponse(status: 101)
            for field in fields { response.headers.append(field.name, field.value) }
            send(response.encoded(), to: connection)
            let rest = exchanges[connection]?.takeRemainder() ?? Bytes()
            exchanges.remove(connection)
            sockets.insert(
                SocketSession(on: node, settings, at: now.monotonic), as: connection)
            if request.path == Self.echoPath { sockets[connection]?.openAsEcho() }
            reschedule(connection)
            receive(rest, from: connection)
        }
        return nil
    }

    /// Counts a new session. Returns an error if too many begin at once.
    mutating func admitSession() -> ErrorReport? {
        guard let after = clients.admitSession(at: now.monotonic, &random) else { return nil }
        counters.limited += 1
        var report = GatewayLimit.admissions.report(settings)
        report.afterMilliseconds = after
        return report
    }

    /// Handles all complete messages that the socket has received.
    mutating func pumpSocket(_ connection: ConnectionID) {
        while connections.contains(connection) {
            do throws(WebSocketFailure) {
                guard let message = try nextMessage(from: connection) else { return }
                take(message, from: connection)
            } catch {
                return endSocket(connection, code: error.closeCode, reason: error.what)
            }
        }
    }

    private mutating func nextMessage(
        from connection: ConnectionID
    ) throws(WebSocketFailure) -> WebSocketMessage? {
        let now = now.monotonic
        let next = try sockets.update(connection) { socket throws(WebSocketFailure) in
            let message = try socket.decoder.next()
            if message != nil { socket.lastReceivedAt = now }
            return message
        }
        return next ?? nil
    }

    private mutating func take(_ message: WebSocketMessage, from connection: ConnectionID) {
        switch message {
        case .text(let text) where isEcho(connection): sendText(text, to: connection)
        case .binary(let bytes) where isEcho(connection):
            send(WebSocketEncoder.binary(bytes), to: connection)
        case .text(let text):
            counters.frames += 1
            takeText(text, from: connection)
        case .binary:
            closeSocket(
                connection, .badFrame,
                after: ErrorReport(.malformed, "frames must be text messages"))
        case .ping(let payload): send(WebSocketEncoder.pong(payload), to: connection)
        case .pong: pingAnswered(on: connection)
        case .close(let code, _):
            // Keep the session for a while, so that the client can resume it.
            suspendSession(of: connection)
            endSocket(connection, code: code, reason: "")
        }
    }

    /// It is `mutating` only so that Swift does not copy the gateway.
    private mutating func isEcho(_ connection: ConnectionID) -> Bool {
        settings.servesEcho && sockets[connection]?.isEcho == true
    }

    // MARK: - Sending

    mutating func send(_ frame: ServerFrame, to connection: ConnectionID) {
        writeText(to: connection) { frame.encode(into: &$0) }
    }

    mutating func writeText(to connection: ConnectionID, _ body: (inout ByteWriter) -> Void) {
        write(to: connection) { WebSocketEncoder.writeText(into: &$0, body) }
    }

    mutating func sendText(_ text: Bytes, to connection: ConnectionID) {
        let isCopied = text.count <= Self.copiedBytesMaximum
        write(to: connection) { output in
            WebSocketEncoder.writeHeader(opcode: .text, payloadCount: text.count, into: &output)
            if isCopied { output.writeRaw(text) }
        }
        if !isCopied { send(text, to: connection) }
    }

    /// Sends an entry. A small one is copied into the output; the bytes of a large one are shared
    /// by all receivers.
    ///
    /// - Parameters:
    ///   - push: the frame's number in this session.
    ///   - tail: the rest of the encoded frame, after that number.
    mutating func sendEntry(push: UInt64, tail: Bytes, to connection: ConnectionID) {
        let count = EntryFrame.prefixCount(push: push) + tail.count
        let isCopied = tail.count <= Self.copiedBytesMaximum
        write(.entry, to: connection) { output in
            WebSocketEncoder.writeHeader(opcode: .text, payloadCount: count, into: &output)
            EntryFrame.write(push: push, copying: isCopied ? tail : Bytes(), into: &output)
        }
        if !isCopied { send(tail, to: connection) }
    }

    // MARK: - Closing

    /// Sends the error, if there is one, and closes the connection.
    mutating func closeSocket(
        _ connection: ConnectionID, _ code: ClientCloseCode, after report: ErrorReport? = nil,
        id: FrameID? = nil
    ) {
        if let report {
            traffic.refused(report.code)
            send(.error(id: id, report), to: connection)
        }
        if code == .tooSlow { counters.tooSlow += 1 }
        endSocket(connection, code: code.rawValue, reason: "")
    }

    mutating func endSocket(_ connection: ConnectionID, code: UInt16?, reason: String) {
        if closes.contains(connection) { return finishClosing(connection) }
        send(WebSocketEncoder.close(code: code, reason: reason), to: connection)
        close(connection)
    }

    mutating func handleSocketDeadline(of connection: ConnectionID) {
        guard let socket = sockets[connection] else { return }
        let now = now.monotonic
        if let closesAt = socket.closesAt, closesAt <= now {
            return closeSocket(connection, .restart)
        }
        // It is time to send the client to its home node.
        if case .due(let at) = socket.relocation, at <= now { queueRelocation(of: connection) }
        switch socket.stage {
        case .greeting(let until):
            guard until <= now else { return }
            let report = GatewayLimit.helloTime.report(settings)
            return closeSocket(connection, .noHello, after: report)
        case .joining(let joining):
            // The client has sent `hello`, and its `welcome` waits for answers from other nodes.
            if joining.since + settings.announcementTimeout <= now {
                return welcomeAnyway(connection)
            }
        case .open:
            if let end = socket.endsAt(settings), end <= now {
                return closeSocket(connection, .authenticationFailed, after: .tokenExpired)
            }
        }
        if socket.silentAt(settings) <= now {
            suspendSession(of: connection)
            // Source: RFC 6455 §7.4.1 — 1001: the endpoint is going away.
            return endSocket(connection, code: 1001, reason: "no heartbeat")
        }
    }

    // MARK: - Shutdown

    mutating func sendAllClientsAway() {
        guard !availability.isDraining else { return }
        availability.beginDrain()
        // End the waiting long polls that this node has passed on to other nodes.
        finish(relay.takeReceives())
        let leaving = connections.sortedKeys
        let count = leaving.count { hasSession($0) }
        var schedule = availability.scheduleDrain(sessionsCount: count, settings)
        for connection in leaving {
            sendAway(connection, &schedule)
            reschedule(connection)
        }
    }

    /// Whether the client can get a `goaway`, the frame that tells it to connect to another node.
    private func hasSession(_ connection: ConnectionID) -> Bool {
        switch sockets[connection]?.stage {
        case .joining, .open: true
        case .greeting, nil: false
        }
    }

    private mutating func sendAway(_ connection: ConnectionID, _ schedule: inout DrainSchedule) {
        if let exchange = exchanges[connection] {
            if !exchange.isAnswering { close(connection) }
        } else if let socket = sockets[connection] {
            if case .greeting = socket.stage { return closeSocket(connection, .restart) }
            let after = schedule.next(&random)
            sockets[connection]?.relocation = .announced
            sockets[connection]?.closesAt =
                now.monotonic + .milliseconds(after) + settings.goawayGrace
            send(.goaway(Goaway(reason: .restart, afterMilliseconds: after)), to: connection)
        }
    }
}

extension EntryFrame {
    /// The number of bytes that `write(push:tail:into:)` writes before the tail.
    static func prefixCount(push: UInt64) -> Int {
        var digits = 1
        var rest = push / 10
        while rest > 0 {
            digits += 1
            rest /= 10
        }
        return #"{"op":"entry","push":,"#.utf8.count + digits
    }
}
