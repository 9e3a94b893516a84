import Base

/// Reads Slack's export: lists of users and chats, and for each chat a folder with a file for each
/// day. An Enterprise export has this structure once more for each team.
///
/// A message's `ts` is both its time and its id. A *notice* is a message that Slack wrote itself,
/// such as for a join. `raw` is a message as the export has it. The accessor `words` gives a JSON
/// field as text, or nil if it is missing or empty.
///
/// A substitute for a thread's deleted first message would need an author, and a repeated import
/// would add it at the end of the chat. So the first reply takes its place.
struct SlackReader {
    /// The files that list the chats: public channels, private channels, direct chats among several
    /// people, and direct chats.
    static let listings = ["channels.json", "groups.json", "mpims.json", "dms.json"]
    /// The prefixes of notices' subtypes. `notices` has the other subtypes.
    private static let noticePrefixes = ["channel_", "group_", "app_conversation_", "joiner_"]
    private static let notices: Set<String> = [
        "bot_add", "bot_remove", "bot_enable", "bot_disable", "pinned_item", "unpinned_item",
        "reminder_add", "huddle_thread", "sh_room_created", "message_changed", "message_deleted",
        "message_replied", "tombstone", "mpdm_move",
    ]

    private let history: OldHistory
    private var markup = SlackMarkup()
    /// The daily files of messages, by the folder of their chat.
    private var days: [String: [String]] = [:]
    /// The paths of attached files, by Slack's file id. Tools such as slackdump add those files.
    private var uploads: [String: String] = [:]

    // The next four fields describe the chat that is being read.

    /// The user who pinned each message, if known, by `ts`. A pin is removed when the reader
    /// reaches its message, so those that remain have no message in the export.
    private var pins: [String: String?] = [:]
    /// The users whose last notice says that they have left.
    private var gone: Set<String> = []
    /// The `ts` of each thread's deleted first message, until a reply takes its place.
    private var tombstones: Set<String> = []
    /// The reply that replaces each deleted first message, by that message's `ts`.
    private var firstReplies: [String: String] = [:]

    static func read(into history: OldHistory) throws(ExportFailure) {
        var reader = SlackReader(history: history)
        let lists = reader.sortFiles()
        let people = lists.filter { ["users.json", "org_users.json"].contains($0.lastPathPart) }
        guard !people.isEmpty else {
            throw ExportFailure("\(history.files.name) lacks users.json, which names the people")
        }
        for path in people { try reader.readPeople(path) }
        let chats = lists.filter { listings.contains($0.lastPathPart) }
        for path in chats { try reader.readNames(path) }
        for path in chats { try reader.readChats(path) }
        try reader.countUnlisted()
    }

    /// Fills `days` and `uploads`, and returns all other files. An attached file lies at
    /// `__uploads/ID/NAME` or at `attachments/ID-NAME`, where the id begins with "F".
    private mutating func sortFiles() -> [String] {
        var others: [String] = []
        for path in history.files.paths {
            let (name, parts) = (path.lastPathPart, path.split(separator: "/").dropLast())
            if parts.dropLast().last == "__uploads", let id = parts.last {
                uploads[String(id)] = path
            } else if parts.last == "attachments", name.hasPrefix("F") {
                uploads[name.cut(at: "-")?.before ?? name] = path
            } else if name.fileEnding == "json", name.first?.isNumber == true {
                days[path.folderPart, default: []].append(path)
            } else {
                others.append(path)
            }
        }
        return others
    }

    private func forEach(
        in path: String, _ visit: (JSONValue, Origin) throws(ExportFailure) -> Void
    ) throws(ExportFailure) {
        var list = JSONStream(try history.files.text(of: path))
        history.usedPaths.insert(path)
        // Some tools write null for an empty list.
        if try list.peek() == "n", try list.value().isNull { return }
        try list.enter("[")
        while let element = try list.nextElement() { try visit(element, list.origin) }
        try list.expectEnd()
    }

    private mutating func readPeople(_ path: String) throws(ExportFailure) {
        try forEach(in: path) { user, origin throws(ExportFailure) in
            let id = try user.required("id", at: origin)
            var person = Person(external: "slack:\(id)", name: user.words("name"), origin: origin)
            let profile = user["profile"] ?? .null
            person.displayName = user.words("real_name") ?? profile.words("real_name")
            person.email = profile.words("email")
            person.isBot = user.flag("is_bot") || id == "USLACKBOT"
            person.isDeactivated = user.flag("deleted")
            markup.names[id] = person.displayName ?? person.name
            history.add(person)
        }
    }

