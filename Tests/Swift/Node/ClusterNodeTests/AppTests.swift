import AdminWire
import Base
import ChatTypes
import ChatWire
import Credentials
import HTTPWire
import Hooks
import Placement
import Settings
import TestSupport
import Testing

extension Cluster {
    /// The bot of a new key.
    mutating func createKey(_ name: String, may rights: [KeyRight]) throws -> Person {
        let token = ServerKeyToken(secret: SHA256.hash(Bytes("\(name) \(rights)")))
        let creation = KeyCreation(name: name, hash: token.hash, rights: rights)
        _ = run { $0.serves(0) }
        let key = try KeyStatus.decode(try ask(AdminRoutes.createKey(creation), at: 0).body)
        return Person(user: key.user, token: token.text, home: 0)
    }

    mutating func status(
        _ line: String, _ body: String = "", by person: Person?, at node: Int = 0
    ) throws -> Int {
        let words = line.split(separator: " ").map(String.init)
        return try call(APIRoute(words[0], Bytes(words[1])), Bytes(body), by: person, at: node)
            .status
    }

    /// The oldest first.
    mutating func audited(at node: Int = 0) throws -> [String] {
        pass(.seconds(3))
        let list = try AuditList.decode(
            try ask(AdminRoutes.audit(AuditQuery()), at: node).body)
        return list.entries.reversed().map { entry in
            "\(entry.key ?? entry.actor.jsonName) \(entry.user?.description ?? "-"):"
                + " \(entry.action): \(entry.result)"
        }
    }
}

extension Person {
    func acting(for other: UserID) -> Person {
        Person(user: other, token: token, home: home, onBehalfOf: other.digits)
    }
}

@Suite("Servers of apps")
struct AppTests {
    @Test("a revoked key is refused by all nodes, and its sockets are closed")
    func revocation() throws {
        var cluster = try Cluster()
        let (old, new) = (
            try cluster.createKey("shop", may: []), try cluster.createKey("shop", may: [.read])
        )
        var phones = try [old, new].map { try Phone($0, at: 2, in: &cluster) }
        let revocation = KeyRevocation(name: "shop", key: phones[0].welcome?.device)
        #expect(try cluster.ask(AdminRoutes.revokeKeys(revocation), at: 1).status == 200)
        for index in phones.indices { try phones[index].read(&cluster) }
        #expect(phones.map(\.closeCode) == [4003, nil])
        for node in 0..<3 {
            #expect(try cluster.status("GET /v1/chats", by: old, at: node) == 401)
            #expect(try cluster.status("GET /v1/chats", by: new, at: node) == 200)
        }
    }

