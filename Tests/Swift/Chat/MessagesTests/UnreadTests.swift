import Base
import ChatTypes
import MessageWire
import Messages
import Testing

@Suite("What is unread in format 4")
struct UnreadTests {
    // MARK: The rule

    @Test(arguments: [false, true])
    func `own, deleted and erased messages do not count, nor do amendments`(isFlushed: Bool) throws
    {
        var group = try TestGroup.counting()
        try group.write(by: 1)
        let deleted = try group.write(by: 2, naming: [1])
        try group.write(by: 3, naming: [1])
        let kept = try group.write(by: 2)
        try group.edit(kept, by: 2, naming: [])
        try group.restart(isFlushed: isFlushed)
        #expect(try group.listed(for: 1).counts == UnreadCounts(messages: 3, mentions: 2))
        try group.remove(deleted, by: 2)
        #expect(try group.listed(for: 1).counts == UnreadCounts(messages: 2, mentions: 1))
        _ = try group.apply(.erase(UserID(3)))
        #expect(try group.listed(for: 1).counts == UnreadCounts(messages: 1))
    }

    @Test(arguments: [false, true])
    func `a block and a clearing hide messages, and move no position`(isFlushed: Bool) throws {
        var group = try TestGroup.counting()
        let first = try group.write(by: 3, naming: [1])
        let second = try group.write(by: 3)
        try group.write(by: 2, naming: [1])
        try group.restart(isFlushed: isFlushed)
        let row = try group.listed(for: 1, blocking: [2])
        #expect(row.counts == UnreadCounts(messages: 2, mentions: 1) && row.previewed == second)
        let rest = try group.listed(for: 1, blocking: [2], cleared: first)
        #expect(rest.counts == UnreadCounts(messages: 1) && rest.read.rawValue == 1)
        #expect(try group.listed(for: 1, blocking: [2], cleared: second).previewed == nil)
        #expect(try group.listed(for: 1).counts == UnreadCounts(messages: 3, mentions: 2))
    }

    @Test(arguments: [false, true])
    func `a message counts until it expires, and the row says when`(byRetention: Bool) throws {
        var group = try TestGroup.counting()
        if byRetention { group.setRetention(seconds: 60) } else { try group.setExpiry(seconds: 60) }
        try group.write(by: 2, naming: [1])
        let end = WallTime(milliseconds: group.now + 60_000)
        group.wait(seconds: 30)
        try group.write(by: 2)
        let before = try group.listed(for: 1)
        #expect(before.counts == UnreadCounts(messages: 2, mentions: 1))
        #expect(before.details?.news?.recount == end)
        group.wait(seconds: 30)
        #expect(try group.listed(for: 1).counts == UnreadCounts(messages: 1))
        group.wait(seconds: 30)
        let after = try group.listed(for: 1)
        #expect(after.unread == 0 && after.previewed == nil && after.details?.news?.recount == nil)
        #expect(after.place == before.place)
        #expect(try group.ringing(for: 1) == nil)
    }

    @Test func `a commit is not unread, not shown, and does not move the chat`() throws {
        var group = TestGroup()
        group.beginFourthFormat()
        let members = [UserID(1), UserID(2)].map { ChatMember(user: $0, role: .member) }
        _ = try group.change(
            1, .create(kind: .group, history: .all, title: "", members: members, isSealed: true))
        let before = try group.listed(for: 1)
        var extras = MessageExtras()
        extras.ciphertext = Ciphertext("commit", epoch: 0, welcomes: [])
        group.now += 5
        #expect(try group.send(MessageBody(text: ""), extras, by: 2).seq == 2)
        let row = try group.listed(for: 1)
        #expect(row.unread == 0 && row.previewed == nil && row.place == before.place)
    }

    @Test func `own messages never move a position`() throws {
        var group = try TestGroup.counting()
        try group.write(by: 2)
        try group.write(70, by: 1)
        let row = try group.listed(for: 1)
        #expect(row.read.rawValue == 1 && row.unread == 1)
    }

