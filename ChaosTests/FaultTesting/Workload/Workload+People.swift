import Base
import ChatWire

/// Log-outs, blocks and own data.
extension Workload {
    mutating func changeOwnAffairs(_ client: Int, at now: WorldTime) {
        let others = users.indices.filter { $0 != client }.compactMap { users[$0] }
        switch clients[client].random.below(20) {
        case 0..<2:
            // Only every second client logs out. A new session reads all data again, which would
            // hide a change that the old session has missed.
            if client.isMultiple(of: 2) { clients[client].queuedRequests.append(.logOut) }
        case 2..<4:
            guard !clients[client].revokedTokens.isEmpty else { return }
            let token = clients[client].random.choice(of: clients[client].revokedTokens).token
            clients[client].queuedRequests.append(.probe(token))
        case 4..<12:
            guard let user = clients[client].user, !others.isEmpty else { return }
            let other = clients[client].random.choice(of: others)
            let isBlocked = clients[client].random.chance(0.5)
            let block = history.blocks.count
            history.blocks.append(
                History.Block(by: user, user: other, isBlocked: isBlocked, invoked: now))
            clients[client].queuedRequests.append(
                isBlocked ? .block(other, block: block) : .unblock(other, block: block))
        default:
            let key = "k\(clients[client].random.below(32))"
            let number = clients[client].random.within(0...1_000 as ClosedRange<Int64>)
            clients[client].queuedRequests.append(.putValue(key: key, number))
        }
    }

    /// The last operation of each client ends its session, and begins a new one.
    public mutating func logInAgain(_ world: inout some ClientWorld) {
        for client in clients.indices
        where clients[client].token != nil && !clients[client].isFinishing {
            clients[client].queuedRequests.append(.logOut)
            wake(client, at: world.now, &world)
        }
        finishOperations()
    }

    /// A token that was logged out must be refused by all nodes from now on.
    mutating func loggedOut(
        _ status: Int, _ body: Bytes, _ attempt: RequestAttempt, _ client: Int, at now: WorldTime
    ) {
        if status == 204, let token = clients[client].token {
            clients[client].revokedTokens.append((token, now))
            clients[client].queuedRequests.insert(
                contentsOf: [.probe(token), .probe(token)], at: 0)
        } else if status != 401 {
            reportViolation(attempt, status, body)
        }
        clients[client].token = nil
        clients[client].queuedRequests.insert(.openSession, at: 0)
    }

    mutating func recordProbe(_ status: Int, _ attempt: RequestAttempt, _ client: Int) {
        history.probesCount += 1
        guard status != 401 else { return }
        violations.append(
            Violation(
                "RevokedTokensAreRefused",
                "client\(client + 1): \(attempt.request.route) -> \(status) with a revoked token"))
    }

    /// Checks a message that was accepted over the live connection. That connection must not
    /// outlive its token.
    mutating func checkSocket(of client: Int, after invoked: WorldTime) {
        guard let token = clients[client].sessionToken,
            let revoked = clients[client].revokedTokens.last(where: { $0.token == token }),
            revoked.at < invoked
        else { return }
        violations.append(
            Violation(
                "RevokedTokensAreRefused",
                "client\(client + 1) wrote at \(invoked) with a token revoked at \(revoked.at)"))
    }

    /// Names a user whose presence the partner in a direct chat sees wrongly. After the faults all
    /// users are connected. So they must appear online, unless they have blocked the partner or
    /// have not answered the partner's chat request.
    public var wrongPresence: String? {
        guard peoplePercent > 0 else { return nil }
        // The chats seen so far, since users ask for the same direct chat many times. Only for
        // lookups: its order is random.
        var chats: Set<ChatID> = []
        let consents = consents
        let directs = history.directs.filter { chats.insert($0.chat).inserted }
        let views = directs.flatMap { [($0.chat, $0.by, $0.with), ($0.chat, $0.with, $0.by)] }
        for (chat, watcher, user) in views {
            let blocks = history.blocks.filter { $0.by == user && $0.user == watcher }
            guard !blocks.contains(where: \.isUncertain),
                let client = users.firstIndex(of: watcher), client != awayClient
            else { continue }
            let isOnline = clients[client].received?.presence[user] == .online
            let isHidden =
                blocks.last?.isBlocked == true || users.firstIndex(of: user) == awayClient
            guard let isShown = isHidden ? false : consents[UserInChat(user, in: chat)],
                isOnline != isShown
            else { continue }
            return "\(user) \(isOnline ? "offline" : "online") to client\(client + 1)"
        }
        return nil
    }

    /// Whether a user has agreed to a direct chat; absent if the history leaves it open. Only for
    /// lookups: its order is random.
    private var consents: [UserInChat: Bool] {
        var consents: [UserInChat: Bool] = [:]
        for direct in history.directs where direct.isNew {
            consents[UserInChat(direct.by, in: direct.chat)] = true
            consents[UserInChat(direct.with, in: direct.chat)] = false
        }
        let tried =
            history.sends.map { (UserInChat($0.user, in: $0.chat), $0.acceptedAt != nil) }
            + history.amendments.map { (UserInChat($0.user, in: $0.chat), false) }
        for (writer, isAccepted) in tried where consents[writer] != true {
            consents[writer] = isAccepted ? true : nil
        }
        return consents
    }

    // MARK: Own data

    mutating func takeNews(_ client: Int) {
        guard let received = clients[client].received else { return }
        for case .data(let key, let version) in received.news {
            clients[client].versions[key] = max(clients[client].versions[key] ?? 0, version)
        }
        // A chat list that was fetched without a cursor has no earlier changes, so read all data.
        if received.isReset || (received.hasNewList && clients[client].mustReadValues) {
            clients[client].mustReadValues = false
            clients[client].queuedRequests.append(.readValues)
        }
        clients[client].received?.forgetNews()
    }

    mutating func readValues(_ answer: ValuesAnswer, _ client: Int) {
        var versions = SortedMap<String, UInt64>()
        for value in answer.data { versions[value.key ?? ""] = value.version }
        clients[client].storedVersions = versions
        guard !writesOnceMore else { return }
        for (key, version) in versions {
            clients[client].versions[key] = max(clients[client].versions[key] ?? 0, version)
        }
    }
}
