import Base

/// The HTTP request of an act. It is written from the protocol's documentation, without the types
/// of `ChatWire`.
struct SceneCall: Sendable {
    static let exportPath = "/admin/v1/exports/entries"

    let method: String
    let target: String
    let body: Bytes
    var isOfOperator: Bool { target.hasPrefix("/admin/") }

    init(_ method: String, _ target: String, _ body: JSONValue? = nil) {
        self.init(method, target, bytes: body?.encoded() ?? Bytes())
    }

    init(_ method: String, _ target: String, bytes: Bytes) {
        (self.method, self.target, body) = (method, target, bytes)
    }

    /// One page of what the user has written.
    static func export(of user: String, from cursor: JSONValue?) -> SceneCall {
        var body: JSONObject = ["user": .text(user)]
        if let cursor { body.set("from", to: cursor) }
        return SceneCall("POST", exportPath, .object(body))
    }

    /// - Parameter key: the same for all attempts, so that a group or an invite is created once.
    func encoded(token: String?, key: String) -> Bytes {
        let head =
            "\(method) \(target) HTTP/1.1\r\nHost: scene\r\nConnection: close\r\n"
            + (token.map { "Authorization: Bearer \($0)\r\n" } ?? "")
            + "Idempotency-Key: \(key)\r\nContent-Type: application/json\r\n"
            + "Content-Length: \(body.count)\r\n\r\n"
        return Bytes(Array(head.utf8) + body.array)
    }
}

/// Makes the request or frame of a deed from the ids that the scene has learnt so far.
struct CallWriter {
    /// The act needs an id that the scene never got, because an earlier act was refused.
    struct MissingID: Error {}

    private static let picture: Bytes = "a picture"

    let record: SceneRecord
    let deed: Deed
    let messageID: ClientMessageID

    /// Nil for an act that needs no request.
    func call() throws(MissingID) -> SceneCall? {
        switch deed.act {
        case .register: SceneCall("POST", "/v1/users", credentials)
        case .logIn: SceneCall("POST", "/v1/sessions", credentials)
        case .turnOnPush: try setPush(["provider": "apns", "token": .text(name)])
        case .setPush(let token): try setPush(token.map(target))
        case .logOut: SceneCall("DELETE", "/v1/sessions/current")
        case .refresh: try refresh(from: [.logIn, .refresh])
        case .reuseRefresh: try refresh(from: [.logIn])
        case .deleteAccount: SceneCall("DELETE", "/v1/users/me", ["password": Self.password])
        case .disable: SceneCall("POST", "/admin/v1/users/\(name)/change", ["action": "disable"])
        case .befriend(let user): SceneCall("POST", "/v1/friends", ["user": .text(try id(user))])
        case .unfriend(let user): SceneCall("DELETE", "/v1/friends/\(try id(user))")
        case .block(let user): SceneCall("PUT", "/v1/blocks/\(try id(user))")
        case .unblock(let user): SceneCall("DELETE", "/v1/blocks/\(try id(user))")
        case .chooseReach(let reach): change(["reach": .text(reach.rawValue)])
        case .choosePresence(let audience): change(["presence": .text(audience.rawValue)])
        case .leaveDirectory: change(["directory": false])
        case .setStatus: change(["status": ["text": marker]])
        case .setAvatar(let file): change(["avatar": .text(try id(file: file))])
        case .setGroupAvatar(let file):
            SceneCall("PATCH", try path(.group), ["avatar": .text(try id(file: file))])
        case .open(let user):
            SceneCall("POST", "/v1/chats", ["kind": "direct", "user": .text(try id(user))])
        case .createGroup(let members, let past): try creation(members, past)
        case .accept(let talk): SceneCall("POST", "\(try path(talk))/accept")
        case .decline(let talk): SceneCall("POST", "\(try path(talk))/decline")
        case .declineAll(let user): SceneCall("DELETE", "/v1/requests/\(try id(user))")
        case .add(let user): SceneCall("PUT", try path(member: user), .object(JSONObject()))
        case .promote(let user): SceneCall("PUT", try path(member: user), ["role": "admin"])
        case .demote(let user): SceneCall("PUT", try path(member: user), ["role": "member"])
        case .remove(let user): SceneCall("DELETE", try path(member: user))
        case .ban(let user): SceneCall("DELETE", "\(try path(member: user))?ban=true")
        case .leave: SceneCall("DELETE", try path(member: deed.user))
        case .invite: SceneCall("POST", "\(try path(.group))/invites", .object(JSONObject()))
        case .join(let admin): SceneCall("POST", try path(inviteOf: admin))
        case .post: try entry(["text": marker])
        case .edit(let message, _, _):
            try entry(["op": "edit", "seq": seq(of: message), "text": marker])
        case .delete(let message): try entry(["op": "delete", "seq": seq(of: message)])
        case .react(let message):
            try entry(["op": "react", "seq": seq(of: message), "emoji": "+", "on": true])
        case .report(let message): try report(message)
        case .markDelivered(let talk):
            SceneCall("PUT", "\(try path(talk))/marks", ["delivered": .integer(deed.through)])
        case .markRead(let talk):
            SceneCall("PUT", "\(try path(talk))/marks", ["read": .integer(deed.through)])
        case .clear(let talk):
            SceneCall(
                "PUT", "\(try path(talk))/settings", ["hidden_through": .integer(deed.through)])
        case .mute(let talk):
            SceneCall("PUT", "\(try path(talk))/settings", ["muted_until": tomorrow])
        case .beginUpload:
            SceneCall(
                "POST", "/v1/attachments",
                ["name": "p", "type": "image/png", "size": .integer(Int64(Self.picture.count))])
        case .finishUpload(let file):
            SceneCall("PUT", "/v1/attachments/\(try id(file: file))?offset=0", bytes: Self.picture)
        case .download(let file): SceneCall("GET", "/v1/attachments/\(try id(file: file))")
        case .look(let look): try call(look)
        case .connect, .suspend, .watch, .comeToFront, .type, .signal, .pause: nil
        }
    }

