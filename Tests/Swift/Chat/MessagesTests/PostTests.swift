import Base
import MessageWire
import Messages
import Placement
import Testing

@Suite("A message")
struct PostTests {
    @Test("gets the next seq, counts in ord, and is delivered to all members")
    func isAppended() throws {
        var group = try TestGroup(users: [1, 2, 3])
        let reply = try group.post("hello", by: 2)
        #expect(
            reply
                == .posted(
                    Posted(
                        seq: SequenceNumber(2), ord: 1, time: WallTime(milliseconds: group.now),
                        isDuplicate: false, recipients: [UserID(1), UserID(3)])))
        let entry = try #require(try group.page(of: 1)?.last)
        #expect(entry.body?.text == "hello")
        #expect(
            group.effects == [
                .appended(
                    chat: TestGroup.chat, entry: entry, readers: [UserID(1), UserID(2), UserID(3)],
                    removed: nil)
            ])
    }

    @Test("has no recipients in its reply in chats with over 100 members")
    func recipientsEnd() throws {
        var small = try TestGroup(users: Array(1...100))
        #expect(try small.post(by: 1).posted?.recipients.count == 99)
        var large = try TestGroup(users: Array(1...101))
        #expect(try large.post(by: 1).posted?.recipients == [])
    }

    @Test("of a user who is not in the chat is refused as if the chat did not exist")
    func otherUsers() throws {
        var group = try TestGroup(users: [1, 2])
        #expect(try group.post(by: 3) == .refused(.notFound))
        #expect(try group.post(by: 1, in: ChatID(8)) == .refused(.notFound))
        #expect(group.effects == [])
    }

    struct Window: CustomTestStringConvertible, Sendable {
        let testDescription: String
        let shift: Int64
        let refusal: MessageRefusal?
    }

    static let now = WallTime(milliseconds: TestGroup.start)
    static let day: Int64 = 24 * 3_600_000
    static let week: Int64 = 7 * day

    @Test(
        "is accepted or refused by the time in its id",
        arguments: [
            Window(testDescription: "60 s ahead is accepted", shift: 60_000, refusal: nil),
            Window(
                testDescription: "60.001 s ahead is early", shift: 60_001,
                refusal: .clientIDEarly(time: now)),
            Window(testDescription: "7 days behind is accepted", shift: -week, refusal: nil),
            Window(
                testDescription: "7 days and 1 ms behind is expired", shift: -week - 1,
                refusal: .clientIDExpired(time: now)),
        ])
    func windowEnds(row: Window) throws {
        var group = try TestGroup(users: [1])
        let reply = try group.post(by: 1, id: group.freshID(at: TestGroup.start + row.shift))
        if let refusal = row.refusal {
            #expect(reply == .refused(refusal))
        } else {
            #expect(reply.seq == 2)
        }
    }

    @Test("that is repeated gets the first answer until the time in its id is 7 days ago")
    func repeats() throws {
        for ahead: Int64 in [60_000, 0, -3_600_000] {
            var group = try TestGroup(users: [1, 2])
            let own = TestGroup.start + ahead
            let id = group.freshID(at: own)
            let first = try #require(try group.post("a", by: 1, id: id).posted)
            _ = try group.post("between", by: 2)
            for time in [group.now, own + Self.week - 1, own + Self.week] {
                group.now = time
                // Another message makes the window drop expired ids.
                _ = try group.post("other", by: 2)
                var copy = try group.restored()
                var expected = first
                expected.isDuplicate = true
                expected.recipients = []
                #expect(try group.post("a", by: 1, id: id) == .posted(expected))
                #expect(try copy.post("a", by: 1, id: id) == .posted(expected))
                #expect(group.effects == [])
            }
            group.now = own + Self.week + 1
            #expect(
                try group.post("a", by: 1, id: id)
                    == .refused(.clientIDExpired(time: WallTime(milliseconds: group.now))))
        }
    }

    @Test("with a known id and another body is a conflict")
    func conflicts() throws {
        var group = try TestGroup(users: [1, 2])
        let id = group.freshID()
        let body = MessageBody(
            text: "a", replyTo: SequenceNumber(1), mentions: [UserID(2)], attachments: ["x"])
        func post(_ body: MessageBody) -> MessageCommand {
            .post(Post(chat: TestGroup.chat, sender: UserID(1), clientID: id, body: body))
        }
        #expect(try group.apply(post(body)).seq == 2)
        #expect(try group.apply(post(body)).posted?.isDuplicate == true)
        var others = Array(repeating: body, count: 4)
        others[0].text = "b"
        others[1].replyTo = nil
        others[2].mentions = []
        others[3].attachments = ["y"]
        for other in others {
            #expect(try group.apply(post(other)) == .refused(.clientIDConflict))
        }
    }

    @Test("is identified by its id within its chat and sender")
    func scopes() throws {
        var group = try TestGroup(users: [1, 2])
        _ = try group.create(ChatID(8), users: [1, 2])
        let id = group.freshID()
        #expect(try group.post("a", by: 1, id: id).posted?.isDuplicate == false)
        #expect(try group.post("b", by: 2, id: id).posted?.isDuplicate == false)
        #expect(try group.post("c", by: 1, id: id, in: ChatID(8)).posted?.isDuplicate == false)
    }

    @Test("is checked in order: membership, id, repeat, length, reply")
    func order() throws {
        var limits = MachineLimits()
        limits.textScalarsMaximum = 3
        var group = try TestGroup(users: [1], limits: limits)
        let late = group.freshID(at: 0)
        #expect(try group.post("long text", by: 2, id: late) == .refused(.notFound))
        #expect(
            try group.post("long text", by: 1, id: late)
                == .refused(.clientIDExpired(time: Self.now)))
        let id = group.freshID()
        #expect(try group.post("a", by: 1, id: id).seq == 2)
        #expect(try group.post("long text", by: 1, id: id) == .refused(.clientIDConflict))
        #expect(try group.post("long text", by: 1) == .refused(.tooLong))
        #expect(try group.post("éß世", by: 1).seq == 3)
        #expect(try group.post("éß世!", by: 1) == .refused(.tooLong))
        // The text is checked before the thread, which does not exist.
        #expect(try group.reply("long text", to: 99, by: 1) == .refused(.tooLong))
    }

    @Test("with an id that is no UUID version 7 is refused")
    func foreignIDs() throws {
        var group = try TestGroup(users: [1])
        let good = group.freshID()
        for bad in [
            ClientMessageID(high: good.high ^ 0x3000, low: good.low),
            ClientMessageID(high: good.high, low: good.low ^ 1 << 63),
        ] {
            #expect(try group.post(by: 1, id: bad) == .refused(.invalidField("client_id")))
        }
    }

    @Test("can only reply to an existing entry", arguments: [(0, false), (1, true), (2, false)])
    func replies(row: (to: UInt64, isGood: Bool)) throws {
        var group = try TestGroup(users: [1])
        let body = MessageBody(text: "a", replyTo: SequenceNumber(row.to))
        let id = group.freshID()
        let reply = try group.apply(
            .post(Post(chat: TestGroup.chat, sender: UserID(1), clientID: id, body: body)))
        #expect(row.isGood ? reply.seq == 2 : reply == .refused(.invalidField("reply_to")))
    }

    @Test("never has an earlier time than the entry before it")
    func timeNeverGoesBack() throws {
        var group = try TestGroup(users: [1])
        let first = try #require(try group.post(by: 1).posted)
        group.now -= 5_000
        let second = try #require(try group.post(by: 1, id: group.freshID(at: group.now)).posted)
        #expect(second.time == first.time)
        group.now += 10_000
        #expect(try group.post(by: 1).posted?.time == WallTime(milliseconds: group.now))
    }

    @Test("is known when it is repeated after log time ran ahead and was set back")
    func timeIsSetBack() throws {
        var group = try TestGroup(users: [1])
        let before = group.freshID()
        #expect(try group.post("a", by: 1, id: before).seq == 2)
        group.now += 40 * Self.day
        let ahead = group.freshID()
        #expect(try group.post("b", by: 1, id: ahead).seq == 3)
        #expect(try group.post("a", by: 1, id: before).posted == nil)
        group.now -= 40 * Self.day
        // The first had been forgotten, the second would be too early if it were new.
        let repeated = try group.post("a", by: 1, id: before).posted
        #expect(repeated?.isDuplicate == true && repeated?.seq == SequenceNumber(2))
        let early = try group.post("b", by: 1, id: ahead).posted
        #expect(early?.isDuplicate == true && early?.seq == SequenceNumber(3))
        #expect(
            try group.post(by: 1, id: group.freshID(at: group.now + 40 * Self.day))
                == .refused(.clientIDEarly(time: WallTime(milliseconds: group.now))))
        #expect(try group.post(by: 1).seq == 4)
        #expect(try group.restored().machine.digest == group.machine.digest)
        #expect(
            try group.ask(.counts) == .counts(chats: 1, entries: 4, remembered: 3))
    }

    @Test("gets no answer from a group that does not keep its chat, whether or not it exists")
    func belongsToAnotherGroup() throws {
        let chats = (1...200).map { ChatID($0) }
        var keepers = chats.map { _ in 0 }
        for shard in 0..<3 {
            var group = TestGroup(group: GroupNumbers.messages(of: ShardID(UInt16(shard))))
            group.machine.follow(MachineRules(shardsCount: 3))
            for (index, chat) in chats.enumerated() {
                let isHere =
                    PartitionMap.balanced(shardsCount: 3).shard(of: chat)
                    == ShardID(UInt16(shard))
                let refusal = MessageRefusal.notHere
                #expect((try group.post(by: 1, in: chat) == .refused(refusal)) == !isHere)
                #expect((try group.create(chat, users: [1]) == .refused(refusal)) == !isHere)
                let page = MessageQuery.page(chat: chat, user: UserID(1), anchor: .newest, limit: 1)
                #expect((try group.ask(page) == .refused(refusal)) == !isHere)
                if isHere { keepers[index] += 1 }
            }
            let heads = MessageQuery.heads(user: UserID(1), chats: chats, since: .zero)
            #expect(try group.ask(heads) == .refused(.notHere))
        }
        #expect(keepers.allSatisfy { $0 == 1 })
    }

    @Test("is remembered in memory until the next flush")
    func forgets() throws {
        var group = try TestGroup(users: [1])
        for _ in 0..<10 { _ = try group.post(by: 1) }
        #expect(
            try group.ask(.counts) == .counts(chats: 1, entries: 11, remembered: 10))
        group.flush()
        _ = try group.post(by: 1)
        #expect(try group.ask(.counts) == .counts(chats: 1, entries: 12, remembered: 1))
        #expect(try group.restored().ask(.counts) == group.ask(.counts))
    }
}
