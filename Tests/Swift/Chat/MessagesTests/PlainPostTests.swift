import Base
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
