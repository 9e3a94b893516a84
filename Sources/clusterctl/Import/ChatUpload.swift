import Base
import ChatExports
import HTTPWire

/// Creates or finds one chat, and brings its entries, members and settings. What people have
/// changed in Rookery stays.
struct ChatUpload {
    let chat: OldChat
    let upload: HistoryUpload

    func run() throws(ControlFailure) {
        guard let found = try open() else {
            let reason = "the members of \(chat.title ?? chat.external) are gone or disabled here"
            upload.tally.leaveOut(.chats, reason)
            for number in 0..<chat.entriesCount {
                upload.tally.leaveOut(try upload.entry(number, of: chat), reason)
            }
            return
        }
        var entries = EntryUpload(to: found, upload)
        try entries.run(chat)
        // These add entries with today's time, so they come after the old ones.
        guard !chat.isDirect else { return }
        try changeSettings(of: entries.chat)
        try changeMembers(of: entries.chat)
    }

    private func users(_ externals: [String]) -> [String] {
        externals.compactMap { upload.users[$0] }
    }

    /// Tries each member, since the first may have left or be disabled by now.
    private func open() throws(ControlFailure) -> StoredChat? {
        let members = users(chat.members)
        for member in members {
            var body: JSONObject = [
                "kind": chat.isDirect ? "direct" : "group", "external": .text(chat.external),
                "time": .integer(chat.time ?? 0), "title": .text(chat.title ?? ""),
                "user": .text(members.first { $0 != member } ?? member),
                "members": .array(members.map(JSONValue.text)),
            ]
            var answer = try create(body, as: member)
            if chat.isDirect, answer.body["field"] == "external" {
                // Two people have one direct chat, also if two exports give it different ids.
                body.set("external", to: .null)
                answer = try create(body, as: member)
            }
            if answer.status == 403 { continue }
            var stored = StoredChat(id: try answer.get()["chat"]?.string ?? "", reader: member)
            guard try stored.readMembers(upload) else { continue }
            if chat.isDirect, Set(stored.roles.keys) != Set(members) { return nil }
            if answer.status == 201 {
                upload.tally[.chats].stored += 1
            } else {
                upload.tally[.chats].present += 1
            }
            return stored
        }
        return nil
    }

    private func create(
        _ body: JSONObject, as user: String
    ) throws(ControlFailure) -> UserCalls.Answer {
        try upload.calls.attempt(.post, "/v1/chats", JSONValue.object(body).encoded(), as: user)
    }

    private func changeSettings(of stored: StoredChat) throws(ControlFailure) {
        var body = JSONObject()
        if let about = chat.about, !stored.settings.contains("about") {
            body.set("about", to: .text(about))
        }
        if chat.isArchived, !stored.settings.contains("post") {
            for member in stored.roles.keys {
                try change(.put, "\(stored.path)/settings", ["archived": true], as: member)
            }
            body.set("post", to: "admins")
        }
        if body.count > 0 { try change(.patch, stored.path, .object(body), as: stored.owner) }
    }

    private func changeMembers(of stored: StoredChat) throws(ControlFailure) {
        let (path, owner) = ("\(stored.path)/members/", stored.owner)
        var roles = stored.roles
        for user in users(chat.members) where roles[user] == nil && !stored.moved.contains(user) {
            try change(.put, path + user, ["role": "member"], as: owner)
            roles[user] = "member"
        }
        for user in users(chat.admins)
        where roles[user] == "member" && !stored.promoted.contains(user) {
            try change(.put, path + user, ["role": "admin"], as: owner)
        }
        // A team may deactivate its old accounts because it has moved. That ends no membership.
        let gone = users(chat.former.filter { upload.history.person($0)?.isActive == true })
        for user in gone where roles[user] != nil {
            if stored.moved.contains(user) {
                upload.tally.note("people have left a chat there, but were added here and stay")
            } else {
                try change(.delete, path + user, nil, as: user)
            }
        }
    }

    private func change(
        _ method: HTTPMethod, _ target: String, _ body: JSONValue?, as user: String
    ) throws(ControlFailure) {
        let answer = try upload.calls.attempt(method, target, body?.encoded() ?? Bytes(), as: user)
        guard let refusal = answer.refusal else { return }
        upload.tally.note("changes of \(chat.title ?? chat.external) were refused: \(refusal)")
    }
}
