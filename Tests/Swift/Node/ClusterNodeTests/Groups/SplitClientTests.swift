import AdminWire
import Base
import ChatWire
import HTTPWire
import Hooks
import Settings
import TestSupport
import Testing

@Suite("What clients and hooks see of a split")
struct SplitClientTests {
    private static let parent = ReplicaGroupID(100)

    /// Anna has written once to each of six groups with Ben. Node 3 has no replica of them.
    private struct Scene {
        var cluster: Cluster
        let anna: Person
        let ben: Person
        var chats: [ChatID] = []

        init() throws {
            cluster = try Cluster(4, shards: 1, replicas: 3) {
                $0.controller.balanceDelay = .seconds(3_600)
            }
            (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
            for _ in 0..<6 { chats.append(try cluster.createGroup(anna, [ben], at: 0)) }
            for chat in chats { _ = try cluster.post(1, "ferry", to: chat, by: anna, at: 0) }
        }

        mutating func sync(_ cursor: String = "") throws -> JSONValue {
            try cluster.perform("GET /v1/chats?cursor=" + cursor, by: ben, at: 3)
        }

        mutating func begin(_ method: String, _ target: String, _ body: String = "") throws
            -> Socket
        {
            try cluster.begin(APIRoute(method, Bytes(target)), Bytes(body), by: ben, at: 3)
        }
    }

    @Test(
        "lists, searches, marks and a purge that meet the end have no error and miss nothing",
        .needsOptimizer)
    func requestsGoOn() throws {
        var scene = try Scene()
        let before = try #require(try scene.sync()["cursor"]?.string)
        for chat in scene.chats {
            _ = try scene.begin("PUT", "/v1/chats/\(chat.digits)/marks", #"{"read":2}"#)
        }
        try #require(
            try scene.cluster.ask(AdminRoutes.splitGroup(Self.parent), at: 0).status == 200)
        var sockets: [(socket: Socket, key: StaticString)] = []
        for _ in 0..<10 {
            sockets.append((try scene.begin("GET", "/v1/chats"), "chats"))
            sockets.append((try scene.begin("GET", "/v1/search?q=ferry"), "entries"))
            #expect(try scene.cluster.ask(AdminRoutes.purge(), at: 3).status == 200)
        }
        scene.cluster.pass(.seconds(5))
        for (socket, key) in sockets {
            let answer = try #require(try scene.cluster.answer(on: socket))
            #expect(try JSONValue.parse(answer.body)[key]?.array?.count == 6, "\(key)")
        }
        let after = try scene.sync(before)
        #expect(after["reset"] == nil)
        #expect(after["chats"]?.array?.map { $0["read"] } == Array(repeating: 2, count: 6))
        let cursor = try #require(after["cursor"]?.string)
        let groups = SyncCursor(decoding: Bytes(cursor))?.groups.map(\.group.rawValue)
        #expect(groups == [1, 2_000, 2_001])
        #expect(try scene.sync(cursor)["chats"]?.array ?? [] == [])
    }

    @Test("what a hook has not accepted before a split arrives after it, in order", .needsOptimizer)
    func hooksGoOn() throws {
        var scene = try HookScene(nodes: 3, "message", "notify")
        scene.cluster.hook.answer = { _ in .unreached("connection refused") }
        try scene.write("one", "two")
        try #require(
            try scene.cluster.ask(AdminRoutes.splitGroup(Self.parent), at: 0).status == 200)
        try scene.write("three")
        scene.cluster.pass(.seconds(2))
        #expect(scene.cluster.replica(of: ReplicaGroupID(2_000), at: 0) != nil)
        scene.cluster.hook = TestHook()
        scene.cluster.pass(.seconds(15))
        let ids = scene.cluster.hook.ids
        #expect(ids.filter { $0 != "1-4-2-DIGEST" } == ["1-2-DIGEST", "1-3-DIGEST", "1-4-DIGEST"])
        #expect(ids.contains("1-4-2-DIGEST"))
    }
}
