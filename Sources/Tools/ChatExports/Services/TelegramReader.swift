import Base

/// Reads `result.json` of Telegram Desktop: one chat, or all chats of an account.
///
/// A *notice* is a message that Telegram wrote itself, such as for a join. `raw` is a message as
/// the export has it. The accessor `words` gives a JSON field as text, or nil if it is missing or
/// empty.
struct TelegramReader {
    /// A chat while it is read. Its id and its kind may follow its messages.
    private struct Draft {
        var chat: OldChat
        var id: String?
        var kind: String?
        var hasMessages = false
        var writers: Set<String> = []
        var departures = TelegramDepartures()
        /// The ids of the messages that were added.
        var messages: Set<Int64> = []
        /// The ids of the pinned messages.
        var pins: Set<Int64> = []
        /// The topic of each message that is in one. A topic becomes a thread, and has the id of
        /// the notice that created it.
        var topics: [Int64: Int64] = [:]
        /// The UTC time of the last local time that was converted. When summer time ends, a local
        /// hour occurs twice, and this tells which of the two is meant.
        var previousSeconds = 0
    }

    private let history: OldHistory
    private let folder: String
    private var json: JSONStream
    private var zone: LocalZone?
    /// The account that has made the export, if it says so.
    private var exporter: String?

    static func read(_ path: String, into history: OldHistory) throws(ExportFailure) {
        var reader = TelegramReader(
            history: history, folder: path.folderPart,
            json: JSONStream(try history.files.text(of: path)))
        if let name = history.options.zone { reader.zone = try LocalZone(name) }
        try reader.readChat(in: nil)
        try reader.json.expectEnd()
    }

    /// - Parameter list: the name of the list that has the chat; nil for the outermost object,
    ///   which may have lists of chats.
    private mutating func readChat(in list: String?) throws(ExportFailure) {
        try json.enter("{")
        var draft = Draft(chat: OldChat(external: "", origin: json.origin))
        while let key = try json.nextKey() {
            switch key {
            case "id": draft.id = try json.value().words
            case "type": draft.kind = try json.value().words
            case "name": draft.chat.title = try json.value().words
            case "messages":
                draft.hasMessages = true
                try json.enter("[")
                while let raw = try json.nextElement() { try add(raw, to: &draft) }
            case "personal_information":
                let own = try json.value()
                exporter = person(own.words("user_id").map { "user\($0)" }, TelegramText.name(own))
            case "chats" where list == nil, "left_chats" where list == nil: try readList(key)
            default: try json.skip()
            }
        }
        if let exporter, list == "left_chats" { draft.chat.former.append(exporter) }
        if draft.hasMessages { try finish(draft) }
    }

    private mutating func readList(_ name: String) throws(ExportFailure) {
        try json.enter("{")
        while let key = try json.nextKey() {
            guard key == "list" else {
                try json.skip()
                continue
            }
            try json.enter("[")
            while try json.hasElement() { try readChat(in: name) }
        }
    }

    private func finish(_ draft: Draft) throws(ExportFailure) {
        var chat = draft.chat
        guard let id = draft.id else { throw chat.origin.failure("id: is missing in this chat") }
        chat.external = "telegram:\(id)"
        chat.isDirect = draft.kind == "personal_chat"
        // A personal chat has the id of the other user, so its id differs in the exports of its two
        // users. The ids of both users are used instead.
        if chat.isDirect {
            let other = draft.writers.contains("telegram:\(id)") ? id : "user\(id)"
            let both = draft.writers.union([person(other, chat.title), exporter].compactMap { $0 })
            chat.members = both.sorted()
            chat.external = chat.members.joined(separator: "+").fittingID
        }
        // A chat with a bot has the bot's id, which is the same for everybody who talks to that
        // bot. So the user's id is added.
        if ["bot_chat", "replies", "verification_codes"].contains(draft.kind) {
            let own = exporter.map { [$0] } ?? draft.writers.sorted()
            let ids = [chat.external] + own.filter { $0 != "telegram:user\(id)" }
            chat.external = ids.joined(separator: "+").fittingID
        }
        if let exporter { chat.members.append(exporter) }
        chat.countsAuthorsAsMembers = true
        chat.former += formerMembers(of: chat, draft.departures)
        _ = history.add(chat)
    }

