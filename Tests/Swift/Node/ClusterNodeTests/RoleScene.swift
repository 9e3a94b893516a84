import AdminWire
import Base
import ChatTypes
import ChatWire
import ClientOperations
import Foundation
import Gateway
import HTTPWire
import Settings
import Testing

/// A group with all roles. Rita is not in it, has asked most for a friendship, has blocked one,
/// and has a request from one. `other` is a member, and has blocked another member.
struct RoleScene {
    enum Role: String, CaseIterable {
        case nobody, outsider
        case requester = "sender of a request"
        case declined
        case decliner = "has declined"
        case blocked
        case blockedMember = "blocked, in a shared group"
        case removed, banned, silenced, newcomer, member, admin, owner, disabled, bot

        /// Those who may read the group.
        static let members: Set<Role> = [
            .blockedMember, .silenced, .newcomer, .member, .admin, .owner, .bot,
        ]
        /// Those whose token is valid.
        static let active = allCases.filter { $0 != .nobody && $0 != .disabled }

        var accountName: String { "\(self)".lowercased() }
    }

    /// A word that only some roles may see, wherever it appears.
    enum MarkedText: CaseIterable {
        case earlyMessage, earlyFile, laterEdit, lateMessage, about
        case deleted, replaced, expired
        case directMessage, declinedMessage, ownData, address, status

        var word: String { "marked\(self)".lowercased() }
        /// The scene's search finds it.
        var text: String { "hello " + word }

        var readers: Set<Role> {
            switch self {
            case .earlyMessage, .earlyFile, .laterEdit: Role.members.subtracting([.newcomer])
            case .lateMessage, .about: Role.members
            case .deleted, .replaced, .expired, .ownData, .address: []
            case .directMessage: [.blocked]
            case .declinedMessage: [.declined, .decliner]
            case .status: Set(Role.active).subtracting([.blocked])
            }
        }

        static func all(in bytes: Bytes) -> Set<MarkedText> {
            let text = String(decoding: bytes.array, as: UTF8.self)
            return text.contains("marked") ? Set(allCases.filter { text.contains($0.word) }) : []
        }
    }

    /// Calls whose rights or audit entries depend on more than the endpoint.
    static let ban = "DELETE /v1/chats/{id}/members/{id}?ban=true"
    static let leaving = "DELETE /v1/chats/{id}/members/{me}"
    static let silence = "PUT /v1/chats/{id}/members/{id} {silenced_until}"
    static let promotion = "PUT /v1/chats/{id}/members/{id} {role}"
    static let deletion = "POST /v1/chats/{id}/messages {delete}"
    static let reactionRemoval = "POST /v1/chats/{id}/messages {react, user}"
    static let expiry = "PATCH /v1/chats/{id} {expire_s}"
    static let dataChanges = ["PATCH /v1/chats/{id} {data}", "PATCH /v1/users/me {data}"]
    static let variants = [ban, silence, promotion, deletion, reactionRemoval] + dataChanges
    private static let silenceBody: Bytes = #"{"silenced_until":4000000000000}"#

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
    /// The direct chat that its recipient has declined.
    let declined: ChatID
    /// For each chat, a message with a reaction of its author.
    var messages: [ChatID: SequenceNumber] = [:]
    private var postsCount: UInt64 = 100
    private var lastAuditEntry: UInt64 = 0

