import Base
import ChatWire
import HTTPWire

/// HTTP requests, mostly one per connection, retried at other nodes until the outcome is known.
extension Workload {
    mutating func runRequests(_ client: Int, _ world: inout some ClientWorld) {
        guard let attempt = clients[client].attempt else { return beginRequest(client, &world) }
        guard world.now >= attempt.nextTime else { return }
        switch attempt.state {
        case .waiting: connect(client, &world)
        case .connecting(let connection, _), .requested(let connection, _):
            world.close(ClientConnection(client, .request, connection))
            lastTimeout = Timeout(
                at: world.now, route: attempt.request.route, isDownload: attempt.request.isDownload)
            attemptEnded(client, .unknown, &world)
        }
    }

    private mutating func beginRequest(_ client: Int, _ world: inout some ClientWorld) {
        guard let request = clients[client].queuedRequests.first else { return }
        clients[client].queuedRequests.removeFirst()
        clients[client].attempt = RequestAttempt(
            request: request, state: .waiting(until: world.now), deadline: world.now,
            invoked: world.now)
        if request.renewsToken, clients[client].repeatsUncertainRequest {
            clients[client].attempt?.isUncertain = true
            clients[client].repeatsUncertainRequest = false
        }
        connect(client, &world)
    }

    private mutating func connect(_ client: Int, _ world: inout some ClientWorld) {
        if reuseConnection(client, &world) { return }
        // After a failed attempt, the client tries the next node.
        let node =
            clients[client].attempt?.lastNode.map { ($0 + 1) % world.nodesCount }
            ?? clients[client].random.below(world.nodesCount)
        clients[client].attempt?.lastNode = node
        let connection = clients[client].nextConnection()
        clients[client].attempt?.attemptsCount += 1
        clients[client].attempt?.state = .connecting(connection, node: node)
        clients[client].attempt?.deadline = world.now.advanced(by: attemptTimeout)
        if clients[client].attempt?.request.access?.credential == .admin {
            world.dialAdminPort(ClientConnection(client, .request, connection), of: node)
        } else {
            world.dial(ClientConnection(client, .request, connection), to: node)
        }
    }

    /// Sends the request over the kept connection, if that connection has carried the same request
    /// before.
    private mutating func reuseConnection(_ client: Int, _ world: inout some ClientWorld) -> Bool {
        guard let kept = clients[client].kept,
            let request = clients[client].attempt?.request.access,
            request.route == kept.request.route, request.credential == kept.request.credential
        else { return false }
        clients[client].kept = nil
        clients[client].attempt?.lastNode = kept.node
        clients[client].attempt?.attemptsCount += 1
        clients[client].attempt?.deadline = world.now.advanced(by: attemptTimeout)
        sendRequest(client, kept.id, kept.node, &world)
        return true
    }

    /// Closes the connection of an answered request, or keeps it in place of the one kept before.
    private mutating func release(
        _ connection: ConnectionID, after status: Int, _ client: Int,
        _ world: inout some ClientWorld
    ) {
        guard let request = clients[client].attempt?.request.access, request.keepsConnection,
            status == 200, let node = clients[client].attempt?.lastNode
        else { return world.close(ClientConnection(client, .request, connection)) }
        if let old = clients[client].kept {
            world.close(ClientConnection(client, .request, old.id))
        }
        clients[client].kept = KeptConnection(id: connection, node: node, request: request)
    }

    mutating func deliverToRequest(
        _ delivery: ClientDelivery, _ client: Int, _ world: inout some ClientWorld
    ) {
        if case .closed = delivery.event, delivery.connection.id == clients[client].kept?.id {
            clients[client].kept = nil
        }
        guard let attempt = clients[client].attempt else { return }
        switch attempt.state {
        case .waiting: return
        case .connecting(let connection, let node):
            guard connection == delivery.connection.id else { return }
            switch delivery.event {
            case .connected: sendRequest(client, connection, node, &world)
            case .closed: attemptEnded(client, .unknown, &world)
            case .received: return
            }
        case .requested(let connection, let decoder):
            guard connection == delivery.connection.id else { return }
            switch delivery.event {
            case .received(let bytes): read(bytes, decoder, client, connection, &world)
            case .closed: attemptEnded(client, .unknown, &world)
            case .connected: return
            }
        }
    }

