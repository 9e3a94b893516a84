import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Placement
import TestSupport
import Testing

@Suite("A cluster that goes back in time")
struct TimelineTests {
    private static let messages = GroupNumbers.messages(of: ShardID(0))

    /// Five nodes. One group is on n3, n4 and n5; all others are on n1, n2 and n3.
    private struct Scene {
        var cluster: Cluster
        let group: ReplicaGroupID
        var anna: Person
        var bert: Person
        let chat: ChatID

        init(losing group: ReplicaGroupID) throws {
            var cluster = try Cluster(5, shards: 1, replicas: 3)
            _ = cluster.waitForLeaders()
            for number in UInt16(4)...5 {
                _ = try cluster.change(group, .addLearner, number)
                cluster.pass(.seconds(1))
                _ = try cluster.change(group, .promote, number)
            }
            for number in UInt16(1)...2 {
                _ = try cluster.change(group, .remove, number)
                cluster.pass(.seconds(2))
            }
            #expect(try cluster.voters(of: group) == [3, 4, 5])
            (anna, bert) = (try cluster.register("anna"), try cluster.register("bert"))
            chat = try cluster.createGroup(anna, [bert], at: 0)
            cluster.pass(.seconds(1))
            cluster.cutOff(2)
            cluster.pass(.seconds(8))
            (self.cluster, self.group) = (cluster, group)
        }

        /// Loses all that has happened in the group since `init`.
        mutating func recover() throws {
            for node in 3...4 { cluster.kill(node) }
            cluster.nodes[2].isCutOff = false
            cluster.pass(.seconds(10))
            #expect(try cluster.change(group, .recover, 3, at: 2) == "done")
        }

        /// The recovery of the membership group has ended the tokens.
        mutating func logInAgain(at node: Int) throws {
            (anna, bert) = (try logIn("anna", anna, at: node), try logIn("bert", bert, at: node))
        }

        mutating func logIn(_ name: String, _ old: Person, at node: Int) throws -> Person {
            let request = SessionRequest(name: name, password: "correct horse battery")
            let session: SessionAnswer = try cluster.get(.openSession, request.encoded(), at: node)
            return Person(user: old.user, token: session.token, home: 0)
        }

        mutating func sync(_ cursor: Bytes? = nil) throws -> ConversationPage {
            let query = cursor?.text.map { "?cursor=\($0)" } ?? ""
            return try cluster.get(APIRoute("GET", Bytes("/v1/chats\(query)")), by: anna, at: 0)
        }

        mutating func status(_ method: String, _ path: String, by person: Person) throws -> Int {
            try cluster.call(APIRoute(method, Bytes(path)), "{}", by: person, at: 0).status
        }

        mutating func reads(_ chat: ChatID, _ person: Person) throws -> Bool {
            try cluster.call(.messages(chat, .after(.zero), limit: 9), by: person, at: 0).status
                == 200
        }

        mutating func change(_ method: String, _ person: Person) throws {
            let path = "/v1/chats/\(chat.digits)/members/\(person.user.digits)"
            try cluster.perform("\(method) \(path)", method == "PUT" ? "{}" : "", by: anna)
        }
    }

    @Test(
        "after the membership group's recovery ids are new, and its members count again",
        .needsOptimizer)
    func membership() throws {
        var scene = try Scene(losing: GroupNumbers.membership)
        let lost = try scene.cluster.register("lost")
        let lostChat = try scene.cluster.createGroup(scene.anna, [], at: 0)
        try scene.change("PUT", lost)
        try scene.change("DELETE", scene.bert)
        try scene.cluster.perform("DELETE /v1/sessions/current", by: scene.bert)
        let cursor = try scene.sync().cursor
        try scene.recover()
        scene.cluster.kill(2)
        try scene.cluster.start(2)
        scene.cluster.pass(.seconds(3))

        let cleo = try scene.cluster.register("cleo")
        #expect(cleo.user > lost.user)
        for person in [scene.anna, scene.bert] {
            #expect(try scene.status("GET", "/v1/chats", by: person) == 401)
        }
        try scene.logInAgain(at: 0)
        #expect(try scene.cluster.createGroup(cleo, [], at: 0) > lostChat)
        #expect(try scene.sync(cursor).isReset)
        #expect(try !scene.sync(try scene.sync().cursor).isReset)

        scene.cluster.runMaintenance(seconds: 3)
        #expect(try scene.reads(scene.chat, scene.bert) && !scene.reads(scene.chat, lost))
        #expect(try !scene.reads(lostChat, scene.anna))
        try scene.change("PUT", cleo)
        #expect(try scene.reads(scene.chat, cleo))
        // This revocation has a lower log index than the lost one may have had.
        try scene.cluster.perform("DELETE /v1/sessions/current", by: scene.bert)
        #expect(try scene.status("GET", "/v1/chats", by: scene.bert) == 401)
    }