    /// Nil for an act that is no frame.
    func frame() throws(MissingID) -> JSONValue? {
        if case .type(let talk) = deed.act {
            return ["op": "typing", "chat": .text(try id(talk)), "on": true]
        }
        if case .signal(let talk) = deed.act {
            return ["op": "signal", "chat": .text(try id(talk)), "name": "ring", "data": marker]
        }
        if deed.act == .comeToFront { return ["op": "ping", "front": true] }
        guard deed.act == .watch else { return nil }
        let users = Role.allCases.filter { $0 != deed.user }.compactMap { record.users[$0] }
        return ["op": "watch", "id": 2, "users": .array(users.map(JSONValue.text))]
    }

    // MARK: Bodies

    /// The directory searches by prefix. The `x` keeps a search for scene 1 from finding the users
    /// of scene 17.
    private var namePrefix: String { "scene\(record.number)x-" }
    private var name: String { "\(namePrefix)\(deed.user)" }
    private static let password: JSONValue = "what a scene needs"

    private var credentials: JSONValue { ["name": .text(name), "password": Self.password] }
    private var marker: JSONValue { .text(Marker(scene: record.number, deed: deed.index).text) }

    private func change(_ body: JSONValue) -> SceneCall { SceneCall("PATCH", "/v1/users/me", body) }

    private var tomorrow: JSONValue {
        .integer(VirtualClock.wall(at: deed.began).milliseconds + 86_400_000)
    }

    private func target(_ token: PushToken) -> JSONValue {
        [
            "provider": .text(token.receiver.provider),
            "token": .text(token.text(inScene: record.number)),
        ]
    }

    private func setPush(_ target: JSONValue?) throws(MissingID) -> SceneCall {
        let logIn = record.logIn(of: deed.user, on: deed.device)
        let device = try known(logIn?.answer?.body["device"]?.string)
        return SceneCall(target == nil ? "DELETE" : "PUT", "/v1/devices/\(device)/push", target)
    }

