import Base
import ChatTypes
import MessageWire
import Messages
import Testing

/// User 1 owns the group chat. User 9 is the bot of a server key, and is not a member.
@Suite("Keys that manage all chats")
struct KeyTests {
    private static let (chat, bot) = (TestGroup.chat, UserID(9))

    private func marked(_ draft: Post) -> Post {
        var post = draft
        post.extras = post.extras ?? MessageExtras()
        post.extras?.key = "shop"
        return post
    }

    private func amendment(_ action: Amendment.Action, of seq: UInt64) -> MessageExtras {
        var extras = MessageExtras(amendment: Amendment(action, of: SequenceNumber(seq)))
        extras.key = "shop"
        return extras
    }

    @Test(arguments: [false, true])
    func `a key's message is unread, mentions, is exported, and is stored once`(isFlushed: Bool)
        throws
    {
        var group = try TestGroup.counting()
        try group.decide(.settings(GroupSettings(posting: .admins, slowSeconds: 60)))
        let post = marked(group.draft(by: 9, naming: nil))
        let seq = try group.add(post)
        try group.add(marked(group.draft(by: 9, in: seq, naming: [2])))
        try group.restart(isFlushed: isFlushed)
        let repeated = try group.apply(.post(post)).posted
        #expect(repeated?.isDuplicate == true && repeated?.seq.rawValue == seq)
        #expect(try [1, 2].map { try group.unread(for: $0) } == [1, 2])
        #expect(try group.listed(for: 3).details?.mentions == 1)
        guard case .authored(let page) = try group.ask(.authored(.init(of: Self.bot, after: nil)))
        else { return #expect(Bool(false), "no export") }
        #expect(page.entries.map(\.entry.seq.rawValue) == [seq, seq + 1])
    }

    @Test(arguments: [false, true])
    func `a key edits only its own messages, and reacts to and pins all`(isFlushed: Bool) throws {
        var group = try TestGroup.counting(history: .joined)
        let (other, own) = (try group.write(by: 2), try group.add(marked(group.draft(by: 9))))
        try group.restart(isFlushed: isFlushed)
        let text = MessageBody(text: "shipped")
        #expect(try group.send(text, amendment(.edit, of: other), by: 9) == .refused(.notAllowed))
        _ = try group.send(text, amendment(.edit, of: own), by: 9)
        for action in [Amendment.Action.react(emoji: "👍", isOn: true), .pin(isOn: true)] {
            _ = try group.send(MessageBody(text: ""), amendment(action, of: other), by: 9)
        }
        #expect(try group.shownEntry(own).body?.text == "shipped")
        #expect(try group.shownReactions(of: other).map(\.users) == [[Self.bot]])
        #expect(try group.listed(for: 1).details?.pins.map(\.rawValue) == [other])
    }

    @Test func `a key only removes in direct and sealed chats`() throws {
        var (direct, sealed) = (
            try TestGroup.counting(users: [1, 2], kind: .direct), try TestGroup.counting()
        )
        let seq = try direct.write(by: 2)
        try sealed.decide(.settings(GroupSettings(isSealed: true)))
        #expect(try direct.apply(.post(marked(direct.draft(by: 9)))) == .refused(.notAllowed))
        #expect(try sealed.apply(.post(marked(sealed.draft(by: 9)))) == .refused(.notAllowed))
        let empty = MessageBody(text: "")
        #expect(
            try direct.send(empty, amendment(.pin(isOn: true), of: seq), by: 9)
                == .refused(.notAllowed))
        #expect(try direct.send(empty, amendment(.delete, of: seq), by: 9).seq == seq + 1)
    }

