import Base
import ChatTypes
import MessageWire
import Testing

@Suite("Reading a chat")
struct ReadingTests {
    struct Page: CustomTestStringConvertible, Sendable {
        let testDescription: String
        let anchor: PageAnchor
        let limit: UInt16
        let positions: [UInt64]
    }

    @Test(
        "gives pages that ascend",
        arguments: [
            Page(testDescription: "the newest", anchor: .newest, limit: 3, positions: [8, 9, 10]),
            Page(testDescription: "no limit is 1", anchor: .newest, limit: 0, positions: [10]),
            Page(
                testDescription: "after the first", anchor: .after(SequenceNumber(1)), limit: 2,
                positions: [2, 3]),
            Page(
                testDescription: "after the head", anchor: .after(SequenceNumber(10)), limit: 2,
                positions: []),
            Page(
                testDescription: "after the end of numbers", anchor: .after(SequenceNumber(.max)),
                limit: 2, positions: []),
            Page(
                testDescription: "before the first", anchor: .before(SequenceNumber(1)), limit: 2,
                positions: []),
            Page(
                testDescription: "before zero", anchor: .before(.zero), limit: 2, positions: []),
            Page(
                testDescription: "before the fifth", anchor: .before(SequenceNumber(5)), limit: 2,
                positions: [3, 4]),
            Page(
                testDescription: "before the end of numbers",
                anchor: .before(SequenceNumber(.max)), limit: 2, positions: [9, 10]),
            Page(
                testDescription: "around the fifth", anchor: .at(SequenceNumber(5)), limit: 5,
                positions: [3, 4, 5, 6, 7]),
            Page(
                testDescription: "around the second", anchor: .at(SequenceNumber(2)), limit: 5,
                positions: [1, 2, 3, 4, 5]),
            Page(
                testDescription: "around the head", anchor: .at(SequenceNumber(10)), limit: 4,
                positions: [7, 8, 9, 10]),
            Page(
                testDescription: "around what is beyond", anchor: .at(SequenceNumber(.max)),
                limit: 1, positions: [10]),
            Page(
                testDescription: "all of it", anchor: .at(SequenceNumber(3)), limit: 200,
                positions: Array(1...10)),
        ])
    func pages(row: Page) throws {
        var group = try TestGroup(users: [1, 2])
        for _ in 0..<9 { _ = try group.post(by: 1) }
        #expect(try group.positions(of: 2, row.anchor, limit: row.limit) == row.positions)
        #expect(try group.positions(of: 3, row.anchor, limit: row.limit) == nil)
    }

    @Test("gives at most 200 entries")
    func entriesBound() throws {
        var group = try TestGroup(users: [1])
        for _ in 0..<300 { _ = try group.post(by: 1) }
        #expect(try group.positions(of: 1, .newest, limit: .max) == Array(102...301))
        #expect(try group.positions(of: 1, .after(.zero), limit: 250) == Array(1...200))
        #expect(try group.positions(of: 1, .at(SequenceNumber(150)), limit: 300)?.count == 200)
    }

    @Test("ends a page at 512 KiB, but never before its first entry")
    func bytesBound() throws {
        var group = try TestGroup(users: [1])
        let text = Bytes(Array(repeating: UInt8(ascii: "x"), count: 90_000))
        for _ in 0..<12 { _ = try group.post(text, by: 1) }
        #expect(try group.positions(of: 1, .after(SequenceNumber(1))) == Array(2...6))
        #expect(try group.positions(of: 1, .newest) == Array(9...13))
        let around = try #require(try group.positions(of: 1, .at(SequenceNumber(7))))
        #expect(around == Array(5...9))
        let scalars = Bytes(String(repeating: "\u{1F600}", count: 100_000))
        _ = try group.post(scalars, by: 1)
        _ = try group.post(scalars, by: 1)
        #expect(try group.positions(of: 1, .after(SequenceNumber(13))) == [14])
        #expect(try group.positions(of: 1, .newest) == [15])
    }