    @Test func `an import counts for nobody, and passes nothing unread`() throws {
        var group = try TestGroup.counting()
        try group.write(by: 2)
        let entry = ImportedEntry(
            source: "s", time: WallTime(milliseconds: group.now), from: UserID(3),
            body: MessageBody(text: "old"), extras: MessageExtras())
        _ = try group.apply(
            .importEntries(EntryImport(chat: TestGroup.chat, isDryRun: false, entries: [entry])))
        let (behind, writer) = (try group.listed(for: 1), try group.listed(for: 2))
        #expect(behind.read.rawValue == 1 && behind.unread == 1 && behind.previewed == 3)
        #expect(writer.read.rawValue == 3 && writer.unread == 0)
        #expect(try group.ringing(for: 1) == 2)
    }

    // MARK: Older messages

    @Test(arguments: [false, true])
    func `older messages count exactly through deletions and marks`(isFlushed: Bool) throws {
        var group = try TestGroup.counting(recentCount: 2)
        try group.write(10, by: 2)
        try group.restart(isFlushed: isFlushed)
        #expect(try group.unread(for: 1) == 10 && group.unread(for: 2) == 0)
        try group.remove(2, by: 2)
        #expect(try group.unread(for: 1) == 9)
        #expect(try group.unread(for: 1, cleared: 4) == 7)
        try group.read(through: 5, by: 1)
        #expect(try group.unread(for: 1) == 6)
        try group.remove(3, by: 2)
        #expect(try group.unread(for: 1) == 6)
        try group.read(through: 10, by: 1)
        #expect(try group.unread(for: 1) == 1)
    }

    @Test func `a flood of one blocked sender counts nothing`() throws {
        var group = try TestGroup.counting(recentCount: 2)
        try group.write(10, by: 2)
        #expect(try group.listed(for: 1, blocking: [2]).counts == UnreadCounts())
        _ = try group.apply(.erase(UserID(2)))
        #expect(try group.listed(for: 1).counts == UnreadCounts())
    }

    @Test func `a flood does not hide that an older message waits`() throws {
        var group = try TestGroup.counting(recentCount: 2)
        try group.write(by: 3)
        try group.write(10, by: 2)
        let row = try group.listed(for: 1, blocking: [2])
        #expect(row.counts == UnreadCounts(messages: 1) && row.previewed == 2)
        try group.write(6, by: 3)
        try group.restart(isFlushed: true)
        #expect(try group.unread(for: 1, blocking: [2]) == 7)
        #expect(try group.unread(for: 1, blocking: [2, 3]) == 0)
    }

    @Test func `a flood by more senders than there are sums counts as one`() throws {
        var group = try TestGroup.counting(users: [1, 2, 3, 4, 5, 6], recentCount: 4)
        try group.write(by: 2)
        for _ in 1...6 { for user: UInt64 in 3...6 { try group.write(by: user) } }
        let row = try group.listed(for: 1, blocking: [3, 4, 5, 6])
        #expect(row.unread == 1 && row.counts.hasMore)
        #expect(try group.listed(for: 1).counts == UnreadCounts(messages: 25))
    }

    @Test func `a lasting message does not keep expired ones in the count`() throws {
        var group = try TestGroup.counting(recentCount: 2)
        try group.write(by: 2)
        try group.decide(.settings(GroupSettings(expireSeconds: 60)))
        try group.write(10, by: 2)
        #expect(try group.unread(for: 1) == 11)
        group.wait(seconds: 61)
        #expect(try group.unread(for: 1) == 1)
    }

    @Test(arguments: [128, 2])
    func `a busy thread of others does not hide the preview of a message that waits`(
        recentCount: Int
    ) throws {
        var group = try TestGroup.counting(recentCount: recentCount)
        let question = try group.write(by: 2)
        try group.write(64, by: 3, in: question)
        #expect(try group.listed(for: 1).previewed == question)
    }

