import Base
import ChatWire
import HTTPWire

/// HTTP requests, one per connection, repeated at other nodes until the outcome is known.
extension Workload {
    mutating func runRequests(_ client: Int, _ cluster: inout SimulatedCluster) {
        guard let attempt = clients[client].attempt else { return beginRequest(client, &cluster) }
        guard cluster.now >= attempt.nextTime else { return }
        switch attempt.state {
        case .waiting: connect(client, &cluster)
        case .connecting(let connection, _), .requested(let connection, _):
            cluster.network.close(
                ClientChannel.request.endpoint(client, connection), at: cluster.now,
                into: &cluster.events)
            lastTimeout = (cluster.now, attempt.request)
            attemptEnded(client, .unknown, &cluster)
        }
    }

    private mutating func beginRequest(_ client: Int, _ cluster: inout SimulatedCluster) {
        guard let request = clients[client].queuedRequests.first else { return }
        clients[client].queuedRequests.removeFirst()
        clients[client].attempt = RequestAttempt(
            request: request, state: .waiting(until: cluster.now), deadline: cluster.now,
            invoked: cluster.now)
        connect(client, &cluster)
    }

    private mutating func connect(_ client: Int, _ cluster: inout SimulatedCluster) {
        // A client that a node has failed goes on to the next one.
        let node =
            clients[client].attempt?.lastNode.map { ($0 + 1) % cluster.nodes.count }
            ?? clients[client].random.below(cluster.nodes.count)
        clients[client].attempt?.lastNode = node
        let connection = clients[client].nextConnection()
        clients[client].attempt?.attemptsCount += 1
        clients[client].attempt?.state = .connecting(connection, node: node)
        clients[client].attempt?.deadline = cluster.now.advanced(by: Self.answerTimeout)
        cluster.network.dial(
            from: ClientChannel.request.endpoint(client, connection), to: node, port: .chat,
            at: cluster.now, into: &cluster.events)
    }

    mutating func deliverToRequest(
        _ delivery: Delivery, _ client: Int, _ cluster: inout SimulatedCluster
    ) {
        guard let attempt = clients[client].attempt else { return }
        switch attempt.state {
        case .waiting: return
        case .connecting(let connection, let node):
            guard connection == delivery.endpoint.connection else { return }
            switch delivery.what {
            case .connected: sendRequest(client, connection, node, &cluster)
            case .failed, .closed: attemptEnded(client, .unknown, &cluster)
            case .accepted, .received, .backlog: return
            }
        case .requested(let connection, let decoder):
            guard connection == delivery.endpoint.connection else { return }
            switch delivery.what {
            case .received(let bytes): read(bytes, decoder, client, connection, &cluster)
            case .closed, .failed: attemptEnded(client, .unknown, &cluster)
            case .accepted, .connected, .backlog: return
            }
        }
    }

    private mutating func sendRequest(
        _ client: Int, _ connection: ConnectionID, _ node: Int, _ cluster: inout SimulatedCluster
    ) {
        guard let request = clients[client].attempt?.request else { return }
        if case .create(_, let change) = request { history.changes[change].attemptsCount += 1 }
        let route = request.route
        var writer = ByteWriter(reserving: 512)
        let body = request.body(name: clients[client].name, password: clients[client].password)
        writer.writeRaw(Bytes("\(route.method) "))
        writer.writeRaw(route.target)
        writer.writeRaw(Bytes(" HTTP/1.1\r\nHost: n\(node + 1)\r\nConnection: close\r\n"))
        if let token = token(for: request, of: client) {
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
        cluster.sendFromClient(
            writer.take(), ClientChannel.request.endpoint(client, connection))
    }

    private func token(for request: ChatRequest, of client: Int) -> Bytes? {
        if case .probe(let token) = request { return token }
        return request.needsToken ? clients[client].token : nil
    }

    private mutating func read(
        _ bytes: Bytes, _ decoder: HTTPResponseDecoder, _ client: Int, _ connection: ConnectionID,
        _ cluster: inout SimulatedCluster
    ) {
        var decoder = decoder
        decoder.append(bytes)
        do throws(HTTPFailure) {
            guard let response = try decoder.next() else {
                clients[client].attempt?.state = .requested(connection, decoder)
                return
            }
            cluster.network.close(
                ClientChannel.request.endpoint(client, connection), at: cluster.now,
                into: &cluster.events)
            attemptEnded(
                client, .answered(status: response.status, body: response.body), &cluster)
        } catch {
            violations.append(Violation("AnswersAreWellFormed", "HTTP: \(error)"))
            attemptEnded(client, .unknown, &cluster)
        }
    }

    private mutating func attemptEnded(
        _ client: Int, _ end: AttemptResult, _ cluster: inout SimulatedCluster
    ) {
        switch end {
        case .unknown:
            clients[client].attempt?.isUncertain = true
            retry(client, &cluster)
        case .answered(let status, _) where status >= 500 || status == 429:
            // 503 and 504 do not tell whether the request took effect.
            clients[client].attempt?.isUncertain = true
            retry(client, &cluster)
        case .answered(401, _) where clients[client].attempt?.request.renewsToken == true:
            renewToken(client, &cluster)
        case .answered(let status, let body):
            guard let attempt = clients[client].attempt else { return }
            clients[client].attempt = nil
            finish(attempt, status, body, client, &cluster)
            runRequests(client, &cluster)
        }
    }

    private mutating func retry(_ client: Int, _ cluster: inout SimulatedCluster) {
        let pause = clients[client].random.within(10...400 as ClosedRange<Int64>)
        clients[client].attempt?.state = .waiting(
            until: cluster.now.advanced(by: pause * Nanoseconds.millisecond))
    }

    /// The token has expired: log in and repeat the request.
    private mutating func renewToken(_ client: Int, _ cluster: inout SimulatedCluster) {
        guard let attempt = clients[client].attempt else { return }
        clients[client].queuedRequests.insert(contentsOf: [.openSession, attempt.request], at: 0)
        clients[client].attempt = nil
        clients[client].token = nil
        beginRequest(client, &cluster)
    }
}
