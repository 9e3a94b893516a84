public import Base
import ChatTypes

/// The JSON of a chat's entry.
extension EntryFrame {
    func writeMembers(into json: inout JSONWriter) {
        json.member("chat", chat)
        json.member("seq", seq)
        json.member("ord", ord)
        json.member("time", time)
        json.member("from", from)
        json.member("kind", kind.rawValue)
        if let clientID { json.member("client_id", clientID) }
        if !isDeleted { json.member("text", ifAny: text) }
        json.member("target", ifAny: target)
        // A group chat that a server key has created can have no members, so its first `join` or
        // last `leave` can name nobody. These kinds have `users` even then.
        if users.isEmpty, kind == .join || kind == .leave { json.emptyList("users") }
        json.members("users", users)
        json.member("more", ifTrue: hasMore)
        json.key("digest")
        json.hexDigits(digest)
        json.member("reply_to", ifAny: replyTo)
        json.members("mentions", mentions)
        json.member("mention_all", ifTrue: mentionsAll)
        json.members("attachments", attachments)
        if !editedFields.isEmpty, !isDeleted { writeEmptiedFields(into: &json) }
        json.member("type", ifAny: type)
        json.member("data", document: data)
        if !reactions.isEmpty {
            json.members("reactions", reactions.map { ReactionBody(reaction: $0) })
        }
        json.member("edited", ifAny: edited)
        json.member("deleted", ifTrue: isDeleted)
        writeExpirySealingAndThread(into: &json)
        writeFlagsAndDevices(into: &json)
        json.member("emoji", ifAny: emoji)
        if let isOn { json.member("on", isOn) }
        if let moderator { json.member("by", moderator) }
        json.member("role", ifAny: role?.jsonName)
        json.member("title", ifAny: title)
        if let settings {
            json.key("settings")
            json.beginObject()
            settings.writeMembers(into: &json)
            json.endObject()
        }
        json.member("banned", ifTrue: isBanned)
        json.member("chat_deleted", ifTrue: isChatDeleted)
        if let silencedUntil { json.member("silenced_until", silencedUntil) }
        if let bodyHash {
            json.key("body_hash")
            json.hexDigits(bodyHash)
        }
    }

    private func writeExpirySealingAndThread(into json: inout JSONWriter) {
        json.member("expired", ifTrue: isExpired)
        if let expires { json.member("expires", expires) }
        if let written { json.member("written", written) }
        if let sealed { json.member("sealed", Base64.encode(sealed)) }
        json.member("epoch", ifAny: epoch)
        json.member("thread", ifAny: thread)
        guard let replies else { return }
        json.key("replies")
        replies.write(into: &json)
    }

    private mutating func readExpirySealingAndThread(from fields: Fields) throws(ErrorReport) {
        isExpired = try fields.optionalFlag("expired") ?? false
        expires = try fields.optionalTime("expires")
        written = try fields.optionalTime("written")
        sealed = try fields.optionalBase64("sealed")
        epoch = try fields.optionalNumber("epoch")
        thread = try fields.optionalSequence("thread")
        if let shown = try fields.optionalFields("replies") { replies = try Replies(shown) }
    }

    private func writeFlagsAndDevices(into json: inout JSONWriter) {
        json.member("proposal", ifTrue: isProposal)
        json.member("changed", ifTrue: isChanged && !isDeleted)
        guard let devices else { return }
        json.key("devices")
        json.beginObject()
        json.members("added", devices.added)
        json.members("removed", devices.removed)
        json.endObject()
    }

    private mutating func readFlagsAndDevices(from fields: Fields) throws(ErrorReport) {
        isProposal = try fields.optionalFlag("proposal") ?? false
        isChanged = try fields.optionalFlag("changed") ?? false
        guard let change = try fields.optionalFields("devices") else { return }
        devices = DeviceChange(
            added: try change.identifiers("added"), removed: try change.identifiers("removed"))
    }

    /// Empty fields are usually omitted. This writes those that an edit clears, so that clients can
    /// tell them from the fields that the edit leaves alone.
    func writeEmptiedFields(into json: inout JSONWriter) {
        if editedFields.contains(.mentions), mentions.isEmpty { json.emptyList("mentions") }
        if editedFields.contains(.mentionsAll), !mentionsAll { json.member("mention_all", false) }
        if editedFields.contains(.attachments), attachments.isEmpty {
            json.emptyList("attachments")
        }
    }

