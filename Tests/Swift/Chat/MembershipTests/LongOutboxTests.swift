import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("A long outbox")
struct LongOutboxTests {
    @Test func `lists its chats in order, whichever of them were settled`() throws {
        var registry = try Registry(users: 1)
        for _ in 0..<3_500 { _ = try registry.group(by: 1, []) }
        let all = (UInt64(1)...3_500).map { ChatID($0) }
        let isSettled = { (chat: ChatID) in chat.rawValue % 3 == 0 || chat.rawValue / 1_024 == 1 }
        for chat in all where isSettled(chat) {
            _ = try registry.apply(.delivered(chat: chat, version: 1, seq: SequenceNumber(1)))
        }
        let left = all.filter { !isSettled($0) }
        #expect(registry.machine.chatsInOutbox == left)
        #expect(try registry.restored().machine.chatsInOutbox == left)
        #expect(
            try registry.outbox(after: 1_000, limit: 100).map(\.chat)
                == Array(left.drop { $0.rawValue <= 1_000 }.prefix(100)))
    }
}