    @Test("only a key acts for another user, and only for one who may be acted for")
    func subjects() throws {
        var cluster = try Cluster(1)
        let (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
        let key = try cluster.createKey("shop", may: KeyRight.allCases)
        let other = try cluster.createKey("other", may: [])
        var malformed = key
        malformed.onBehalfOf = "anna"
        let callers = [
            key.acting(for: ben.user), anna.acting(for: ben.user), key.acting(for: other.user),
            key.acting(for: UserID(99)), malformed,
        ]
        let statuses = try callers.map { try cluster.status("GET /v1/users/me", by: $0) }
        #expect(statuses == [200, 403, 403, 404, 400])
        #expect(try cluster.status("DELETE /v1/users/me", by: key) == 400)
    }

    @Test("only a key with the right disables an account, which then writes nothing")
    func disabling() throws {
        var cluster = try Cluster(1)
        let anna = try cluster.register("anna")
        let key = try cluster.createKey("shop", may: KeyRight.allCases)
        let forAnna = key.acting(for: anna.user)
        let post = "POST /v1/chats/\(try cluster.createGroup(anna, [], at: 0).digits)/messages"
        let draft = try #require(cluster.draft(1, "hello").text)
        for (caller, status) in [(anna, 403), (key, 400), (forAnna, 204)] {
            #expect(
                try cluster.status("PATCH /v1/users/me", #"{"disabled":true}"#, by: caller)
                    == status)
        }
        #expect(try cluster.status("GET /v1/chats", by: anna) == 401)
        #expect(try cluster.status(post, draft, by: forAnna) == 403)
        try cluster.perform("PATCH /v1/users/me", #"{"disabled":false}"#, by: forAnna)
        #expect(try cluster.status(post, draft, by: forAnna) == 201)
    }

    @Test("external ids need a key with the right, and users do not see them")
    func externalIDs() throws {
        var cluster = try Cluster(1)
        let anna = try cluster.register("anna")
        let key = try cluster.createKey("shop", may: [.users, .members])
        let weak = try cluster.createKey("weak", may: [.write])
        let body = #"{"external":"a","kind":"group","members":[]}"#
        for call in ["POST /v1/users", "POST /v1/chats"] {
            let statuses = try [anna, weak, key, key].map { try cluster.status(call, body, by: $0) }
            #expect(statuses == [403, 403, 201, 200])
        }
        let request = #"{"user":"\#(anna.user.digits)"}"#
        try cluster.perform("POST /v1/friends", request, by: key.acting(for: UserID(4)))
        for (caller, external) in [(anna, nil), (weak, nil), (key, "a")] as [(Person, String?)] {
            #expect(
                try cluster.perform("GET /v1/users/4", by: caller)["external"]?.string == external)
        }
        let guess = #"{"name":"~4","password":""}"#
        #expect(try cluster.status("POST /v1/sessions", guess, by: nil) == 401)
    }

    @Test("closed registration also refuses calls over a WebSocket")
    func registration() throws {
        var cluster = try Cluster(1) { $0.gateway.isRegistrationOpen = false }
        let body = #"{"name":"anna","password":"correct horse battery"}"#
        let weak = try cluster.createKey("weak", may: [.read])
        for caller in [nil, weak] {
            #expect(try cluster.status("POST /v1/users", body, by: caller) == 403)
        }
        var phone = try Phone(weak, at: 0, in: &cluster)
        let call = #"{"op":"call","id":2,"method":"POST","path":"/v1/users","body":\#(body)}"#
        phone.say(try ClientFrame.decode(Bytes(call)), in: &cluster)
        cluster.settle()
        try phone.read(&cluster)
        guard case .error(_, let report)? = phone.frames.last else { throw ClientFailure.noUpgrade }
        #expect(report.code == .notAllowed)
        let key = try cluster.createKey("shop", may: [.users])
        #expect(try cluster.status("POST /v1/users", body, by: key) == 201)
    }

    @Test("a user reports only messages that they can read")
    func reports() throws {
        var cluster = try Cluster(1)
        let people = try ["anna", "ben", "cleo"].map { try cluster.register($0) }
        try cluster.perform(
            "POST /v1/chats", #"{"kind":"group","members":[],"history":"joined"}"#, by: people[0])
        _ = try cluster.post(1, "before", to: ChatID(1), by: people[0], at: 0)
        try cluster.perform("PUT /v1/chats/1/members/2", "{}", by: people[0])
        _ = try cluster.post(2, "after", to: ChatID(1), by: people[0], at: 0)
        for (person, seq, status) in [
            (1, 2, 400), (1, 3, 400), (1, 9, 400), (2, 4, 404), (1, 4, 201),
        ] {
            let body = #"{"chat":"1","seq":\#(seq),"reason":"spam"}"#
            #expect(try cluster.status("POST /v1/reports", body, by: people[person]) == status)
        }
        let list = try ReportList.decode(try cluster.ask(AdminRoutes.reports(.init()), at: 0).body)
        #expect(list.reports.map { $0.entry?["text"]?.string } == ["after"])
        #expect(list.reports.map(\.user) == [people[0].user])
    }

    @Test(
        "a hook gets each report, also after its own failures and those of the leader",
        .needsOptimizer)
    func hook() throws {
        let address = try #require(HookAddress("http://app"))
        var cluster = try Cluster { settings in
            settings.hooks = [HookSettings(name: "app", address: address, events: ["report"])]
        }
        let (anna, _) = (try cluster.register("anna"), try cluster.register("ben"))
        func report(_ reason: String) throws {
            try cluster.perform(
                "POST /v1/reports", #"{"user":"2","reason":"\#(reason)"}"#, by: anna)
            cluster.pass(.seconds(3))
        }
        try report("a")
        cluster.hook.answer = { _ in .status(500) }
        try report("b")
        try report("c")
        #expect(cluster.hook.accepted.count == 1 && cluster.hook.posts.count < 8)
        cluster.kill(try #require(cluster.leader(of: GroupNumbers.membership)))
        cluster.hook.answer = { _ in .status(204) }
        cluster.pass(.seconds(10))
        #expect(cluster.hook.accepted.map { $0["reason"]?.string } == ["a", "b", "c"])
        #expect(cluster.hook.accepted.last?["event"] == "report-3")
    }

    @Test(
        "the audit log has changes by operators, keys and moderators, but no messages",
        .needsOptimizer)
    func audit() throws {
        var cluster = try Cluster()
        let people = try ["anna", "ben", "cleo"].map { try cluster.register($0) }
        let key = try cluster.createKey("shop", may: [.write, .members, .users])
        let chat = try cluster.createGroup(people[0], [people[1], people[2], key], at: 0)
        _ = try cluster.post(1, "hello", to: chat, by: key, at: 0)
        _ = try cluster.post(2, "hello", to: chat, by: key.acting(for: people[0].user), at: 0)
        #expect(try cluster.status("DELETE /v1/chats/1/members/1", by: people[1]) == 403)
        try cluster.perform("DELETE /v1/chats/1/members/3", by: people[2])
        try cluster.perform("PUT /v1/chats/1/members/2", #"{"role":"admin"}"#, by: people[0])
        try cluster.perform(
            "DELETE /v1/chats/1/members/2?ban=true", by: key.acting(for: people[0].user))
        for _ in 0..<2 { try cluster.perform("POST /v1/users", #"{"external":"a"}"#, by: key) }
        _ = try cluster.ask(AdminRoutes.changeUser(.name("~5"), AccountChange(.disable)), at: 0)
        cluster.pass(.seconds(1))
        cluster.kill(0)
        #expect(
            try cluster.audited(at: 1).filter { !$0.contains("upgrade") } == [
                "operator -: key create --may write,members,users shop: done",
                "moderator u1: PUT /v1/chats/1/members/2 role=admin: done",
                "shop u1: DELETE /v1/chats/1/members/2 ban=true: done",
                "shop u4: POST /v1/users: created user 5", "operator -: disable u5: done",
            ])
    }

    @Test(
        "an audit entry waits while the membership group has no quorum, and is written once",
        .needsOptimizer)
    func auditWithoutQuorum() throws {
        var cluster = try Cluster()
        _ = try cluster.register("anna")
        cluster.heldGroups = [GroupNumbers.membership]
        let setting = SettingsStatus.Setting(key: "chats.membersMaximum", value: 50)
        #expect(try cluster.ask(AdminRoutes.changeSetting(setting), at: 0).status == 200)
        cluster.pass(.seconds(15))
        cluster.heldGroups = []
        cluster.pass(.seconds(15))
        #expect(try cluster.audited() == ["operator -: set chats.membersMaximum to 50: done"])
    }
}
