import Base

/// Reads one channel or thread in the JSON of the tool DiscordChatExporter.
///
/// `raw` is a message as the export has it. The accessor `words` gives a JSON field as text, or nil
/// if it is missing or empty. `tally` counts what is left out, for the report.
struct DiscordReader {
    /// The kinds of messages that people or bots wrote, as opposed to Discord's own notices, such
    /// as for a join. The exporter writes a number for a kind that it has no name for. 0 is
    /// `Default`, 19 is `Reply`, and 20 and 23 are commands.
    private static let messageKinds: Set<String> = [
        "Default", "Reply", "ChatInputCommand", "ContextMenuCommand", "0", "19", "20", "23",
    ]
    /// The kinds of thread that everybody who can read the channel can read too. Only these become
    /// threads of the channel. The others stay chats of their own.
    private static let publicThreads = ["GuildPublicThread", "GuildNewsThread"]
    private static let knownKeys: Set<String> = [
        "id", "type", "timestamp", "timestampEdited", "callEndedTimestamp", "isPinned", "content",
        "author", "attachments", "embeds", "stickers", "reactions", "mentions", "reference",
        "interaction", "inlineEmojis", "forwardedMessage",
    ]

    private let history: OldHistory
    private let path: String
    private var json: JSONStream
    private var chat: OldChat
    /// The name of a thread's channel.
    private var channelName: String?

    static func read(_ paths: [String], into history: OldHistory) throws(ExportFailure) {
        var threads: [(chat: OldChat, channelName: String?)] = []
        for path in paths {
            let json = JSONStream(try history.files.text(of: path))
            let chat = OldChat(external: "", origin: json.origin, countsAuthorsAsMembers: true)
            var reader = DiscordReader(history: history, path: path, json: json, chat: chat)
            try reader.read()
            if reader.chat.parent == nil {
                _ = history.add(reader.chat)
            } else {
                threads.append((reader.chat, reader.channelName))
            }
        }
        for (thread, name) in threads { add(thread, inChannel: name, to: history) }
    }

    /// Adds a thread, and also its channel, for which the export may have no file, as with a forum.
    private static func add(_ thread: OldChat, inChannel name: String?, to history: OldHistory) {
        var thread = thread
        if let parent = thread.parent, let time = thread.places.map(\.time).min() {
            let channel = OldChat(
                external: parent.external, origin: thread.origin, title: name,
                countsAuthorsAsMembers: true, authors: thread.authors)
            let place = history.add(channel)
            history.chats[place].time = min(time, history.chats[place].time ?? time)
            // Threads do not nest. If the channel is a thread too, or is this very thread, the
            // thread becomes a chat of its own.
            if history.chats[place].parent != nil || parent.external == thread.external {
                thread.parent = nil
            }
        }
        _ = history.add(thread)
    }

    private mutating func read() throws(ExportFailure) {
        try json.enter("{")
        while let key = try json.nextKey() {
            switch key {
            case "channel": try describe(channel: try json.value())
            case "messages":
                try json.enter("[")
                while let raw = try json.nextElement() { try add(raw) }
            default: try json.skip()
            }
        }
        try json.expectEnd()
        guard !chat.external.isEmpty else { throw chat.origin.failure("channel: is missing") }
    }

    private mutating func describe(channel: JSONValue) throws(ExportFailure) {
        let (id, kind) = (try channel.required("id", at: json.origin), channel.words("type") ?? "")
        chat.external = "discord:" + id
        (chat.title, chat.about) = (channel.words("name"), channel.words("topic"))
        chat.isDirect = kind == "DirectTextChat"
        // A thread's id is that of its first message, and its `categoryId` is that of its channel.
        if Self.publicThreads.contains(kind), let parent = channel.words("categoryId") {
            chat.parent = OldChat.Parent(external: "discord:" + parent, thread: id)
            channelName = channel.words("category")
        }
    }

    private func person(_ user: JSONValue?) throws(ExportFailure) -> String {
        guard let user, let id = user.words("id") else {
            throw json.origin.failure("the id of a user is missing")
        }
        var person = Person(external: "discord:" + id, origin: json.origin)
        (person.name, person.displayName) = (user.words("name"), user.words("nickname"))
        (person.isBot, person.isDeactivated) = (user.flag("isBot"), person.name == "Deleted User")
        history.add(person)
        return person.external
    }

