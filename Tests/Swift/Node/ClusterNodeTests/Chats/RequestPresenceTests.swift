import Base
import ChatWire
import Peering
import Placement
import Settings
import Testing

/// Ben, a stranger, has begun a chat with Anna.
@Suite("Presence in chat requests on a cluster")
struct RequestPresenceTests {
    /// The last node has no replica of any chat or account.
    private var cluster: Cluster
    private let anna: Person
    private let ben: Person
    private var sentCount: UInt64 = 0

    init() throws {
        cluster = try Cluster(4, shards: 1, replicas: 3) { $0.gateway.goawayPerSecondMaximum = 0 }
        (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
    }

    private mutating func send(to chat: ChatID, at node: Int) throws -> SendReceipt {
        sentCount += 1
        return try cluster.post(sentCount, "hello", to: chat, by: ben, at: node)
    }

    /// The receipts that Ben's phone gets for a mark of Anna.
    private mutating func receipts(for mark: MarkFrame, from hers: inout Phone, at his: inout Phone)
        throws -> [Receipt]
    {
        let count = his.frames.count
        hers.say(.mark(mark), in: &cluster)
        cluster.pass(.seconds(1))
        try his.read(&cluster)
        return his.frames[count...].compactMap {
            if case .receipt(let one) = $0 { one } else { nil }
        }
    }

    private mutating func positions(in chat: ChatID) throws -> ReceiptsAnswer.Member? {
        let route = APIRoute("GET", Bytes("/v1/chats/\(chat.digits)/receipts"))
        return try cluster.get(route, by: ben, at: 3, as: ReceiptsAnswer.self).receipts.first
    }

    @Test(arguments: [0, 3])
    mutating func `offline is the same whether she is connected or not`(node: Int) throws {
        let chat = try cluster.createDirect(ben, anna, at: 0)
        let accepted = try cluster.createGroup(ben, [anna], at: 0)
        try cluster.perform("POST /v1/chats/\(accepted.digits)/accept", by: anna)
        cluster.pass(.milliseconds(100))
        #expect(try send(to: accepted, at: node).offline == [anna.user])
        #expect(try send(to: chat, at: node).offline == [])
        _ = try Phone(anna, at: 1, in: &cluster)
        cluster.pass(.seconds(1))
        #expect(try send(to: accepted, at: node).offline == [])
        #expect(try send(to: chat, at: node).offline == [])
    }

    @Test(arguments: [false, true])
    mutating func `a node without her account asks before it answers`(isConnected: Bool) throws {
        let chat = try cluster.createDirect(ben, anna, at: 0)
        if isConnected { _ = try Phone(anna, at: 1, in: &cluster) }
        _ = try send(to: chat, at: 3)
        cluster.pass(.seconds(1))
        cluster.watched = [.request]
        #expect(try send(to: chat, at: 3).offline == [])
        let asked: [ReplicaGroupID] = cluster.seen.map(\.group)
        #expect(asked.contains(GroupNumbers.membership))
    }

    @Test(arguments: [true, false])
    mutating func `he learns what she has read, and not what was delivered`(sharesReads: Bool)
        throws
    {
        try cluster.perform("PATCH /v1/users/me", #"{"receipts":\#(sharesReads)}"#, by: anna)
        let chat = try cluster.createDirect(ben, anna, at: 0)
        let seqs = try (0..<4).map { _ in try send(to: chat, at: 0).seq }
        var his = try Phone(ben, at: 3, in: &cluster)
        var hers = try Phone(anna, at: 1, in: &cluster)
        let before = try positions(in: chat)

        var mark = MarkFrame(chat: chat, delivered: seqs[1])
        #expect(try receipts(for: mark, from: &hers, at: &his) == [])
        #expect(try positions(in: chat) == before)

        mark = MarkFrame(chat: chat, delivered: seqs[2], read: seqs[0])
        let shown = try receipts(for: mark, from: &hers, at: &his)
        #expect(shown.map(\.read) == (sharesReads ? [seqs[0]] : []))
        #expect(shown.allSatisfy { $0.delivered == nil })
        #expect(try positions(in: chat)?.delivered == (sharesReads ? seqs[0] : .zero))

        try cluster.perform("POST /v1/chats/\(chat.digits)/accept", by: anna)
        #expect(try positions(in: chat)?.delivered == seqs[2])
        mark = MarkFrame(chat: chat, delivered: seqs[3])
        #expect(try receipts(for: mark, from: &hers, at: &his).map(\.delivered) == [seqs[3]])
    }

    @Test mutating func `the read receipt that accepts a group arrives`() throws {
        let chat = try cluster.createGroup(ben, [anna], at: 0)
        let seq = try send(to: chat, at: 0).seq
        var his = try Phone(ben, at: 3, in: &cluster)
        var hers = try Phone(anna, at: 1, in: &cluster)
        let mark = MarkFrame(chat: chat, read: seq)
        #expect(try receipts(for: mark, from: &hers, at: &his).map(\.read) == [seq])
    }
}
