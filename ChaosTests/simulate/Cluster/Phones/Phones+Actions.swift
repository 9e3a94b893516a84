import Base
import ChatTypes
import ChatWire
import FaultTesting
import HTTPWire

/// What the users do. Each action changes the cluster and the model alike.
extension Phones {
    mutating func act(times: Int) throws(Violation) {
        for _ in 0..<times {
            // Most actions happen in the two group chats.
            let chat = random.below(random.chance(0.5) ? 2 : chats.count)
            let user = random.choice(of: chats[chat].users)
            guard !chats[chat].isFrozen else { continue }
            switch random.below(100) {
            case 0..<30: try write(in: chat, as: user, replyingTo: nil)
            case 30..<52:
                try write(in: chat, as: user, replyingTo: firstMessage(in: chat, for: user))
            case 52..<60: comeOrGo(user)
            case 60..<68: try changeMembership(of: random.within(1...Self.count - 1), in: chat)
            case 68..<76: try restoreDefaults(of: chat, for: user)
            default: try dealWith(chat, as: user)
            }
            finishAction()
        }
    }

    /// Each user does one thing that may lower the count of a chat with unread messages.
    mutating func tidyUp() throws(Violation) {
        for user in users.indices {
            let waiting = chats.indices.filter {
                !chats[$0].isFrozen && !unread(in: $0, for: user).isEmpty
            }
            guard !waiting.isEmpty else { continue }
            try dealWith(random.choice(of: waiting), as: user)
            finishAction()
        }
    }

    private mutating func finishAction() {
        excuseRings()
        // Clocks differ by 20 ms, and whether a message ends an archiving depends on its time. So
        // actions must lie further apart than that.
        idle(milliseconds: random.within(45...90))
    }

    /// Does something in the chat that may lower the user's unread total.
    private mutating func dealWith(_ chat: Int, as user: Int) throws(Violation) {
        switch random.below(100) {
        case 0..<32: try mark(chat, as: user)
        case 32..<48: try deleteMessage(in: chat, unreadFor: user)
        case 48..<78: try changeSettings(of: chat, for: user)
        case 78..<86: try changeBlock(of: random.choice(of: chats[chat].users), by: user)
        case 86..<96: try changeFollowing(in: chat, as: user)
        default: try changeMembership(of: user, in: chat)
        }
    }

    // MARK: Presence

    /// Opens or closes the user's laptop. If it stays open, the user walks away from it.
    private mutating func comeOrGo(_ user: Int) {
        let goes = users[user].tab != nil && random.chance(0.7)
        closeLaptop(of: user)
        guard !goes else { return }
        let (token, node) = (users[user].laptop.session.token, chooseNode())
        users[user].tab = BrowserTab(with: token, at: node, in: &world.cluster)
        idle(milliseconds: 50)
    }

    mutating func closeLaptop(of user: Int) {
        recordPresence()
        users[user].tab.take()?.close(in: &world.cluster)
    }

    // MARK: Messages

    private func isBlocked(between one: Int, and other: Int) -> Bool {
        users[one].blocks[other] || users[other].blocks[one]
    }

    private mutating func firstMessage(in chat: Int, for user: Int) -> PhoneChat.Message? {
        let candidates = chats[chat].messages(for: user).filter { $0.thread == nil }.suffix(3)
        return candidates.isEmpty ? nil : random.choice(of: Array(candidates))
    }

    private mutating func write(
        in chat: Int, as user: Int, replyingTo first: PhoneChat.Message?
    ) throws(Violation) {
        let members = chats[chat].users
        guard !chats[chat].isDirect || !isBlocked(between: members[0], and: members[1])
        else { return }
        var named = random.chance(first == nil ? 0.5 : 0.15) ? random.choice(of: members) : nil
        let isHeard = named.map { !users[$0].blocks[user] } == true
        // During the faults, nobody mentions a user who has blocked the author. A node lets such a
        // mention count if its query about blocks gets no answer.
        if !isHeard, world.phase == .faults { named = nil }
        var body: JSONObject = ["text": "text"]
        if let first { body.set("thread", to: .number(of: first.seq)) }
        if let named { body.set("mentions", to: [.text(users[named].id)]) }
        let began = world.now
        let seq = try submit(body, to: chat, as: user)
        var message = PhoneChat.Message(
            seq: seq, author: user, thread: first?.seq, named: named, times: began...world.now,
            isMention: isHeard)
        for member in members { message.duties[member] = .atOnce }
        chats[chat].append(message)
    }

    private mutating func deleteMessage(in chat: Int, unreadFor user: Int) throws(Violation) {
        let candidates = unread(in: chat, for: user).filter {
            chats[chat].members[$0.author]?.joined ?? $0.seq < $0.seq
        }
        guard !candidates.isEmpty else { return }
        let message = random.choice(of: candidates)
        let body: JSONObject = ["op": "delete", "seq": .number(of: message.seq)]
        chats[chat].head = try submit(body, to: chat, as: message.author)
        for index in chats[chat].messages.indices
        where chats[chat].messages[index].seq == message.seq {
            chats[chat].messages[index].isDeleted = true
        }
    }

