import Base

/// Reads Mattermost's bulk export: a line of JSON for each team, channel, user and post. The export
/// has no ids, so people and channels are identified by their names, and a post by its time and
/// author.
///
/// The accessor `words` gives a JSON field as text, or nil if it is missing or empty. A chat is
/// passed as its index in `history.chats`.
struct MattermostReader {
    private let history: OldHistory
    private let folder: String
    private var text: TextStream
    private var teamsCount = 0
    /// The public channels. If the export lists no members for one, its authors count as members.
    private var openChannels: [Int] = []
    /// How many posts had the same chat, time and author, so that each gets a different id. The key
    /// is a hash of those three.
    private var copies: [UInt64: UInt32] = [:]

    static func read(_ path: String, into history: OldHistory) throws(ExportFailure) {
        var reader = MattermostReader(
            history: history, folder: path.folderPart, text: try history.files.text(of: path))
        while let line = try MattermostLine(from: &reader.text) { try reader.add(line) }
        for chat in reader.openChannels where history.chats[chat].members.isEmpty {
            history.chats[chat].countsAuthorsAsMembers = true
        }
    }

    private mutating func add(_ line: MattermostLine) throws(ExportFailure) {
        let kind = try required("type", in: line.value)
        let body = line.value.object?[kind] ?? .null
        switch kind {
        case "version":
            guard body.words == "1" else { throw text.origin.failure("version: must be 1") }
        case "team": teamsCount += 1
        case "channel": try addChannel(body)
        case "user", "bot": try addPerson(body, kind: kind)
        case "direct_channel":
            let named = body.list("participants").compactMap { $0["username"] }
            let chat = try directChat(of: body.list("members") + named)
            history.chats[chat].about = body.words("header")
        case "post":
            let team = try required("team", in: body)
            try addThread(body, in: line, to: channel(try required("channel", in: body), of: team))
        case "direct_post":
            try addThread(body, in: line, to: try directChat(of: body.list("channel_members")))
        case "role", "scheme", "emoji":
            history.tally.skip(.notices, "they are Mattermost's roles, emoji and other settings")
        default: history.tally.skip(.notices, Tally.unknownKind, naming: kind)
        }
    }

    private func required(_ key: StaticString, in body: JSONValue) throws(ExportFailure) -> String {
        try body.required(key, at: text.origin)
    }

    private static func user(_ name: String) -> String { "mattermost:" + name.lowercased() }

    private func channel(_ name: String, of team: String) -> Int {
        let external = "mattermost:\(team)/\(name)".fittingID
        return history.placeOfChat(external)
            ?? history.add(OldChat(external: external, origin: text.origin, title: name))
    }

    private mutating func addChannel(_ body: JSONValue) throws(ExportFailure) {
        let (team, name) = (try required("team", in: body), try required("name", in: body))
        let (chat, title) = (channel(name, of: team), body.words("display_name") ?? name)
        history.chats[chat].title = teamsCount > 1 ? "\(title) (\(team))" : title
        history.chats[chat].about = String(parts: [body.words("purpose"), body.words("header")])
        history.chats[chat].isArchived = body["deleted_at"]?.integer ?? 0 > 0
        if body.words("type") == "O" { openChannels.append(chat) }
    }

    private func addPerson(_ body: JSONValue, kind: String) throws(ExportFailure) {
        let name = try required("username", in: body)
        var person = Person(external: Self.user(name), name: name, origin: text.origin)
        let parts = [body.words("first_name"), body.words("last_name"), body.words("display_name")]
        person.displayName = String(parts: parts, separator: " ").nonEmpty ?? body.words("nickname")
        person.email = body.words("email")
        (person.isBot, person.isDeactivated) = (kind == "bot", body["delete_at"]?.integer ?? 0 > 0)
        history.add(person)
        for team in body.list("teams") {
            for place in team.list("channels") {
                let chat = channel(
                    try required("name", in: place), of: try required("name", in: team))
                // The first admin becomes the owner.
                let isAdmin = place.words("roles")?.has("channel_admin") == true
                let rank = (isAdmin ? history.chats[chat].admins : history.chats[chat].members)
                    .count
                history.chats[chat].members.insert(person.external, at: rank)
                if isAdmin { history.chats[chat].admins.append(person.external) }
            }
        }
    }

