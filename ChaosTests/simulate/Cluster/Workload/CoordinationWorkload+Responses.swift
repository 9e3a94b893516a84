import Base
import FaultTesting
import ZooKeeperWire

/// What ZooKeeper clients receive, and how they react.
extension CoordinationWorkload {
    /// Takes the network's deliveries for ZooKeeper clients.
    mutating func takeDeliveries(_ cluster: inout SimulatedCluster) {
        while !cluster.coordinationDeliveries.isEmpty {
            let deliveries = cluster.coordinationDeliveries
            cluster.coordinationDeliveries.removeAll(keepingCapacity: true)
            for delivery in deliveries {
                guard case .client(let place) = delivery.endpoint.place else { continue }
                let client = place - cluster.plan.clients
                if clients[client].sleepsUntil > cluster.now {
                    clients[client].unread.append(delivery)
                } else {
                    take(delivery, client, &cluster)
                    scheduleWake(client, &cluster)
                }
            }
        }
    }

    /// Handles deliveries that arrived while the client slept.
    mutating func readUnread(_ client: Int, _ cluster: inout SimulatedCluster) {
        let unread = clients[client].unread
        clients[client].unread = []
        for delivery in unread { take(delivery, client, &cluster) }
    }

    private mutating func take(
        _ delivery: Delivery, _ client: Int, _ cluster: inout SimulatedCluster
    ) {
        let connection = delivery.endpoint.connection
        guard ClientConnection.Channel(rawValue: delivery.endpoint.processNumber) == .session else {
            return handleWrongPassword(delivery, client, &cluster)
        }
        guard connection == clients[client].connection else { return }
        switch delivery.what {
        case .connected:
            guard case .dialling = clients[client].stage else { return }
            clients[client].stage = .greeting(
                until: cluster.now.advanced(by: Self.greetingTimeout))
            greet(client, &cluster)
        case .received(let bytes): read(bytes, client, &cluster)
        case .closed, .failed:
            switch clients[client].stage {
            case .dialling, .greeting, .open: connectionLost(client, &cluster)
            case .away, .gone: break
            }
        case .accepted, .backlog: break
        }
    }

    private mutating func read(
        _ bytes: Bytes, _ client: Int, _ cluster: inout SimulatedCluster
    ) {
        cluster.transcript.mix(XXH64.hash(bytes), UInt64(client))
        clients[client].lastReceivedAt = cluster.now
        let connection = clients[client].connection
        clients[client].decoder.append(bytes)
        do {
            while clients[client].connection == connection, hasConnection(client),
                let output = try clients[client].decoder.next()
            {
                try receive(output, client, &cluster)
            }
        } catch {
            cluster.violations.append(
                Violation("AnswersAreWellFormed", "zkclient\(client + 1): \(error)"))
            disconnect(client, &cluster)
        }
    }

    private func hasConnection(_ client: Int) -> Bool {
        switch clients[client].stage {
        case .greeting, .open: true
        case .away, .dialling, .gone: false
        }
    }

    private mutating func receive(
        _ output: ZooKeeperOutput, _ client: Int, _ cluster: inout SimulatedCluster
    ) throws(DecodeFailure) {
        switch output {
        case .connected(let response): greeted(response, client, &cluster)
        case .event(let event, _):
            counts.eventsCount += 1
            cluster.transcript.record(
                cluster.now, "zkclient\(client + 1) receives \(event.kind) of \(event.path)")
            clients[client].watches.receive(event, from: client, into: &cluster.violations)
        case .reply(let reply) where reply.header.xid == .ping: break
        case .reply(let reply): try answered(reply, client, &cluster)
        }
    }

    // MARK: Sessions

    private mutating func greeted(
        _ response: ConnectResponse, _ client: Int, _ cluster: inout SimulatedCluster
    ) {
        cluster.transcript.record(
            cluster.now,
            "zkclient\(client + 1) has \(response.session) with timeout"
                + " \(response.timeoutMilliseconds) ms")
        guard response.timeoutMilliseconds > 0 else { return expired(client, &cluster) }
        if let session = clients[client].session {
            counts.movesCount += 1
            if session.session != response.session {
                cluster.violations.append(
                    Violation(
                        "SessionOrder", "\(session.session) was resumed as \(response.session)"))
            }
        } else {
            counts.sessionsCount += 1
            clients[client].queuedRequests = Self.firstRequests + clients[client].queuedRequests
        }
        clients[client].session = response
        clients[client].stage = .open
        clients[client].nextOperation = cluster.now
        trustLock(client, &cluster)
        cluster.attach(
            response.session,
            at: clients[client].endpoint(of: .session, clients[client].connection))
        if !clients[client].watches.isEmpty {
            let since = clients[client].order.lastZxid
            send(clients[client].watches.setWatches(since: since), client, &cluster)
        }
        sendQueuedRequests(client, &cluster)
    }

    /// The service reports that the session has expired. Checks that it has.
    private mutating func expired(_ client: Int, _ cluster: inout SimulatedCluster) {
        if let session = clients[client].session?.session {
            counts.expiriesCount += 1
            cluster.tally.count("SessionsEndInTime")
            if let known = cluster.coordination.model.sessions[session], known.end == nil {
                cluster.violations.append(
                    Violation("SessionsEndInTime", "\(session) was reported expired but is active"))
            }
        }
        busySessions.expired(
            client, soundSince: cluster.coordination.harms.allSoundSince, into: &cluster.violations)
        endSlowRead(client)
        clients[client].forgetSession()
        disconnect(client, &cluster)
        if clients[client].isLeaving { clients[client].stage = .gone }
    }

