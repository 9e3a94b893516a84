import Base
import MessageWire
import Testing

@Suite("Messages that follow another one")
struct FollowingTests {
    private func post(
        _ id: ClientMessageID, after previous: ClientMessageID?, by sender: UInt64 = 1,
        in group: inout TestGroup
    ) throws -> MessageReply {
        var post = Post(
            chat: TestGroup.chat, sender: UserID(sender), clientID: id,
            body: MessageBody(text: "hello"))
        post.follows = previous
        return try group.apply(.post(post))
    }

    @Test("keep their order, however they arrive", arguments: 1...20)
    func order(seed: Int) throws {
        var random = SeededRandom(seed: UInt64(seed))
        var group = try TestGroup(users: [1, 2])
        let ids = (0..<8).map { _ in group.freshID() }
        var addedCount = 0
        while addedCount < ids.count {
            let next = random.below(ids.count)
            let reply = try post(ids[next], after: next > 0 ? ids[next - 1] : nil, in: &group)
            #expect(next > addedCount ? reply == .refused(.previousMissing) : reply.seq == next + 2)
            if next == addedCount { addedCount += 1 }
            if random.chance(0.1) { group = try group.restored() }
        }
        #expect(try group.page(of: 2)?.compactMap(\.clientID) == ids)
    }

    @Test("wait for the sender's own message, and only as long as it could be added")
    func previous() throws {
        var group = try TestGroup(users: [1, 2])
        let (first, second) = (group.freshID(), group.freshID())
        #expect(try post(first, after: nil, by: 2, in: &group).seq == 2)
        #expect(try post(second, after: first, in: &group) == .refused(.previousMissing))
        #expect(try post(first, after: second, by: 2, in: &group).posted?.isDuplicate == true)
        group.now += 8 * 86_400_000
        #expect(try post(group.freshID(), after: first, in: &group).seq == 3)
    }
}