    private func formerMembers(of chat: OldChat, _ departures: TelegramDepartures) -> [String] {
        let people = Dictionary(grouping: OrderedIDs(chat.members + chat.authors.ids).ids) {
            history.person($0)?.displayName ?? ""
        }
        var former: [String] = []
        for (name, ids) in people.sorted(by: { $0.key < $1.key }) {
            let gone = departures.gone(of: ids, named: name)
            former += gone.ids
            guard !gone.isCertain else { continue }
            history.warn(
                """
                \(ids.count) people in \(chat.title ?? chat.external) are called \(name), and the \
                export does not say which of them have left. These count as former members, so \
                add those who belong there: \(gone.ids.joined(separator: ", "))
                """, at: chat.origin)
        }
        return former
    }

    /// Adds a person, and returns the id by which chats and entries refer to that person. A channel
    /// that posts becomes a bot. Telegram gives no name for a deleted account.
    private func person(_ id: String?, _ name: String?) -> String? {
        guard let id else { return nil }
        var person = Person(external: "telegram:" + id, origin: json.origin)
        person.displayName = name ?? "Deleted account"
        (person.isBot, person.isDeactivated) = (id.hasPrefix("channel"), name == nil)
        history.add(person)
        return person.external
    }

    private mutating func add(_ raw: JSONValue, to draft: inout Draft) throws(ExportFailure) {
        guard raw.words("type") != "service" else {
            skipParts(of: raw)
            return try follow(notice: raw, in: &draft)
        }
        guard raw.words("type") != "unsupported" else {
            skipParts(of: raw)
            return history.tally.skip(.messages, "Telegram Desktop could not export them")
        }
        let name = raw.words("from")
        var message = OldEntry(
            source: try raw.required("id", at: json.origin), time: try time(of: raw, in: &draft),
            from: person(try raw.required("from_id", at: json.origin), name) ?? "",
            text: TelegramText.text(of: raw), origin: json.origin)
        if raw["reply_to_peer_id"] == nil { message.reference = raw.words("reply_to_message_id") }
        attachFile(of: raw, to: &message)
        draft.writers.insert(message.from)
        draft.departures.see(message.from)
        placeInTopic(&message, in: &draft)
        // A channel's posts can be signed by the admin who wrote them.
        let isAdded = try history.add(
            message: message, to: &draft.chat,
            postedAs: raw.words("author") ?? (message.from == exporter ? nil : name),
            unknownKind: TelegramText.unknownKind(of: raw))
        guard isAdded else { return skipParts(of: raw) }
        if let id = Int64(message.source) { draft.messages.insert(id) }
        try addReactions(of: raw, to: message, in: &draft.chat)
    }

    private func attachFile(of raw: JSONValue, to message: inout OldEntry) {
        guard let path = raw.words("photo") ?? raw.words("file") ?? raw.words("contact_vcard")
        else { return }
        // A sentence in brackets stands for a file that was not downloaded.
        let kind = raw["photo"] == nil ? "file" : "photo"
        let name = raw.words("file_name") ?? (path.hasPrefix("(") ? kind : path.lastPathPart)
        history.attach(name, at: [folder + path], to: &message)
        if let preview = raw.words("thumbnail").map({ folder + $0 }),
            history.files.bytesCount(of: preview) != nil, !history.usedPaths.contains(preview)
        {
            history.skipFile(at: [preview], "they are previews of other files")
        }
    }

    /// Puts a message of a topic into that topic's thread. Such a message replies to the topic's
    /// first notice, or to another message in the topic.
    private func placeInTopic(_ message: inout OldEntry, in draft: inout Draft) {
        guard let target = message.reference.flatMap({ Int64($0) }),
            let topic = draft.topics[target]
        else { return }
        if let id = Int64(message.source) { draft.topics[id] = topic }
        message.thread = String(topic)
        guard !draft.messages.contains(target) else { return }
        // The message that it replies to was left out, so it replies to the topic's title instead.
        message.reference = message.thread
        history.tally.note(Tally.lostReplies)
    }