    @Test(arguments: [false, true])
    func `a flood that is blocked or has expired does not hide the preview`(expires: Bool) throws {
        var group = try TestGroup.counting(recentCount: 2)
        let question = try group.write(by: 3)
        let deleted = try group.write(by: 3)
        if expires { try group.decide(.settings(GroupSettings(expireSeconds: 60))) }
        try group.write(70, by: 2)
        try group.remove(deleted, by: 3)
        try group.restart(isFlushed: true)
        group.wait(seconds: 61)
        let row = try group.listed(for: 1, blocking: expires ? [] : [2])
        #expect(row.unread == 1 && row.previewed == question)
    }

    @Test func `a mark past one sender's older messages ends their count`() throws {
        var group = try TestGroup.counting(recentCount: 2)
        try group.write(5, by: 3)
        let passed = try group.write(by: 3)
        try group.write(10, by: 2)
        try group.read(through: passed, by: 1)
        #expect(try group.unread(for: 1) == 10 && group.unread(for: 1, blocking: [2]) == 0)
    }

    @Test(arguments: [false, true])
    func `a flood of mentions does not displace those of others`(isInThread: Bool) throws {
        var group = try TestGroup.counting()
        let thread = isInThread ? try group.write(by: 1) : nil
        for _ in 1...2 {
            try group.write(by: 3, in: thread, naming: [1])
            for _ in 1...90 { try group.write(by: 2, in: thread, naming: [1]) }
            try group.restart(isFlushed: true)
        }
        #expect(try group.listed(for: 1).counts.mentions == 64)
        #expect(try group.listed(for: 1, blocking: [2]).counts.mentions == 2)
        if let thread { #expect(try group.threadState(thread, for: 1).mentions == 64) }
    }

    @Test func `a position has at most 80 mentions`() throws {
        var group = try TestGroup.counting(users: [1, 2, 3, 4])
        for count: UInt64 in 0..<100 { try group.write(by: 2 + count % 3, naming: [1]) }
        try group.restart(isFlushed: true)
        let counts = try [[2, 3], [2, 4], [3, 4]].map { try group.listed(for: 1, blocking: $0) }
        #expect(counts.reduce(0) { $0 + $1.counts.mentions } == 80)
    }

    @Test func `older messages end with the last of them, and do not return`() throws {
        var group = try TestGroup.counting(recentCount: 2)
        try group.setExpiry(seconds: 60)
        try group.write(10, by: 2)
        group.wait(seconds: 60)
        #expect(try group.unread(for: 1) == 0)
        try group.write(10, by: 2)
        #expect(try group.unread(for: 1) == 10)
    }

    @Test func `a deletion lowers the count of older messages`() throws {
        var group = try TestGroup.counting(recentCount: 2)
        let first = try group.write(by: 2)
        try group.write(9, by: 2)
        try group.remove(first, by: 2)
        #expect(try group.unread(for: 1) == 9)
    }

    @Test func `an old mention of a blocked sender does not count`() throws {
        var group = try TestGroup.counting(recentCount: 2)
        try group.write(by: 2, naming: [1])
        try group.write(6, by: 3)
        try group.restart(isFlushed: true)
        #expect(try group.listed(for: 1).counts.mentions == 1)
        #expect(try group.listed(for: 1, blocking: [2]).counts.mentions == 0)
    }

    // MARK: Rows

    @Test func `a blocked sender does not move the chat, and a deletion does not lower it`() throws
    {
        var group = try TestGroup.counting()
        let heard = try group.write(by: 3)
        let time = group.now
        try group.write(3, by: 2)
        #expect(try group.listed(for: 1).place.time.milliseconds == group.now)
        #expect(try group.listed(for: 1, blocking: [2]).place.time.milliseconds == time)
        group.now += 5
        try group.remove(heard, by: 3)
        #expect(try group.listed(for: 1, blocking: [2]).place.time.milliseconds == time)
    }

    @Test func `a preview is among the last 64 messages, and may be her own`() throws {
        var group = try TestGroup.counting()
        let own = try group.write(by: 1)
        try group.write(63, by: 2)
        #expect(try group.listed(for: 1).details?.news?.showsNewest == true)
        #expect(try group.listed(for: 1, blocking: [2]).previewed == own)
        try group.write(by: 2)
        #expect(try group.listed(for: 1, blocking: [2]).previewed == nil)
    }

    @Test func `a kept list follows an erasure`() throws {
        var group = try TestGroup.counting()
        try group.lengthenLists(of: [1, 3])
        try group.write(by: 2)
        let query = MessageQuery.shownList(
            TestGroup.shown(to: 1), since: .zero, before: nil, limit: 9)
        _ = group.machine.serve(query.encoded())
        #expect(try group.ask(query).listedRows.map(\.unread).sorted() == [0, 0, 0, 1])
        _ = try group.apply(.erase(UserID(2)))
        #expect(try group.ask(query).listedRows.map(\.unread) == [0, 0, 0, 0])
    }

    @Test(arguments: [false, true])
    func `the totals of a kept list follow blocks and expiry`(blocks: Bool) throws {
        var group = try TestGroup.counting()
        try group.lengthenLists(of: [1, 3])
        try group.setExpiry(seconds: 60)
        try group.write(by: 2)
        func unread(blocking: [UInt64]) throws -> UnreadTotals? {
            let shown = TestGroup.shown(to: 1, blocking: blocking)
            let query = MessageQuery.shownList(shown, since: .zero, before: nil, limit: 9)
            _ = group.machine.serve(query.encoded())
            guard case .listIn(_, _, _, _, let totals) = try group.ask(query) else { return nil }
            return totals
        }
        #expect(try unread(blocking: []) == UnreadTotals(messages: 1, chats: 1))
        if !blocks { group.wait(seconds: 60) }
        #expect(try unread(blocking: blocks ? [2] : []) == UnreadTotals())
    }

    // MARK: The upgrade

    @Test(arguments: [false, true])
    func `the upgrade changes no count and no position`(isFlushed: Bool) throws {
        var group = try TestGroup.current()
        let first = try group.write(by: 2, naming: [1])
        try group.write(by: 3, in: first, naming: [1])
        try group.write(by: 1)
        try group.write(3, by: 2)
        try group.read(through: 3, by: 3)
        try group.restart(isFlushed: isFlushed)
        func numbers() throws -> [[UInt64]] {
            try (1...3).map { (user: UInt64) in
                let row = try group.listed(for: user)
                let time = UInt64(row.place.time.milliseconds)
                return [row.read.rawValue, row.unread, UInt64(row.counts.mentions), time]
            }
        }
        let before = try numbers()
        #expect(before.map { $0[1] } == [5, 2, 4])
        group.beginFourthFormat(recentCount: 2)
        #expect(try numbers() == before)
        // The chat's first command in format 4.
        try group.mark(user: 1, delivered: 2)
        #expect(try numbers() == before)
        try group.restart(isFlushed: isFlushed)
        #expect(try numbers() == before)

        // The earlier reply counts in the main conversation.
        try group.write(6, by: 2)
        #expect(try group.unread(for: 1) == 11)
        try group.read(by: 1, in: .withoutReplies)
        #expect(try group.listed(for: 1).counts == UnreadCounts())
    }

    @Test func `a deletion from before the upgrade does not lower the count of later messages`()
        throws
    {
        var group = try TestGroup.current()
        try group.setExpiry(seconds: 600)
        let (deleted, passed) = (try group.write(by: 2), try group.write(by: 2))
        group.beginFourthFormat(recentCount: 2)
        try group.write(10, by: 2)
        try group.remove(deleted, by: 2)
        try group.read(through: passed, by: 1)
        #expect(try group.unread(for: 1) == 10)
    }

    @Test func `format 3 still moves a position after 64 own messages`() throws {
        var group = try TestGroup.current()
        try group.write(by: 2)
        try group.write(65, by: 1)
        #expect(try group.unread(for: 1) == 0)
    }
}
