import Base
import MessageWire
import TestSupport
import Testing

@Suite("Mentions")
struct MentionTests {
    private func post(
        _ users: [UInt64]?, by sender: UInt64, in group: inout TestGroup, id: ClientMessageID? = nil
    ) throws -> MessageReply {
        var body = MessageBody(text: "hi", mentions: (users ?? []).map { UserID($0) })
        body.mentionsAll = users == nil
        let id = id ?? group.freshID()
        return try group.apply(
            .post(Post(chat: TestGroup.chat, sender: UserID(sender), clientID: id, body: body)))
    }

    private func row(of user: UInt64, in group: TestGroup) throws -> ChatHead? {
        guard
            case .list(_, let rows, _, _) = try group.ask(
                .row(chat: TestGroup.chat, user: UserID(user)))
        else { return nil }
        return rows.first
    }

    @Test(arguments: Workload.seeds(1...8))
    func `equal a count of the entries after every step and restore`(seed: UInt64) throws {
        var (group, random) = (try TestGroup(users: [1, 2, 3]), SeededRandom(seed: seed))
        for step in 1..<200 {
            let user = UInt64(1 + random.below(3))
            switch random.below(12) {
            case 0: try group.mark(user: user, read: UInt64(random.below(step)))
            case 1: group = try group.restored()
            case 2: _ = try post(nil, by: user, in: &group)
            default:
                _ = try post(
                    (0..<random.below(4)).map { _ in UInt64(1 + random.below(4)) }, by: user,
                    in: &group)
            }
            for user in 1...3 as ClosedRange<UInt64> {
                let row = try #require(try row(of: user, in: group))
                let unread = try #require(try group.page(of: user, .after(row.read))).filter {
                    $0.from != UserID(user)
                }
                let mentions = unread.filter {
                    $0.body?.mentionsAll == true || $0.body?.mentions.contains(UserID(user)) == true
                }
                #expect(
                    row.unread == unread.count
                        && row.details?.mentions == UInt8(min(64, mentions.count)))
                let span = ChatSpan(chat: row.chat, after: .zero, through: row.head)
                guard case .unread(let all) = try group.ask(.unread([span])) else {
                    throw DecodeFailure.trailing(count: 0)
                }
                let own = all.first { $0.user == UserID(user) }
                #expect(own?.seq == unread.last?.seq && own?.mention == mentions.last?.seq)
            }
        }
    }

    @Test func `stop at 64, and are exact again below`() throws {
        var group = try TestGroup(users: [1, 2])
        for _ in 0..<65 { _ = try post([2], by: 1, in: &group) }
        for (read, count) in [(1, 64), (2, 64), (3, 63)] as [(UInt64, UInt8)] {
            try group.mark(user: 2, read: read)
            #expect(try row(of: 2, in: group)?.details?.mentions == count)
        }
    }

    @Test func `of all are for admins, and are part of the message`() throws {
        var group = try TestGroup(users: [1, 2])
        #expect(try post(nil, by: 2, in: &group) == .refused(.notAllowed))
        let id = group.freshID()
        var plain = group
        #expect(
            try post(nil, by: 1, in: &group, id: id).seq == post([], by: 1, in: &plain, id: id).seq)
        #expect(try group.head(of: 1)?.last?.digest != plain.head(of: 1)?.last?.digest)
        #expect(try post([], by: 1, in: &group, id: id) == .refused(.clientIDConflict))
    }
}
