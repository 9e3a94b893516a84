import Base
import ChatWire
import ClusterNode
import HTTPWire
import Raft
import Settings
import Testing

@Suite("Marks that arrive as calls")
struct MarkCallTests {
    private var cluster: Cluster
    private var members: [Person] = []
    private let chat: ChatID
    private let leader: Int

    init() throws {
        cluster = try Cluster(3, shards: 2)
        for number in 0..<12 { members.append(try cluster.register("member\(number)")) }
        chat = try cluster.createGroup(members[0], Array(members.dropFirst()), at: 0)
        _ = try cluster.post(1, "hello", to: chat, by: members[0], at: 0)
        cluster.pass(.seconds(1))
        leader = try #require(cluster.leader(of: cluster.group(of: chat)))
    }

    private mutating func beginMarks(by people: [Person]) throws -> [Socket] {
        let route = APIRoute("PUT", Bytes("/v1/chats/\(chat.digits)/marks"))
        return try people.map { try cluster.begin(route, #"{"read":2}"#, by: $0, at: leader) }
    }

    private func statuses(on sockets: [Socket]) throws -> [Int?] {
        try sockets.map { try cluster.answer(on: $0).map { Int($0.status) } }
    }

    private mutating func lastIndex() -> UInt64 {
        var (index, group) = (LogIndex.zero, cluster.group(of: chat))
        cluster.nodes[leader].instance?.forEachReplica {
            if $0.identity.group == group { index = $0.lastIndex }
        }
        return index.rawValue
    }

    @Test mutating func `share log entries`() throws {
        let before = lastIndex()
        let sockets = try beginMarks(by: members)
        cluster.pass(.milliseconds(200))
        let entriesCount = lastIndex() - before
        #expect(try statuses(on: sockets) == Array(repeating: 204, count: 12))
        #expect((1...2).contains(entriesCount))
        let row = try cluster.perform("GET /v1/chats", by: members[11])["chats"]?.array?.first
        #expect(row?["read"] == 2)
    }

    @Test mutating func `fail only for the stranger among members`() throws {
        let stranger = try cluster.register("stranger")
        let before = lastIndex()
        let sockets = try beginMarks(by: members + [stranger])
        cluster.pass(.milliseconds(200))
        let entriesCount = lastIndex() - before
        #expect(try statuses(on: sockets) == Array(repeating: 204, count: 12) + [404])
        // The refused command was halved, and not repeated for each mark.
        #expect((3...10).contains(entriesCount))
    }

    @Test mutating func `wait for no timer if a page and a message wait for them`() throws {
        var phone = try Phone(members[0], at: leader, in: &cluster)
        func call(_ id: Int64, read: Int64) -> ClientFrame {
            let target = Bytes("/v1/chats/\(chat.digits)/marks")
            let body: JSONValue = ["read": .integer(read)]
            return .call(CallFrame(id: .number(id), method: "PUT", target: target, body: body))
        }
        let (first, second) = (call(2, read: 1), call(3, read: 2))
        // The first mark begins an interval, so the second one waits.
        for frame in [first, second] {
            phone.say(frame, in: &cluster)
            cluster.pass(.milliseconds(10))
        }
        try phone.read(&cluster)
        #expect(Self.answersCount(of: phone) == 1)
        let get = GetFrame(id: .number(4), chat: chat, position: .after(.zero), limit: 10)
        let draft = try MessageDraft(decoding: cluster.draft(2, "hello"))
        phone.say(.get(get), in: &cluster)
        phone.say(.send(SendFrame(id: .number(5), chat: chat, draft: draft)), in: &cluster)
        cluster.pass(.milliseconds(20))
        try phone.read(&cluster)
        #expect(Self.answersCount(of: phone) == 4)
    }

    private static func answersCount(of phone: Phone) -> Int {
        phone.frames.filter { if case .ok = $0 { true } else { false } }.count
    }

    @Test mutating func `are not confirmed without a majority`() throws {
        for node in 0..<3 where node != leader { cluster.kill(node) }
        let sockets = try beginMarks(by: [members[1], members[2], members[3]])
        cluster.pass(.seconds(12))
        let statuses = try statuses(on: sockets)
        #expect(statuses.allSatisfy { $0 == 503 || $0 == 504 }, "\(statuses)")
    }
}
