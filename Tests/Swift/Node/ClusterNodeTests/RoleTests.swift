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
/// the protocol reference.
@Suite("Operations and roles")
struct RoleTests {
    private enum Role: String, CaseIterable {
        case nobody, outsider
        case requester = "sender of a request"
        case blocked
        case blockedMember = "blocked, in a shared group"
        case removed, banned, silenced, member, admin, owner, disabled

        var accountName: String { "\(self)".lowercased() }
    }

    /// Calls whose rights depend on more than the endpoint.
    private static let ban = "DELETE /v1/chats/{id}/members/{id}?ban=true"
    private static let silence = "PUT /v1/chats/{id}/members/{id} {silenced_until}"
    private static let promotion = "PUT /v1/chats/{id}/members/{id} {role}"
    private static let deletion = "POST /v1/chats/{id}/messages {delete}"
    private static let reactionRemoval = "POST /v1/chats/{id}/messages {react, user}"
    private static let dataChanges = ["PATCH /v1/chats/{id} {data}", "PATCH /v1/users/me {data}"]
    private static let variants =
        [ban, silence, promotion, deletion, reactionRemoval] + dataChanges
    private static let silenceBody: Bytes = #"{"silenced_until":4000000000000}"#

    /// A group with all roles. Rita is not in it, has asked most for a friendship, has blocked one,
    /// and has a request from one. `other` is a member, and has blocked another member.
    private struct Scene {
        var cluster: Cluster
        var persons: [Role: Person] = [:]
        let rita: Person
        let other: Person
        let group: ChatID
        let invite: String
        /// The owner has sent it to the group.
        let attachment: String
        /// Between Rita and the one whom she has blocked.
        let direct: ChatID
        /// The direct chat that Rita has not answered.
        let request: ChatID
        /// For each chat, a message with a reaction. Both are of `other` or of Rita.
        var messages: [ChatID: SequenceNumber] = [:]

