import AdminWire
import Base
import ChatTypes
import ChatWire
import ClientOperations
import Foundation
import Gateway
import HTTPWire
import Settings
import TestSupport
import Testing

/// Who may do what: each call is made by everybody, and the results are compared with the table in
/// the protocol reference. Whatever a role receives is searched for texts that it may not see.
@Suite("Operations and roles")
struct RoleTests {
    private typealias Role = RoleScene.Role
    private typealias MarkedText = RoleScene.MarkedText

    /// These calls need the headers of HTTP, or a body that is no JSON.
    private static func needsHTTP(_ endpoint: String) -> Bool {
        endpoint.contains("/poll")
            || ["GET /v1/attachments/{key}", "PUT /v1/attachments/{key}"].contains(endpoint)
    }

    /// The result in a frame, where that differs. A call that ends its own log-in closes the socket
    /// first. A key may not delete its own bot, which a session says with another status.
    private static func resultInFrame(of endpoint: String, by role: Role) -> String? {
        if endpoint == "DELETE /v1/users/me" { return role == .bot ? "403" : "closed" }
        return ["DELETE /v1/devices/{id}", "DELETE /v1/sessions/current"].contains(endpoint)
            ? "closed" : nil
    }

    private static func cell(_ status: Int) -> String {
        (200..<300).contains(status) ? "yes" : String(status)
    }

