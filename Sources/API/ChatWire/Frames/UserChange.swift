public import Base
import ChatTypes

/// A change that is relevant to only one user. Connected devices get it as a push, others in the
/// answer to `sync`.
public enum UserChange: Hashable, Sendable {
    case chat(ConversationChange)
    case friend(UserID, FriendEvent)
    /// A value in the user's own key-value data has changed. The version is 0 if the value was
    /// removed.
    case data(key: String, version: UInt64)
}

/// What has happened between the user and another user. `requested` means that the other user asks
/// for a friendship.
public enum FriendEvent: String, CaseIterable, Sendable {
    case requested, accepted, declined, removed, blocked
    /// The user asks the other one for a friendship, on another device.
    case sent
}

/// One user's own settings for a chat. The JSON omits those that have their default values.
public struct ConversationSettings: Hashable, Sendable {
    /// No notifications until then.
    public var mutedUntil: WallTime?
    /// Notifications of mentions only.
    public var notifiesMentionsOnly = false
    public var isPinned = false
    public var isArchived = false
    /// Whether the next message ends the archiving, unless the chat is muted.
    public var isArchivedUntilMessage = false
    /// Entries up to this one are hidden from the user.
    public var hiddenThrough: SequenceNumber?
    /// While the chat is an open chat request: the user who began the chat or added this user.
    public var requestedBy: UserID?
    /// The user has declined the chat request of this direct chat, so the other user cannot write
    /// in it.
    public var isDeclined = false

    public init() {}
}

/// The body of `PUT /v1/chats/{id}/settings`. Settings that are nil keep their values.
public struct SettingsRequest: Hashable, Sendable {
    public var mutedUntil: WallTime?
    public var notifiesMentionsOnly: Bool?
    public var isPinned: Bool?
    public var isArchived: Bool?
    /// With `isArchived`: the next message ends the archiving, unless the chat is muted.
    public var isArchivedUntilMessage = false
    public var hiddenThrough: SequenceNumber?

    public init() {}
}

/// The values of the JSON member `notify`.
private enum Notify: String, CaseIterable { case all, mentions }

extension ConversationSettings {
    func writeMembers(into json: inout JSONWriter) {
        json.member("muted_until", ifAny: mutedUntil?.milliseconds)
        if notifiesMentionsOnly { json.member("notify", Notify.mentions.rawValue) }
        json.member("pinned", ifTrue: isPinned)
        json.member("archived", ifTrue: isArchived)
        json.member("until_message", ifTrue: isArchivedUntilMessage)
        json.member("hidden_through", ifAny: hiddenThrough)
        json.member("request", ifTrue: requestedBy != nil)
        if let requestedBy { json.member("requested_by", requestedBy) }
        json.member("declined", ifTrue: isDeclined)
    }

    init(_ fields: Fields) throws(ErrorReport) {
        mutedUntil = try fields.optionalTime("muted_until")
        notifiesMentionsOnly = try fields.optionalText("notify") == Notify.mentions.rawValue
        isPinned = try fields.optionalFlag("pinned") ?? false
        isArchived = try fields.optionalFlag("archived") ?? false
        isArchivedUntilMessage = try fields.optionalFlag("until_message") ?? false
        hiddenThrough = try fields.optionalSequence("hidden_through")
        requestedBy = try fields.optionalIdentifier("requested_by")
        isDeclined = try fields.optionalFlag("declined") ?? false
    }
}

extension SettingsRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("muted_until", ifAny: mutedUntil?.milliseconds)
        if let notifiesMentionsOnly {
            json.member("notify", (notifiesMentionsOnly ? Notify.mentions : .all).rawValue)
        }
        if let isPinned { json.member("pinned", isPinned) }
        if let isArchived { json.member("archived", isArchived) }
        json.member("until_message", ifTrue: isArchivedUntilMessage)
        json.member("hidden_through", ifAny: hiddenThrough)
    }

    init(from fields: Fields) throws(ErrorReport) {
        mutedUntil = try fields.optionalTime("muted_until")
        notifiesMentionsOnly = try fields.optionalChoice("notify", Notify.self)
            .map { $0 == .mentions }
        isPinned = try fields.optionalFlag("pinned")
        isArchived = try fields.optionalFlag("archived")
        isArchivedUntilMessage = try fields.optionalFlag("until_message") ?? false
        hiddenThrough = try fields.optionalSequence("hidden_through")
    }
}

extension UserChange {
    /// Writes the frame. `push` is its number among the frames pushed to the session, and nil in
    /// the answer to `sync`.
    func write(push: UInt64?, into json: inout JSONWriter) {
        switch self {
        case .chat(let change):
            json.member("op", "chat")
            json.member("push", ifAny: push)
            change.writeMembers(into: &json)
        case .friend(let user, let event):
            json.member("op", "friend")
            json.member("push", ifAny: push)
            json.member("user", user)
            json.member("change", event.rawValue)
        case .data(let key, let version):
            json.member("op", "data")
            json.member("push", ifAny: push)
            json.member("key", key)
            json.member("version", version)
        }
    }

    /// Nil for an unknown change.
    init?(_ operation: Bytes, _ fields: Fields) throws(ErrorReport) {
        if operation.equals("chat") {
            guard let change = try ConversationChange(fields) else { return nil }
            self = .chat(change)
        } else if operation.equals("friend") {
            guard let event = FriendEvent(rawValue: try fields.text("change")) else { return nil }
            self = .friend(try fields.identifier("user"), event)
        } else if operation.equals("data") {
            self = .data(key: try fields.text("key"), version: try fields.number("version"))
        } else {
            return nil
        }
    }
}

extension ConversationChange {
    func writeMembers(into json: inout JSONWriter) {
        json.member("chat", chat)
        json.member("change", change.rawValue)
        json.member("read", ifAny: read)
        json.member("unread", ifAny: unread)
        json.member("mentions", ifAny: mentions)
        if repliesUnread > 0 { json.member("replies_unread", repliesUnread) }
        if repliesMentions > 0 { json.member("replies_mentions", repliesMentions) }
        json.member("unread_more", ifTrue: hasMoreUnread)
        json.member("thread", ifAny: thread)
        json.member("thread_read", ifAny: threadRead)
        if let threadState {
            json.member("thread_unread", threadState.unread)
            json.member("thread_mentions", threadState.mentions)
            json.member("following", threadState.isFollowing)
        }
        settings?.writeMembers(into: &json)
    }

    /// Nil for an unknown change.
    init?(_ fields: Fields) throws(ErrorReport) {
        guard let change = Change(rawValue: try fields.text("change")) else { return nil }
        self.init(
            chat: try fields.identifier("chat"), change: change,
            read: try fields.optionalSequence("read"))
        unread = try fields.optionalNumber("unread")
        mentions = try fields.optionalNumber("mentions")
        repliesUnread = try fields.optionalNumber("replies_unread") ?? 0
        repliesMentions = try fields.optionalNumber("replies_mentions") ?? 0
        hasMoreUnread = try fields.optionalFlag("unread_more") ?? false
        thread = try fields.optionalSequence("thread")
        threadRead = try fields.optionalSequence("thread_read")
        if let threadRead, let isFollowing = try fields.optionalFlag("following") {
            threadState = ThreadState(
                read: threadRead, unread: try fields.number("thread_unread"),
                mentions: try fields.number("thread_mentions"), isFollowing: isFollowing)
        }
        if change == .muted || change == .settings { settings = try ConversationSettings(fields) }
    }
}
