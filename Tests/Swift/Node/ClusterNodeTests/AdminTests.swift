import AdminWire
import ChatTypes
import ChatWire
import ClusterNode
import Gateway
import HTTPWire
import Placement
import Settings
import TestSupport
import Testing
import Base

@Suite("The admin port")
struct AdminTests {
    @Test("answers only the health check without the token", .needsOptimizer)
    func needsToken() throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let closed: [AdminRequest] = [
            AdminRoutes.metrics().request, AdminRoutes.status().request,
            AdminRoutes.nodes().request, AdminRoutes.groups(GroupsQuery(digests: false)).request,
            AdminRoutes.shards().request, AdminRoutes.chat(ChatID(1)).request,
            AdminRoutes.user(.id(UserID(1))).request,
            AdminRoutes.issueToken(TokenRequest(name: "anna", device: "x")).request,
            AdminRoutes.importUser(UserImport(name: "anna", displayName: "", hash: "h")).request,
            AdminRoutes.ring(RingQuery(arcs: false)).request,
            AdminRoutes.ringOwner(UserQuery(.id(UserID(1)))).request,
            AdminRoutes.placement().request, AdminRoutes.overview().request,
        ]
        for request in closed {
            for token in [nil, "", "another token", "operators-toke"] {
                let response = try cluster.ask(request, at: 0, token: token)
                #expect(response.status == 401, "\(request)")
                #expect(try AdminError.decode(response.body).code == "unauthenticated")
            }
        }
        #expect(try cluster.ask(AdminRoutes.health(), at: 0, token: nil).status == 200)
        #expect(try cluster.ask(AdminRoutes.readiness(), at: 0, token: nil).status == 200)
    }

    @Test(
        "gives plain text from an untrusted network only what monitoring needs",
        arguments: [
            ("/healthz", "", 200), ("/metrics", "scrapers-token", 200),
            ("/metrics", "operators-token", 403), ("/admin/v1/status", "operators-token", 403),
            ("/admin/v1/status", "scrapers-token", 403), ("/", "", 403),
        ])
    func untrusted(path: String, token: String, status: Int) throws {
        var cluster = try Cluster(1, shards: 1)
        let socket = cluster.connect(0, .admin)
        let client = UntrustedClient.plain(host: "192.0.2.2")
        cluster.tell(0, .clientDistrusted(socket.connection, client))
        cluster.send(
            Bytes("GET \(path) HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\n\r\n"),
            on: socket)
        cluster.pass(.seconds(1))
        let response = try #require(try cluster.answer(on: socket))
        #expect(response.status == status)
        #expect((response.body.text?.contains("192.0.2.2") == true) == (status == 403))
    }

    @Test("reports a node as not ready until its groups have leaders")
    func readiness() throws {
        var cluster = try Cluster()
        cluster.cutOff(0)
        cluster.pass(.seconds(2))
        #expect(try cluster.ask(AdminRoutes.readiness(), at: 0, token: nil).status == 503)
        #expect(try cluster.ask(AdminRoutes.health(), at: 0, token: nil).status == 200)
        cluster.tell(1, .shutdownRequested)
        #expect(try cluster.ask(AdminRoutes.readiness(), at: 1, token: nil).status == 503)
    }

    @Test("describes nodes and groups")
    func describesNodes() throws {
        var cluster = try Cluster()
        let anna = try cluster.register("anna")
        let bert = try cluster.register("bert")
        let chat = try cluster.createDirect(anna, bert, at: 0)
        _ = try cluster.post(1, "hello", to: chat, by: anna, at: 0)
        cluster.pass(.milliseconds(300))
        var applied: [[LogIndex]] = []
        for node in 0..<3 {
            let id = NodeID(UInt16(node + 1))
            let nodes = try NodeStatus.decodeList(
                try cluster.ask(AdminRoutes.nodes(), at: node).body)
            #expect(nodes.map(\.node) == [id])
            #expect(nodes.map(\.state) == [.ready])
            let groups = try GroupStatus.decodeList(
                try cluster.ask(AdminRoutes.groups(GroupsQuery(digests: true)), at: node).body)
            #expect(groups.map(\.group) == cluster.groups.map(\.id))
            #expect(groups.allSatisfy { $0.node == id && $0.leader != nil && $0.digest != nil })
            // A worker hashes a view of each state, and must get the state machine's own digest.
            for status in groups {
                let own: UInt64? = cluster.nodes[node].instance?.digest(of: status.group)
                #expect(status.digest == own)
            }
            applied.append(groups.map(\.applied))
            let shards = try ShardStatus.decodeList(
                try cluster.ask(AdminRoutes.shards(), at: node).body)
            #expect(shards.map(\.shard) == [ShardID(0), ShardID(1)])
            #expect(shards.reduce(0) { $0 + $1.chats } == 1)
            #expect(shards.reduce(0) { $0 + $1.entries } == 2)
            #expect(shards.reduce(0) { $0 + $1.partitions } == UInt64(Limits.partitionsCount))
            let status = try StatusReport.decode(
                try cluster.ask(AdminRoutes.status(), at: node).body)
            #expect(status.cluster == "tests")
            #expect(status.groups.count == 4)
            let metrics = try cluster.ask(AdminRoutes.metrics(), at: node).body.text ?? ""
            #expect(metrics.contains("rookery_group_term{group=\"1\"}"))
        }
        #expect(Set(applied).count == 1)
    }

    @Test("describes a chat as each replica has it")
    func describesChats() throws {
        var cluster = try Cluster()
        let anna = try cluster.register("anna")
        let bert = try cluster.register("bert")
        let chat = try cluster.createDirect(anna, bert, at: 0)
        _ = try cluster.post(1, "hello", to: chat, by: anna, at: 0)
        cluster.pass(.milliseconds(300))
        var digests: Set<UInt64> = []
        for node in 0..<3 {
            let found = try ChatStatus.decode(
                try cluster.ask(AdminRoutes.chat(chat), at: node).body)
            #expect(found.chat == chat)
            #expect(found.node == NodeID(UInt16(node + 1)))
            #expect(found.kind == .direct)
            #expect(found.head == SequenceNumber(2))
            #expect(found.ord == 1)
            #expect(found.group == cluster.group(of: chat))
            #expect(found.members.map(\.user) == [anna.user, bert.user].sorted())
            digests.insert(found.digest)
        }
        #expect(digests.count == 1)
        #expect(try cluster.ask(AdminRoutes.chat(ChatID(4_711)), at: 0).status == 404)
    }

    @Test("finds a chat on a follower right after its creation")
    func newChat() throws {
        var cluster = try Cluster(3, shards: 1)
        let chat = try cluster.createGroup(try cluster.register("anna"), [], at: 0)
        let follower = try cluster.follower(of: cluster.group(of: chat))
        #expect(try cluster.ask(AdminRoutes.chat(chat), at: follower).status == 200)
        #expect(try cluster.ask(AdminRoutes.chat(ChatID(4_711)), at: follower).status == 404)
    }

    @Test("describes a user by name and id")
    func describesUsers() throws {
        var cluster = try Cluster()
        let anna = try cluster.register("anna")
        let bert = try cluster.register("bert")
        _ = try cluster.createDirect(anna, bert, at: 0)
        for reference in [UserReference.id(anna.user), .name("anna")] {
            for node in 0..<3 {
                let found = try UserStatus.decode(
                    try cluster.ask(AdminRoutes.user(reference), at: node).body)
                #expect(found.user == anna.user)
                #expect(found.name == "anna")
                #expect(found.devices.count == 1)
                #expect(found.home == NodeID(UInt16(anna.home + 1)))
            }
        }
        let missing = try cluster.ask(AdminRoutes.user(.name("nobody")), at: 1)
        #expect(missing.status == 404)
        #expect(try AdminError.decode(missing.body).code == "not_found")
    }

    @Test("refuses to import an address that has a line break", arguments: [nil, "U1"])
    func refusesAddress(external: String?) throws {
        var cluster = try Cluster()
        // An external id needs the groups to have their rules.
        _ = try cluster.register("anna")
        var account = UserImport(name: "carl", displayName: "Carl", hash: "secret of Carl's")
        (account.email, account.external) = ("carl@mail.example\r\nBcc: x@mail.example", external)
        let response = try cluster.ask(AdminRoutes.importUser(account), at: 1)
        #expect(response.status == 400)
        #expect(try AdminError.decode(response.body).message.hasPrefix("email: "))
        account.email = "carl@mail.example"
        #expect(try cluster.ask(AdminRoutes.importUser(account), at: 1).status == 201)
    }

    @Test("imports accounts and issues tokens that work")
    func importsAccounts() throws {
        var cluster = try Cluster()
        let account = UserImport(name: "carl", displayName: "Carl", hash: "secret of Carl's")
        let imported = try cluster.ask(AdminRoutes.importUser(account), at: 2)
        #expect(imported.status == 201)
        let user = try UserImported.decode(imported.body).user
        let again = try cluster.ask(AdminRoutes.importUser(account), at: 1)
        #expect(again.status == 409)
        let request = TokenRequest(name: "carl", device: "a test")
        let issued = try IssuedToken.decode(
            try cluster.ask(AdminRoutes.issueToken(request), at: 1).body)
        #expect(issued.user == user)
        let carl = Person(user: user, token: Bytes(issued.token), home: 0)
        let response = try cluster.call(.gateway, by: carl, at: 0)
        #expect(response.status == 200)
        let unknown = TokenRequest(name: "nobody", device: "a test")
        #expect(try cluster.ask(AdminRoutes.issueToken(unknown), at: 1).status == 404)
    }

    @Test(
        "answers pipelined requests in order, with the fields that HTTP asks for", .needsOptimizer)
    func pipelined() throws {
        var cluster = try Cluster()
        _ = try cluster.register("anna")
        let socket = cluster.connect(1, .admin)
        let requests: [(method: HTTPMethod, path: String, field: String)] = [
            (.get, "/admin/v1/users/9", "Authorization: Bearer operators-token"),
            (.head, "/healthz", "A: b"), (.post, "/healthz", "A: b"),
            (.get, "/metrics", "Connection: close"),
        ]
        for (method, path, field) in requests {
            cluster.send(
                Bytes("\(method.rawValue) \(path) HTTP/1.1\r\nHost: a\r\n\(field)\r\n\r\n"),
                on: socket)
        }
        cluster.pass(.seconds(1))
        let answers = try #require(cluster.sent[socket.connection]?.text).split(
            separator: "HTTP/1.1 ")
        try #require(answers.map { $0.prefix(3) } == ["404", "200", "405", "401"])
        #expect(answers[1].hasSuffix("\r\n\r\n") && answers[2].contains("Allow: GET"))
        #expect(answers[3].contains("WWW-Authenticate") && answers[3].contains("Connection: close"))
    }

    /// A node with an empty disk assumes format 1 until it has read the tables. The operator should
    /// then try again, and has no upgrade to finish.
    @Test("asks for no upgrade before the node knows the cluster's format")
    func unknownFormat() throws {
        var cluster = try Cluster(3, shards: 1)
        cluster.cutOff(2)
        for request in [
            AdminRoutes.voidTokens().request, AdminRoutes.deleteChat(ChatID(1)).request,
        ] {
            let response = try cluster.ask(request, at: 2)
            try #require(response.status == 503, "\(response.body.text ?? "")")
            #expect(try AdminError.decode(response.body).code == "not_ready")
        }
    }

    @Test("refuses malformed requests")
    func malformedRequests() throws {
        var cluster = try Cluster(1, shards: 1)
        for (bytes, status): (Bytes, Int) in [
            ("nonsense\r\n\r\n", 400),
            ("GET /nowhere HTTP/1.1\r\nHost: n\r\nAuthorization: Bearer x\r\n\r\n", 404),
            ("DELETE /admin/v1/nodes HTTP/1.1\r\nHost: n\r\n\r\n", 405),
        ] {
            let socket = cluster.connect(0, .admin)
            cluster.send(bytes, on: socket)
            cluster.settle()
            #expect(try cluster.answer(on: socket)?.status == status)
        }
    }

    @Test("closes silent connections", .needsOptimizer)
    func silence() throws {
        var cluster = try Cluster(1, shards: 1)
        let (slow, idle) = (cluster.connect(0, .admin), cluster.connect(0, .admin))
        cluster.send("GET /hea", on: slow)
        cluster.send("GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n", on: idle)
        cluster.pass(.seconds(11))
        #expect(cluster.closed == [slow.connection])
        cluster.pass(.seconds(65))
        #expect(cluster.closed == [slow.connection, idle.connection])
    }
}
