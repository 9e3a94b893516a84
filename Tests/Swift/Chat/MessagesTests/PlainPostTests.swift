import Base
import ChatTypes
import MessageWire
import Messages
import Testing

@Suite struct PlainPostTests {
    /// Findings without content. A command behind them is decoded, however plain it is.
    static let noFindings: [UInt8] = [6] + [UInt8](repeating: 0, count: 11)

    @Test("A plain message has the same outcome, events and state as a decoded one")
    func sameAsDecoded() throws {
        var plain = try TestGroup(users: [1, 2, 3])
        var decoding = plain
        var random = SeededRandom(seed: 40)
        var ids = [plain.freshID()]
        var addedCount = 0
        for _ in 0..<2_000 {
            let id = plain.freshID(at: plain.now + Int64(random.below(70_000) as Int))
            ids.append(random.chance(0.1) ? ids[ids.count - 1] : id)
            var post = Post(
                chat: TestGroup.chat, sender: UserID(1 + random.below(4)),
                clientID: ids[ids.count - 1],
                body: MessageBody(text: Bytes([UInt8](repeating: 97, count: random.below(40)))))
            if random.chance(0.3) { post.seen = SequenceNumber(random.below(1_000)) }
            if random.chance(0.3) { post.follows = ids[ids.count - 2] }
            var bytes = MessageCommand.post(post).encoded().array
            switch random.below(12) as Int {
            case 0, 1: bytes[1 + random.below(bytes.count - 1)] ^= 1
            case 2: bytes.removeLast(random.below(bytes.count))
            case 3: bytes.append(0)
            default: break
            }
            let reply = plain.apply(bytes: Bytes(bytes))
            try #require(reply == decoding.apply(bytes: Bytes(Self.noFindings + bytes)))
            try #require(plain.effects == decoding.effects)
            if !plain.effects.isEmpty { addedCount += 1 }
        }
        #expect(addedCount > 400)
        #expect(plain.machine.snapshot.encode() == decoding.machine.snapshot.encode())
        #expect(plain.machine.openBytes == decoding.machine.openBytes)
    }

    @Test("Both paths follow the same settings, silences, roles, blocks and limits")
    func sameRules() throws {
        var limits = MachineLimits()
        (limits.textScalarsMaximum, limits.recentMessagesCount) = (20, 16)
        var plain = try TestGroup(users: [1, 2, 3], limits: limits)
        // Only a member of a direct chat can be blocked.
        let direct = ChatID(8)
        _ = try plain.create(direct, users: [1, 2], kind: .direct)
        var decoding = plain
        var random = SeededRandom(seed: 41)
        var outcomes: Set<String> = []
        for _ in 0..<4_000 {
            plain.now += Int64(random.below(700) as Int)
            decoding.now = plain.now
            let chat = random.chance(0.2) ? direct : TestGroup.chat
            if random.chance(0.15) {
                let action = Self.action(isDirect: chat == direct, at: plain.now, &random)
                let version = try #require(try plain.head(of: 1, in: chat)).membersVersion + 1
                _ = try plain.change(version, action, in: chat)
                _ = try decoding.change(version, action, in: chat)
            }
            if random.chance(0.01) {
                plain.flush()
                decoding.flush()
                while plain.writeRun() { decoding.writeRun() }
            }
            let text = String(repeating: random.chance(0.5) ? "a" : "é", count: random.below(25))
            let post = Post(
                chat: chat, sender: UserID(1 + random.below(3)), clientID: plain.freshID(),
                body: MessageBody(text: Bytes(text)))
            let bytes = MessageCommand.post(post).encoded()
            let reply = plain.apply(bytes: bytes)
            try #require(reply == decoding.apply(bytes: Bytes(Self.noFindings + bytes.array)))
            try #require(plain.effects == decoding.effects)
            outcomes.insert(Self.name(of: try MessageReply(decoding: reply)))
        }
        let expected: Set<String> = [
            "posted", "tooLong", "notAllowed", "adminsOnly", "tooSoon", "silenced", "frozen",
        ]
        #expect(expected.subtracting(outcomes).isEmpty)
        #expect(plain.machine.snapshot.encode() == decoding.machine.snapshot.encode())
    }

    /// A change that decides who may post, or on which path.
    private static func action(
        isDirect: Bool, at now: Int64, _ random: inout SeededRandom
    ) -> MembershipChange.Action {
        if isDirect { return .mayWrite(UserID(2), random.chance(0.5)) }
        let user = UserID(2 + random.below(2))
        switch random.below(4) as Int {
        case 0: return .role(user, random.chance(0.3) ? .admin : .member)
        case 1: return .silence(user, until: WallTime(milliseconds: now + 3_000))
        default:
            var settings = GroupSettings()
            settings.posting = random.chance(0.2) ? .admins : .all
            settings.slowSeconds = random.chance(0.3) ? 2 : 0
            settings.expireSeconds = random.chance(0.2) ? 86_400 : 0
            settings.isFrozen = random.chance(0.1)
            return .settings(settings)
        }
    }

    private static func name(of reply: MessageReply) -> String {
        switch reply {
        case .posted: "posted"
        case .refused(.tooLong): "tooLong"
        case .refused(.notAllowed): "notAllowed"
        case .refused(.adminsOnly): "adminsOnly"
        case .refused(.tooSoon): "tooSoon"
        case .refused(.silenced): "silenced"
        case .refused(.frozen): "frozen"
        default: "other"
        }
    }

    @Test("An event has its own readers, whatever those of the event before are")
    func readers() throws {
        var group = try TestGroup(users: [1, 2, 3])
        _ = try group.post(by: 1)
        let change = try #require(group.changes.last)
        let choices: [[UInt64]] = [[1], [2], [1, 2], [1, 3], [2, 3], [1, 2, 3]]
        var events: [DeliveryEvent] = []
        for users in choices.flatMap({ first in choices.flatMap { [first, $0] } }) {
            let before = events
            var alone: [DeliveryEvent] = []
            group.machine.addEvents(of: change, where: { users.contains($0.rawValue) }, to: &alone)
            group.machine.addEvents(of: change, where: { users.contains($0.rawValue) }, to: &events)
            let event = try #require(alone.first)
            var reader = ByteReader(event.encoded())
            let decoded = try DeliveryEvent(from: &reader, after: before)
            #expect(events.last == event && decoded == event && reader.isAtEnd)
        }
    }
}
