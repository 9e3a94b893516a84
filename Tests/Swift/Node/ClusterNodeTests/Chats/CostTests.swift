import Base
import ChatWire
import ClusterNode
import Settings
import TestSupport
import Testing

/// Each message has a `typing` before it and two marks after it, and the members of its chat are
/// on different nodes. The counts are those of all three nodes, heartbeats included.
@Suite("What a direct message costs")
struct CostTests {
    private var cluster: Cluster
    private var chats: [ChatID] = []
    /// Two for each chat.
    private var phones: [Phone] = []
    private var sentCount: UInt64 = 0

    init() throws {
        cluster = try Cluster(3, shards: 4) { $0.gateway.goawayPerSecondMaximum = 0 }
        for number in 0..<6 {
            let pair = [try cluster.register("a\(number)"), try cluster.register("b\(number)")]
            let chat = try cluster.createDirect(pair[0], pair[1], at: 0)
            chats.append(chat)
            for (place, person) in pair.enumerated() {
                _ = try cluster.post(UInt64(place), "hi", to: chat, by: person, at: 0)
                phones.append(try Phone(person, at: (number + place) % 3, in: &cluster))
            }
        }
        cluster.pass(.seconds(1))
        cluster.counts = Cluster.Counts()
    }

    /// One message in a chat, in four steps of the given length.
    private mutating func talk(in number: Int, step: Duration) throws {
        let (chat, sender, reader) = (chats[number], 2 * number, 2 * number + 1)
        sentCount += 1
        phones[sender].say(.typing(chat: chat, isOn: true), in: &cluster)
        cluster.pass(step)
        let draft = try MessageDraft(decoding: cluster.draft(100 + sentCount, "hello"))
        phones[sender].say(.send(SendFrame(id: .number(7), chat: chat, draft: draft)), in: &cluster)
        cluster.pass(step)
        try phones[reader].read(&cluster)
        let seq = SequenceNumber(try #require(phones[reader].positions(of: chat).last))
        phones[reader].say(.mark(MarkFrame(chat: chat, delivered: seq)), in: &cluster)
        cluster.pass(step)
        phones[reader].say(.mark(MarkFrame(chat: chat, read: seq)), in: &cluster)
        cluster.pass(step)
    }

    @Test("at 300 a second, marks share syncs and frames", .needsOptimizer)
    mutating func busy() throws {
        var random = SeededRandom(seed: 1)
        for _ in 0..<300 {
            try talk(in: Int(random.next() % UInt64(chats.count)), step: .microseconds(833))
        }
        let counts = cluster.counts
        // Without sharing, three commits on three nodes would take nine syncs.
        #expect(Double(counts.syncs) / 300 <= 8, "\(counts)")
        // A batch of typing takes two linearizable reads, and a batch of delivery or read receipts
        // takes one. Only the reads of a leader's own node need rounds of heartbeats.
        #expect(Double(counts.peerWrites) / 300 <= 30, "\(counts)")
        #expect(Double(counts.clientWrites) / 300 <= 6, "\(counts)")
        #expect(Double(counts.turns) / 300 <= 42, "\(counts)")
    }

    @Test("a delivery mark leaves in the iteration that reads it, without the timers")
    mutating func markLeavesAtOnce() throws {
        phones[1].say(.mark(MarkFrame(chat: chats[0], delivered: SequenceNumber(3))), in: &cluster)
        let moment = cluster.moment(1)
        let events = cluster.nodes[1].inbox
        try #require(!events.isEmpty)
        var directives: [NodeDirective] = []
        for event in events {
            cluster.nodes[1].instance?.handle(event, at: moment, into: &directives)
        }
        cluster.nodes[1].instance?.endTurn(at: moment, into: &directives)
        #expect(directives.contains { if case .sendToPeer = $0 { true } else { false } })
    }

    private mutating func receiptsCount() throws -> Int {
        try phones[0].read(&cluster)
        return phones[0].frames.filter { if case .receipt = $0 { true } else { false } }.count
    }

    @Test("typing and a delivery receipt wait for no timer, and a read receipt for one interval")
    mutating func idle() throws {
        try talk(in: 0, step: .milliseconds(10))
        let early = try receiptsCount()
        cluster.pass(.milliseconds(100))
        let late = try receiptsCount()
        #expect(early == 1 && late == 2)
        #expect(phones[1].frames.contains { if case .typing = $0 { true } else { false } })
    }
}