    @Test(
        "a node that reads the revocations before the new stream begins trusts no lost index",
        .needsOptimizer)
    func revocationsBeforeStream() throws {
        let logOut: APIRoute = APIRoute("DELETE", "/v1/sessions/current")
        var scene: Scene = try Scene(losing: GroupNumbers.membership)
        // The lost log gets longer than the new one will be.
        for _ in 0..<40 { _ = try scene.cluster.createGroup(scene.anna, [], at: 0) }
        #expect(try scene.cluster.call(logOut, by: scene.bert, at: 0).status == 204)
        scene.cluster.nodesWithoutStreams = [0]
        try scene.recover()
        for node in 3...4 { try scene.cluster.start(node) }
        scene.cluster.pass(.seconds(3))
        try scene.logInAgain(at: 1)

        // n1 misses a log-out behind its fence, and reads the list when it returns.
        scene.cluster.cutOff(0)
        scene.cluster.pass(.seconds(8))
        let bert: Person = try scene.logIn("bert", scene.bert, at: 1)
        #expect(try scene.cluster.call(logOut, by: bert, at: 1).status == 204)
        scene.cluster.nodes[0].isCutOff = false
        let serves: Bool = scene.cluster.run { $0.serves(0) }
        try #require(serves)
        // Bert's lost revocation has the higher index, but must not hide the new one.
        #expect(try scene.status("GET", "/v1/gateway", by: bert) == 401)

        // n1 cannot hear of this revocation, so the call must wait.
        let socket: Socket = try scene.cluster.begin(logOut, by: scene.anna, at: 1)
        scene.cluster.pass(.seconds(1))
        #expect(try scene.status("GET", "/v1/gateway", by: scene.anna) == 200)
        #expect(try scene.cluster.answer(on: socket)?.status == nil)
        scene.cluster.nodesWithoutStreams = []
        scene.cluster.pass(.seconds(3))
        #expect(try scene.cluster.answer(on: socket)?.status == 204)
        #expect(try scene.status("GET", "/v1/gateway", by: scene.anna) == 401)
    }

    @Test(
        "after a message group's recovery clients begin anew, and it gets its chats back",
        .needsOptimizer)
    func messageGroup() throws {
        var scene = try Scene(losing: Self.messages)
        let (anna, chat) = (scene.anna, scene.chat)
        let cleo = try scene.cluster.register("cleo")
        let lostChat = try scene.cluster.createDirect(anna, cleo, at: 0)
        try scene.change("PUT", cleo)
        try scene.change("DELETE", scene.bert)
        var before = try Phone(anna, at: 0, in: &scene.cluster)
        for number in UInt64(1)...20 {
            _ = try scene.cluster.post(number, "lost", to: chat, by: anna, at: 0)
        }
        let cursor = try scene.sync().cursor
        try scene.recover()

        scene.cluster.runMaintenance(seconds: 3)
        try before.read(&scene.cluster)
        #expect(before.closeCode == ClientCloseCode.restart.rawValue)
        #expect(try scene.sync(cursor).isReset)
        #expect(try !scene.sync(try scene.sync().cursor).isReset)
        #expect(try scene.reads(lostChat, cleo) && scene.reads(chat, cleo))
        #expect(try !scene.reads(chat, scene.bert))

        var after = try Phone(anna, at: 0, in: &scene.cluster)
        let sent = try scene.cluster.post(21, "new", to: chat, by: anna, at: 1)
        scene.cluster.pass(.seconds(1))
        try after.read(&scene.cluster)
        #expect(after.positions(of: chat) == [sent.seq.rawValue])
        try scene.change("PUT", scene.bert)
        #expect(try scene.reads(chat, scene.bert))
    }

    @Test("voided tokens open nothing on any node, also after its restart")
    func voiding() throws {
        var cluster = try Cluster(3, shards: 1)
        _ = cluster.waitForLeaders()
        let anna = try cluster.register("anna")
        var phone = try Phone(anna, at: 1, in: &cluster)
        #expect(try cluster.ask(AdminRoutes.voidTokens(), at: 0).status == 200)
        try phone.read(&cluster)
        #expect(phone.closeCode == ClientCloseCode.authenticationFailed.rawValue)
        let bert = try cluster.register("bert")
        cluster.kill(2)
        try cluster.start(2)
        for node in 0..<3 {
            let route = APIRoute("GET", "/v1/gateway")
            #expect(try cluster.call(route, by: anna, at: node).status == 401)
            #expect(try cluster.call(route, by: bert, at: node).status == 200)
        }
    }
}
