public import Base
import ChatTypes

/// One row of a user's chat list. It is also the answer to `GET /v1/chats/{id}`.
public struct ConversationHead: Hashable, Sendable {
    public var chat: ChatID
    public var kind: ChatKind
    public var title: String?
    /// The app's id for the chat. Only server keys see it, and only in the answer about one chat.
    @OnHeap public var external: String?
    /// Whether the user owns this group chat and may delete it. Only the answer about one chat says
    /// so.
    public var isDeletable = false
    /// The settings that all members share. In chat lists, they have only the avatar, the expiry,
    /// the app's own `data`, and whether the chat is sealed or frozen.
    @OnHeap public var groupSettings: GroupSettings?
    /// The `seq` of the chat's newest entry.
    public var head: SequenceNumber
    /// The number of messages up to and including `head`.
    public var ord: UInt64
    /// The position up to which the user has read the main conversation, which is all messages
    /// outside of threads.
    public var read: SequenceNumber
    /// The unread messages after `read`, replies included.
    public var unread: UInt64 = 0
    /// Unread messages that mention the user; 64 means 64 or more.
    public var mentions: UInt64 = 0
    /// The unread replies at or before `read`, and the mentions among them. Add them to `unread`
    /// and `mentions` for the totals.
    public var repliesUnread: UInt64 = 0
    public var repliesMentions: UInt64 = 0
    /// Whether more may be unread than the counts say.
    public var hasMoreUnread = false
    /// When the first of the unread messages expires. The client must then fetch the counts again.
    public var recount: WallTime?
    /// The time of the last activity, by which the chat list is ordered.
    public var active: WallTime?
    public var preview = RowPreview.newest
    /// The other user of a direct chat, or up to four other members of a group chat without a
    /// title.
    public var users: [UserID] = []
    public var role = ChatRole.member
    /// The number of members of a group chat.
    public var membersCount: UInt64?
    /// The newest entry, shortened if it is long.
    @OnHeap public var last: EntryFrame?
    /// The newest message, if `last` is another kind of entry and the user may read the message. It
    /// has no reactions, and is shortened if it is long.
    @OnHeap public var lastMessage: EntryFrame?
    /// Rises with each change of the chat's members or shared settings.
    public var membersVersion: UInt64 = 0
    /// The pinned messages. Chat lists leave them out.
    public var pins: [SequenceNumber] = []
    /// The user's own settings for the chat, such as muting.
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

/// The message that a row of the chat list should show.
public enum RowPreview: Hashable, Sendable {
    /// The row's `lastMessage`, or else its `last`.
    case newest
    case nothing
    /// An earlier message, because the newest is not relevant to the user. It is shortened if it is
    /// long.
    indirect case message(EntryFrame)
}

extension ConversationHead: JSONBody {
    /// - Parameter plainLast: the newest entry, if it is a short message with only a text. It is
    ///   written in place of `last`, which is faster.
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
        json.member("external", ifAny: external)
        json.member("deletable", ifTrue: isDeletable)
        groupSettings?.writeMembers(into: &json)
        json.member("head", head)
        json.member("ord", ord)
        json.member("read", read)
        json.member("unread", unread)
        if mentions > 0 { json.member("mentions", mentions) }
        if repliesUnread > 0 { json.member("replies_unread", repliesUnread) }
        if repliesMentions > 0 { json.member("replies_mentions", repliesMentions) }
        json.member("unread_more", ifTrue: hasMoreUnread)
        json.member("recount", ifAny: recount?.milliseconds)
        json.member("active", ifAny: active?.milliseconds)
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
        switch preview {
        case .newest: break
        case .nothing:
            json.key("preview")
            json.beginObject()
            json.endObject()
        case .message(let entry):
            json.key("preview")
            json.shortened(entry)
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
        external = try fields.optionalText("external")
        isDeletable = try fields.optionalFlag("deletable") ?? false
        let group = try GroupSettings(
            fields.ignoringUnknown(GroupSettings.Posting.self, in: "post"))
        if group != GroupSettings() { groupSettings = group }
        mentions = try fields.optionalNumber("mentions") ?? 0
        repliesUnread = try fields.optionalNumber("replies_unread") ?? 0
        repliesMentions = try fields.optionalNumber("replies_mentions") ?? 0
        hasMoreUnread = try fields.optionalFlag("unread_more") ?? false
        (recount, active) = (try fields.optionalTime("recount"), try fields.optionalTime("active"))
        if let entry = try fields.optionalFields("preview") {
            preview =
                entry.optional("seq") == nil ? .nothing : .message(try EntryFrame(from: entry))
        }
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
