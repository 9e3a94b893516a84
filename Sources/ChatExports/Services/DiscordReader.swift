import Base

/// Reads one channel in the JSON of DiscordChatExporter.
struct DiscordReader {
    /// The exporter writes the number of a kind that it has no name for. 20 and 23 are commands.
    private static let spoken: Set<String> = [
        "Default", "Reply", "ChatInputCommand", "ContextMenuCommand", "0", "19", "20", "23",
    ]

    private let history: OldHistory
    private let path: String
    private var json: JSONStream
    private var chat: OldChat

    static func read(_ path: String, into history: OldHistory) throws(ExportFailure) {
        let json = JSONStream(try history.files.text(of: path))
        let chat = OldChat(external: "", origin: json.origin, countsAuthorsAsMembers: true)
        var reader = DiscordReader(history: history, path: path, json: json, chat: chat)
        try reader.read()
    }

    private mutating func read() throws(ExportFailure) {
        try json.enter("{")
        while let key = try json.nextKey() {
            switch key {
            case "channel":
                let channel = try json.value()
                chat.external = "discord:" + (try channel.required("id", at: json.origin))
                (chat.title, chat.about) = (channel.words("name"), channel.words("topic"))
                chat.isDirect = channel.words("type") == "DirectTextChat"
            case "messages":
                try json.enter("[")
                while let one = try json.nextElement() { try add(one) }
            default: try json.skip()
            }
        }
        try json.expectEnd()
        guard !chat.external.isEmpty else { throw chat.origin.failure("channel: is missing") }
        _ = history.add(chat)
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

    private mutating func add(_ one: JSONValue) throws(ExportFailure) {
        let kind = one.words("type") ?? "Default"
        guard Self.spoken.contains(kind) else {
            if kind == "RecipientAdd" || kind == "RecipientRemove" {
                let user = try person(one.list("mentions").first ?? one["author"])
                chat.authors.insert(user)
                chat.former.removeAll { $0 == user }
                if kind == "RecipientRemove" { chat.former.append(user) }
            }
            return history.tally.skip(.notices, "Discord gives them the type \(kind.prefix(40))")
        }
        guard let time = one.words("timestamp").flatMap(CalendarTime.init), time.hasZone else {
            throw json.origin.failure("timestamp: must be a time such as 2024-03-09T16:00:00+01:00")
        }
        var message = OldEntry(
            source: try one.required("id", at: json.origin), time: time.milliseconds,
            from: try person(one["author"]), text: "", origin: json.origin)
        addContent(of: one, to: &message)
        if let forwarded = one["forwardedMessage"], !forwarded.isNull {
            message.text = String(parts: [message.text, "Forwarded:"])
            addContent(of: forwarded, to: &message)
        } else {
            message.reference = one["reference"]?.words("messageId")
        }
        guard try history.add(message: message, to: &chat) else { return }
        for reaction in one.list("reactions") { try add(reaction, to: message) }
        if one.flag("isPinned") {
            try history.add(message.amendment(.pin, id: "pin", from: message.from), to: &chat)
        }
    }

    private func addContent(of one: JSONValue, to message: inout OldEntry) {
        let stickers = one.list("stickers").map { "[\($0.words("name") ?? "sticker")]" }
        let cards = one.list("embeds").map(Self.card)
        message.text = String(parts: [message.text, one.words("content")] + cards + stickers)
        for file in one.list("attachments") {
            // With --media the address is a path, which Windows writes with backslashes.
            let address = String((file.words("url") ?? "").map { $0 == "\\" ? "/" : $0 })
            let paths = [address, Self.unescaped(address)].flatMap {
                [path.folderPart + $0, "\(path)_Files/\($0.lastPathPart)"]
            }
            history.attach(file.words("fileName") ?? address.lastPathPart, at: paths, to: &message)
        }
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

    private static func card(_ embed: JSONValue) -> String {
        var parts = [embed["author"]?.words("name").map { "\($0):" }]
        parts.append(String(link: embed.words("url"), label: embed.words("title")))
        parts.append(embed.words("description"))
        for field in embed.list("fields") {
            parts.append(
                String(parts: [field.words("name"), field.words("value")], separator: ": "))
        }
        return String(
            parts: parts + [embed["image"]?.words("url"), embed["footer"]?.words("text")])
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
