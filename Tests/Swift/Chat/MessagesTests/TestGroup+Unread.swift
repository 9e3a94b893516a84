import Base
import ChatTypes
import MessageWire
import Messages
import Testing

extension TestGroup {
    /// A group of format 4 with one chat. Entry 1 is its creation.
    static func counting(
        users: [UInt64] = [1, 2, 3], kind: ChatKind = .group, history: HistoryAccess = .all,
        recentCount: Int = 128, positionsMaximum: Int = 64
    ) throws -> Self {
        var group = TestGroup()
        group.beginFourthFormat(recentCount: recentCount, positionsMaximum: positionsMaximum)
        _ = try group.create(users: users, kind: kind, history: history)
        return group
    }

    /// Gives these users three more chats, because shorter lists are not kept.
    mutating func lengthenLists(of users: [UInt64]) throws {
        for chat in 9_001...9_003 as ClosedRange<UInt64> {
            _ = try create(ChatID(chat), users: users)
        }
    }

    mutating func beginFourthFormat(recentCount: Int = 128, positionsMaximum: Int = 64) {
        rules.version = MachineRules.newestVersion(in: .fourth)
        rules.limits.recentMessagesCount = recentCount
        rules.limits.threadPositionsMaximum = positionsMaximum
        machine.follow(rules)
    }

    mutating func beginFifthFormat() {
        rules.version = MachineRules.newestVersion(in: .fifth)
        machine.follow(rules)
    }

    // MARK: Commands

    /// - Parameter named: nil to mention all.
    mutating func draft(
        by user: UInt64, in thread: UInt64? = nil, naming named: [UInt64]? = []
    ) -> Post {
        var body = MessageBody(text: "hello", mentions: (named ?? []).map { UserID($0) })
        body.mentionsAll = named == nil
        var post = Post(chat: Self.chat, sender: UserID(user), clientID: freshID(), body: body)
        if let thread {
            post.extras = MessageExtras()
            post.extras?.thread = SequenceNumber(thread)
        }
        return post
    }

    /// An edit that replaces the mentions of a message.
    mutating func draft(editing seq: UInt64, by user: UInt64, naming named: [UInt64]?) -> Post {
        var post = draft(by: user, naming: named)
        post.extras = MessageExtras(amendment: Amendment(.edit, of: SequenceNumber(seq)))
        post.extras?.editedFields = .anyMentions
        return post
    }

    /// Returns the position of the new entry, a millisecond later.
    @discardableResult
    mutating func add(_ post: Post) throws -> UInt64 {
        now += 1
        let reply = try apply(.post(post))
        machine.checkInvariants()
        return try #require(reply.posted, "\(reply)").seq.rawValue
    }

    @discardableResult
    mutating func write(
        by user: UInt64, in thread: UInt64? = nil, naming named: [UInt64]? = []
    ) throws -> UInt64 {
        try add(draft(by: user, in: thread, naming: named))
    }

    mutating func write(_ count: Int, by user: UInt64, in thread: UInt64? = nil) throws {
        for _ in 0..<count { try write(by: user, in: thread) }
    }

    mutating func edit(_ seq: UInt64, by user: UInt64, naming named: [UInt64]?) throws {
        try add(draft(editing: seq, by: user, naming: named))
    }

    mutating func remove(_ seq: UInt64, by user: UInt64) throws {
        #expect(try amend(seq, .delete, by: user).posted != nil)
    }

    /// - Parameter seq: the default stands for the head.
    mutating func read(
        through seq: UInt64 = .max, by user: UInt64, in readScopes: ThreadFilter = .everything
    ) throws {
        let mark = Mark(
            chat: Self.chat, user: UserID(user), read: SequenceNumber(seq), in: readScopes)
        #expect(try apply(.mark([mark])) == .marked)
    }

    @discardableResult
    mutating func setFollowing(_ isOn: Bool, of first: UInt64, by user: UInt64) throws
        -> MessageReply
    {
        let thread = SequenceNumber(first)
        return try apply(
            .follow(Following(chat: Self.chat, user: UserID(user), thread: thread, isOn: isOn)))
    }

    // MARK: Queries

    static func shown(to user: UInt64, blocking: [UInt64] = [], cleared: UInt64 = 0) -> ShownChats {
        ShownChats(
            CountedChats(user: UserID(user), except: []),
            cleared: cleared > 0 ? [ClearedChat(chat: chat, through: SequenceNumber(cleared))] : [],
            blocked: blocking.map { UserID($0) })
    }

    /// The user's row. Also checks that the totals agree with it.
    func listed(for user: UInt64, blocking: [UInt64] = [], cleared: UInt64 = 0) throws -> ChatHead {
        let shown = Self.shown(to: user, blocking: blocking, cleared: cleared)
        let query = MessageQuery.shownRow(
            chat: Self.chat, user: UserID(user), cleared: SequenceNumber(cleared),
            blocked: shown.blocked)
        let row = try #require(try ask(query).listedRows.first)
        let total = UInt64(row.counts.total)
        let totals = UnreadTotals(messages: total, chats: min(total, 1))
        #expect(try ask(.shownTotals([shown])) == .totals([totals]))
        return row
    }

    func unread(for user: UInt64, blocking: [UInt64] = [], cleared: UInt64 = 0) throws -> UInt32 {
        try listed(for: user, blocking: blocking, cleared: cleared).counts.total
    }

    func threadPage(_ query: ThreadQuery) throws -> FoundThreads? {
        if case .threads(let found) = try ask(.threads(query)) { found } else { nil }
    }

    /// The first messages in the user's list of threads.
    func listedThreads(of user: UInt64, isUnreadOnly: Bool = false) throws -> [UInt64]? {
        try threadPage(ThreadQuery(Self.shown(to: user), isUnreadOnly: isUnreadOnly, limit: 50))?
            .threads.map(\.place.seq.rawValue)
    }

    /// The user's state in a thread, as a page of messages has it.
    func threadState(_ first: UInt64, for user: UInt64) throws -> ThreadState {
        try #require(try shownEntry(first, to: user).shownReplies?.state)
    }
}

extension MessageAnswer {
    var listedRows: [ChatHead] {
        if case .listIn(_, _, let rows, _, _) = self { return rows }
        guard case .rows(_, _, let rows, _, _) = self else { return [] }
        do {
            return try rows.map { row in try row.decoded() }
        } catch {
            Issue.record("\(error)")
            return []
        }
    }
}

extension ChatHead {
    var counts: UnreadCounts {
        var counts = UnreadCounts(messages: UInt32(unread), mentions: details?.mentions ?? 0)
        guard let news = details?.news else { return counts }
        (counts.replies, counts.repliesMentions) = (news.replies, news.repliesMentions)
        counts.hasMore = news.hasMore
        return counts
    }

    /// The message that a client shows in this row.
    var previewed: UInt64? {
        guard details?.news?.showsNewest == true else {
            return details?.news?.preview?.seq.rawValue
        }
        return (details?.lastMessage ?? last)?.seq.rawValue
    }
}

extension ThreadFilter {
    static func thread(_ first: UInt64) -> Self { .replies(to: SequenceNumber(first)) }
}
