import Base
import ChatWire

/// Random operations of clients.
extension Workload {
    mutating func beginOperation(_ client: Int, _ world: inout some ClientWorld) {
        guard clients[client].user != nil, clients[client].queuedRequests.count < 4 else { return }
        guard client != awayClient else { return changeNotifications(client) }
        if awayClient != nil, clients[client].queuedRequests.isEmpty {
            clients[client].queuedRequests.append(.readCounts(limit: 3))
        }
        if peoplePercent > 0, clients[client].random.below(100) < peoplePercent {
            return changeOwnAffairs(client, at: world.now)
        }
        if groupPercent > 0, clients[client].random.below(100) < groupPercent {
            return useGroups(client, &world)
        }
        // Create bots only after all clients have registered, whose users must get the first ids.
        if keyPercent > 0, hasAllUsers, clients[client].random.below(100) < keyPercent {
            return useKeys(client, &world)
        }
        guard let chat = chooseChat(client) else { return beginChat(client, &world) }
        if memberPercent > 0, clients[client].random.below(100) < memberPercent {
            let removes = clients[client].random.chance(0.5)
            return changeMember(client, chat, removes: removes, &world)
        }
        if filePercent > 0, clients[client].random.below(100) < filePercent {
            return beginFile(client, chat)
        }
        if amendPercent > 0, clients[client].random.below(100) < amendPercent {
            return amend(client, chat, at: world.now)
        }
        if readsWholeChats { return useShortChat(client, chat, &world) }
        switch clients[client].random.below(100) {
        case 0..<50: sendLive(client, chat, &world)
        case 50..<65: post(client, chat, &world)
        case 65..<75: repost(client)
        case 75..<80: beginChat(client, &world)
        case 80..<85: changeMember(client, chat, removes: false, &world)
        case 85..<91: changeMember(client, chat, removes: true, &world)
        case 91..<97: clients[client].queuedRequests.append(.read(chat, after: nil))
        default: mark(client, chat, &world)
        }
    }

    mutating func chooseChat(_ client: Int) -> ChatID? {
        if readsWholeChats { return takeShortChat(client) }
        let chats = clients[client].chats.keys
        return chats.isEmpty ? nil : clients[client].random.choice(of: chats)
    }

    private mutating func beginChat(_ client: Int, _ world: inout some ClientWorld) {
        let others = users.indices.filter { $0 != client }.compactMap { users[$0] }
        guard !others.isEmpty else { return }
        let request: ConversationRequest
        if readsWholeChats {
            // Begin no further chat while a request is open. It may be creating one already.
            guard clients[client].attempt == nil else { return }
            let title = History.title(ofChange: history.changes.count)
            request = .group(GroupRequest(title: title, members: others.sorted()))
        } else if clients[client].random.chance(0.4) {
            request = .direct(with: clients[client].random.choice(of: others))
        } else {
            let count = clients[client].random.within(1...others.count)
            let members = clients[client].random.shuffled(others).prefix(count).sorted()
            let title = History.title(ofChange: history.changes.count)
            request = .group(GroupRequest(title: title, members: members))
        }
        history.changes.append(
            History.Change(client: client, kind: .create, chat: nil, invoked: world.now))
        clients[client].queuedRequests.append(.create(request, change: history.changes.count - 1))
    }

    private mutating func changeMember(
        _ client: Int, _ chat: ChatID, removes: Bool, _ world: inout some ClientWorld
    ) {
        // Leave the moderated group chats alone. A session may show one before its creation is
        // answered, so only chats in `plainChats` are certainly not among them.
        guard groupPercent == 0 || plainChats.contains(chat) else { return }
        let known = users.compactMap(\.self)
        let user = clients[client].random.choice(of: known)
        history.changes.append(
            History.Change(
                client: client, kind: removes ? .remove(user) : .add(user), chat: chat,
                invoked: world.now))
        let change = history.changes.count - 1
        clients[client].queuedRequests.append(
            removes
                ? .remove(user, from: chat, change: change) : .add(user, to: chat, change: change))
    }

    /// A new message with a unique text.
    mutating func draft(
        _ client: Int, _ chat: ChatID, _ world: inout some ClientWorld
    ) -> (MessageDraft, send: Int)? {
        guard let user = clients[client].user else { return nil }
        let id = clients[client].makeMessageID(at: world.now)
        let text = makeText(client)
        let send = history.begin(
            History.Send(
                client: client, user: user, chat: chat, id: id, text: text, invoked: world.now))
        let seen = clients[client].chats[chat]
        chooseMentions(for: id)
        var draft = draft(id, text)
        draft.seen = seen == .zero ? nil : seen
        return (draft, send: send)
    }

    private static let mentionOfAllProbability = 0.1

    /// Whether the message with this id mentions all members, if the plan has mentions.
    static func mayMentionAll(_ id: ClientMessageID) -> Bool {
        var random = SeededRandom(seed: id.low)
        return random.chance(mentionOfAllProbability)
    }