    init(from fields: Fields) throws(ErrorReport) {
        chat = try fields.identifier("chat")
        seq = try fields.sequence("seq")
        ord = try fields.number("ord")
        time = try fields.time("time")
        from = try fields.identifier("from")
        let known = EntryKind(rawValue: try fields.text("kind"))
        // A kind from a later release appears as a `settings` entry that changes nothing.
        kind = known ?? .settings
        hasUnknownKind = known == nil
        digest = try fields.require("digest", try fields.optionalHexNumber("digest"))
        bodyHash = try fields.optionalHexNumber("body_hash")
        // The other fields of an unknown kind may have any form, so they are not read.
        if hasUnknownKind { return }
        clientID = try fields.optionalClientID("client_id")
        text = try fields.optionalBytes("text")
        target = try fields.optionalSequence("target")
        users = try fields.identifiers("users")
        hasMore = try fields.optionalFlag("more") ?? false
        replyTo = try fields.optionalSequence("reply_to")
        mentions = try fields.identifiers("mentions")
        mentionsAll = try fields.optionalFlag("mention_all") ?? false
        attachments = try fields.texts("attachments")
        if kind == .edit {
            if fields.optional("mentions") != nil { editedFields.insert(.mentions) }
            if fields.optional("mention_all") != nil { editedFields.insert(.mentionsAll) }
            if fields.optional("attachments") != nil { editedFields.insert(.attachments) }
        }
        type = try fields.optionalBytes("type")
        data = fields.optional("data")?.encoded()
        if fields.optional("reactions") != nil {
            reactions = try fields.list("reactions") { reaction throws(ErrorReport) in
                try ReactionBody(from: reaction).reaction
            }
        }
        edited = try fields.optionalSequence("edited")
        isDeleted = try fields.optionalFlag("deleted") ?? false
        emoji = try fields.optionalText("emoji")
        isOn = try fields.optionalFlag("on")
        moderator = try fields.optionalIdentifier("by")
        role = try fields.ignoringUnknown(ChatRole.self, in: "role").optionalChoice("role")
        title = try fields.optionalText("title")
        if let changed = try fields.optionalFields("settings") {
            settings = try GroupSettings(
                changed.ignoringUnknown(GroupSettings.Posting.self, in: "post"))
        }
        isBanned = try fields.optionalFlag("banned") ?? false
        isChatDeleted = try fields.optionalFlag("chat_deleted") ?? false
        silencedUntil = try fields.optionalTime("silenced_until")
        try readExpirySealingAndThread(from: fields)
        try readFlagsAndDevices(from: fields)
    }
}

private struct ReactionBody: JSONBody {
    let reaction: Reaction

    func writeMembers(into json: inout JSONWriter) {
        json.member("emoji", reaction.emoji)
        json.member("count", reaction.count)
        json.members("users", ifAny: reaction.users)
    }
}

extension ReactionBody {
    init(from fields: Fields) throws(ErrorReport) {
        reaction = Reaction(
            emoji: try fields.bytes("emoji"), count: try fields.number("count"),
            users: try fields.identifiers("users"))
    }
}

extension JSONWriter {
    fileprivate mutating func emptyList(_ name: StaticString) {
        key(name)
        beginArray()
        endArray()
    }

    public mutating func value(_ entry: PlainEntry) {
        raw { writer in
            writer.write(UInt8(ascii: "{"))
            // The "tail" is the JSON object without its opening brace. `writeTail` refuses a text
            // that is long or needs escapes, and the slower `EntryFrame` then writes it.
            guard !entry.writeTail(into: &writer) else { return }
            var frame = EntryFrame(
                chat: entry.chat, seq: entry.seq, ord: entry.ord, time: entry.time,
                from: entry.from, kind: .message)
            (frame.clientID, frame.text, frame.digest) = (entry.clientID, entry.text, entry.digest)
            writer.writeRaw(frame.encodedTail())
        }
    }

    public mutating func value(_ entry: EntryFrame) {
        beginObject()
        entry.writeMembers(into: &self)
        endObject()
    }

    /// Writes the entry for a list. A large entry is replaced by its preview, which has only the
    /// beginning of the text.
    mutating func shortened(_ entry: EntryFrame) {
        // Only short `data` is included. Every two bytes of it can be a JSON value, and the
        // client's parser limits the number of values in one answer.
        guard entry.data?.count ?? 0 <= 512, !entry.hasLongCiphertext else {
            return value(entry.preview())
        }
        // A text of this size need not be encoded to know that it is too long.
        let textBytes = entry.text?.count ?? 0
        guard textBytes < EntryFrame.wholeBytesMaximum else { return value(entry.preview()) }
        // Most entries are certainly small enough, and need not be encoded twice to find their
        // size. Escapes make a text six times as long at most.
        let isSmall = textBytes < 1_024 && entry.attachments.isEmpty && entry.users.count < 100
        value(
            isSmall || entry.encodedTail().count < EntryFrame.wholeBytesMaximum
                ? entry : entry.preview())
    }
}