    private mutating func submit(
        _ fields: JSONObject, to chat: Int, as user: Int
    ) throws(Violation) -> SequenceNumber {
        let id = ClientMessageID(time: world.wall, random: (random.next(), random.next()))
        var body = fields
        body.set("client_id", to: .text("\(id)"))
        let request = Request("POST", chats[chat].path + "/messages", .object(body))
        let receipt: SendReceipt = try ask(request, by: user)
        return receipt.seq
    }

    // MARK: Positions

    private mutating func mark(_ chat: Int, as user: Int) throws(Violation) {
        guard var member = chats[chat].members[user] else { return }
        let waiting = unread(in: chat, for: user)
        var body: JSONObject
        if !waiting.isEmpty, random.chance(0.3) {
            let message = random.choice(of: waiting)
            body = ["read": .number(of: message.seq)]
            if let first = message.thread {
                body.set("thread", to: .number(of: first))
                member.threads[first, default: PhoneChat.Thread()].read = message.seq
            } else {
                body.set("threads", to: false)
                member.read = message.seq
            }
        } else {
            body = ["read": .number(of: chats[chat].head)]
            (member.read, member.threadsRead) = (chats[chat].head, chats[chat].head)
        }
        try expect(Request("PUT", chats[chat].path + "/marks", .object(body)), by: user)
        chats[chat].members[user] = member
    }

    private mutating func changeFollowing(in chat: Int, as user: Int) throws(Violation) {
        guard let first = firstMessage(in: chat, for: user)?.seq else { return }
        var thread = chats[chat].members[user]?.threads[first] ?? PhoneChat.Thread()
        let isFollowing = random.chance(0.5)
        thread.isFollowing = isFollowing
        // Unfollowing marks the thread as read, unless nothing has come since its first message.
        if !isFollowing, chats[chat].head > first { thread.read = chats[chat].head }
        try put(
            ["following": .bool(isFollowing)], to: "threads/\(first.rawValue)", of: chat, as: user)
        chats[chat].members[user]?.threads[first] = thread
        chats[chat].activeAt = world.now
    }

    // MARK: Settings, blocks and members

    private mutating func put(
        _ body: JSONValue, to part: String, of chat: Int, as user: Int
    ) throws(Violation) {
        let request = Request("PUT", "\(chats[chat].path)/\(part)", body)
        if try expect(request, by: user) { chats[chat].isFrozen = true }
    }

    private mutating func changeSettings(of chat: Int, for user: Int) throws(Violation) {
        guard var member = chats[chat].members[user] else { return }
        let body: JSONValue
        switch random.below(8) {
        case 0, 1:
            member.isMuted.toggle()
            body = [
                "muted_until": .integer(member.isMuted ? world.wall.milliseconds + 3_600_000 : 0)
            ]
        case 2, 3:
            member.isMentionsOnly.toggle()
            body = ["notify": member.isMentionsOnly ? "mentions" : "all"]
        case 4:
            member.cleared = chats[chat].head
            body = ["hidden_through": .number(of: member.cleared)]
        case 5:
            member.archiving = member.archiving == .lasting ? .off : .lasting
            body = ["archived": .bool(member.archiving == .lasting)]
        default:
            member.archiving = .untilMessage(after: chats[chat].head)
            body = ["archived": true, "until_message": true]
        }
        try put(body, to: "settings", of: chat, as: user)
        chats[chat].members[user] = member
    }

    /// Undoes a block, or else the chat's muting and archiving. Without this, few messages would
    /// ring or count late in a run.
    private mutating func restoreDefaults(of chat: Int, for user: Int) throws(Violation) {
        if let other = users[user].blocks.firstIndex(of: true) {
            return try changeBlock(of: other, by: user)
        }
        try put(["muted_until": 0, "archived": false], to: "settings", of: chat, as: user)
        chats[chat].members[user]?.isMuted = false
        chats[chat].members[user]?.archiving = .off
    }

    private mutating func changeBlock(of other: Int, by user: Int) throws(Violation) {
        guard other != user, !users[user].hasFrozenBlocks else { return }
        let request = Request(
            users[user].blocks[other] ? "DELETE" : "PUT", "/v1/blocks/" + users[other].id)
        users[user].hasFrozenBlocks = try expect(request, by: user)
        users[user].blocks[other].toggle()
    }

    /// The owner adds the user, or the user leaves or is removed.
    private mutating func changeMembership(of user: Int, in chat: Int) throws(Violation) {
        let (path, joins) = (chats[chat].path, chats[chat].members[user] == nil)
        guard user != Self.owner, !chats[chat].isDirect,
            joins ? !isBlocked(between: user, and: Self.owner) : chats[chat].users.count > 2
        else { return }
        let target = path + "/members/" + users[user].id
        let (response, isUncertain) = try perform(
            joins ? Request("PUT", target, ["role": "member"]) : Request("DELETE", target),
            by: joins || random.chance(0.3) ? Self.owner : user)
        // The retry of a removal may be refused, because the first attempt has removed the user.
        // The chat may not have the entry of that removal yet.
        if joins || !isUncertain { _ = try decode(response) { $0 } }
        let seq = chats[chat].head.next
        (chats[chat].head, chats[chat].activeAt) = (seq, world.now)
        chats[chat].members[user] = joins ? PhoneChat.Member(joined: seq) : nil
        chats[chat].isFrozen = isUncertain
        // The user accepts the chat request, because a chat request would ring only once.
        if joins { try expect(Request("POST", path + "/accept"), by: user) }
    }
}