    /// Call it once for a new message, before its first `draft`.
    mutating func chooseMentions(for id: ClientMessageID) {
        guard awayClient != nil else { return }
        var random = SeededRandom(seed: ~id.low)
        var chosen: [UserID] = []
        for _ in 0..<random.below(3) {
            if let user = users[random.below(users.count)] { chosen.append(user) }
        }
        mentions[id] = chosen
    }

    /// The message for an id and a text. Each retry has the same mentions.
    func draft(_ id: ClientMessageID, _ text: String) -> MessageDraft {
        var draft = MessageDraft(clientID: id, text: Bytes(text))
        guard awayClient != nil else { return draft }
        draft.mentionsAll = Self.mayMentionAll(id)
        draft.mentions = mentions[id] ?? []
        return draft
    }

    /// The client that is away turns push notifications on, accepts its direct chats, and mutes
    /// some of them.
    private mutating func changeNotifications(_ client: Int) {
        guard clients[client].isIdle, let device = clients[client].device else { return }
        guard let user = history.away?.user else {
            return clients[client].queuedRequests.append(.turnOnPush(device))
        }
        let asked: History.Direct? = history.directs.first {
            $0.with == user && history.accepts[$0.chat] == nil
        }
        if let asked { return clients[client].queuedRequests.append(.accept(asked.chat)) }
        let direct = history.directs.first {
            $0.with == user && $0.chat.rawValue.isMultiple(of: 2) && history.mutes[$0.chat] == nil
        }
        if let direct { clients[client].queuedRequests.append(.mute(direct.chat)) }
    }

    /// Mostly short texts; some are longer than a disk sector, a few longer than a push allows, and
    /// very few are as long as a text may be.
    private mutating func makeText(_ client: Int) -> String {
        let start = "\(clients[client].name) \(history.sends.count)"
        // Keep texts short, so that a whole chat fits into one page of 512 KiB.
        if readsWholeChats { return start }
        let padding =
            switch clients[client].random.below(2_000) {
            case 0: Limits.textScalarsMaximum - start.utf8.count - 1
            case 1..<50: 17_000
            case 50..<600: clients[client].random.below(1_500)
            default: 0
            }
        return padding == 0 ? start : start + " " + String(repeating: "x", count: padding)
    }

    /// Sends a message over the client's live connection. A client makes one HTTP request at a
    /// time, so slow answers would lower its load. These messages do not wait for its requests.
    mutating func sendFurtherMessage(_ client: Int, _ world: inout some ClientWorld) {
        guard canSendLive(client) else { return }
        if let chat = chooseChat(client) { return sendLive(client, chat, &world) }
        if clients[client].isIdle { beginChat(client, &world) }
    }

    private func canSendLive(_ client: Int) -> Bool {
        clients[client].session != nil && clients[client].waitingSends.count < 8
    }

    mutating func sendLive(
        _ client: Int, _ chat: ChatID, _ world: inout some ClientWorld
    ) {
        guard canSendLive(client) else { return post(client, chat, &world) }
        guard let (draft, send) = draft(client, chat, &world) else { return }
        clients[client].waitingSends[draft.clientID] = send
        self.send(draft, to: chat, client, &world)
    }

    mutating func post(_ client: Int, _ chat: ChatID, _ world: inout some ClientWorld) {
        guard let (draft, send) = draft(client, chat, &world) else { return }
        clients[client].queuedRequests.append(.post(draft, to: chat, send: send))
    }

    /// Retries one of the client's accepted messages.
    mutating func repost(_ client: Int) {
        let count = history.sends.count
        guard count > 0 else { return }
        // Choose from all messages, so that old ones are retried as well.
        for _ in 0..<8 {
            let send = clients[client].random.below(count)
            let record = history.sends[send]
            guard record.client == client, record.acceptedAt != nil else { continue }
            let draft = draft(record.id, record.text)
            clients[client].queuedRequests.append(.repost(draft, to: record.chat, send: send))
            return
        }
    }

    /// Lets every client read every chat and its chat list completely, at the end of the run.
    public mutating func readEverything(_ world: inout some ClientWorld) {
        let chats = Set(history.changes.compactMap(\.chat) + history.sends.map(\.chat)).sorted()
        for client in clients.indices where clients[client].user != nil {
            for chat in chats {
                clients[client].queuedRequests.append(.readAll(chat, after: .zero, entries: []))
            }
            clients[client].queuedRequests.append(.readList(cursor: nil, rows: []))
            if peoplePercent > 0 { clients[client].queuedRequests.append(.readValues) }
            readAllFiles(client)
            wake(client, at: world.now, &world)
        }
    }

    /// Lets every client send once more to each of its chats, after the faults.
    public mutating func sendOnceMore(_ world: inout some ClientWorld) {
        writesOnceMore = true
        history.faultsOver = world.now
        for client in clients.indices where clients[client].user != nil {
            for chat in clients[client].chats.keys { post(client, chat, &world) }
            wake(client, at: world.now, &world)
        }
    }
}