        init() throws {
            cluster = try Cluster(1, shards: 1) { $0.gateway.hasDirectory = true }
            rita = try cluster.register("rita")
            other = try cluster.register("other")
            var registered: [Role: Person] = [:]
            for role in Role.allCases where role != .nobody {
                registered[role] = try cluster.register(role.accountName)
            }
            persons = registered
            let person = { (role: Role) throws -> Person in try #require(registered[role]) }
            let owner = try person(.owner)
            let roles: [Role] = [
                .blockedMember, .removed, .banned, .silenced, .member, .admin, .disabled,
            ]
            group = try cluster.createGroup(owner, try roles.map(person) + [other], at: 0)
            direct = try cluster.createDirect(rita, try person(.blocked), at: 0)
            request = try cluster.createDirect(try person(.requester), rita, at: 0)
            let invites = APIRoute("POST", Bytes("/v1/chats/\(group.digits)/invites"))
            invite = try cluster.get(invites, "{}", by: owner, at: 0, as: InviteAnswer.self).code
            attachment = try cluster.upload("map", by: owner)
            try cluster.send([attachment], number: 1, to: group, by: owner)
            try writeAndReact(in: group, by: other)
            try writeAndReact(in: direct, by: rita)
            let members = "/v1/chats/\(group.digits)/members/"
            try change("DELETE", members + person(.banned).user.digits + "?ban=true", "", owner)
            try change("PUT", members + person(.silenced).user.digits, silenceBody, owner)
            try change("PUT", members + person(.admin).user.digits, #"{"role":"admin"}"#, owner)
            try change("DELETE", members + person(.removed).user.digits, "", owner)
            for role in Role.allCases where ![.nobody, .blocked, .requester].contains(role) {
                let request = FriendRequest(user: try person(role).user)
                try change("POST", "/v1/friends", request.encoded(), rita)
            }
            try change("PUT", "/v1/blocks/" + person(.blocked).user.digits, "", rita)
            try change("PUT", "/v1/blocks/" + person(.blockedMember).user.digits, "", other)
            for person in registered.values {
                try change("PUT", "/v1/users/me/data/k", #"{"value":1}"#, person)
            }
            let disabling = AdminRoutes.changeUser(
                .id(try person(.disabled).user), AccountChange(.disable))
            #expect(try cluster.ask(disabling, at: 0).status == 200)
        }

        private mutating func writeAndReact(in chat: ChatID, by person: Person) throws {
            messages[chat] = try cluster.post(2, "hello", to: chat, by: person, at: 0).seq
            let reaction = try amendment(#""op":"react","emoji":"👍","on":true"#, in: chat)
            try change("POST", "/v1/chats/\(chat.digits)/messages", reaction, person)
        }

        /// The body of an amendment of the chat's message, or of its first entry.
        private func amendment(_ members: String, in chat: ChatID) throws -> Bytes {
            let draft = try #require(cluster.draft(3, "").text)
            return Bytes(
                #"\#(draft.dropLast()),\#(members),"seq":\#(messages[chat]?.rawValue ?? 1)}"#)
        }

        /// The chat for which a role makes its calls.
        private func chat(of role: Role) -> ChatID {
            [.blocked: direct, .requester: request][role] ?? group
        }

        /// The user for whom a role makes its calls.
        private func partner(of role: Role) -> String {
            (role == .blockedMember ? other : rita).user.digits
        }

        private func author(for role: Role) -> String {
            (chat(of: role) == group ? other : rita).user.digits
        }

        private mutating func change(
            _ method: String, _ path: String, _ body: Bytes, _ person: Person
        ) throws {
            let response = try cluster.call(
                APIRoute(method, Bytes(path)), body, by: person, at: 0)
            #expect((200..<300).contains(response.status), "\(method) \(path): \(response.body)")
        }

        /// Makes a call. The scene stays as it is.
        ///
        /// - Parameter chat: nil for one that the role knows.
        func call(
            _ endpoint: String, by role: Role, in chat: ChatID? = nil
        ) throws -> HTTPResponse {
            var copy = cluster
            let parts = endpoint.split(separator: " ")
            var path = String(parts[1])
            let known = chat ?? self.chat(of: role)
            let first =
                if path.contains("/chats/") {
                    known.digits
                } else if path.contains("/poll/") {
                    try polledSession(of: role, in: &copy)
                } else if path.contains("/devices/") {
                    // Each log-in made one, in this order.
                    String(2 + (Role.allCases.firstIndex(of: role) ?? 0))
                } else {
                    partner(of: role)
                }
            let isAddition = endpoint.hasPrefix("PUT") && parts.count == 2
            let member = path.contains("/bans/") ? try #require(persons[.banned]) : other
            var second = isAddition ? rita.user.digits : member.user.digits
            if path.contains("/threads/") { second = "\(messages[known]?.rawValue ?? 1)" }
            for id in [first, second] {
                guard let place = path.firstRange(of: "{id}") else { break }
                path.replaceSubrange(place, with: id)
            }
            path = path.replacing("attachments/{key}", with: "attachments/\(attachment)?offset=0")
            path = path.replacing("{key}", with: path.contains("/invites/") ? invite : "k")
            if path.hasSuffix("?name=") || path.hasSuffix("?q=") { path += "rita" }
            if path.hasSuffix("?ids=") { path += partner(of: role) }
            if path.hasSuffix("/search") { path += "?q=hello&chat=" + known.digits }
            if endpoint == "DELETE /v1/chats/{id}/messages" { path += "?from=" + author(for: role) }
            if endpoint.hasPrefix("GET /v1/poll") { path += "?wait_ms=0" }
            let route = APIRoute(String(parts[0]), Bytes(path))
            let body = try body(for: endpoint, by: role, in: &copy)
            return try copy.call(route, body, by: persons[role], at: 0)
        }

        private func body(
            for endpoint: String, by role: Role, in cluster: inout Cluster
        ) throws -> Bytes {
            switch endpoint {
            case "POST /v1/users": #"{"name":"new","password":"correct horse battery"}"#
            case "POST /v1/sessions": #"{"name":"rita","password":"correct horse battery"}"#
            case "POST /v1/sessions/refresh":
                RefreshRequest(refresh: try refreshToken(of: role, in: &cluster)).encoded()
            case "POST /v1/passwords": #"{"name":"rita"}"#
            case "PUT /v1/passwords": #"{"name":"rita","code":"a guess","password":"taken over"}"#
            case "PUT /v1/users/me/email": #"{"code":"a guess"}"#
            case "PUT /v1/users/me/password":
                #"{"old":"correct horse battery","new":"battery staple correct"}"#
            case "PUT /v1/devices/{id}/push": #"{"provider":"apns","token":"7"}"#
            case "PUT /v1/users/me/data/{key}": #"{"value":1}"#
            case "POST /v1/attachments": #"{"name":"a","size":1}"#
            case "POST /v1/poll": #"{"op":"hello"}"#
            case "POST /v1/reports": Bytes(#"{"user":"\#(partner(of: role))","reason":"spam"}"#)
            case "POST /v1/poll/{id}": #"{"frames":[]}"#
            case "POST /v1/keys": Bytes(#"{"users":["\#(partner(of: role))"]}"#)
            case "POST /v1/friends": Bytes(#"{"user":"\#(partner(of: role))"}"#)
            case "POST /v1/chats": Bytes(#"{"kind":"group","members":["\#(partner(of: role))"]}"#)
            case "POST /v1/chats/{id}/import": #"{"entries":[]}"#
            case "PATCH /v1/chats/{id}": #"{"title":"Rooks"}"#
            case dataChanges[0], dataChanges[1]: #"{"data":{"paid":true}}"#
            case silence: silenceBody
            case promotion: #"{"role":"admin"}"#
            case deletion: try amendment(#""op":"delete""#, in: chat(of: role))
            case reactionRemoval:
                try amendment(
                    #""op":"react","emoji":"👍","on":false,"user":"\#(author(for: role))""#,
                    in: chat(of: role))
            case "PUT /v1/chats/{id}/marks": #"{"read":1}"#
            case "POST /v1/chats/{id}/signals": #"{"name":"ring"}"#
            case "PUT /v1/chats/{id}/threads/{id}": #"{"following":true}"#
            case "POST /v1/chats/{id}/messages": cluster.draft(7, "hello")
            case let other where !other.hasPrefix("GET"): "{}"
            default: Bytes()
            }
        }

        private func polledSession(of role: Role, in cluster: inout Cluster) throws -> String {
            let response = try cluster.call(
                APIRoute("POST", "/v1/poll"), #"{"op":"hello"}"#, by: persons[role], at: 0)
            return try JSONValue.parse(response.body)["session"]?.string ?? "1"
        }

        /// A new one, or an invalid one for those who cannot log in.
        private func refreshToken(of role: Role, in cluster: inout Cluster) throws -> Bytes {
            let logIn = SessionRequest(name: role.accountName, password: "correct horse battery")
            let response = try cluster.call(.openSession, logIn.encoded(), at: 0)
            guard response.status == 201 else { return "x" }
            return try SessionAnswer(decoding: response.body).refresh ?? "x"
        }
    }

    @Test("each call has the result that the reference names for each role", .needsOptimizer)
    func table() throws {
        let scene = try Scene()
        var found: [String] = []
        for endpoint in (OperationTable.endpoints + Self.variants).sorted() {
            let cells = try Role.allCases.map { role in
                let status = try scene.call(endpoint, by: role).status
                return (200..<300).contains(status) ? "yes" : String(status)
            }
            found.append("| `\(endpoint)` | \(cells.joined(separator: " | ")) |")
        }
        try RolesPage.expect(found, beginningWith: "| `")
        let heading = "| Call | \(Role.allCases.map(\.rawValue).joined(separator: " | ")) |"
        try RolesPage.expect([heading], beginningWith: "| Call | nobody")
    }

    @Test("a server key makes each call for the owner with one right, and not with all others")
    func serverKeys() throws {
        var scene = try Scene()
        let users = scene.persons.mapValues(\.user)
        let all = KeyRight.allCases
        let keys = try all.map { right in
            (
                with: try scene.cluster.createKey("shop", may: [right]),
                without: try scene.cluster.createKey("shop", may: all.filter { $0 != right })
            )
        }
        func call(_ endpoint: String, by key: Person) throws -> HTTPResponse {
            // The group is no request to its owner.
            let role: Role = endpoint == "POST /v1/chats/{id}/decline" ? .member : .owner
            scene.persons[role] = key.acting(for: try #require(users[role]))
            return try scene.call(endpoint, by: role)
        }
        // The owner has neither an identity nor an address, so these get 403 with the right too.
        let lacksState = ["DELETE /v1/users/me/password", "POST /v1/users/me/email"]
        var rows: [String] = []
        for endpoint in (OperationTable.endpoints + Self.dataChanges).sorted() {
            var cells = ["none", "403", "403"]
            for (right, key) in zip(all, keys) {
                let response = try call(endpoint, by: key.with)
                let (with, lacksRight) = (
                    response.status, response.body.text?.contains("the right")
                )
                guard with != 403 || lacksState.contains(endpoint) && lacksRight == false else {
                    continue
                }
                let without = try call(endpoint, by: key.without).status
                cells = ["`\(right.jsonName)`", with < 300 ? "yes" : "\(with)", "\(without)"]
            }
            rows.append("| on behalf: `\(endpoint)` | \(cells.joined(separator: " | ")) |")
        }
        try RolesPage.expect(rows, beginningWith: "| on behalf: `")
    }

    @Test("a server key as itself has the results that the reference names for a group of others")
    func keysAsThemselves() throws {
        var scene = try Scene()
        let rights: [[KeyRight]] = [
            [.chats, .read], [.chats, .write], [.chats, .members],
            KeyRight.allCases.filter { $0 != .chats },
        ]
        let keys = try rights.map { try scene.cluster.createKey("shop", may: $0) }
        let others = [
            "GET /v1/search", "DELETE /v1/invites/{key}", "GET /v1/attachments/{key}",
            "DELETE /v1/attachments/{key}",
        ]
        let calls = (OperationTable.endpoints + Self.variants).filter { $0.contains("/chats/{id}") }
        var rows: [String] = []
        for endpoint in (calls + others).sorted() {
            let cells = try keys.map { key in
                scene.persons[.outsider] = key
                let status = try scene.call(endpoint, by: .outsider).status
                return (200..<300).contains(status) ? "yes" : String(status)
            }
            rows.append("| as itself: `\(endpoint)` | \(cells.joined(separator: " | ")) |")
        }
        try RolesPage.expect(rows, beginningWith: "| as itself: `")
    }

    @Test("a chat of others cannot be told from one that does not exist")
    func hiddenChats() throws {
        let scene = try Scene()
        for endpoint in OperationTable.endpoints
        where endpoint.contains("/chats/{id}") || endpoint.hasSuffix("/search") {
            let hidden = try scene.call(endpoint, by: .outsider)
            let missing = try scene.call(endpoint, by: .outsider, in: ChatID(9_999))
            #expect(hidden == missing, "\(endpoint)")
            #expect(hidden.status == (endpoint.hasSuffix("/import") ? 403 : 404))
        }
    }
}
