import Base
import ChatTypes
import MessageWire
import Messages
import Testing

extension TestGroup {
    /// A group of format 3 with one chat.
    static func current(users: [UInt64] = [1, 2, 3], history: HistoryAccess = .all) throws -> Self {
        TestGroup(upgrading: try TestGroup(users: users, history: history))
    }

    /// Time passes, and no command arrives.
    mutating func wait(seconds: Int64) {
        now += 1_000 * seconds
        machine.setQueryTime(WallTime(milliseconds: now))
    }

    mutating func decide(_ action: MembershipChange.Action) throws {
        #expect(try change(machine.membersVersion(of: Self.chat) + 1, action).seq > 0)
    }

    mutating func setExpiry(seconds: UInt32) throws {
        try decide(.settings(GroupSettings(expireSeconds: seconds)))
    }

    mutating func setRetention(seconds: Int) {
        rules.limits.retentionSeconds = seconds
        machine.follow(rules)
    }

    mutating func reply(
        _ text: Bytes = "reply", to first: UInt64, by user: UInt64, id: ClientMessageID? = nil
    ) throws -> MessageReply {
        var extras = MessageExtras()
        extras.thread = SequenceNumber(first)
        return try send(MessageBody(text: text), extras, by: user, id: id)
    }

    /// Orders a purge, flushes, and applies the newest purge to all history files.
    mutating func purge(through time: Int64? = nil, graceSeconds: UInt32? = nil) throws {
        let order = ExpiryOrder(
            through: WallTime(milliseconds: time ?? now), graceSeconds: graceSeconds)
        #expect(try apply(.expiry(.purge(order))) == .marked)
        try restart(isFlushed: true)
        wait(seconds: 0)
        guard var purge = machine.flushedContents.purge else { return }
        chunks = chunks.filter { !purge.drops($0.chat) }
        chunks = try chunks.map { try purge.purged($0, cleanThrough: 0) }
    }

    /// Those of the texts that the history files have.
    func stored(_ texts: String...) -> [String] {
        let bytes = chunks.flatMap(\.bytes.array)
        return texts.filter { bytes.firstRange(of: Array($0.utf8)) != nil }
    }

    static func query(
        _ filter: PageFilter, _ anchor: PageAnchor = .newest, limit: UInt16 = 200,
        of user: UInt64 = 1
    ) -> MessageQuery {
        .filtered(chat: chat, user: UserID(user), anchor: anchor, limit: limit, filter)
    }

    func entries(of query: MessageQuery) throws -> [ChatEntry]? {
        if case .page(let entries, _) = try ask(query) { entries.map(\.decoded) } else { nil }
    }

    /// The message that a notification would show to the user.
    func ringing(for user: UInt64) throws -> UInt64? {
        let wanted = WantedNotice(
            chat: Self.chat, user: UserID(user), after: .zero, isMentionsOnly: false, blocked: [])
        guard case .notices(let found) = try ask(.notices([wanted])) else { return nil }
        return found[0]?.entry.seq.rawValue
    }
}

extension ChatEntry {
    var shownReplies: Replies? {
        for case .replies(let replies) in details { return replies }
        return nil
    }

    var shownThread: SequenceNumber? {
        for case .thread(let first) in details { return first }
        return nil
    }
}
