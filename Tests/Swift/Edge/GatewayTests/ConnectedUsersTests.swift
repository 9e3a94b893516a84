import Base
import ChatWire
import ClientOperations
import ClusterRequests
import Gateway
import MessageWire
import Testing

/// Nodes tell each other who is connected where, and stream by that.
@Suite struct ConnectedUsersTests {
    let ada = Rig.user(0)

    @Test func `a session begins when every linked node knows of it`() throws {
        var rig = Rig()
        rig.link(2, isAttentive: false)
        rig.link(3, isAttentive: false)
        rig.told = []
        let client = try rig.session(ada)
        #expect(rig.told.map(\.peer) == [NodeID(2), NodeID(3)])
        #expect(rig.told.map(\.message).allSatisfy { $0 == .changed(change: 1, ada, isHere: true) })
        rig.acknowledge(1, by: 2)
        #expect(try rig.frames(on: client).isEmpty)
        rig.acknowledge(1, by: 3)
        #expect(try rig.frames(on: client).count == 1)
        // Another device of the user is nothing new.
        let other = try rig.session(ada, device: 6)
        #expect(try rig.frames(on: other).count == 1)
        rig.told = []
        rig.act { $0.clientClosed(client, at: $1, into: &$2) }
        #expect(rig.told.isEmpty)
        rig.act { $0.clientClosed(other, at: $1, into: &$2) }
        #expect(rig.told.first?.message == .socket(of: ada, isOpen: false))
        rig.told = []
        rig.pass(.seconds(120))
        #expect(rig.told.first?.message == .changed(change: 2, ada, isHere: false))
    }

    @Test func `a node that is gone is waited for no longer`() throws {
        var rig = Rig()
        rig.link(2, isAttentive: false)
        let client = try rig.session(ada)
        rig.act { $0.peerLost(NodeID(2), at: $1, into: &$2) }
        #expect(try rig.frames(on: client).count == 1)
        // Whatever it had streamed without the user came before the welcome.
        #expect(rig.asked.isEmpty)
    }

    @Test(arguments: [true, false])
    func `who began without a silent node gets a gap for what it may have left out`(
        isLost: Bool
    ) throws {
        var rig = Rig()
        rig.link(2, isAttentive: false)
        rig.stream(through: 70)
        let client = try rig.session(ada)
        rig.pass(.milliseconds(900))
        #expect(try rig.frames(on: client).isEmpty)
        rig.pass(.milliseconds(200))
        #expect(try rig.frames(on: client).count == 1)
        rig.stream(through: 90)
        #expect(rig.asked.isEmpty)
        if isLost {
            rig.act { $0.peerLost(NodeID(2), at: $1, into: &$2) }
        } else {
            rig.acknowledge(1, by: 2)
        }
        #expect(rig.asked.map(\.question) == [.updates(ada, since: 70)])
    }

    @Test func `while a node does not know of a session, gaps precede entries that skip`() throws {
        var rig = Rig()
        rig.link(2, isAttentive: false)
        let client = try rig.session(ada)
        rig.pass(.milliseconds(1_100))
        #expect(try rig.frames(on: client).count == 1)
        for (seq, framesCount) in [(5, 2), (6, 1), (9, 2)] {
            let next = entry(UInt64(seq), from: ada, "hi")
            rig.deliver(.appended(chat: ChatID(4), entry: next, readers: [ada], removed: nil))
            let frames = try rig.frames(on: client)
            #expect(frames.count == framesCount)
            for case .gap(_, _, let head) in frames { #expect(head.next == next.seq) }
        }
    }

    @Test func `a new link begins with everybody`() throws {
        var rig = Rig()
        for number in 0..<3 { _ = try rig.session(Rig.user(number)) }
        rig.act { $0.peerLinked(NodeID(3), at: $1, into: &$2) }
        let users = (0..<3).map { Rig.user($0) }
        #expect(rig.told.map(\.message) == [.everybody(change: 3, users)])
        var other = Rig(node: 3)
        other.act { $0.receive(.everybody(change: 3, users), from: NodeID(1), at: $1, into: &$2) }
        #expect(other.told.map(\.message) == [.acknowledged(change: 3)])
        #expect(users.allSatisfy { other.gateway.connected.users(on: NodeID(1))[$0] != nil })
        other.act { $0.peerLost(NodeID(1), at: $1, into: &$2) }
        #expect(other.gateway.connected.users(on: NodeID(1)).isEmpty)
    }

    @Test(arguments: 1...200)
    func `any node may lead, any link may break: messages come, or gaps`(seed: Int) throws {
        var random = SeededRandom(seed: UInt64(seed))
        var world = StreamWorld()
        let connectsAt = random.below(40)
        for step in 0..<150 {
            if step == connectsAt { try world.connect() }
            let (one, other) = (random.below(3), random.below(3))
            switch random.below(12) {
            case 0: try world.lead(one, remembers: random.chance(0.7))
            case 1 where one != other: world.cut(one, other)
            case 2 where one != other: world.link(one, other)
            case 3...5: try world.post()
            case 6: try world.pass(.milliseconds(random.below(600)))
            case 7: try world.answer()
            default:
                let ways = world.ways
                if !ways.isEmpty { try world.carry(ways[random.below(ways.count)]) }
            }
        }
        world.link(0, 1)
        world.link(0, 2)
        world.link(1, 2)
        try world.carryAll()
        try world.pass(.seconds(2))
        try world.carryAll()
        #expect(world.known == world.posted)
        try world.post()
        try world.carryAll()
        guard case .entry(_, let entry)? = world.frames.last else {
            Issue.record("the last message did not come")
            return
        }
        #expect(entry.seq.rawValue == world.posted)
        let pushes = world.frames.compactMap(\.push)
        #expect(pushes == pushes.indices.map { UInt64($0) + 1 })
    }

    // MARK: - Bytes

    private static func poll(_ action: PollRequest.Action) -> ConnectedUsersMessage {
        .poll(
            RequestID(7),
            PollRequest(
                action, session: ClientSessionID(1), user: UserID(2), device: DeviceID(3),
                generation: 4, epoch: TokenEpoch(5)))
    }

    static let messages: [ConnectedUsersMessage] = [
        .batch(change: 3, [SessionChange(.began, of: UserID(1))]),
        .everybody(change: 9, [UserID(1), UserID(.max)]), .everybody(change: .max, []),
        .changed(change: 10, UserID(4), isHere: true),
        .changed(change: 10, UserID(4), isHere: false), .acknowledged(change: .max),
        .polled(RequestID(7), status: 200, "{}"), poll(.receive(ack: 3, waitMilliseconds: 25_000)),
        poll(.post(["{}", "[]"])), poll(.end),
    ]

    @Test(arguments: messages)
    func `what nodes tell each other survives the way`(message: ConnectedUsersMessage) throws {
        let bytes = message.encoded()
        #expect(try ConnectedUsersMessage(decoding: bytes) == message)
        for count in 0..<bytes.count {
            #expect(throws: DecodeFailure.self) {
                try ConnectedUsersMessage(decoding: bytes.slice(0..<count))
            }
        }
        #expect(throws: DecodeFailure.self) {
            try ConnectedUsersMessage(decoding: Bytes(bytes.array + [0]))
        }
    }
}