    private mutating func readNames(_ path: String) throws(ExportFailure) {
        try forEach(in: path) { chat, origin throws(ExportFailure) in
            markup.names[try chat.required("id", at: origin)] = chat.words("name")
        }
    }

    private mutating func readChats(_ path: String) throws(ExportFailure) {
        try forEach(in: path) { listed, origin throws(ExportFailure) in
            var chat = try Self.chat(listed, in: path.lastPathPart, at: origin)
            (pins, gone, tombstones, firstReplies) = ([:], [], [], [:])
            for pin in listed.list("pins") {
                pins.updateValue(pin.words("user"), forKey: pin.words("id") ?? "")
            }
            for case let name? in [listed.words("name"), listed.words("id")] {
                for day in days.removeValue(forKey: "\(path.folderPart)\(name)/") ?? [] {
                    try forEach(in: day) { message, origin throws(ExportFailure) in
                        try add(message, at: origin, to: &chat)
                        pins.removeValue(forKey: message.words("ts") ?? "")
                    }
                }
            }
            chat.former = gone.sorted()
            history.tally.skip(.pins, Tally.missingMessage, count: pins.count)
            _ = history.add(chat)
        }
    }

    private static func chat(
        _ listed: JSONValue, in listing: String, at origin: Origin
    ) throws(ExportFailure) -> OldChat {
        let id = try listed.required("id", at: origin)
        var chat = OldChat(external: "slack:\(id)", origin: origin)
        chat.isDirect = listing == "dms.json"
        chat.isArchived = listed.flag("is_archived")
        chat.time = listed.words("created").flatMap(milliseconds)
        // Slack makes up the name and the purpose of a chat among several people.
        if listing != "mpims.json" {
            chat.title = listed.words("name")
            let texts = [listed["purpose"], listed["topic"]].compactMap { $0?.words("value") }
            chat.about = SlackMarkup().plain(String(parts: OrderedIDs(texts).ids))
        }
        let members = listed.list("members").compactMap(\.words)
        // Slack empties a public channel when it is archived.
        let isPublic = listing == "channels.json" && !listed.flag("is_private")
        chat.countsAuthorsAsMembers = listed["members"]?.array == nil || members.isEmpty && isPublic
        let creator = [listed.words("creator")].compactMap { $0 }
        let owner = creator.filter { chat.countsAuthorsAsMembers || members.contains($0) }
        chat.members = (owner + members).map { "slack:\($0)" }
        return chat
    }

    private mutating func add(
        _ raw: JSONValue, at origin: Origin, to chat: inout OldChat
    ) throws(ExportFailure) {
        if let kind = raw.words("subtype"),
            Self.notices.contains(kind) || Self.noticePrefixes.contains(where: kind.hasPrefix)
        {
            if let user = raw.words("user").map({ "slack:\($0)" }) {
                if kind.hasSuffix("_leave") { gone.insert(user) }
                if kind.hasSuffix("_join") { gone.remove(user) }
            }
            if kind == "tombstone", let source = raw.words("ts") { tombstones.insert(source) }
            skipParts(of: raw)
            return history.tally.skipNotice()
        }
        guard let source = raw.words("ts"), let time = Self.milliseconds(source) else {
            throw origin.failure("ts: must be a time such as \"1710000000.000100\"")
        }
        guard let author = author(of: raw, at: origin) else {
            skipParts(of: raw)
            return history.tally.skip(.messages, "the export names no author")
        }
        var message = OldEntry(
            source: source, time: time, from: author, text: markup.text(of: raw), origin: origin)
        if let parent = raw.words("thread_ts"), parent != source {
            let first = firstReplies[parent] ?? parent
            (message.reference, message.thread) = (first, first)
        }
        for file in Self.files(of: raw) {
            let name = file.words("name") ?? file.words("title") ?? "file"
            if file.flag("is_external"), let address = file.words("url_private") {
                message.text = String(parts: [message.text, String(link: address, label: name)])
            } else {
                history.attach(name, at: [uploads[file.words("id") ?? ""] ?? ""], to: &message)
            }
        }
        // In old messages of people, "username" has markup that stands for the author.
        let isOfApp = raw.words("bot_id") != nil || raw["subtype"] == "bot_message"
        let isAdded = try history.add(
            message: message, to: &chat, postedAs: isOfApp ? raw.words("username") : nil,
            unknownKind: raw.list("blocks").first { $0["type"] != "rich_text" }?.words("type")
                ?? (raw["subtype"] == "bot_message" ? nil : raw.words("subtype")))
        guard isAdded else { return skipParts(of: raw) }
        if let parent = message.thread, tombstones.remove(parent) != nil {
            firstReplies[parent] = source
            chat.deletedStarts[source] = parent
        }
        try addAmendments(of: raw, to: message, in: &chat)
    }