    @Test("lists the chats that changed after an index, with marks of one's own")
    func heads() throws {
        var group = try TestGroup(users: [1, 2])
        let others = [ChatID(8), ChatID(9)]
        _ = try group.create(others[0], users: [1, 2])
        _ = try group.create(others[1], users: [1])
        let all = [TestGroup.chat] + others + [ChatID(99)]
        #expect(try group.heads(of: 2, all, since: 0).map(\.chat) == [TestGroup.chat, others[0]])
        #expect(try group.heads(of: 2, all, since: 1).map(\.chat) == [others[0]])
        #expect(try group.heads(of: 2, all, since: 3).isEmpty)
        _ = try group.post(by: 1)
        #expect(try group.heads(of: 2, all, since: 3).map(\.chat) == [TestGroup.chat])
        try group.mark(user: 2, read: 2)
        #expect(try group.heads(of: 2, all, since: 4).map(\.read) == [SequenceNumber(2)])
        #expect(try group.heads(of: 1, all, since: 4).isEmpty)
        let query = MessageQuery.heads(user: UserID(1), chats: [], since: .zero)
        #expect(try group.ask(query) == .heads(index: LogIndex(5), []))
        #expect(try group.restored().ask(query) == .heads(index: LogIndex(5), []))
        #expect(try group.heads(of: 2, all, since: .max).isEmpty)
    }

    @Test("tells what has changed for a user since an index, also which chats the user has left")
    func updates() throws {
        var group = try TestGroup(users: [1, 2])
        let (left, quiet) = (ChatID(8), ChatID(9))
        _ = try group.create(left, users: [1, 2])
        _ = try group.create(quiet, users: [1, 2])
        _ = try group.post(by: 1)
        try group.mark(user: 2, read: 2)
        _ = try group.change(2, .leave(UserID(2)), in: left)
        func updates(_ group: TestGroup, since: UInt64, after: UInt64 = 0) throws -> [ChatUpdate] {
            let query = MessageQuery.updates(
                user: UserID(2), since: LogIndex(since), after: ChatID(after))
            guard case .updates(let updates, isDone: true) = try group.ask(query) else {
                Issue.record("no updates")
                return []
            }
            return updates
        }
        let read = ChatUpdate.changed(
            TestGroup.chat, head: SequenceNumber(2), read: SequenceNumber(2))
        #expect(try updates(group, since: 3) == [read, .left(left)])
        #expect(try updates(group, since: 4, after: 7) == [.left(left)])
        #expect(try updates(group, since: 6).isEmpty)
        #expect(try updates(group.restored(), since: 3) == [read, .left(left)])
        _ = try group.change(3, .join([ChatMember(user: UserID(2), role: .member)]), in: left)
        let joined = ChatUpdate.changed(left, head: SequenceNumber(3), read: SequenceNumber(3))
        #expect(try updates(group, since: 5) == [joined])
        #expect(try updates(group.restored(), since: 5) == [joined])
    }

    @Test("ends a page of a list at 8 MiB")
    func listBytesBound() throws {
        var group = TestGroup()
        let text = Bytes(String(repeating: "\u{1F600}", count: 100_000))
        for chat: UInt64 in 1...25 {
            _ = try group.create(ChatID(chat), users: [1])
            group.now += 1
            _ = try group.post(text, by: 1, in: ChatID(chat))
        }
        let query = MessageQuery.list(user: UserID(1), since: .zero, before: nil, limit: .max)
        guard case .list(_, let page, isDone: false, _) = try group.ask(query) else {
            Issue.record("no page")
            return
        }
        #expect(page.map(\.chat.rawValue) == (6...25).reversed())
        #expect(try group.list(of: 1, limit: .max).count == 25)
    }

    @Test("keeps the lists of users apart whose ids end alike, also after a restore")
    func neighbours() throws {
        var group = TestGroup()
        let users: [UInt64] = [1, 1 + 1 << 20, 1 + 1 << 21]
        for chat: UInt64 in (1...7).reversed() {
            let members = users.indices.filter { chat >> $0 & 1 == 1 }.map { users[$0] }
            _ = try group.create(ChatID(chat), users: members)
        }
        for copy in [group, try group.restored()] {
            let lists = try users.map { try copy.list(of: $0, limit: 9).map(\.chat.rawValue) }
            #expect(lists.map { $0.sorted() } == [[1, 3, 5, 7], [2, 3, 6, 7], [4, 5, 6, 7]])
        }
    }

    @Test("shows a chat as its member's list does")
    func head() throws {
        var group = try TestGroup(users: [1, 2])
        _ = try group.post("last", by: 1)
        let head = try #require(try group.head(of: 2))
        let last = try #require(try group.page(of: 2)?.last)
        #expect(
            head
                == ChatHead(
                    chat: TestGroup.chat, kind: .group, title: "Rooks", head: SequenceNumber(2),
                    ord: 1,
                    read: SequenceNumber(1), unread: 1, last: last, membersVersion: 1))
    }
}
