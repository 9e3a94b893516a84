import Base
import ChatTypes
import MessageWire
import Messages
import Testing

@Suite("Positions of members")
struct PositionTests {
    static func marked(
        _ user: UInt64, delivered: UInt64? = nil, read: UInt64? = nil, left: UInt32 = 0
    ) -> DeliveryEvent {
        .marked(
            Mark(
                chat: TestGroup.chat, user: UserID(user),
                delivered: delivered.map { SequenceNumber($0) },
                read: read.map { SequenceNumber($0) }), left: UnreadCounts(messages: left),
            others: [UserID(1)], membersCount: 2)
    }

    @Test("reach up to 1,024 members, like signals to all", arguments: [1_024, 1_025])
    func audience(count: Int) throws {
        let users = Array(1...UInt64(count))
        var group = try TestGroup(users: users)
        _ = try group.post(by: 2)
        try group.mark(user: 1, delivered: 2)
        let all = count == 1_024 ? users.map { UserID($0) } : []
        let mark = Mark(chat: TestGroup.chat, user: UserID(1), delivered: SequenceNumber(2))
        let others = Array(all.dropFirst())
        #expect(
            group.effects == [
                .marked(
                    mark, others: others,
                    membersCount: UInt16(all.count))
            ])
        let some = [UserID(3), UserID(2_000), UserID(3)]
        for (among, found) in [(nil, all), (some, [UserID(3)])] {
            let query = MessageQuery.recipients(chat: mark.chat, user: mark.user, among: among)
            #expect(try group.ask(query) == .recipients(found))
        }
    }

    @Test("in a large chat are streamed with one list of readers for each command")
    func largeChat() throws {
        let users = Array(1...UInt64(33))
        var group = try TestGroup(users: users)
        group.beginFourthFormat()
        _ = try group.post(by: 1)
        let marks = [2, 3].map {
            Mark(chat: TestGroup.chat, user: UserID($0), delivered: SequenceNumber(2))
        }
        _ = try group.apply(.mark(marks))
        let event = DeliveryEvent.receipts(
            marks, readers: users.map { UserID($0) }, membersCount: 33)
        #expect(group.effects == [event])
        var writer = ByteWriter()
        for change in group.changes.suffix(3) {
            _ = group.machine.encodeEvents(of: change, where: { _ in true }, into: &writer)
        }
        #expect(writer.take() == event.encoded())
    }

    @Test("only move forward, and are reported only when they do")
    func monotone() throws {
        var group = try TestGroup(users: [1, 2])
        for _ in 0..<5 { _ = try group.post(by: 1) }
        try group.mark(user: 2, delivered: 4)
        // Nothing is counted for a mark that reads nothing.
        #expect(group.effects == [Self.marked(2, delivered: 4, left: 0)])
        try group.mark(user: 2, delivered: 3, read: 2)
        #expect(group.effects == [Self.marked(2, read: 2, left: 4)])
        try group.mark(user: 2, delivered: 4, read: 2)
        #expect(group.effects == [])
        try group.mark(user: 2, read: 6)
        #expect(group.effects == [Self.marked(2, delivered: 6, read: 6)])
        #expect(try group.head(of: 2)?.read == SequenceNumber(6))
    }

    @Test("stop at the head", arguments: [2, 3, 1_000, UInt64.max])
    func clamped(position: UInt64) throws {
        var group = try TestGroup(users: [1, 2])
        _ = try group.post(by: 1)
        try group.mark(user: 2, delivered: position, read: position)
        #expect(group.effects == [Self.marked(2, delivered: 2, read: 2)])
        _ = try group.post(by: 1)
        #expect(try group.head(of: 2)?.unread == 1)
    }

    @Test("of users who are not in the chat cause a refusal, but the other marks count")
    func otherUsers() throws {
        var group = try TestGroup(users: [1, 2])
        _ = try group.post(by: 1)
        func mark(_ chat: ChatID, _ user: UInt64) -> Mark {
            Mark(chat: chat, user: UserID(user), read: SequenceNumber(2))
        }
        #expect(
            try group.apply(
                .mark([mark(TestGroup.chat, 3), mark(ChatID(9), 2), mark(TestGroup.chat, 2)]))
                == .refused(.notFound))
        #expect(group.effects == [Self.marked(2, delivered: 2, read: 2)])
    }

    @Test("of a user who is not in the chat are refused")
    func refused() throws {
        var group = try TestGroup(users: [1])
        let mark = Mark(chat: TestGroup.chat, user: UserID(2), read: SequenceNumber(1))
        #expect(try group.apply(.mark([mark])) == .refused(.notFound))
        #expect(group.effects == [])
    }

    @Test("are shown to the other members only")
    func positions() throws {
        var group = try TestGroup(users: [1, 2, 3])
        _ = try group.post(by: 1)
        try group.mark(user: 2, delivered: 2)
        try group.mark(user: 3, read: 2)
        func positions(of user: UInt64, _ delivered: UInt64, _ read: UInt64) -> MemberPositions {
            MemberPositions(
                user: UserID(user), delivered: SequenceNumber(delivered),
                read: SequenceNumber(read))
        }
        func ask(_ user: UInt64) throws -> MessageAnswer {
            try group.ask(.positions(chat: TestGroup.chat, user: UserID(user)))
        }
        #expect(try ask(1) == .positions([positions(of: 2, 2, 1), positions(of: 3, 2, 2)]))
        #expect(try ask(2) == .positions([positions(of: 1, 1, 1), positions(of: 3, 2, 2)]))
        #expect(try ask(4) == .refused(.notFound))
        #expect(
            try group.ask(.positions(chat: ChatID(9), user: UserID(1))) == .refused(.notFound))
    }

    @Test("start at the join, also for later members")
    func startAtJoin() throws {
        var group = try TestGroup(users: [1])
        for _ in 0..<3 { _ = try group.post(by: 1) }
        _ = try group.change(2, .join([ChatMember(user: UserID(2), role: .member)]))
        #expect(try group.head(of: 2)?.read == SequenceNumber(5))
        #expect(try group.head(of: 2)?.unread == 0)
        try group.mark(user: 2, delivered: 3, read: 3)
        #expect(group.effects == [])
    }

    @Test("move to what the sender's device has displayed, but not past the new message")
    func seen() throws {
        var group = try TestGroup(users: [1, 2])
        for _ in 0..<3 { _ = try group.post(by: 1) }
        _ = try group.post(by: 2, seen: 3)
        #expect(group.effects.last == Self.marked(2, delivered: 3, read: 3, left: 1))
        #expect(try group.head(of: 2)?.read == SequenceNumber(3))
        #expect(try group.head(of: 2)?.unread == 1)
        _ = try group.post(by: 2, seen: 100)
        #expect(group.effects.last == Self.marked(2, delivered: 5, read: 5))
        #expect(try group.head(of: 2)?.unread == 0)
    }

    @Test("stay when a message is refused or sent again")
    func seenOfRefused() throws {
        var group = try TestGroup(users: [1, 2])
        _ = try group.post(by: 1)
        _ = try group.post(by: 2, id: group.freshID(at: 0), seen: 2)
        #expect(try group.head(of: 2)?.read == SequenceNumber(1))
        let id = group.freshID()
        _ = try group.post(by: 2, id: id)
        _ = try group.post(by: 2, id: id, seen: 2)
        #expect(try group.head(of: 2)?.read == SequenceNumber(1))
    }

    @Test("never count own messages as unread")
    func ownMessages() throws {
        var group = try TestGroup(users: [1, 2])
        for sender: UInt64 in [1, 2, 1, 2, 2, 1] { _ = try group.post(by: sender) }
        #expect(try group.head(of: 2)?.unread == 3)
        #expect(try group.head(of: 1)?.unread == 3)
        try group.mark(user: 2, read: 4)
        #expect(try group.head(of: 2)?.unread == 1)
        #expect(try group.head(of: 2)?.ord == 6)
        #expect(try group.restored().head(of: 2)?.unread == 1)
    }

    @Test("move forward with the 65th own message, to the oldest of them")
    func manyOwnMessages() throws {
        var group = try TestGroup(users: [1, 2])
        for _ in 0..<64 {
            _ = try group.post(by: 2)
            _ = try group.post(by: 1)
        }
        #expect(try group.head(of: 2)?.read == SequenceNumber(1))
        #expect(try group.head(of: 2)?.unread == 64)
        _ = try group.post(by: 2)
        #expect(group.effects.last == Self.marked(2, delivered: 2, read: 2, left: 64))
        #expect(try group.head(of: 2)?.read == SequenceNumber(2))
        #expect(try group.head(of: 2)?.unread == 64)
        #expect(try group.restored().head(of: 2)?.unread == 64)
    }

    @Test("move past own messages that follow each other directly")
    func monologue() throws {
        var group = try TestGroup(users: [1, 2])
        _ = try group.post(by: 1)
        for _ in 0..<64 { _ = try group.post(by: 2) }
        #expect(try group.head(of: 2)?.read == SequenceNumber(1))
        #expect(try group.head(of: 2)?.unread == 1)
        _ = try group.post(by: 2)
        #expect(group.effects.last == Self.marked(2, delivered: 67, read: 67))
        #expect(try group.head(of: 2)?.unread == 0)
        _ = try group.post(by: 2)
        #expect(group.effects.count == 1)
        _ = try group.post(by: 1)
        #expect(try group.restored().head(of: 2)?.unread == 1)
    }
}
