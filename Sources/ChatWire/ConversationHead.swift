public import Base
import ChatTypes

/// One row of a user's chat list. It is also the answer to `GET /v1/chats/{id}`.
public struct ConversationHead: Hashable, Sendable {
    public var chat: ChatID
    public var kind: ChatKind
    public var title: String?
    /// Of a group. Chat lists have only the avatar.
    @Indirect public var groupSettings: GroupSettings?
    public var head: SequenceNumber
    /// The number of messages up to and including `head`.
    public var ord: UInt64
    /// The position up to which the user has read.
    public var read: SequenceNumber
    public var unread: UInt64 = 0
    /// Unread messages that mention the user; 64 means 64 or more.
    public var mentions: UInt64 = 0
    /// The other user of a direct chat, or up to four other members of a group without a title.
    public var users: [UserID] = []
    public var role = ChatRole.member
    /// Of a group.
    public var membersCount: UInt64?
    /// The newest entry, as a preview if it is long.
    @Indirect public var last: EntryFrame?
    /// The newest message, if `last` is another entry and the user may read it. It has no
    /// reactions, and is a preview if it is long.
    @Indirect public var lastMessage: EntryFrame?
    public var membersVersion: UInt64 = 0
    /// The pinned messages. Chat lists leave them out.
    public var pins: [SequenceNumber] = []
    public var settings = ConversationSettings()

    public init(
        chat: ChatID, kind: ChatKind, title: String? = nil, head: SequenceNumber,
        ord: UInt64, read: SequenceNumber
    ) {
        self.chat = chat
        self.kind = kind
        self.title = title
        self.head = head
        self.ord = ord
        self.read = read
    }
}

extension ConversationHead: JSONBody {
    /// - Parameter plainLast: a short entry to write in place of `last`.
    public func write(into json: inout JSONWriter, plainLast: PlainEntry? = nil) {
        json.beginObject()
        writeMembers(into: &json, plainLast: plainLast)
        json.endObject()
    }

    func writeMembers(into json: inout JSONWriter) { writeMembers(into: &json, plainLast: nil) }

    private func writeMembers(into json: inout JSONWriter, plainLast: PlainEntry?) {
        json.member("chat", chat)
        json.member("kind", kind.jsonName)
        json.member("title", ifAny: title)
        groupSettings?.writeMembers(into: &json)
        json.member("head", head)
        json.member("ord", ord)
        json.member("read", read)
        json.member("unread", unread)
        if mentions > 0 { json.member("mentions", mentions) }
        json.members("users", users)
        if role != .member { json.member("role", role.jsonName) }
        json.member("members_count", ifAny: membersCount)
        if let plainLast {
            json.key("last")
            json.value(plainLast)
        } else if let last {
            json.key("last")
            json.shortened(last)
        }
        if let lastMessage {
            json.key("last_message")
            json.shortened(lastMessage)
        }
        json.member("members_version", membersVersion)
        if !pins.isEmpty {
            json.key("pins")
            json.beginArray()
            for seq in pins { json.value(seq.rawValue) }
            json.endArray()
        }
        settings.writeMembers(into: &json)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            chat: try fields.identifier("chat"),
            kind: ChatKind(jsonName: try fields.text("kind")) ?? .group,
            title: try fields.optionalText("title"), head: try fields.sequence("head"),
            ord: try fields.number("ord"), read: try fields.sequence("read"))
        unread = try fields.number("unread")
        let group = try GroupSettings(
            fields.ignoringUnknown(GroupSettings.Posting.self, in: "post"))
        if group != GroupSettings() { groupSettings = group }
        mentions = try fields.optionalNumber("mentions") ?? 0
        users = try fields.identifiers("users")
        role = try fields.optionalText("role").flatMap { ChatRole(jsonName: $0) } ?? .member
        membersCount = try fields.optionalNumber("members_count")
        membersVersion = try fields.number("members_version")
        pins = try fields.sequences("pins")
        settings = try ConversationSettings(fields)
        if let entry = try fields.optionalFields("last") { last = try EntryFrame(from: entry) }
        if let entry = try fields.optionalFields("last_message") {
            lastMessage = try EntryFrame(from: entry)
        }
    }
}
