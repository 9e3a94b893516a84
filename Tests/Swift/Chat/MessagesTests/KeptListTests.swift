import Base
import ChatTypes
import MessageWire
import Messages
import TestSupport
import Testing

@Suite("Kept chat lists")
struct KeptListTests {
    /// Five users do everything in twelve chats, and ask for their lists.
    private struct Story {
        var group = TestGroup(upgrading: TestGroup())
        var random: SeededRandom
        var versions = [UInt64](repeating: 0, count: 13)
        /// Answers that workers have made, and the leader has not seen yet.
        var late: [(answer: Bytes, reading: any HistoryReading)] = []

        mutating func number(upTo last: Int) -> UInt64 { UInt64(1 + random.below(last)) }

        mutating func act() throws {
            let (chat, user) = (ChatID(number(upTo: 12)), number(upTo: 5))
            let head = try group.head(of: user, in: chat)?.head.rawValue ?? 1
            group.now += Int64(random.below(3))
            switch random.below(20) {
            case 0..<6: _ = try group.post(Bytes("at \(group.index)"), by: user, in: chat)
            case 6..<8: try group.mark(user: user, read: number(upTo: Int(head)), in: chat)
            case 8..<10: try change(chat, .join([ChatMember(user: UserID(user), role: .member)]))
            case 10: try change(chat, .leave(UserID(user)))
            case 11..<16:
                let isEdit = random.chance(0.5)
                var post = Post(
                    chat: chat, sender: UserID(user), clientID: group.freshID(),
                    body: MessageBody(text: isEdit ? "edited" : ""))
                post.extras = MessageExtras(
                    amendment: Amendment(
                        isEdit ? .edit : .delete, of: SequenceNumber(head)))
                _ = try group.apply(.post(post))
            case 16: group.flush()
            case 17 where random.chance(0.05): _ = try group.apply(.erase(UserID(user)))
            default: group.writeRun()
            }
        }

        private mutating func change(_ chat: ChatID, _ action: MembershipChange.Action) throws {
            let version = versions[Int(chat.rawValue)] + 1
            let reply =
                version == 1
                ? try group.create(
                    chat, users: [1, 2], history: random.chance(0.5) ? .all : .joined)
                : try group.change(version, action, in: chat)
            if case .changed = reply { versions[Int(chat.rawValue)] = version }
        }

        mutating func query() -> MessageQuery {
            let chats = (1...12).map { ChatID($0) }
            let counted = CountedChats(
                user: UserID(number(upTo: 5)), except: chats.filter { _ in random.chance(0.1) })
            let cleared = chats.filter { _ in random.chance(0.2) }.map {
                ClearedChat(chat: $0, through: SequenceNumber(number(upTo: 12)))
            }
            let place = ListPlace(
                time: WallTime(milliseconds: group.now - Int64(random.below(30))), chat: chats[5])
            let blocked: [UserID] = random.chance(0.2) ? [UserID(number(upTo: 5))] : []
            return .shownList(
                ShownChats(counted, cleared: cleared, blocked: blocked),
                since: random.chance(0.7) ? .zero : LogIndex(group.index - min(group.index, 5)),
                before: random.chance(0.2) ? place : nil, limit: UInt16(number(upTo: 12)))
        }
    }

    @Test func `the totals for notifications keep a list, and follow its changes`() throws {
        var group = try TestGroup.counting()
        try group.lengthenLists(of: [1])
        let query = MessageQuery.shownTotals([TestGroup.shown(to: 1)]).encoded()
        for count: UInt64 in 1...3 {
            try group.write(by: 2)
            var loads = 0
            let response = group.machine.serve(query)
            let answer = try MessageAnswer(decoding: group.resolve(response, counting: &loads).0)
            #expect(answer == .totals([UnreadTotals(messages: count, chats: 1)]))
            #expect(group.machine.keptListBytes > 0)
        }
    }

    @Test func `outlast a block and its end, and still follow the chat`() throws {
        var group = try TestGroup.counting()
        try group.lengthenLists(of: [1])
        func unread(blocking: [UInt64]) throws -> UInt64? {
            var loads = 0
            let query = MessageQuery.shownTotals([TestGroup.shown(to: 1, blocking: blocking)])
            let response = group.machine.serve(query.encoded())
            let answer = try MessageAnswer(decoding: group.resolve(response, counting: &loads).0)
            guard case .totals(let totals) = answer else { return nil }
            return totals.first?.messages
        }
        try group.write(by: 2)
        try group.write(by: 3)
        let blocks: [[UInt64]] = [[], [2], [2, 3], [3, 9], [9]]
        let counts: [UInt64?] = try blocks.map { try unread(blocking: $0) }
        #expect(counts == [2, 1, 0, 1, 2])
        try group.write(by: 2)
        let later: UInt64? = try unread(blocking: [9])
        #expect(later == 3)
    }

    /// Each author matters to user 1's line in another way.
    @Test(arguments: 2...6 as ClosedRange<UInt64>)
    func `notice the block of any author who matters`(author: UInt64) throws {
        var group = try TestGroup.counting(users: [1, 2, 3, 4, 5, 6], recentCount: 2)
        try group.lengthenLists(of: [1])
        // User 2 makes user 1 follow a thread, and the messages of 3 and 4 end up in sums.
        let first = try group.write(by: 2, naming: [1])
        try group.read(by: 1)
        try group.write(2, by: 3, in: first)
        try group.write(by: 4)
        try group.write(4, by: 5)
        try group.write(by: 6)
        let plain = group
        let blocks: [[UInt64]] = [[], [author], []]
        for blocked in blocks {
            let shown = TestGroup.shown(to: 1, blocking: blocked)
            let query = MessageQuery.shownList(shown, since: .zero, before: nil, limit: 50)
            var loads = 0
            let response = group.machine.serve(query.encoded())
            let answer = try MessageAnswer(decoding: group.resolve(response, counting: &loads).0)
            let expected = try plain.ask(query)
            #expect(answer == expected)
        }
    }