    /// Uses the refresh token that the device has got for the last of these acts.
    private func refresh(from acts: [Act]) throws(MissingID) -> SceneCall {
        let source = record.deeds.last {
            $0.user == deed.user && $0.device == deed.device && acts.contains($0.act)
        }
        let token = try known(source?.answer?.body["refresh"])
        return SceneCall("POST", "/v1/sessions/refresh", ["refresh": token])
    }

    private func call(_ look: Act.Look) throws(MissingID) -> SceneCall {
        look == .export
            ? .export(of: try id(deed.user), from: nil) : SceneCall("GET", try path(look))
    }

    private func creation(_ members: [Role], _ past: Act.Past) throws(MissingID) -> SceneCall {
        let body: JSONValue = [
            "kind": "group", "title": "a group", "members": try list(members),
            "history": .text(past.rawValue),
        ]
        return SceneCall("POST", "/v1/chats", body)
    }

    private func entry(_ fields: JSONObject) throws(MissingID) -> SceneCall {
        var body = fields
        body.set("client_id", to: .text(messageID.description))
        if let mentions = deed.act.mentions { body.set("mentions", to: try list(mentions)) }
        if let files = deed.act.files {
            body.set("attachments", to: .array(try files.map(id(file:)).map(JSONValue.text)))
        }
        let chat = try path(known(record.talk(writtenBy: deed.act)))
        return SceneCall("POST", "\(chat)/messages", .object(body))
    }

    private func report(_ message: Int) throws(MissingID) -> SceneCall {
        let chat = try id(known(record.talk(writtenBy: known(record.post(of: message)).act)))
        let body: JSONValue = ["chat": .text(chat), "seq": try seq(of: message), "reason": "spam"]
        return SceneCall("POST", "/v1/reports", body)
    }

    private func list(_ users: [Role]) throws(MissingID) -> JSONValue {
        var ids: [JSONValue] = []
        for user in users { ids.append(.text(try id(user))) }
        return .array(ids)
    }

    // MARK: Paths and ids

    private func path(_ look: Act.Look) throws(MissingID) -> String {
        switch look {
        case .page(let talk): "\(try path(talk))/messages?limit=200"
        case .row(let talk): try path(talk)
        case .receipts(let talk): "\(try path(talk))/receipts"
        case .list: "/v1/chats"
        case .search: "/v1/search?q=\(Marker.word)"
        case .members: "\(try path(.group))/members"
        case .friends: "/v1/friends"
        case .directory: "/v1/users?q=\(namePrefix)"
        case .profile(let user): "/v1/users/\(try id(user))"
        case .invite(let admin): try path(inviteOf: admin)
        case .reports: "/admin/v1/reports?limit=1000"
        case .export: SceneCall.exportPath
        }
    }

    private func path(_ talk: Talk) throws(MissingID) -> String { "/v1/chats/\(try id(talk))" }

    private func path(member: Role) throws(MissingID) -> String {
        "\(try path(.group))/members/\(try id(member))"
    }

    private func path(inviteOf admin: Role) throws(MissingID) -> String {
        "/v1/invites/\(try answer("invite", to: .invite, of: admin))"
    }

    private func id(_ user: Role) throws(MissingID) -> String { try known(record.users[user]) }
    private func id(_ talk: Talk) throws(MissingID) -> String { try known(record.chats[talk]) }
    private func id(file: Int) throws(MissingID) -> String { try known(record.files[file]) }

    private func seq(of message: Int) throws(MissingID) -> JSONValue {
        .integer(try known(record.post(of: message)?.seq))
    }

    /// A field of the answer to the last such act that succeeded.
    private func answer(
        _ field: StaticString, to act: Act, of user: Role
    ) throws(MissingID) -> String {
        let found = record.deeds.last { $0.user == user && $0.act == act && $0.done != nil }
        return try known(found?.answer?.body[field]?.string)
    }

    private func known<Value>(_ value: Value?) throws(MissingID) -> Value {
        guard let value else { throw MissingID() }
        return value
    }
}
