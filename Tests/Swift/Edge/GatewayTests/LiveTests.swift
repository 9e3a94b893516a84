import Base
import ChatWire
import ClusterRequests
import Gateway
import MembershipWire
import MessageWire
import Testing

/// Presence, receipts and signals at their limits, and when answers are late or missing.
@Suite struct LiveTests {
    let ada = Rig.user(0)
    let bob = Rig.user(0, home: 2)
    let chat = ChatID(4)

    private func connect() throws -> (Rig, ConnectionID) {
        var rig = Rig()
        rig.link(2)
        let client = try rig.session(ada)
        _ = try rig.frames(on: client)
        return (rig, client)
    }

    private func list(_ users: [UserID]) -> String { "\(users.map(\.digits))" }

    private func watch(_ users: [UserID], _ rig: inout Rig, _ client: ConnectionID) throws {
        rig.text(#"{"op":"watch","id":2,"users":\#(list(users))}"#, on: client)
        #expect(try rig.frames(on: client) == [.ok(id: .number(2), .nothing)])
        rig.pass(.zero)
    }

    private func allow(_ users: [UserID], _ rig: inout Rig) throws {
        try #require(rig.asked.count == 1)
        rig.answer(.found(.visible(users.map { LastSeen($0, at: WallTime(milliseconds: 0)) })))
        rig.pass(.zero)
    }

    private func tell(_ message: ConnectedUsersMessage, _ rig: inout Rig) {
        rig.act { $0.receive(message, from: NodeID(2), at: $1, into: &$2) }
    }

    private func errors(_ rig: inout Rig, _ client: ConnectionID) throws -> [ErrorCode] {
        try rig.frames(on: client).compactMap {
            if case .error(_, let report) = $0 { report.code } else { nil }
        }
    }

    @Test func `a thousand changes are one frame, and wait for a slow socket`() throws {
        var (rig, client) = try connect()
        let users = (1_001...2_000).map { UserID($0) }
        try watch(users, &rig, client)
        try allow(users, &rig)
        #expect(try rig.frames(on: client) == [.presence(users.map { Presence($0, .offline) })])
        for user in users { tell(.changed(change: 1, user, isHere: true), &rig) }
        rig.pass(.milliseconds(900))
        rig.backlog(200 << 10, on: client)
        rig.pass(.seconds(3))
        #expect(try rig.frames(on: client).isEmpty)
        rig.backlog(0, on: client)
        rig.pass(.seconds(1))
        #expect(try rig.frames(on: client) == [.presence(users.map { Presence($0, .online) })])
        rig.act { $0.peerLost(NodeID(2), at: $1, into: &$2) }
        rig.pass(.seconds(38))
        let counts = try rig.frames(on: client).map {
            if case .presence(let list) = $0 { list.count { $0.state == .offline } } else { 0 }
        }
        #expect(counts.count <= 2 && counts.reduce(0, +) == users.count)
        rig.text(#"{"op":"watch","id":3,"users":\#(list(users + [ada]))}"#, on: client)
        #expect(try errors(&rig, client) == [.invalidField])
    }

    @Test func `nothing is shown by an answer that failed, or that a block has overtaken`() throws {
        var (rig, client) = try connect()
        tell(.changed(change: 1, bob, isHere: true), &rig)
        try watch([bob], &rig, client)
        rig.answer(.failed(.noQuorum))
        rig.pass(.seconds(1))
        rig.act { $0.delivered(.friend(ada, .blocked), to: bob, at: $1, into: &$2) }
        try allow([bob], &rig)
        rig.pass(.seconds(1))
        try allow([], &rig)
        #expect(try rig.frames(on: client) == [.presence([])])
    }

    @Test(arguments: [256, 257])
    func `receipts are merged, for a second in large chats`(count: Int) throws {
        var (rig, client) = try connect()
        func mark(_ seq: UInt64) {
            let seq = SequenceNumber(seq)
            let mark = Mark(chat: chat, user: bob, delivered: seq, read: seq)
            rig.deliver(.marked(mark, others: [ada], membersCount: UInt16(count)))
        }
        mark(2)
        mark(3)
        rig.pass(.milliseconds(50))
        mark(4)
        try #require(rig.asked.count == 1)
        rig.answer(.found(.withheld([[]], privateReaders: [])))
        rig.pass(.milliseconds(900))
        #expect(rig.asked.count == (count == 256 ? 1 : 0))
        rig.pass(.milliseconds(100))
        try #require(rig.asked.count == 1)
        rig.answer(.failed(.timeout))
        // Without an answer the reader may have blocked anybody, so the second receipt is dropped.
        let third = SequenceNumber(3)
        var receipt = Receipt(chat: chat, user: bob, delivered: third, read: third)
        receipt.threadRead = third
        #expect(try rig.frames(on: client) == [.receipt(receipt)])
    }

    @Test func `signals have limits`() throws {
        var (rig, client) = try connect()
        func signal(name: Int = 64, data: Int = 8_192, to count: Int = 1_024) {
            let (name, data) = (
                String(repeating: "n", count: name), String(repeating: "d", count: data - 2)
            )
            let users = list([UserID](repeating: bob, count: count))
            rig.text(
                #"{"op":"signal","chat":"4","name":"\#(name)","data":"\#(data)","to":\#(users)}"#,
                on: client)
        }
        signal(name: 65)
        signal(data: 8_193)
        signal(to: 1_025)
        for _ in 0...10 { signal() }
        #expect(rig.asked.count == 10)
        #expect(
            try errors(&rig, client) == [.invalidField, .tooLarge, .invalidField, .rateLimited])
    }
}