    @Test(.needsOptimizer, arguments: 1...4 as ClosedRange<UInt64>)
    func `give the answers of a replica that keeps nothing`(seed: UInt64) throws {
        var story = Story(random: SeededRandom(seed: seed))
        if seed > 2 {
            story.group.rules.version = MachineRules.newestVersion(in: .eighth)
            story.group.machine.follow(story.group.rules)
        }
        var plain = story
        var (loads, plainLoads) = (0, 0)
        for step in 0..<1_500 {
            try story.act()
            try plain.act()
            let query = story.query()
            let response = story.group.machine.serve(query.encoded())
            let answer = story.group.resolve(response, counting: &loads).0
            try #require(try MessageAnswer(decoding: answer) == plain.group.ask(plain.query()))
            plainLoads += plain.group.loadsCount(of: query)
            if case .reading(let reading) = response { story.late.append((answer, reading)) }
            while step % 40 < 25, let (answer, reading) = story.late.popLast() {
                story.group.machine.keep(answer, of: reading)
            }
        }
        #expect(loads < plainLoads)
        #expect(story.group.machine.digest == plain.group.machine.digest)
    }

    private func firstPage(of user: UInt64) -> MessageQuery {
        .shownList(
            ShownChats(CountedChats(user: UserID(user), except: [])), since: .zero, before: nil,
            limit: 50)
    }

    @Test func `answer for the digest of their last settings, also after a change`() throws {
        var group = try TestGroup.counting()
        try group.lengthenLists(of: [1])
        let shown = ShownChats(CountedChats(user: UserID(1), except: [TestGroup.chat]))
        func answer(_ query: MessageQuery) throws -> MessageAnswer {
            var loads = 0
            let response = group.machine.serve(query.encoded())
            return try MessageAnswer(decoding: group.resolve(response, counting: &loads).0)
        }
        let whole = MessageQuery.shownList(shown, since: .zero, before: nil, limit: 50)
        let kept = MessageQuery.keptList(
            user: UserID(1), digest: shown.digest, since: .zero, before: nil, limit: 50, seen: nil)
        #expect(try answer(kept) == .refused(.notFound))
        _ = try answer(whole)
        try group.write(by: 2)
        let (byDigest, byWhole) = (try answer(kept), try answer(whole))
        #expect(byDigest == byWhole)
        _ = try answer(firstPage(of: 1))
        #expect(try answer(kept) == .refused(.notFound))
    }

    @Test func `answer with the same rows in format 8, but encoded`() throws {
        var group = try TestGroup.counting()
        try group.lengthenLists(of: [1])
        let query = firstPage(of: 1)
        _ = group.machine.serve(query.encoded())
        try group.write(by: 2)
        // The answers have one new row among cached ones.
        _ = group.machine.serve(MessageQuery.shownTotals([TestGroup.shown(to: 1)]).encoded())
        let old: MessageAnswer = try group.ask(query)
        group.rules.version = MachineRules.newestVersion(in: .eighth)
        group.machine.follow(group.rules)
        let new: MessageAnswer = try group.ask(query)
        #expect(new != old && new == old.withEncodedRows)
        #expect(new.listedRows == old.listedRows && new.listedRows.count == 4)
    }

    @Test func `begin with a user's fourth chat in the group`() throws {
        var group = TestGroup(upgrading: TestGroup())
        for chat in 1...4 as ClosedRange<UInt64> {
            _ = try group.create(ChatID(chat), users: [1, 2])
            _ = group.machine.serve(firstPage(of: 1).encoded())
            #expect((group.machine.keptListBytes > 0) == (chat == 4))
        }
    }

    @Test func `read no run again, and take no row that has changed on its way`() throws {
        var group = TestGroup(upgrading: TestGroup())
        for chat in 1...4 as ClosedRange<UInt64> {
            _ = try group.create(ChatID(chat), users: [1, 2])
        }
        try group.restart(isFlushed: true)
        let (query, untouched) = (firstPage(of: 1), group)
        guard case .reading(let reading) = group.machine.serve(query.encoded()) else {
            Issue.record("the entries are in memory")
            return
        }
        var (loads, overtaken) = (0, group)
        let answer = group.resolve(.reading(reading), counting: &loads).0
        group.machine.keep(answer, of: reading)
        #expect(loads == 4 && group.loadsCount(of: query) == 0)
        #expect(try group.ask(query) == untouched.ask(query))

        _ = try overtaken.post(by: 2, in: ChatID(2))
        _ = overtaken.machine.serve(query.encoded())
        overtaken.machine.keep(answer, of: reading)
        #expect(try overtaken.ask(query) == overtaken.restored().ask(query))
    }

    @Test(.needsOptimizer) func `take 4 MiB at most, and stay right when lists go`() throws {
        var group = TestGroup(upgrading: TestGroup())
        let users = Array(1...600 as ClosedRange<UInt64>)
        for chat in 1...40 as ClosedRange<UInt64> {
            _ = try group.create(ChatID(chat), users: users)
        }
        var plain = group
        for user in users + users.prefix(100) {
            _ = try group.post(by: user, in: ChatID(user % 40 + 1))
            _ = try plain.post(by: user, in: ChatID(user % 40 + 1))
            _ = group.machine.serve(firstPage(of: user).encoded())
            try #require(try group.ask(firstPage(of: user)) == plain.ask(firstPage(of: user)))
            try #require(group.machine.keptListBytes <= 4 << 20)
        }
        #expect(group.machine.keptListBytes > 3 << 20)
    }
}