    private func addReactions(
        of raw: JSONValue, to message: OldEntry, in chat: inout OldChat
    ) throws(ExportFailure) {
        var customUsers: Set<String> = []
        for reaction in raw.list("reactions") {
            let (recent, emoji) = (reaction.list("recent"), reaction.words("emoji") ?? ":custom:")
            let users = recent.compactMap { person($0.words("from_id"), $0.words("from")) }
            history.tally.skipReactions(of: reaction["count"]?.integer, named: users.count)
            for user in users {
                guard emoji != ":custom:" || customUsers.insert(user).inserted else {
                    history.tally.skip(.reactions, "a person's custom emoji become one reaction")
                    continue
                }
                let id = "\(user)/\(emoji)"
                try history.add(
                    message.amendment(.react, id: id, from: user, emoji: emoji), to: &chat)
            }
        }
    }

    /// Counts the reactions and the file of a message that is left out.
    private func skipParts(of raw: JSONValue) {
        history.tally.skip(reactions: raw.list("reactions"))
        if let path = raw.words("photo") ?? raw.words("file") {
            history.skipFile(at: [folder + path], Tally.withoutMessage)
        }
    }

    private mutating func follow(notice: JSONValue, in draft: inout Draft) throws(ExportFailure) {
        let (id, name) = (notice.words("actor_id"), notice.words("actor"))
        let named = notice.list("members").compactMap(\.words)
        if let id { draft.departures.see("telegram:" + id) }
        // If a notice names only the person who acted, that person joined or left unaided.
        let ownID = named.count == 1 && named.first == name ? id : nil
        switch notice.words("action") {
        case "create_group":
            if let creator = person(id, name) { draft.chat.members.insert(creator, at: 0) }
        case "join_group_by_link", "join_group_by_request":
            if let user = person(id, name) { draft.chat.authors.insert(user) }
        case "invite_members" where ownID == nil:
            for name in named { draft.departures.add(name: name) }
        case "remove_members":
            if let ownID {
                draft.departures.leave("telegram:" + ownID)
            } else {
                for name in named { draft.departures.remove(name: name) }
            }
        case "pin_message": return try addPin(notice, to: &draft)
        case "topic_created":
            guard let topic = notice["id"]?.integer, let user = person(id, name) else { break }
            let title = OldEntry(
                source: String(topic), time: try time(of: notice, in: &draft), from: user,
                text: notice.words("title") ?? "Topic", origin: json.origin)
            draft.topics[topic] = topic
            draft.messages.insert(topic)
            history.tally.note("messages are the titles of topics, and begin their threads")
            return try history.add(title, to: &draft.chat)
        default: break
        }
        history.tally.skipNotice()
    }

    private mutating func addPin(_ notice: JSONValue, to draft: inout Draft) throws(ExportFailure) {
        guard let target = notice["message_id"]?.integer, draft.messages.contains(target) else {
            return history.tally.skip(.pins, Tally.missingMessage)
        }
        guard let user = person(notice.words("actor_id"), notice.words("actor")) else {
            return history.tally.skip(.pins, "the export does not say whose they are")
        }
        guard draft.pins.insert(target).inserted else {
            return history.tally.skip(.pins, "their messages were pinned before")
        }
        let pin = OldEntry(
            kind: .pin, source: "\(target)/pin", time: try time(of: notice, in: &draft),
            from: user, text: "", origin: json.origin, reference: "\(target)")
        try history.add(pin, to: &draft.chat)
    }

    private mutating func time(
        of raw: JSONValue, in draft: inout Draft
    ) throws(ExportFailure) -> Int64 {
        if let seconds = raw.words("date_unixtime").flatMap({ UInt32($0) }) {
            return Int64(seconds) * 1_000
        }
        guard let date = raw.words("date").flatMap(CalendarTime.init) else {
            throw json.origin.failure("date: must be a time such as 2024-03-09T16:00:00")
        }
        guard !date.hasZone else { return date.milliseconds }
        let local = Int(date.milliseconds / 1_000)
        guard let seconds = zone?.seconds(of: local, after: draft.previousSeconds) else {
            throw json.origin.failure(LocalZone.question)
        }
        draft.previousSeconds = seconds
        return Int64(seconds) * 1_000
    }
}
