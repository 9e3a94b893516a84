import Base
import ChatWire
import ClusterNode
import HTTPWire
import Placement
import Testing

/// What belongs to one user: tokens, friends, blocks and settings, on all nodes.
@Suite("People on a cluster")
struct PeopleTests {
    private static let logOut = APIRoute("DELETE", "/v1/sessions/current")

    private static func route(_ method: String, _ path: String) -> APIRoute {
        APIRoute(method, Bytes(path))
    }

    private func expectNoContent(
        _ cluster: inout Cluster, _ method: String, _ path: String, _ body: Bytes = Bytes(),
        by person: Person, at node: Int
    ) throws {
        let response = try cluster.call(
            Self.route(method, path), body, by: person, at: node)
        #expect(response.status == 204, "\(method) \(path): \(response.body)")
    }

    @Test("a token that was logged out is refused by all nodes, and its sockets are closed")
    func logOut() throws {
        var cluster = try Cluster(3, shards: 1)
        let anna = try cluster.register("anna")
        var phones = try (0..<3).map { try Phone(anna, at: $0, in: &cluster) }
        #expect(phones.allSatisfy { $0.welcome != nil })
        try expectNoContent(&cluster, "DELETE", "/v1/sessions/current", by: anna, at: 1)
        for node in 0..<3 {
            let socket = try cluster.begin(.gateway, by: anna, at: node)
            cluster.settle()
            #expect(try cluster.answer(on: socket)?.status == 401)
            try phones[node].read(&cluster)
            #expect(phones[node].closeCode == 4003)
        }
    }

    @Test("a log-out waits for a node that hears nothing, until that is fenced")
    func silentNode() throws {
        var cluster = try Cluster(3, shards: 1)
        let anna = try cluster.register("anna")
        let leader = try #require(cluster.leader(of: GroupNumbers.membership))
        let silent = try #require((0..<3).last { $0 != leader })
        cluster.cutOff(silent)
        let caller = try #require((0..<3).first { $0 != silent })
        let socket = try cluster.begin(Self.logOut, by: anna, at: caller)
        cluster.pass(.seconds(2))
        #expect(try cluster.answer(on: socket) == nil)
        _ = cluster.run { $0.sent[socket.connection] != nil }
        #expect(try cluster.answer(on: socket)?.status == 204)
        #expect(cluster.nodes[silent].instance?.isFenced == true)
    }

    @Test("a refresh token works once on whichever node")
    func refresh() throws {
        var cluster = try Cluster(3, shards: 1)
        _ = try cluster.register("anna")
        let logIn = SessionRequest(name: "anna", password: "correct horse battery")
        let session: SessionAnswer = try cluster.get(.openSession, logIn.encoded(), at: 0)
        let route = Self.route("POST", "/v1/sessions/refresh")
        func renew(_ token: Bytes?, at node: Int) throws -> (status: Int, next: Bytes?) {
            let body = RefreshRequest(refresh: token).encoded()
            let response = try cluster.call(route, body, at: node)
            guard response.status == 200 else { return (response.status, nil) }
            return (200, try RefreshAnswer(decoding: response.body).refresh)
        }
        let second = try renew(session.refresh, at: 1)
        #expect(try renew(session.refresh, at: 2).status == 200)
        let third = try renew(second.next, at: 2)
        #expect(third.status == 200)
        // Somebody else has the first one.
        #expect(try renew(session.refresh, at: 0).status == 401)
        #expect(try renew(third.next, at: 1).status == 401)
    }

    @Test("friends hear of each other on every node, also after an absence")
    func friends() throws {
        var cluster = try Cluster(3, shards: 1)
        let (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
        var phone = try Phone(ben, at: 2, in: &cluster)
        let before: ConversationPage = try cluster.get(
            .chats(cursor: nil, limit: 10), by: ben, at: 0)
        try expectNoContent(
            &cluster, "POST", "/v1/friends", FriendRequest(user: ben.user).encoded(), by: anna,
            at: 1)
        cluster.pass(.milliseconds(100))
        try phone.read(&cluster)
        #expect(phone.frames.last == .change(push: 1, .friend(anna.user, .requested)))
        let after: ConversationPage = try cluster.get(
            .chats(cursor: before.cursor, limit: 10), by: ben, at: 1)
        #expect(after.changes == [.friend(anna.user, .requested)])
        let last: ConversationPage = try cluster.get(
            .chats(cursor: after.cursor, limit: 10), by: ben, at: 2)
        #expect(last.changes.isEmpty && !last.isReset)
    }

    @Test("a blocked user cannot write from the moment of the answer")
    func block() throws {
        var cluster = try Cluster(3, shards: 2)
        let (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
        let chat = try cluster.createDirect(anna, ben, at: 0)
        _ = try cluster.post(1, "hello", to: chat, by: ben, at: 2)
        let path = "/v1/blocks/\(ben.user.digits)"
        try expectNoContent(&cluster, "PUT", path, by: anna, at: 1)
        for node in 0..<3 {
            let draft = cluster.draft(UInt64(node) + 2, "again")
            let response = try cluster.call(.postMessage(chat), draft, by: ben, at: node)
            #expect(response.status == 403)
        }
        #expect(try cluster.texts(of: chat, by: ben, at: 0) == ["hello"])
        _ = try cluster.post(9, "I can", to: chat, by: anna, at: 0)
        try expectNoContent(&cluster, "DELETE", path, by: anna, at: 2)
        _ = try cluster.post(10, "back", to: chat, by: ben, at: 1)
    }

    @Test("settings are in the list and reach other devices")
    func settings() throws {
        var cluster = try Cluster(3, shards: 1)
        let (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
        let chat = try cluster.createDirect(anna, ben, at: 0)
        var phone = try Phone(anna, at: 1, in: &cluster)
        try expectNoContent(
            &cluster, "PUT", "/v1/chats/\(chat.digits)/settings", #"{"pinned":true}"#, by: anna,
            at: 2)
        let list: ConversationPage = try cluster.get(
            .chats(cursor: nil, limit: 10), by: anna, at: 0)
        #expect(list.chats.map(\.settings.isPinned) == [true])
        cluster.pass(.milliseconds(100))
        try phone.read(&cluster)
        guard case .change(_, .chat(let change))? = phone.frames.last else {
            Issue.record("\(phone.frames)")
            return
        }
        #expect(change.change == .settings && change.settings?.isPinned == true)
        let other: ConversationPage = try cluster.get(
            .chats(cursor: nil, limit: 10), by: ben, at: 0)
        #expect(other.chats.map(\.settings.isPinned) == [false])
    }
}