    // MARK: Answers

    private mutating func answered(
        _ reply: ZooKeeperReply, _ client: Int, _ cluster: inout SimulatedCluster
    ) throws(DecodeFailure) {
        counts.answersCount += 1
        let header = reply.header
        let sent = clients[client].sent.popFirst()
        clients[client].order.receive(
            header, answering: sent, from: client, into: &cluster.violations)
        guard let sent, sent.xid == header.xid, let session = clients[client].session?.session
        else { return }
        let request = sent.request
        let body =
            header.error == nil
            ? try reply.body(answering: request.operation).timeless : ReplyBody.nothing
        let received = AnsweredCoordinationRequest(
            sent: sent, session: session, zxid: header.zxid,
            answer: CoordinationModel.Answer(error: header.error, body: body))
        cluster.transcript.record(
            cluster.now,
            "zkclient\(client + 1) \(header.xid) \(request.operation) at \(header.zxid)"
                + " \(header.error.map { "\($0)" } ?? "")")
        let model = cluster.coordination.model
        if !clients[client].watches.isEmpty { cluster.comparisons.answersToWatchers += 1 }
        clients[client].watches.check(
            asOf: header.zxid, from: client, model, into: &cluster.violations)
        guard request.operation != .setWatches else { return }
        OperationsAreLinearizable.check(received, from: client, model, into: &cluster.violations)
        cluster.coordination.highestReported = max(
            cluster.coordination.highestReported, header.zxid)
        clients[client].watches.record(received, model)
        if cluster.plan.hasIdleLocks { followLock(received, client, &cluster) }
        remember(received, client, &cluster)
    }

    /// Remembers what later requests need.
    private mutating func remember(
        _ received: AnsweredCoordinationRequest, _ client: Int, _ cluster: inout SimulatedCluster
    ) {
        switch (received.sent.request, received.answer.body) {
        case (.closeSession, _):
            guard received.answer.error == nil else { return }
            clients[client].forgetSession()
            disconnect(client, &cluster)
            if clients[client].isLeaving { clients[client].stage = .gone }
        case (.setData(let set), .stat(let stat)): clients[client].versions[set.path] = stat.version
        case (.getData(let read), .data(_, let stat)), (.exists(let read), .stat(let stat)):
            clients[client].versions[read.path] = stat.version
        case (.create(let create), .path(let path)), (.create(let create), .created(let path, _)):
            if create.mode?.isSequential == true {
                clients[client].numbered.append(path.detached())
            }
        default: break
        }
    }

    // MARK: Wrong passwords

    /// Connects to attach another client's session with a wrong password.
    mutating func tryWrongPassword(_ client: Int, _ cluster: inout SimulatedCluster) {
        let victim = clients[client].random.below(clients.count)
        guard victim != client, let session = clients[victim].session?.session,
            clients[client].wrongPasswordAttempt == nil
        else { return }
        let connection = clients[client].nextConnection()
        clients[client].wrongPasswordAttempt = (connection, session)
        clients[client].wrongPasswordDecoder = ZooKeeperReplyDecoder()
        cluster.network.dial(
            from: clients[client].endpoint(of: .request, connection),
            to: clients[client].random.below(cluster.nodes.count), port: .coordination,
            at: cluster.now, into: &cluster.events)
    }

    private mutating func handleWrongPassword(
        _ delivery: Delivery, _ client: Int, _ cluster: inout SimulatedCluster
    ) {
        guard let wrongPasswordAttempt = clients[client].wrongPasswordAttempt,
            wrongPasswordAttempt.connection == delivery.endpoint.connection
        else { return }
        switch delivery.what {
        case .connected:
            cluster.expectWrongPassword(at: delivery.endpoint)
            var writer = ByteWriter(reserving: 64)
            writer.write(
                connect: ConnectRequest(
                    timeoutMilliseconds: 4_000, session: wrongPasswordAttempt.session,
                    password: Bytes([UInt8](repeating: 7, count: ConnectResponse.passwordBytes))))
            cluster.sendFromClient(writer.take(), delivery.endpoint)
        case .received(let bytes):
            readWrongPasswordResponse(bytes, client, delivery.endpoint, &cluster)
        case .closed, .failed: clients[client].wrongPasswordAttempt = nil
        case .accepted, .backlog: break
        }
    }

    private mutating func readWrongPasswordResponse(
        _ bytes: Bytes, _ client: Int, _ endpoint: Endpoint, _ cluster: inout SimulatedCluster
    ) {
        clients[client].wrongPasswordDecoder.append(bytes)
        do throws(ZooKeeperStreamFailure) {
            guard let output = try clients[client].wrongPasswordDecoder.next() else { return }
            cluster.tally.count("WrongPasswordsAreRejected")
            if case .connected(let response) = output, response.timeoutMilliseconds > 0 {
                cluster.violations.append(
                    Violation(
                        "WrongPasswordsAreRejected",
                        "\(response.session) was attached with a wrong password"))
            }
        } catch {
            cluster.violations.append(
                Violation("AnswersAreWellFormed", "wrong password of \(client + 1): \(error)"))
        }
        clients[client].wrongPasswordAttempt = nil
        cluster.network.close(endpoint, at: cluster.now, into: &cluster.events)
    }
}