    /// Whether the call has left an audit entry. That must name the caller's key, if it has one.
    private static func isAudited(_ endpoint: String, in after: inout RoleScene, as key: String?)
        throws -> Bool
    {
        let entries = try after.newAuditEntries()
        for entry in entries {
            #expect(
                entry.actor == (key == nil ? .moderator : .key) && entry.key == key,
                "\(endpoint): \(entry.action)")
        }
        #expect(entries.count <= 1, "\(endpoint)")
        return !entries.isEmpty
    }

    /// Returns the marked texts in what the role has received.
    @discardableResult
    private static func expectNoHiddenText(in bytes: Bytes, for role: Role, _ source: String)
        -> Set<MarkedText>
    {
        let found = MarkedText.all(in: bytes)
        let hidden = found.filter { !$0.readers.contains(role) }
        #expect(hidden.isEmpty, "\(source) shows \(hidden) to \(role)")
        return found
    }

    /// The role's cell for each endpoint, and the marked texts in all answers.
    private static func column(of role: Role, _ endpoints: [String], in scene: RoleScene) throws
        -> (cells: [String], seen: Set<MarkedText>)
    {
        var (connected, unchanged) = (scene, scene)
        let phone =
            Role.active.contains(role)
            ? try Phone(scene.person(role), at: 0, in: &connected.cluster) : nil
        let state = try unchanged.state(of: scene.chat(of: role))
        var seen: Set<MarkedText> = []
        func cell(_ endpoint: String, _ response: HTTPResponse?, _ after: RoleScene) throws
            -> String
        {
            guard let response else { return "closed" }
            var after = after
            seen.formUnion(expectNoHiddenText(in: response.body, for: role, endpoint))
            if response.status >= 300, !endpoint.hasPrefix("GET"),
                ["/chats/", "/invites/", "/attachments/"].contains(where: { endpoint.contains($0) })
            {
                #expect(
                    try after.state(of: scene.chat(of: role)) == state, "\(endpoint) by \(role)")
            }
            let key = role == .bot ? role.accountName : nil
            return Self.cell(response.status)
                + (try isAudited(endpoint, in: &after, as: key) ? "†" : "")
        }
        let cells = try endpoints.map { endpoint in
            let (response, after) = try scene.attempt(endpoint, by: role)
            let overHTTP = try cell(endpoint, response, after)
            if let phone, !needsHTTP(endpoint) {
                let (response, after) = try connected.attempt(endpoint, by: role, over: phone)
                let inFrame = try cell(endpoint, response, after)
                #expect(
                    inFrame == (resultInFrame(of: endpoint, by: role) ?? overHTTP),
                    "\(endpoint) by \(role)")
            }
            return overHTTP
        }
        return (cells, seen)
    }

    @Test("each call has the result that the reference names for each role", .needsOptimizer)
    func table() throws {
        let scene = try RoleScene()
        let endpoints =
            (OperationTable.endpoints + RoleScene.variants + [RoleScene.leaving, RoleScene.expiry])
            .sorted()
        let columns = try Role.allCases.map { try Self.column(of: $0, endpoints, in: scene) }
        let found = endpoints.enumerated().map { row, endpoint in
            "| `\(endpoint)` | \(columns.map { $0.cells[row] }.joined(separator: " | ")) |"
        }
        try RolesPage.expect(found, beginningWith: "| `")
        let heading = "| Call | \(Role.allCases.map(\.rawValue).joined(separator: " | ")) |"
        try RolesPage.expect([heading], beginningWith: "| Call | nobody")
        // The search does find the texts where they belong.
        let seen = columns.reduce(into: Set<MarkedText>()) { $0.formUnion($1.seen) }
        #expect(seen == Set(MarkedText.allCases.filter { !$0.readers.isEmpty && $0 != .laterEdit }))
    }

    /// Adds entries that refer to the group's early message, which the newcomer may not read.
    private static func discussEarlyMessage(in scene: inout RoleScene) throws {
        let seq = try #require(scene.messages[scene.group]).digits
        let (owner, late) = (try scene.person(.owner), MarkedText.lateMessage.text)
        let members = Role.members.compactMap { scene.persons[$0]?.user.digits }.sorted()
        let mentions = #""mentions":["\#(members.joined(separator: #"",""#))"]"#
        let posts = [
            ("", #""op":"pin","seq":\#(seq),"on":true"#, owner),
            ("", #""op":"react","seq":\#(seq),"emoji":"👍","on":true"#, owner),
            (late, #""reply_to":\#(seq)"#, owner), (late, #""thread":\#(seq),\#(mentions)"#, owner),
            (MarkedText.laterEdit.text, #""op":"edit","seq":\#(seq),\#(mentions)"#, scene.other),
        ]
        for (text, members, author) in posts {
            try scene.write(text, members, to: scene.group, by: author)
            scene.cluster.pass(.seconds(3))
        }
    }

    @Test("no push has a hidden text, and no later answer", .needsOptimizer)
    func pushes() throws {
        var scene = try RoleScene()
        var phones = try Role.active.map { try Phone(scene.person($0), at: 0, in: &scene.cluster) }
        try Self.discussEarlyMessage(in: &scene)
        for (place, role) in Role.active.enumerated() {
            let received = scene.cluster.sent[phones[place].socket.connection] ?? Bytes()
            let seen = Self.expectNoHiddenText(in: received, for: role, "a push")
            #expect(seen.contains(.lateMessage) == Role.members.contains(role), "\(role)")
            try phones[place].read(&scene.cluster)
            #expect(phones[place].closeCode == nil)
            for endpoint in OperationTable.endpoints where endpoint.hasPrefix("GET") {
                Self.expectNoHiddenText(
                    in: try scene.call(endpoint, by: role).body, for: role, endpoint)
            }
        }
    }

    @Test("no notification has a hidden text", .needsOptimizer)
    func notifications() throws {
        var scene = try RoleScene()
        for role in Role.active {
            let person = try scene.person(role)
            let token = #"{"provider":"apns","token":"\#(role.accountName)"}"#
            try scene.cluster.perform(
                "PUT /v1/devices/\(person.user.digits)/push", token, by: person)
            guard Role.members.contains(role) else { continue }
            // A request would ring only once.
            try scene.cluster.perform("POST /v1/chats/\(scene.group.digits)/accept", by: person)
        }
        try Self.discussEarlyMessage(in: &scene)
        var notified: Set<Role> = []
        for event in scene.cluster.hook.accepted {
            let role = try #require(Role.active.first { $0.accountName == event["token"]?.string })
            let seen = Self.expectNoHiddenText(in: event.encoded(), for: role, "a notification")
            if seen.contains(.lateMessage) { notified.insert(role) }
        }
        #expect(notified.isSuperset(of: [.newcomer, .member]))
    }

    @Test("a server key makes each call for the owner with one right, and not with all others")
    func serverKeys() throws {
        var scene = try RoleScene()
        let users = scene.persons.mapValues(\.user)
        let all = KeyRight.allCases
        let keys = try all.map { right in
            (
                with: try scene.cluster.createKey("shop", may: [right]),
                without: try scene.cluster.createKey("shop", may: all.filter { $0 != right })
            )
        }
        func attempt(_ endpoint: String, by key: Person) throws -> (
            response: HTTPResponse, after: RoleScene
        ) {
            // The group is no request to its owner.
            let role: Role = endpoint == "POST /v1/chats/{id}/decline" ? .member : .owner
            scene.persons[role] = key.acting(for: try #require(users[role]))
            return try scene.attempt(endpoint, by: role)
        }
        // The owner has neither an identity nor an address, so these get 403 with the right too.
        let lacksState = ["DELETE /v1/users/me/password", "POST /v1/users/me/email"]
        var rows: [String] = []
        let variants = RoleScene.dataChanges + [RoleScene.deletion, RoleScene.reactionRemoval]
        for endpoint in (OperationTable.endpoints + variants).sorted() {
            var cells = ["none", "403", "403", "no"]
            for (right, key) in zip(all, keys) {
                var (response, after) = try attempt(endpoint, by: key.with)
                let (with, lacksRight) = (
                    response.status, response.body.text?.contains("the right")
                )
                guard with != 403 || lacksState.contains(endpoint) && lacksRight == false else {
                    continue
                }
                let without = try attempt(endpoint, by: key.without).response.status
                let isAudited = try Self.isAudited(endpoint, in: &after, as: "shop")
                cells = [
                    "`\(right.jsonName)`", Self.cell(with), "\(without)", isAudited ? "yes" : "no",
                ]
            }
            rows.append("| on behalf: `\(endpoint)` | \(cells.joined(separator: " | ")) |")
        }
        try RolesPage.expect(rows, beginningWith: "| on behalf: `")
    }

    @Test("a server key as itself has the results that the reference names for a group of others")
    func keysAsThemselves() throws {
        var scene = try RoleScene()
        let rights: [[KeyRight]] = [
            [.chats, .read], [.chats, .write], [.chats, .members],
            KeyRight.allCases.filter { $0 != .chats },
        ]
        let keys = try rights.map { try scene.cluster.createKey("shop", may: $0) }
        let others = [
            "GET /v1/search", "DELETE /v1/invites/{key}", "GET /v1/attachments/{key}",
            "DELETE /v1/attachments/{key}",
        ]
        let calls = (OperationTable.endpoints + RoleScene.variants).filter {
            $0.contains("/chats/{id}")
        }
        var rows: [String] = []
        for endpoint in (calls + others).sorted() {
            let cells = try keys.map { key in
                scene.persons[.outsider] = key
                var (response, after) = try scene.attempt(endpoint, by: .outsider)
                let isAudited = try Self.isAudited(endpoint, in: &after, as: "shop")
                return Self.cell(response.status) + (isAudited ? "†" : "")
            }
            rows.append("| as itself: `\(endpoint)` | \(cells.joined(separator: " | ")) |")
        }
        try RolesPage.expect(rows, beginningWith: "| as itself: `")
    }

    @Test("a chat of others cannot be told from one that does not exist")
    func hiddenChats() throws {
        let scene = try RoleScene()
        for endpoint in OperationTable.endpoints
        where endpoint.contains("/chats/{id}") || endpoint.hasSuffix("/search") {
            let hidden = try scene.call(endpoint, by: .outsider)
            let missing = try scene.call(endpoint, by: .outsider, in: ChatID(9_999))
            #expect(hidden == missing, "\(endpoint)")
            #expect(hidden.status == (endpoint.hasSuffix("/import") ? 403 : 404))
        }
    }

    @Test("an audit entry has only those parts of a request that the call reads")
    func auditedDetails() throws {
        var scene = try RoleScene()
        let (owner, chat) = (try scene.person(.owner), "/v1/chats/\(scene.group.digits)")
        try scene.cluster.perform(
            "PATCH \(chat)?ban=true", #"{"slow_s":5,"role":"owner"}"#, by: owner)
        #expect(try scene.newAuditEntries().map(\.action) == ["PATCH \(chat) slow_s=5"])
    }

    @Test("a call that finds its change made is not audited as done")
    func unchanged() throws {
        var scene = try RoleScene()
        let (owner, chat) = (try scene.person(.owner), "/v1/chats/\(scene.group.digits)")
        let user: String = try scene.person(.member).user.digits
        let calls: [(String, String)] = [
            ("PATCH \(chat)", #"{"slow_s":7}"#),
            ("PUT \(chat)/members/\(user)", #"{"role":"admin"}"#),
            ("DELETE \(chat)/members/\(user)?ban=true", ""), ("DELETE \(chat)/bans/\(user)", ""),
        ]
        for (call, body) in calls {
            for _ in 1...2 { try scene.cluster.perform(call, body, by: owner) }
        }
        let entries = try scene.newAuditEntries().sorted { $0.number < $1.number }
        #expect(entries.map(\.result) == calls.flatMap { _ in ["done", "unchanged"] })
    }

    @Test("a repeated invite, and a key's repeated block, are not audited as done")
    func unchangedInviteAndBlock() throws {
        var scene = try RoleScene()
        var owner: Person = try scene.person(.owner)
        owner.idempotencyKey = "again"
        let bot: Person = try scene.person(.bot)
        let block: String = try "/v1/blocks/" + scene.person(.outsider).user.digits
        let calls: [(String, String, Person)] = [
            ("POST /v1/chats/\(scene.group.digits)/invites", "{}", owner),
            ("PUT \(block)", "", bot), ("DELETE \(block)", "", bot),
        ]
        for (call, body, person) in calls {
            let first: UInt64 = try scene.newAuditEntries().map(\.number).max() ?? 0
            for _ in 1...2 { try scene.cluster.perform(call, body, by: person) }
            let entries = try scene.newAuditEntries().filter { $0.number > first }
            let results: [String] = entries.sorted { $0.number < $1.number }.map(\.result)
            #expect(results == ["done", "unchanged"], "\(call)")
        }
    }

    @Test("an admin who removes all of their own messages is no moderator")
    func ownMessages() throws {
        var scene = try RoleScene()
        let owner = try scene.person(.owner)
        let answer = try scene.cluster.perform(
            "DELETE /v1/chats/\(scene.group.digits)/messages?from=\(owner.user.digits)", by: owner)
        #expect((answer["removed"]?.integer ?? 0) > 0)
        #expect(try scene.newAuditEntries().isEmpty)
    }

    @Test("the audit log names a bot's key also in a session of long polling")
    func polledKey() throws {
        var scene = try RoleScene()
        let bot = try scene.person(.bot)
        let hello = try scene.cluster.perform("POST /v1/poll", #"{"op":"hello"}"#, by: bot)
        let session = try #require(hello["session"]?.string)
        let seq = try #require(scene.messages[scene.group]).digits
        let draft = try #require(scene.cluster.draft(9, "").text).dropLast()
        let frame =
            #"\#(draft),"op":"delete","id":2,"chat":"\#(scene.group.digits)","seq":\#(seq)}"#
        try scene.cluster.perform("POST /v1/poll/\(session)", #"{"frames":[\#(frame)]}"#, by: bot)
        #expect(try scene.newAuditEntries().map(\.key) == ["bot"])
    }

    @Test(
        "an import writes as users and as its own bot, but not as the bot of another key",
        arguments: [false, true])
    func importedAuthors(isDryRun: Bool) throws {
        var scene = try RoleScene()
        let key = try scene.cluster.createKey("mover", may: [.import])
        let chat = "/v1/chats/\(scene.group.digits)"
        let time = scene.cluster.moment(0).wall.milliseconds
        let authors = [key, scene.other, try scene.person(.bot), scene.other]
        let entries = authors.enumerated().map { number, author in
            #"{"source":"\#(number)","time":\#(time),"from":"\#(author.user.digits)","kind":"message","text":"old \#(number)"}"#
        }
        let body =
            #"{"dry_run":\#(isDryRun),"former_members":["\#(key.user.digits)"],"entries":[\#(entries.joined(separator: ","))]}"#
        let answer = try scene.cluster.perform("POST \(chat)/import", body, by: key)
        let fields = answer["entries"]?.array?.map {
            $0["error"]?["field"]?.string ?? ($0["seq"] == nil ? "?" : "")
        }
        #expect(fields == ["", "", "from"] + (isDryRun ? [""] : []))
        let texts = try scene.cluster.texts(of: scene.group, by: scene.other, at: 0)
        #expect(texts.filter { $0.hasPrefix("old") } == (isDryRun ? [] : ["old 0", "old 1"]))
    }

    @Test("a repeated creation confirms the group's settings only to a member")
    func repeatedCreation() throws {
        var cluster = try Cluster(1, shards: 1)
        var (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
        anna.idempotencyKey = "choir"
        func create(about: String) throws -> JSONValue {
            let body = #"{"kind":"group","members":["\#(ben.user.digits)"],"about":"\#(about)"}"#
            return try cluster.perform("POST /v1/chats", body, by: anna)
        }
        let chat = try #require(try create(about: "Welcome")["chat"]?.string)
        #expect(try create(about: "Welcome")["ignored"] == nil)
        try cluster.perform("DELETE /v1/chats/\(chat)/members/\(anna.user.digits)", by: anna)
        try cluster.perform("PATCH /v1/chats/\(chat)", #"{"about":"4711"}"#, by: ben)
        for guess in ["4711", "4712"] { #expect(try create(about: guess)["ignored"] == ["about"]) }
    }
}
