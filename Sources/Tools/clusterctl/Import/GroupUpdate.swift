import Base
import ChatExports
import HTTPWire

/// The last step of importing a group chat: gives it the title, the settings, the members and the
/// roles that the other messenger's export shows. What people have changed in Rookery stays, and
/// the report counts it in a remark (`tally.note`).
///
/// `chat` is the chat in the export, whose first member is its owner. `stored` is the chat in
/// Rookery.
///
/// Each change that an import makes gets the time of the entry before it. By that time, the next
/// import tells such changes from those that people have made.
struct GroupUpdate {
    private(set) var stored: StoredChat
    private let source: ChatUpload
    /// The changes in the stored chat that the import must not undo: those that people have made in
    /// Rookery, and for an outdated export also those of earlier imports.
    private let kept: StoredChat.Changes
    /// Whether the export is older than one that was imported before.
    private let isOutdated: Bool

    init(_ source: ChatUpload, after entries: EntryUpload) {
        (self.source, stored, isOutdated) = (source, entries.chat, entries.isOutdated)
        kept = isOutdated ? stored.allChanges : stored.ownChanges
    }

    private var chat: OldChat { source.chat }
    private var upload: HistoryUpload { source.upload }
    /// Whether the export lists all members. If not, somebody whom it does not name may still be a
    /// member or an admin. An export in JSON lines (`lines`) need not be complete.
    private var listsEverybody: Bool {
        !chat.countsAuthorsAsMembers && upload.history.service != .lines && !isOutdated
    }

    mutating func run() throws(ControlFailure) {
        try addMembers()
        try changeSettings()
        try removeMembers()
        try changeRoles()
    }

    private mutating func addMembers() throws(ControlFailure) {
        for user in source.users(chat.members) where stored.roles[user] == nil {
            if kept.members.contains(user) {
                upload.tally.note(
                    "people are members in the export, but have left in Rookery and stay out")
            } else if let owner = stored.owner, try upload.blockedUsers(of: [user]).contains(owner)
            {
                upload.tally.note(
                    "people have blocked a chat's owner, and are not added:"
                        + " \(source.name(ofUser: user)) to \(upload.history.name(of: chat))")
            } else {
                try give("member", to: user)
            }
        }
    }

    private mutating func changeSettings() throws(ControlFailure) {
        var body = JSONObject()
        for (key, text) in [("title", chat.title?.asShownName), ("about", chat.about)] {
            let present = stored.settings.object?[key]?.string ?? ""
            guard let text = text ?? (listsEverybody ? "" : nil), text != present else { continue }
            if kept.settings.contains(Bytes(key)) || isOutdated && !present.isEmpty {
                upload.tally.note("titles and purposes differ in the export, and stay as they are")
            } else {
                body.set(key, to: .text(text))
            }
        }
        // An archived chat becomes a chat in which only admins can post, and which each member has
        // archived.
        if chat.isArchived != (stored.settings["post"] == "admins"),
            chat.isArchived || listsEverybody, !kept.settings.contains("post")
        {
            let personal: JSONValue = ["archived": .bool(chat.isArchived)]
            for member in stored.roles.keys {
                _ = try call(.put, "/settings", personal, as: member)
            }
            body.set("post", to: chat.isArchived ? "admins" : "all")
        }
        if body.count > 0 { _ = try change(.patch, "", .object(body), as: stored.owner) }
    }

    private mutating func removeMembers() throws(ControlFailure) {
        let (members, history) = (source.users(chat.members), upload.history)
        let others = Set(stored.roles.keys).subtracting(members)
        guard !others.isEmpty else { return }
        let former = Set(chat.former)
        var staying = others.subtracting(kept.members)
        // Deactivated people stay members, because a team may deactivate all its old accounts once
        // it has moved to Rookery.
        for person in history.people where person.isActive {
            guard let user = source.user(person.external), others.contains(user),
                former.contains(person.external) || listsEverybody && staying.contains(user)
            else { continue }
            guard staying.remove(user) != nil else {
                upload.tally.note(
                    "people have left a chat in the export, but were added in Rookery and stay")
                continue
            }
            if user == stored.owner, let heir = members.first(where: { stored.roles[$0] != nil }) {
                try give("owner", to: heir)
            }
            if try change(.delete, "/members/\(user)", nil, as: user) { stored.roles[user] = nil }
        }
        upload.tally.note(
            "members from an earlier import are not members in this export, and stay",
            count: staying.count)
    }

    private mutating func changeRoles() throws(ControlFailure) {
        let (members, admins) = (source.users(chat.members), Set(source.users(chat.admins)))
        for user in members where !kept.roles.contains(user) {
            if stored.roles[user] == "member", admins.contains(user) {
                try give("admin", to: user)
            } else if stored.roles[user] == "admin", listsEverybody, !admins.contains(user),
                user != members.first
            {
                try give("member", to: user)
            }
        }
        // Keep the owner. An export's owner may be merely the first person who wrote in it. An
        // export that begins later then suggests somebody else, who must not take the chat over.
        if !chat.isDirect, stored.owner != members.first {
            upload.tally.note("chats keep their owner, although the export suggests another")
        }
    }

    private mutating func give(_ role: String, to user: String) throws(ControlFailure) {
        let owner = stored.owner
        guard try change(.put, "/members/\(user)", ["role": .text(role)], as: owner) else {
            return upload.tally.note(
                "roles were not given: \(source.name(ofUser: user)) as \(role) of"
                    + " \(upload.history.name(of: chat))")
        }
        if role == "owner", let owner { stored.roles[owner] = "admin" }
        stored.roles[user] = role
    }

    /// Makes a call that adds an entry to the chat. With `time=0`, the entry gets the time of the
    /// entry before it, and not the present time. No entry can be older than the one before it, so
    /// the present time would keep the messages of a later import from having their original times.
    private func change(
        _ method: HTTPMethod, _ path: String, _ body: JSONValue?, as user: String?
    ) throws(ControlFailure) -> Bool {
        try call(method, path + "?time=0", body, as: user)
    }

    /// Returns whether the cluster has agreed.
    private func call(
        _ method: HTTPMethod, _ path: String, _ body: JSONValue?, as user: String?
    ) throws(ControlFailure) -> Bool {
        let answer = try upload.target?.attempt(
            method, stored.path + path, body?.encoded() ?? Bytes(), as: user)
        guard let refusal = answer?.refusal else { return true }
        upload.tally.note("changes of \(chat.title ?? chat.external) were refused: \(refusal)")
        return false
    }
}
