import Base
import ChatTypes
import ChatWire

// The schemas of chats, their members and their settings. In the names here, a conversation is a
// chat, and a group is a group chat. `noting` adds a description, and `reading(_:onlyWith:)` says
// that a node ignores some fields unless the request has a certain other field.
extension Schema {
    public static let importTime: Schema = time.noting(
        "The time of the entries that the call adds. It needs a server key with `import`.")

    public static let role: Schema = choice(ChatRole.self)
    public static let idempotencyKey: Schema = text(bytes: 1...64).noting(
        "A retry with this key creates nothing.")
    public static let limit: Schema = number(from: 1).noting(
        "A value above the page's maximum counts as that maximum.")
    private static let title: Schema = text(bytes: 0...1_024)
    private static let sealed: Schema = flag.noting("The group takes only ciphertext.")
    public static let expireSeconds: Schema = number(
        from: 0, through: numericCast(Limits.lifetimeSecondsMaximum)
    ).noting("Later messages expire after this many seconds; 0 keeps them.")

    /// What an app's server may add when it creates a chat.
    private static let origin: Schema = object(
        "Origin",
        [
            "external?": externalID, "time?": time.noting("When an imported chat began."),
            "data?": appData,
        ]
    ).reading("time", onlyWith: "external")

    public static let conversationRequest: Schema = merged(
        "ConversationRequest",
        [
            object(
                "DirectRequest", extending: origin,
                with: ["kind": word("direct"), "user": reference]),
            object(
                "GroupRequest", extending: origin, firstSettings,
                with: [
                    "kind": word("group"), "title?": title,
                    "members": list(reference, atMost: GroupRequest.membersMaximum),
                    "history?": choice(HistoryAccess.self), "reuse?": flag, "sealed?": sealed,
                ]),
        ])

    public static let conversationAnswer: Schema = object(
        "ConversationAnswer", ["chat": id, "seq": number, "sealed?": sealed])

    private static let about: Schema = text(bytes: 0...1_024)
    /// Slow mode: the least time between two messages of one member.
    private static let slowSeconds: Schema = number(from: 0, through: 86_400)
    /// The settings that a group chat can get when it is created.
    private static let firstSettings: Schema = object(
        "FirstSettings",
        [
            "avatar?": pictureID, "about?": about, "post?": choice(GroupSettings.Posting.self),
            "slow_s?": slowSeconds,
        ])

    static let groupSettings: Schema = object(
        "GroupSettings",
        [
            "avatar?": pictureID, "about?": about,
            "post?": choice(GroupSettings.Posting.self),
            "slow_s?": slowSeconds, "expire_s?": expireSeconds,
            "frozen?": flag.noting("Members add no entries. Only a server key sets it."),
            "data?": appData,
        ])

    static let chatSettings: Schema = object(
        "ChatSettings", extending: groupSettings, with: ["sealed?": sealed])

    public static let groupEditRequest: Schema = object(
        "GroupEditRequest", extending: groupSettings, with: ["title?": title])

    public static let settingsRequest: Schema = object(
        "SettingsRequest",
        [
            "muted_until?": time, "notify?": choice(["all", "mentions"]), "pinned?": flag,
            "archived?": flag, "hidden_through?": number,
            "until_message?": flag.noting("With `archived`: the next message ends the archiving."),
        ])

    static let conversationSettings: Schema = object(
        "ConversationSettings", extending: settingsRequest,
        with: ["request?": flag, "requested_by?": id, "declined?": flag])

    static let unreadReplies: Schema = object(
        "UnreadReplies",
        [
            "replies_unread?": number.noting("Unread replies up to `read`. Add them to `unread`."),
            "replies_mentions?": number, "unread_more?": flag.noting("More may be unread."),
        ])

    /// One row of a user's chat list.
    public static let conversationHead: Schema = object(
        "ConversationHead", extending: chatSettings, conversationSettings, unreadReplies,
        with: [
            "chat": id, "kind": choice(ChatKind.self), "title?": text, "head": head, "ord": ord,
            "read": number, "unread": number, "mentions?": number, "users?": list(id),
            "role?": role, "members_count?": number, "members_version": number, "last?": entry,
            "last_message?": entry, "pins?": list(number), "external?": externalID,
            "deletable?": flag.noting("The user may delete this group. Lists do not say so."),
            "preview?": merged("RowPreview", [entry, object("NoPreview", [:])]).noting(
                "The message to show, if that is not the newest one. Empty for none."),
            "active?": time.noting("The list is ordered by it."),
            "recount?": time.noting("When an unread message next expires, and the counts change."),
        ])

    public static let conversationPage: Schema = object(
        "ConversationPage",
        [
            "chats": list(conversationHead), "changes?": list(union("UserChange", userChanges)),
            "people?": list(userProfile), "unread_total?": number, "unread_chats?": number,
            "account_version?": number,
            "reset?": flag.noting("Discard all stored chats and entries."), "cursor": cursor,
            "done": flag,
        ])

    public static let member: Schema = object(
        "ChatMember", ["user": id, "role": role, "silenced_until?": time, "external?": externalID])

    public static let memberAnswer: Schema = object(
        "MemberAnswer", ["seq": number, "members_version": number])

    public static let inviteAnswer: Schema = object(
        "InviteAnswer", ["invite": text, "uses?": number, "expires?": time])

    public static let marksRequest: Schema = object(
        "MarksRequest",
        [
            "delivered?": number, "read?": number,
            "thread?": thread.noting("`read` moves only in the thread of this message."),
            "threads?": flag.noting("With false, `read` moves only in the main conversation."),
        ]
    ).reading("thread", "threads", onlyWith: "read")

    public static let followingRequest: Schema = object("FollowingRequest", ["following": flag])

    public static let threadPage: Schema = object(
        "ThreadPage",
        [
            "threads": list(
                object(
                    "ThreadRow",
                    [
                        "chat": id, "thread": thread, "first?": entry, "replies": replies,
                        "read": number, "unread": number, "mentions": number, "following": flag,
                        "active": time,
                    ])), "people?": list(userProfile), "cursor?": cursor, "done": flag,
        ])

    /// How far one member has received and read a chat.
    public static let positions: Schema = object(
        "MemberPositions", ["user": id, "delivered": number, "read?": number])
}