    @Test(arguments: [false, true])
    func `a key reads what the first member reads`(isFlushed: Bool) throws {
        var group = try TestGroup.counting(history: .joined)
        let first = try group.write(by: 2)
        try group.write(by: 3, in: first)
        try group.restart(isFlushed: isFlushed)
        let queries: [(UserID) -> MessageQuery] = [
            { .page(chat: Self.chat, user: $0, anchor: .at(SequenceNumber(1)), limit: 1) },
            {
                .filtered(
                    chat: Self.chat, user: $0, anchor: .newest, limit: 9,
                    PageFilter(threads: .thread(first)))
            },
            { .search(Search(user: $0, words: "hello", chat: Self.chat, before: nil, limit: 1)) },
            { .members(chat: Self.chat, user: $0) },
        ]
        for query in queries {
            #expect(try group.ask(.byKey(query(Self.bot))) == group.ask(query(UserID(1))))
            #expect(try group.ask(query(Self.bot)) == .refused(.notFound))
        }
        let shown = MessageQuery.shownRow(chat: Self.chat, user: Self.bot, cleared: .zero)
        let row = try #require(try group.ask(.byKey(shown)).listedRows.first)
        #expect(row.read == .zero && row.unread == 0 && row.details?.membersCount == 3)
        #expect(row.last?.seq == row.head)
        let own = MessageQuery.groupInfos(chat: Self.chat, user: Self.bot)
        #expect(try group.ask(.byKey(own)) == .refused(.notFound))
        #expect(try group.ask(.byKey(.byKey(shown))) == .refused(.undecodable))
    }

    // MARK: One sender's messages

    private func removals(
        by moderator: UInt64, before: UInt64? = nil, in group: TestGroup
    ) throws -> MessageAnswer {
        let query = MessageQuery.removals(
            WantedRemovals(
                chat: Self.chat, moderator: UserID(moderator), author: UserID(2),
                before: before.map { SequenceNumber($0) }))
        return try group.ask(moderator == 9 ? .byKey(query) : query)
    }

    @Test(arguments: [false, true])
    func `a moderator finds the messages and reactions that a former member still has`(
        isFlushed: Bool
    ) throws {
        var group = try TestGroup.counting()
        let (other, kept, deleted) = (
            try group.write(by: 3), try group.write(by: 2), try group.write(by: 2)
        )
        _ = try group.amend(deleted, .react(emoji: "👍", isOn: true), by: 2)
        try group.remove(deleted, by: 2)
        for (emoji, isOn): (Bytes, Bool) in [
            ("👍", true), ("👍", false), ("👍", true), ("🎉", true), ("🎉", false),
        ] {
            _ = try group.amend(other, .react(emoji: emoji, isOn: isOn), by: 2)
        }
        try group.decide(.ban(UserID(2)))
        try group.restart(isFlushed: isFlushed)
        let expected = [
            Amendment(.react(emoji: "👍", isOn: false), of: SequenceNumber(other)),
            Amendment(.delete, of: SequenceNumber(kept)),
        ]
        for moderator: UInt64 in [1, 9] {
            #expect(
                try removals(by: moderator, in: group)
                    == .removals(FoundRemovals(expected, reached: nil)))
        }
        #expect(try removals(by: 3, in: group) == .refused(.notAllowed))
        #expect(try removals(by: 2, in: group) == .refused(.notFound))
    }

    @Test func `one query finds 100 removals, in 2,000 entries at most`() throws {
        var group = try TestGroup.counting()
        for user: UInt64 in Array(repeating: 2, count: 101) + Array(repeating: 3, count: 2_000) {
            _ = try group.post(by: user)
        }
        var pages: [[UInt64?]] = []
        var before: UInt64?
        while case .removals(let found) = try removals(by: 1, before: before, in: group) {
            before = found.reached?.rawValue
            pages.append([UInt64(found.amendments.count), before])
            if before == nil { break }
        }
        #expect(pages == [[0, 103], [100, 3], [1, nil]])
        let nothing = MessageAnswer.removals(FoundRemovals([], reached: nil))
        #expect(try removals(by: 1, before: 0, in: group) == nothing)
    }
}