    private mutating func add(_ raw: JSONValue) throws(ExportFailure) {
        let kind = raw.words("type") ?? "Default"
        guard Self.messageKinds.contains(kind) else {
            if kind == "RecipientAdd" || kind == "RecipientRemove" {
                let user = try person(raw.list("mentions").first ?? raw["author"])
                chat.authors.insert(user)
                chat.former.removeAll { $0 == user }
                if kind == "RecipientRemove" { chat.former.append(user) }
            }
            history.tally.skip(.notices, "Discord gives them the type", naming: kind)
            return skipParts(of: raw)
        }
        guard let time = raw.words("timestamp").flatMap(CalendarTime.init), time.hasZone else {
            throw json.origin.failure("timestamp: must be a time such as 2024-03-09T16:00:00+01:00")
        }
        var message = OldEntry(
            source: try raw.required("id", at: json.origin), time: time.milliseconds,
            from: try person(raw["author"]), text: "", origin: json.origin)
        addContent(of: raw, to: &message)
        if let forwarded = raw["forwardedMessage"], !forwarded.isNull {
            message.text = String(parts: [message.text, "Forwarded:"])
            addContent(of: forwarded, to: &message)
        } else {
            message.reference = raw["reference"]?.words("messageId")
        }
        // Only a bot's messages get the name under which they were posted. A person who changes the
        // nickname is still the same person.
        let bot = raw["author"].flatMap { $0.flag("isBot") ? $0 : nil }
        let isAdded = try history.add(
            message: message, to: &chat, postedAs: bot?.words("nickname") ?? bot?.words("name"),
            unknownKind: raw.members(besides: Self.knownKeys).first?.key.text)
        guard isAdded else { return skipParts(of: raw) }
        for reaction in raw.list("reactions") { try add(reaction, to: message) }
        if raw.flag("isPinned") {
            try history.add(message.amendment(.pin, id: "pin", from: message.from), to: &chat)
        }
    }

    private func addContent(of raw: JSONValue, to message: inout OldEntry) {
        let stickers = raw.list("stickers").map { "[\($0.words("name") ?? "sticker")]" }
        let cards = raw.list("embeds").map(Self.card)
        let text = String(parts: [raw.words("content")] + cards + stickers)
        message.text = String(
            parts: [message.text, text.nonEmpty ?? raw.wording(besides: Self.knownKeys)])
        for (name, paths) in files(of: raw) { history.attach(name, at: paths, to: &message) }
    }

    private func files(of raw: JSONValue) -> [(name: String, paths: [String])] {
        raw.list("attachments").map { file in
            // With the exporter's option `--media`, the URL is a local path, which Windows writes
            // with backslashes.
            let address = String((file.words("url") ?? "").map { $0 == "\\" ? "/" : $0 })
            let paths = [address, Self.unescaped(address)].flatMap {
                [path.folderPart + $0, "\(path)_Files/\($0.lastPathPart)"]
            }
            return (file.words("fileName") ?? address.lastPathPart, paths)
        }
    }

    /// Counts the reactions, the pin and the files of a message that is left out.
    private func skipParts(of raw: JSONValue) {
        history.tally.skip(reactions: raw.list("reactions"))
        if raw.flag("isPinned") { history.tally.skip(.pins, Tally.withoutMessage) }
        for file in files(of: raw) { history.skipFile(at: file.paths, Tally.withoutMessage) }
    }

    private mutating func add(_ reaction: JSONValue, to message: OldEntry) throws(ExportFailure) {
        let (emoji, users) = (reaction["emoji"] ?? .null, reaction.list("users"))
        let name = emoji.words("name") ?? "custom"
        history.tally.skipReactions(of: reaction["count"]?.integer, named: users.count)
        for user in users {
            let user = try person(user)
            let entry = message.amendment(
                .react, id: "\(user)/\(name)", from: user,
                emoji: emoji.words("id") == nil ? name : history.emoji(named: name))
            try history.add(entry, to: &chat)
        }
    }

    /// The text of an embed, such as the preview of a link.
    private static func card(_ embed: JSONValue) -> String {
        var parts = [embed["author"]?.words("name").map { "\($0):" }]
        parts.append(String(link: embed.words("url"), label: embed.words("title")))
        parts.append(embed.words("description"))
        for field in embed.list("fields") {
            parts.append(
                String(parts: [field.words("name"), field.words("value")], separator: ": "))
        }
        parts += [embed["image"]?.words("url"), embed["footer"]?.words("text")]
        let preview = embed["video"]?.words("url") ?? embed["thumbnail"]?.words("url")
        return String(parts: parts).nonEmpty ?? preview ?? ""
    }

    /// Resolves escapes such as `%20`.
    private static func unescaped(_ address: String) -> String {
        let parts = address.split(separator: "%", omittingEmptySubsequences: false)
        var bytes = Array(parts[0].utf8)
        for part in parts.dropFirst() {
            guard let byte = UInt8(part.prefix(2), radix: 16) else { return address }
            bytes += [byte] + part.utf8.dropFirst(2)
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