    private func directChat(of names: [JSONValue]) throws(ExportFailure) -> Int {
        let members = Set(names.compactMap(\.words).map(Self.user)).sorted()
        guard !members.isEmpty else { throw text.origin.failure("a direct channel has no members") }
        let external = members.joined(separator: "+").fittingID
        return history.placeOfChat(external)
            ?? history.add(
                OldChat(external: external, origin: text.origin, isDirect: true, members: members))
    }

    private mutating func addThread(
        _ post: JSONValue, in line: MattermostLine, to chat: Int
    ) throws(ExportFailure) {
        let parent = try add(post, to: chat, answering: nil)
        try line.forEachReply { reply throws(ExportFailure) in
            let source = try add(reply, to: chat, answering: parent)
            if source != nil, parent == nil { history.tally.note(Tally.lostReplies) }
        }
    }

    /// - Returns: the post's id (`OldEntry.source`) if it was added as a message.
    private mutating func add(
        _ post: JSONValue, to chat: Int, answering parent: String?
    ) throws(ExportFailure) -> String? {
        guard post.words("type")?.hasPrefix("system_") != true else {
            history.tally.skipNotice()
            skipParts(of: post)
            return nil
        }
        guard let time = post["create_at"]?.integer else {
            throw text.origin.failure("create_at: must be a number of milliseconds")
        }
        let name = try required("user", in: post)
        let key = XXH64.hash(Bytes("\(time)/\(name)"), seed: UInt64(chat))
        copies[key, default: 0] += 1
        // These are not files, but boxes of text in Slack's format, as bots attach them.
        let cards = (post["props"]?.list("attachments") ?? []).map(SlackMarkup().card)
        var message = OldEntry(
            source: "\(time)/\(name)/\(copies[key] ?? 1)", time: time, from: Self.user(name),
            text: String(parts: [post.words("message").map(EmojiNames.replace)] + cards),
            origin: text.origin, reference: parent, thread: parent)
        for file in post.list("attachments") {
            let path = try required("path", in: file)
            history.attach(path.lastPathPart, at: places(of: path), to: &message)
        }
        // A webhook posts in the account of its creator, under a name of its own.
        let isAdded = try history.add(
            message: message, to: &history.chats[chat],
            postedAs: post["props"]?.words("override_username"), unknownKind: post.words("type"))
        guard isAdded else {
            skipParts(of: post)
            return nil
        }
        for reaction in post.list("reactions") {
            let user = try required("user", in: reaction)
            let name = try required("emoji_name", in: reaction)
            let entry = message.amendment(
                .react, id: "\(user)/\(name)", from: Self.user(user),
                emoji: history.emoji(named: name))
            try history.add(entry, to: &history.chats[chat])
        }
        if post.flag("is_pinned") {
            let pin = message.amendment(.pin, id: "pin", from: message.from)
            try history.add(pin, to: &history.chats[chat])
        }
        return message.source
    }

    /// The paths at which the export may have an attached file.
    private func places(of file: String) -> [String] { ["\(folder)data/\(file)", folder + file] }

    /// Counts the reactions, the pin and the files of a post that is left out.
    private func skipParts(of post: JSONValue) {
        history.tally.skip(reactions: post.list("reactions"))
        if post.flag("is_pinned") { history.tally.skip(.pins, Tally.withoutMessage) }
        for file in post.list("attachments") {
            history.skipFile(at: places(of: file.words("path") ?? ""), Tally.withoutMessage)
        }
    }
}
