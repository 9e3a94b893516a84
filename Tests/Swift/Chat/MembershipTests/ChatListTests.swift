import Base
import MembershipWire
import Testing

@Suite("A user's list of chats")
struct ChatListTests {
    @Test("is answered with the partitions of its chats, however long it is")
    func bounded() throws {
        var registry = try Registry(users: 2)
        let list = MembershipQuery.chatList(user: UserID(2), since: .zero)
        func answer(_ count: UInt64, _ partitions: [PartitionID], at index: UInt64)
            -> MembershipAnswer
        {
            .chatList(
                UserChatList(
                    position: count, count: count, partitions: partitions,
                    updates: UserUpdateList(through: LogIndex(index))))
        }
        #expect(try registry.ask(list) == answer(0, [], at: 2))
        for _ in 0..<9_000 { _ = try registry.group(by: 1, [2]) }
        let partitions = Set((1...9_000).map { PartitionID.of(chat: ChatID($0)) }).sorted()
        let found = try registry.ask(list)
        #expect(found == answer(9_000, partitions, at: 9_002))
        #expect(found.encoded().count < 4 << 10)
        let unknown = MembershipQuery.chatList(user: UserID(3), since: .zero)
        #expect(try registry.ask(unknown) == .refused(.notFound))
    }

    @Test("has its newest chats alone where an older program asks for all")
    func olderPrograms() throws {
        var registry = try Registry(users: 2)
        for _ in 0..<8_200 { _ = try registry.group(by: 1, [2]) }
        #expect(try registry.chats(of: 2) == Array(9...8_200))
    }

    @Test("has at most 10,000 chats, once the cluster writes format 2")
    func limit() throws {
        var registry = try Registry(users: 3)
        for _ in 0..<10_000 { _ = try registry.group(by: 1, [2]) }
        #expect(try registry.group(by: 1, [2]) == pending(10_001, 1, isNew: true))
        #expect(try registry.change(3, .setDisabled(false)) == .revoked(at: LogIndex(10_005)))
        #expect(try registry.group(by: 1, [3]) == .refused(.limitReached))
        #expect(try registry.direct(3, 2) == .refused(.limitReached))
        #expect(try registry.group(by: 3, []) == pending(10_002, 1, isNew: true))
        #expect(try registry.set(2, by: 3, in: 10_002) == .refused(.limitReached))
    }
}