    private mutating func sendRequest(
        _ client: Int, _ connection: ConnectionID, _ node: Int, _ world: inout some ClientWorld
    ) {
        guard let request = clients[client].attempt?.request else { return }
        if case .create(_, let change) = request { history.changes[change].attemptsCount += 1 }
        beginCall(client, to: node, at: world.now)
        let route = request.route
        var writer = ByteWriter(reserving: 512)
        let body = request.body(name: clients[client].name, password: clients[client].password)
        writer.writeRaw(Bytes("\(route.method) "))
        writer.writeRaw(route.target)
        writer.writeRaw(Bytes(" HTTP/1.1\r\nHost: n\(node + 1)\r\n"))
        if request.access?.keepsConnection != true { writer.writeRaw("Connection: close\r\n") }
        if case .key(_, let user?) = request.access?.credential {
            writer.writeRaw(Bytes("On-Behalf-Of: \(user.digits)\r\n"))
        }
        if let token = token(for: request, of: client, world) {
            writer.writeRaw("Authorization: Bearer ")
            writer.writeRaw(token)
            writer.writeRaw("\r\n")
        }
        if case .file(.get(_, _, let offset, _)) = request, offset > 0 {
            writer.writeRaw(Bytes("Range: bytes=\(offset)-\r\n"))
        }
        if !body.isEmpty {
            writer.writeRaw("Content-Type: application/json\r\n")
        }
        writer.writeRaw(Bytes("Content-Length: \(body.count)\r\n\r\n"))
        writer.writeRaw(body)
        clients[client].attempt?.state = .requested(connection, HTTPResponseDecoder())
        world.send(writer.take(), over: ClientConnection(client, .request, connection))
    }

    private func token(for request: ChatRequest, of client: Int, _ world: some ClientWorld)
        -> Bytes?
    {
        if case .key(let key, _) = request.access?.credential { return key }
        if request.access?.credential == .admin { return Bytes(world.adminToken) }
        if case .probe(let token) = request { return token }
        return request.needsToken ? clients[client].token : nil
    }

    private mutating func read(
        _ bytes: Bytes, _ decoder: HTTPResponseDecoder, _ client: Int, _ connection: ConnectionID,
        _ world: inout some ClientWorld
    ) {
        var decoder = decoder
        decoder.append(bytes)
        do throws(HTTPFailure) {
            guard let response = try decoder.next() else {
                clients[client].attempt?.state = .requested(connection, decoder)
                return
            }
            release(connection, after: response.status, client, &world)
            attemptEnded(
                client, .answered(status: response.status, body: response.body), &world)
        } catch {
            violations.append(Violation("AnswersAreWellFormed", "HTTP: \(error)"))
            attemptEnded(client, .unknown, &world)
        }
    }

    private mutating func attemptEnded(
        _ client: Int, _ end: AttemptResult, _ world: inout some ClientWorld
    ) {
        recordAttempt(of: client, end, at: world.now)
        completeCall(client, end, at: world.now)
        switch end {
        case .unknown:
            clients[client].attempt?.isUncertain = true
            retry(client, &world)
        case .answered(let status, _) where status >= 500 || status == 429:
            // 503 and 504 do not tell whether the request took effect.
            clients[client].attempt?.isUncertain = true
            retry(client, &world)
        case .answered(401, _) where clients[client].attempt?.request.renewsToken == true:
            renewToken(client, &world)
        case .answered(401, _) where clients[client].attempt?.request.access?.credential == .admin:
            // The operator is replacing the admin token, one node after the other.
            retry(client, &world)
        case .answered(let status, let body):
            guard let attempt = clients[client].attempt else { return }
            clients[client].attempt = nil
            finish(attempt, status, body, client, &world)
            runRequests(client, &world)
        }
    }

    private mutating func recordAttempt(of client: Int, _ end: AttemptResult, at now: WorldTime) {
        guard let attempt = clients[client].attempt, let node = attempt.lastNode else { return }
        var status: Int?
        if case .answered(let answered, _) = end { status = answered }
        history.attempts.append(
            History.Attempt(
                client: client, node: node, request: attempt.invoked,
                times: attempt.deadline.advanced(by: -attemptTimeout)...now, status: status))
    }

    private mutating func retry(_ client: Int, _ world: inout some ClientWorld) {
        let pause = clients[client].random.within(10...400 as ClosedRange<Int64>)
        clients[client].attempt?.state = .waiting(
            until: world.now.advanced(by: pause * Nanoseconds.millisecond))
    }

    /// The token has expired: log in and retry the request.
    private mutating func renewToken(_ client: Int, _ world: inout some ClientWorld) {
        guard let attempt = clients[client].attempt else { return }
        clients[client].queuedRequests.insert(contentsOf: [.openSession, attempt.request], at: 0)
        clients[client].repeatsUncertainRequest = attempt.isUncertain
        clients[client].attempt = nil
        clients[client].token = nil
        beginRequest(client, &world)
    }
}
