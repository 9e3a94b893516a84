import Base
import ChatTypes
import MembershipWire
import Testing

@Suite("The time that an import gives to a change")
struct ImportTimeTests {
    @Test("waits in the outbox, also in a snapshot, and does not reach the next command")
    func outbox() throws {
        var registry = try Registry(users: 3)
        _ = try registry.group(by: 1, [2])
        let (chat, time) = (ChatID(1), WallTime(milliseconds: 5))
        var leave = GroupCommand(.removeMember(UserID(1)), in: chat, by: UserID(1))
        leave.importTime = time
        _ = try registry.apply(.group(leave))
        _ = try registry.apply(.setMember(actor: UserID(2), chat: chat, user: UserID(3), role: nil))

        registry = try registry.restored()
        // The creation, the leave, the role of the heir, and the addition.
        for expected in [nil, time, time, nil] {
            let change = try #require(try registry.outbox().first)
            #expect(change.importTime == expected)
            let seq = SequenceNumber(change.version)
            _ = try registry.apply(.delivered(chat: chat, version: change.version, seq: seq))
        }
    }
}