    init() throws {
        let address = try #require(HookAddress("http://app"))
        cluster = try Cluster(1, shards: 1) { settings in
            settings.gateway.hasDirectory = true
            settings.hooks = [HookSettings(name: "app", address: address, events: ["notify"])]
        }
        rita = try cluster.register("rita")
        other = try cluster.register("other")
        var registered: [Role: Person] = [:]
        for role in Role.allCases where role != .nobody && role != .bot {
            registered[role] = try cluster.register(role.accountName)
        }
        registered[.bot] = try cluster.createKey(Role.bot.accountName, may: [])
        persons = registered
        let person = { (role: Role) throws -> Person in try #require(registered[role]) }
        let owner = try person(.owner)
        let roles: [Role] = [
            .blockedMember, .removed, .banned, .silenced, .member, .admin, .disabled, .bot,
        ]
        var wanted = GroupRequest(members: try (roles.map(person) + [other]).map(\.user))
        wanted.history = .joined
        group = try cluster.get(
            .createChat, ConversationRequest.group(wanted).encoded(), by: owner, at: 0,
            as: ConversationAnswer.self
        ).chat
        direct = try cluster.createDirect(rita, try person(.blocked), at: 0)
        request = try cluster.createDirect(try person(.requester), rita, at: 0)
        declined = try cluster.createDirect(try person(.declined), try person(.decliner), at: 0)
        let invites = APIRoute("POST", Bytes("/v1/chats/\(group.digits)/invites"))
        invite = try cluster.get(invites, "{}", by: owner, at: 0, as: InviteAnswer.self).code
        let file = MarkedText.earlyFile.word
        attachment = try cluster.upload(Bytes(file), name: file, by: owner)
        try cluster.send([attachment], number: 1, to: group, by: owner)
        try writeAndReact(.earlyMessage, in: group, by: other)
        try writeAndReact(.directMessage, in: direct, by: rita)
        try writeAndReact(.declinedMessage, in: declined, by: try person(.declined))
        try assignRoles()
        try writeLateTexts()
        lastAuditEntry = try #require(try newAuditEntries().first).number
    }

    func person(_ role: Role) throws -> Person { try #require(persons[role]) }

    private mutating func assignRoles() throws {
        let (owner, members) = (try person(.owner), "/v1/chats/\(group.digits)/members/")
        try change("DELETE", members + person(.banned).user.digits + "?ban=true", "", owner)
        try change("PUT", members + person(.silenced).user.digits, Self.silenceBody, owner)
        for role in [Role.admin, .bot] {
            try change("PUT", members + person(role).user.digits, #"{"role":"admin"}"#, owner)
        }
        try change("DELETE", members + person(.removed).user.digits, "", owner)
        try change("PUT", members + person(.newcomer).user.digits, "{}", owner)
        for role in Role.allCases where ![.nobody, .blocked, .requester].contains(role) {
            let request = FriendRequest(user: try person(role).user)
            try change("POST", "/v1/friends", request.encoded(), rita)
        }
        try change("POST", "/v1/chats/\(declined.digits)/decline", "", person(.decliner))
        try change("PUT", "/v1/blocks/" + person(.blocked).user.digits, "", rita)
        try change("PUT", "/v1/blocks/" + person(.blockedMember).user.digits, "", other)
        for role in Role.allCases where role != .nobody {
            try change("PUT", "/v1/users/me/data/k", #"{"value":1}"#, person(role))
        }
        let disabling = AdminRoutes.changeUser(
            .id(try person(.disabled).user), AccountChange(.disable))
        #expect(try cluster.ask(disabling, at: 0).status == 200)
    }

    /// These follow the removals and the newcomer's arrival.
    private mutating func writeLateTexts() throws {
        let owner = try person(.owner)
        try cluster.expire(group, afterSeconds: 2, by: owner)
        try write(MarkedText.expired.text, to: group, by: owner)
        try cluster.expire(group, afterSeconds: 0, by: owner)
        let deleted = try write(MarkedText.deleted.text, to: group, by: owner)
        try write("", #""op":"delete","seq":\#(deleted.digits)"#, to: group, by: owner)
        let replaced = try write(MarkedText.replaced.text, to: group, by: owner)
        try write(
            MarkedText.lateMessage.text, #""op":"edit","seq":\#(replaced.digits)"#, to: group,
            by: owner)
        try cluster.perform(
            "PATCH /v1/chats/\(group.digits)", #"{"about":"\#(MarkedText.about.word)"}"#, by: owner)
        try cluster.perform(
            "PUT /v1/users/me/data/k", #"{"value":"\#(MarkedText.ownData.word)"}"#, by: rita)
        let profile =
            #"{"status":{"text":"\#(MarkedText.status.word)"},"email":"\#(MarkedText.address.word)@example.org"}"#
        try cluster.perform("PATCH /v1/users/me", profile, by: rita)
        cluster.pass(.seconds(3))
    }

    /// Posts a text, with these further members of the body.
    @discardableResult
    mutating func write(_ text: String, _ members: String = "", to chat: ChatID, by person: Person)
        throws -> SequenceNumber
    {
        postsCount += 1
        let draft = try #require(cluster.draft(postsCount, text).text)
        let body = members.isEmpty ? draft : "\(draft.dropLast()),\(members)}"
        return try cluster.get(
            .postMessage(chat), Bytes(body), by: person, at: 0, as: SendReceipt.self
        ).seq
    }

    private mutating func writeAndReact(_ mark: MarkedText, in chat: ChatID, by person: Person)
        throws
    {
        messages[chat] = try write(mark.text, to: chat, by: person)
        let reaction = try amendment(#""op":"react","emoji":"👍","on":true"#, in: chat)
        try change("POST", "/v1/chats/\(chat.digits)/messages", reaction, person)
    }

    /// The body of an edit, deletion, reaction or pin. It refers to the chat's message, or else to
    /// its first entry.
    private func amendment(_ members: String, in chat: ChatID) throws -> Bytes {
        let draft = try #require(cluster.draft(3, "").text)
        return Bytes(
            #"\#(draft.dropLast()),\#(members),"seq":\#(messages[chat]?.rawValue ?? 1)}"#)
    }

    /// The chat for which a role makes its calls.
    func chat(of role: Role) -> ChatID {
        [.blocked: direct, .requester: request, .declined: declined, .decliner: declined][role]
            ?? group
    }

    /// The user for whom a role makes its calls.
    private func partner(of role: Role) -> String {
        let partners: [Role: Person?] = [
            .blockedMember: other, .declined: persons[.decliner], .decliner: persons[.declined],
        ]
        return ((partners[role] ?? nil) ?? rita).user.digits
    }

    private func author(for role: Role) -> String {
        chat(of: role) == group ? other.user.digits : partner(of: role)
    }

    mutating func change(
        _ method: String, _ path: String, _ body: Bytes, _ person: Person
    ) throws {
        let response = try cluster.call(
            APIRoute(method, Bytes(path)), body, by: person, at: 0)
        #expect((200..<300).contains(response.status), "\(method) \(path): \(response.body)")
    }

    // MARK: Calls

    /// Makes a call. The scene stays as it is.
    ///
    /// - Parameter chat: nil for one that the role knows.
    func call(
        _ endpoint: String, by role: Role, in chat: ChatID? = nil
    ) throws -> HTTPResponse {
        try attempt(endpoint, by: role, in: chat).response
    }

    /// The same, but also returns the scene after the call.
    func attempt(
        _ endpoint: String, by role: Role, in chat: ChatID? = nil
    ) throws -> (response: HTTPResponse, after: RoleScene) {
        var after = self
        let (route, body) = try prepare(endpoint, by: role, in: chat, on: &after.cluster)
        let response = try after.cluster.call(route, body, by: persons[role], at: 0)
        return (response, after)
    }

    /// The same in a `call` frame. Nil if the socket closes in place of an answer.
    func attempt(
        _ endpoint: String, by role: Role, over phone: Phone
    ) throws -> (response: HTTPResponse?, after: RoleScene) {
        var (after, phone) = (self, phone)
        let (route, body) = try prepare(endpoint, by: role, in: nil, on: &after.cluster)
        let id = FrameID.number(99)
        let frame = CallFrame(
            id: id, method: Bytes("\(route.method)"), target: route.target,
            body: body.isEmpty ? nil : try JSONValue.parse(body))
        phone.say(.call(frame), in: &after.cluster)
        let connection = phone.socket.connection
        while phone.closeCode == nil, after.cluster.run(until: { $0.sent[connection] != nil }) {
            try phone.read(&after.cluster)
            for frame in phone.frames {
                if case .ok(id, .called(let status, let body)) = frame {
                    return (HTTPResponse(status: Int(status), body: body ?? Bytes()), after)
                }
                if case .error(id?, let report) = frame {
                    return (
                        HTTPResponse(status: report.code.status, body: report.encodedDocument()),
                        after
                    )
                }
            }
        }
        return (nil, after)
    }

    /// What keys and moderators have added to the audit log since the scene was set up.
    mutating func newAuditEntries() throws -> [AuditStatus] {
        cluster.pass(.milliseconds(10))
        let log = try AuditList.decode(cluster.ask(AdminRoutes.audit(AuditQuery()), at: 0).body)
        return log.entries.filter { $0.number > lastAuditEntry && $0.actor != .operator }
    }

    /// The chat with its newest entry. For the group, also invites and bans, which add no entries.
    mutating func state(of chat: ChatID) throws -> [Bytes] {
        let reader = chat == group ? persons[.owner] : chat == declined ? persons[.declined] : rita
        return try (chat == group ? ["", "/invites", "/bans"] : [""]).map { part in
            let route = APIRoute("GET", Bytes("/v1/chats/\(chat.digits)\(part)"))
            let response = try cluster.call(route, by: reader, at: 0)
            #expect(response.status == 200)
            return response.body
        }
    }

    private func prepare(
        _ endpoint: String, by role: Role, in chat: ChatID?, on copy: inout Cluster
    ) throws -> (APIRoute, Bytes) {
        let parts = endpoint.split(separator: " ")
        var path = String(parts[1])
        let known = chat ?? self.chat(of: role)
        let first =
            if path.contains("/chats/") {
                known.digits
            } else if path.contains("/poll/") {
                try polledSession(of: role, in: &copy)
            } else if path.contains("/devices/") {
                // Each log-in made one, in this order, and then the key.
                String(2 + (Role.allCases.firstIndex(of: role) ?? 0))
            } else {
                partner(of: role)
            }
        if endpoint == Self.leaving {
            path = path.replacing("{me}", with: persons[role]?.user.digits ?? "1")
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
        return (route, try body(for: endpoint, by: role, in: &copy))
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
        case Self.dataChanges[0], Self.dataChanges[1]: #"{"data":{"paid":true}}"#
        case Self.expiry: #"{"expire_s":3600}"#
        case Self.silence: Self.silenceBody
        case Self.promotion: #"{"role":"admin"}"#
        case Self.deletion: try amendment(#""op":"delete""#, in: chat(of: role))
        case Self.reactionRemoval:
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
