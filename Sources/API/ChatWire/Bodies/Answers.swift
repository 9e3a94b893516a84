public import Base

/// The acknowledgement of a message: the answer to `send` and to `POST /v1/chats/{id}/messages`. It
/// means that a majority of the replicas has the message on disk.
public struct SendReceipt: Hashable, Sendable {
    public var seq: SequenceNumber
    /// The number of messages in the chat up to and including this one. Unlike `seq`, it does not
    /// count other entries.
    public var ord: UInt64
    public var time: WallTime
    /// The client id was used before, and these are the values of the first message.
    public var isDuplicate = false
    /// The app's check has replaced the text or `data`. The entry has the new content.
    public var isChanged = false
    /// Recipients without a connected device; nil if this is not known. Only `offlineMaximum` of
    /// them are sent.
    public var offline: [UserID]?
    public var hasMoreOffline = false

    public static let offlineMaximum = 100

    public init(seq: SequenceNumber, ord: UInt64, time: WallTime) {
        self.seq = seq
        self.ord = ord
        self.time = time
    }
}

/// The answer to `get`: entries in ascending order, with their whole text.
public struct EntryPage: Hashable, Sendable {
    public var entries: [EntryFrame]
    /// The `seq` of the chat's newest entry.
    public var head: SequenceNumber
    /// The profiles of the users in `entries`, without `about` and `data`. They come if the request
    /// has `people`, or if `accounts.reach` is `shared_chat`.
    public var people: [UserProfile] = []

    /// A page ends at this size, but contains at least one entry if there is one.
    public static let bytesMaximum = 512 << 10

    public init(entries: [EntryFrame], head: SequenceNumber) {
        self.entries = entries
        self.head = head
    }
}

/// The answer to `sync` and `GET /v1/chats`: chats that changed since the cursor, newest first.
public struct ConversationPage: Hashable, Sendable {
    public var chats: [ConversationHead]
    /// For the next `sync`. Opaque to clients.
    public var cursor: Bytes
    /// Whether this is the last page.
    public var isDone: Bool
    /// Changes that are relevant only to this user and that `chats` does not show, such as a new
    /// friend.
    public var changes: [UserChange] = []
    /// Whether the server cannot say what has changed since the cursor. It then lists all chats,
    /// and the client must discard the chats and entries that it has stored.
    public var isReset = false
    /// The profiles of the users that `chats` names.
    public var people: [UserProfile] = []
    /// The number of unread messages in all chats but the muted and archived ones. `unreadChats` is
    /// the number of chats that have them. Both are nil if they are not known.
    public var unreadTotal: UInt64?
    public var unreadChats: UInt64?
    /// Rises with each event that bears on the account's security (`AccountEvent`); nil before the
    /// first one.
    public var accountVersion: UInt64?

    public init(chats: [ConversationHead], cursor: Bytes, isDone: Bool) {
        self.chats = chats
        self.cursor = cursor
        self.isDone = isDone
    }
}

extension SendReceipt: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("seq", seq)
        json.member("ord", ord)
        json.member("time", time)
        json.member("duplicate", ifTrue: isDuplicate)
        json.member("changed", ifTrue: isChanged)
        if let offline {
            json.key("offline")
            json.beginArray()
            for user in offline.prefix(Self.offlineMaximum) { json.digits(user.rawValue) }
            json.endArray()
            json.member(
                "offline_more", ifTrue: hasMoreOffline || offline.count > Self.offlineMaximum)
        }
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            seq: try fields.sequence("seq"), ord: try fields.number("ord"),
            time: try fields.time("time"))
        isDuplicate = try fields.optionalFlag("duplicate") ?? false
        isChanged = try fields.optionalFlag("changed") ?? false
        if fields.optional("offline") != nil { offline = try fields.identifiers("offline") }
        hasMoreOffline = try fields.optionalFlag("offline_more") ?? false
    }
}

extension EntryPage: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        // Reserve about as many bytes as the page needs.
        json.expect(entries.indices.reduce(64) { $0 + 256 + (entries[$1].text?.count ?? 0) })
        writeMembers(into: &json) { json in
            for entry in entries { json.value(entry) }
        }
    }

    /// The page with the entries that `writeEntries` writes, in place of its own.
    public func encoded(reserving bytes: Int, _ writeEntries: (inout JSONWriter) -> Void) -> Bytes {
        var json = JSONWriter(reserving: bytes)
        json.beginObject()
        writeMembers(into: &json, writeEntries)
        json.endObject()
        return json.take()
    }

    private func writeMembers(
        into json: inout JSONWriter, _ writeEntries: (inout JSONWriter) -> Void
    ) {
        json.key("entries")
        json.beginArray()
        writeEntries(&json)
        json.endArray()
        json.member("head", head)
        if !people.isEmpty { json.members("people", people) }
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            entries: try fields.list("entries") { entry throws(ErrorReport) in
                try EntryFrame(from: entry)
            }, head: try fields.sequence("head"))
        if fields.optional("people") != nil {
            people = try fields.list("people", UserProfile.init(from:))
        }
    }
}

extension ConversationPage: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.expect(chats.count * 512)
        writeMembers(into: &json) { json in
            for chat in chats { chat.write(into: &json) }
        }
    }

    /// Encodes the page with `rows` in place of `chats`. `rows` has JSON objects with commas
    /// between them.
    public func encoded(rows: Bytes) -> Bytes {
        var json = JSONWriter(reserving: rows.count + cursor.count + 256 * (people.count + 1))
        json.beginObject()
        writeMembers(into: &json) { $0.raw(rows) }
        json.endObject()
        return json.take()
    }

    private func writeMembers(into json: inout JSONWriter, _ writeRows: (inout JSONWriter) -> Void)
    {
        json.key("chats")
        json.beginArray()
        writeRows(&json)
        json.endArray()
        if !changes.isEmpty {
            json.key("changes")
            json.beginArray()
            for change in changes {
                json.beginObject()
                change.write(push: nil, into: &json)
                json.endObject()
            }
            json.endArray()
        }
        if !people.isEmpty { json.members("people", people) }
        json.member("unread_total", ifAny: unreadTotal)
        json.member("unread_chats", ifAny: unreadChats)
        json.member("account_version", ifAny: accountVersion)
        json.member("reset", ifTrue: isReset)
        json.member("cursor", cursor)
        json.member("done", isDone)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            chats: try fields.list("chats") { head throws(ErrorReport) in
                try ConversationHead(from: head)
            }, cursor: try fields.bytes("cursor"),
            isDone: try fields.require("done", try fields.optionalFlag("done")))
        isReset = try fields.optionalFlag("reset") ?? false
        if fields.optional("people") != nil {
            people = try fields.list("people", UserProfile.init(from:))
        }
        unreadTotal = try fields.optionalNumber("unread_total")
        unreadChats = try fields.optionalNumber("unread_chats")
        accountVersion = try fields.optionalNumber("account_version")
        guard fields.optional("changes") != nil else { return }
        changes = try fields.list("changes") { change throws(ErrorReport) in
            try UserChange(try change.bytes("op"), change)
        }.compactMap(\.self)
    }
}