    /// A message's own files. The `file` of a comment is only the file that it comments on.
    private static func files(of raw: JSONValue) -> [JSONValue] {
        let single = raw["comment"] == nil ? raw["file"] : nil
        return raw["files"]?.array ?? single.map { [$0] } ?? []
    }

    /// Counts the reactions, the pin and the files of a message that is left out.
    private func skipParts(of raw: JSONValue) {
        history.tally.skip(reactions: raw.list("reactions"))
        if isPinned(raw) { history.tally.skip(.pins, Tally.withoutMessage) }
        for file in Self.files(of: raw) {
            history.skipFile(at: [uploads[file.words("id") ?? ""] ?? ""], Tally.withoutMessage)
        }
    }

    private func isPinned(_ raw: JSONValue) -> Bool {
        pins.keys.contains(raw.words("ts") ?? "") || !raw.list("pinned_to").isEmpty
            || raw["pinned_info"]?.words("pinned_by") != nil
    }

    /// Returns the author's id, and adds the author if the list of users lacks it. That list has
    /// neither bots nor people of other companies.
    private func author(of raw: JSONValue, at origin: Origin) -> String? {
        let user = raw.words("user") ?? raw["comment"]?.words("user")
        guard let id = user ?? raw.words("bot_id") ?? raw.words("username") else { return nil }
        var person = Person(external: "slack:" + id, origin: origin)
        guard markup.names[id] == nil else { return person.external }
        let profile = raw["user_profile"] ?? raw["bot_profile"] ?? .null
        person.name = profile.words("name")
        person.displayName = profile.words("real_name") ?? raw.words("username")
        person.isBot = user == nil || id == "USLACKBOT"
        if id == "USLACKBOT" { person.displayName = "Slackbot" }
        history.add(person)
        return person.external
    }

    private func addAmendments(
        of raw: JSONValue, to message: OldEntry, in chat: inout OldChat
    ) throws(ExportFailure) {
        for reaction in raw.list("reactions") {
            let name = try reaction.required("name", at: message.origin)
            let users = reaction.list("users").compactMap(\.words)
            history.tally.skipReactions(of: reaction["count"]?.integer, named: users.count)
            for user in users {
                let entry = message.amendment(
                    .react, id: user + "/" + ":\(name):".prefix(bytes: 64), from: "slack:\(user)",
                    emoji: history.emoji(named: name))
                try history.add(entry, to: &chat)
            }
        }
        guard isPinned(raw) else { return }
        let pinner = pins[message.source, default: nil] ?? raw["pinned_info"]?.words("pinned_by")
        let user = pinner.map { "slack:\($0)" } ?? message.from
        try history.add(message.amendment(.pin, id: "pin", from: user), to: &chat)
    }

    /// Handles folders of messages that no list of chats names. They are refused, because nobody
    /// knows who may read them. The exception is a folder whose name begins with "FC". It has the
    /// comments on a canvas (a document in Slack), which are only counted as left out.
    private func countUnlisted() throws(ExportFailure) {
        for (folder, paths) in days.sorted(by: { $0.key < $1.key }) {
            guard String(folder.dropLast()).lastPathPart.hasPrefix("FC") else {
                throw ExportFailure(
                    "\(history.files.name)/\(folder) has messages, but channels.json and the other"
                        + " lists have no chat of this name. \(history.files.namesAdvice)."
                        + " To leave the chat out, remove the folder")
            }
            for path in paths {
                try forEach(in: path) { comment, _ in
                    skipParts(of: comment)
                    history.tally.skip(.messages, "they are comments on canvases, not in a chat")
                }
            }
        }
    }

    private static func milliseconds(_ text: String) -> Int64? {
        let (whole, fraction) = text.cut(at: ".") ?? (text, "")
        guard let seconds = UInt32(whole), let rest = UInt16((fraction + "000").prefix(3)) else {
            return nil
        }
        return Int64(seconds) * 1_000 + Int64(rest)
    }
}
