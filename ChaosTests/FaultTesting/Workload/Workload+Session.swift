import Base
import ChatWire
import ClientCore

/// The live connection of each client, driven by `ClientCore`.
extension Workload {
    /// Connects with the client's token, unless a session exists. Sends unacknowledged messages
    /// again with the same ids.
    mutating func openConnection(_ client: Int, _ world: inout some ClientWorld) {
        guard client != awayClient else { return }
        if let session = clients[client].session, !session.isStopped { return }
        guard let token = clients[client].token else { return }
        var settings = ChatClientSettings(
            nodes: (0..<world.nodesCount).map { world.address(ofNode: $0) }, token: token)
        settings.device = clients[client].device
        clients[client].sessionToken = token
        clients[client].shown = SortedMap()
        clients[client].mustReadValues = peoplePercent > 0
        settings.following = .fromBeginning
        settings.sendsOutstandingMaximum = 256
        settings.answerTimeout = .seconds(5)
        settings.greetingTimeout = .seconds(5)
        settings.pongTimeout = .seconds(5)
        settings.backoffMaximum = .seconds(1)
        clients[client].session = ChatClientInstance(
            settings: settings, seed: clients[client].random.next())
        var directives: [ChatClientDirective] = []
        let moment = clients[client].clock.moment(at: world.now)
        clients[client].session?.start(at: moment, into: &directives)
        let waiting = clients[client].waitingSends.sorted { $0.value < $1.value }
        for (id, send) in waiting {
            let record = history.sends[send]
            let draft = draft(id, record.text)
            _ = clients[client].session?.send(
                draft, to: record.chat, at: moment, into: &directives)
        }
        perform(directives, client, &world)
    }

    mutating func runSession(_ client: Int, _ world: inout some ClientWorld) {
        let moment = clients[client].clock.moment(at: world.now)
        guard let deadline = clients[client].session?.nextDeadline, deadline <= moment.monotonic
        else { return }
        var directives: [ChatClientDirective] = []
        clients[client].session?.timeDidAdvance(to: moment, into: &directives)
        perform(directives, client, &world)
    }

    mutating func send(
        _ draft: MessageDraft, to chat: ChatID, _ client: Int, _ world: inout some ClientWorld
    ) {
        var directives: [ChatClientDirective] = []
        let moment = clients[client].clock.moment(at: world.now)
        _ = clients[client].session?.send(draft, to: chat, at: moment, into: &directives)
        perform(directives, client, &world)
    }

    mutating func mark(_ client: Int, _ chat: ChatID, _ world: inout some ClientWorld) {
        guard let seen = clients[client].chats[chat], seen > .zero else { return }
        var directives: [ChatClientDirective] = []
        clients[client].session?.mark(
            MarkFrame(chat: chat, delivered: seen, read: seen), into: &directives)
        perform(directives, client, &world)
    }

    private mutating func watchEverybody(_ client: Int, _ world: inout some ClientWorld) {
        guard peoplePercent > 0 else { return }
        var directives: [ChatClientDirective] = []
        // With one membership group, the clients get the first user ids. Watching these ids also
        // covers the clients that have not registered yet.
        var everybody = clients.indices.map { UserID(UInt64($0) + 1) }
        everybody += users.compactMap(\.self).filter { !everybody.contains($0) }
        clients[client].session?.watch(everybody, into: &directives)
        perform(directives, client, &world)
    }

    mutating func deliverToSession(
        _ delivery: ClientDelivery, _ client: Int, _ world: inout some ClientWorld
    ) {
        let connection = delivery.connection.id
        let event: ChatClientEvent
        switch delivery.event {
        case .connected:
            event = .connected(connection)
            if clients[client].received == nil {
                clients[client].received = PushesAreWhole(client: client)
            }
            clients[client].received?.reconnect()
        case .received(let bytes):
            event = .received(connection, bytes)
            clients[client].received?.receive(
                bytes, at: world.now, isRecorded: writesOnceMore, into: &violations)
            history.firstPushes += clients[client].received?.firstPushes ?? []
            clients[client].received?.firstPushes = []
            history.counts += clients[client].received?.counts ?? []
            clients[client].received?.counts = []
            if peoplePercent > 0 { takeNews(client) }
        case .closed:
            event = .closed(connection)
            clients[client].received?.reconnect()
        }
        var directives: [ChatClientDirective] = []
        let moment = clients[client].clock.moment(at: world.now)
        clients[client].session?.handle(event, at: moment, into: &directives)
        perform(directives, client, &world)
    }

    private mutating func perform(
        _ directives: [ChatClientDirective], _ client: Int, _ world: inout some ClientWorld
    ) {
        for directive in directives {
            switch directive {
            case .connect(let connection, let address):
                let node =
                    (0..<world.nodesCount).first { world.address(ofNode: $0) == address } ?? 0
                clients[client].sessionNode = node
                world.dial(ClientConnection(client, .session, connection), to: node)
            case .send(let connection, let bytes):
                world.send(bytes, over: ClientConnection(client, .session, connection))
            case .close(let connection):
                world.close(ClientConnection(client, .session, connection))
            case .report(let report): take(report, client, &world)
            }
        }
    }

    private mutating func take(
        _ report: ChatClientReport, _ client: Int, _ world: inout some ClientWorld
    ) {
        world.recordLine("client\(client + 1) \(report)")
        switch report {
        case .acknowledged(let id, _, let receipt):
            guard let send = clients[client].waitingSends.removeValue(forKey: id) else { return }
            history.sends[send].node = clients[client].sessionNode
            checkSocket(of: client, after: history.sends[send].invoked)
            accept(send, receipt, at: world.now)
        case .refused(let id, let chat, let report):
            guard let send = clients[client].waitingSends.removeValue(forKey: id) else { return }
            // The outcome is unknown: an attempt over an earlier connection may have been stored.
            history.finish(send, .unknown, at: world.now)
            refused(id, of: client, by: report, world)
            if report.code == .notFound { clients[client].chats[chat] = nil }
        case .entry(let entry): show(entry, client, &world)
        case .left(let chat): clients[client].chats[chat] = nil
        case .stopped:
            clients[client].queuedRequests.insert(.openSession, at: 0)
            wake(client, at: world.now, &world)
        case .welcomed: watchEverybody(client, &world)
        case .disconnected, .skipped, .caughtUp, .changed, .receipt, .presence, .notice: return
        }
    }

    private mutating func show(
        _ entry: EntryFrame, _ client: Int, _ world: inout some ClientWorld
    ) {
        guard let user = clients[client].user else { return }
        world.mix(entry.digest, entry.seq.rawValue)
        history.showings.append(
            History.Showing(client: client, user: user, entry: entry, at: world.now))
        clients[client].shown[entry.chat] = entry.seq
        // A new direct chat lets its members see each other's presence.
        if entry.seq.rawValue == 1 { watchEverybody(client, &world) }
        if entry.kind == .leave, entry.users.contains(user) {
            clients[client].chats[entry.chat] = nil
        } else {
            let seen = clients[client].chats[entry.chat] ?? .zero
            clients[client].chats[entry.chat] = max(seen, entry.seq)
        }
    }
}
