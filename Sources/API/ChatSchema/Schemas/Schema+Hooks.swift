import ChatTypes
import ChatWire

// The schemas of the events that the cluster posts to hooks. A hook is a webhook: a URL of the
// operator's own server.
extension Schema {
    static let hookHeaders: [Member] = members([
        "Rookery-Signature": text(matching: #"^[0-9]+\.[0-9a-f]{64}$"#).noting(
            "`TIME.MAC`: seconds since 1970, and the HMAC-SHA-256 of `TIME.BODY`."),
        "webhook-id": standardHeader, "webhook-timestamp": standardHeader,
        "webhook-signature": text.noting(
            "As in Standard Webhooks. It has two signatures while the secret is being replaced."),
    ])

    private static let standardHeader: Schema = text.noting("As in Standard Webhooks.")

    /// A hook's status 410 (Gone) can mean that a push token is gone, or that the hook itself is.
    /// A request without events finds out which.
    static let hookRequest: Schema = object(
        "HookRequest",
        ["events": list(hookEvent).noting("Empty if a node tests the hook after a status 410.")])

    private static let hookEvent: Schema = union(
        "HookEvent",
        [
            entryEvent, notifyEvent, unreadEvent, reportEvent, resetEvent, confirmationEvent,
            accountEvent, addedEvent, friendRequestEvent,
        ])

    private static let eventID: Schema = text.noting("A retry has the same id.")

    static let externalIDs: Schema = object(
        "ExternalIDs", ["chat?": text, "from?": text, "user?": text]
    ).noting("The app's own ids, for a hook with `externalIDs`.")

    private static let entryEvent: Schema = object(
        "EntryEvent",
        [
            "event": eventID, "kind": choice(EntryKind.self), "entry": entry,
            "external?": externalIDs,
        ])

    static let checkRequest: Schema = object(
        "CheckRequest", ["events": list(checkEvent, atMost: 1)])

    private static let checkEvent: Schema = object(
        "CheckEvent",
        [
            "event": eventID, "kind": word("check"), "entry": unpublishedEntry,
            "external?": externalIDs,
            "sealed?": flag.noting("The chat is sealed, so `text` is empty and cannot be changed."),
        ])

    /// A message or an edit that waits for the app's check, and so has no `seq` yet.
    private static let unpublishedEntry: Schema = object(
        "UnpublishedEntry",
        [
            "chat": id, "from": id, "kind": choice(["message", "edit"]), "client_id": text,
            "text": text,
            "target?": number.noting("The `seq` of the message that an edit changes."),
            "reply_to?": number, "thread?": thread, "mentions?": list(id), "mention_all?": flag,
            "attachments?": list(text), "type?": text, "data?": anyJSON,
        ])

    static let checkAnswer: Schema = object(
        "CheckAnswer",
        [
            "result": choice(["accept", "change", "refuse"]),
            "text?": text.noting("With `change`: replaces the text."),
            "data?": anyJSON.noting("With `change`: replaces `data`."),
            "reason?": text.noting(
                "With `refuse`. The sender gets up to \(CheckAnswer.reasonBytesMaximum) bytes."),
        ])

    /// The members of all events that ask for a push notification to one device.
    private static let deviceEvent: Schema = object(
        "DeviceEvent",
        [
            "event": eventID, "user": id, "device": id, "provider": text, "token": text,
            "environment?": choice(PushOptions.Environment.self), "bundle_id?": text,
            "data_only?": flag, "channel?": text,
            "unread_total?": number, "external?": externalIDs,
        ])

    private static let notifyEvent: Schema = object(
        "NotifyEvent", extending: deviceEvent,
        with: [
            "kind": word("notify"), "name": text, "title?": text, "entry": entry,
            "untitled_group?": flag.noting("The chat is a group without a title."),
            "request?": flag.noting("The chat is a request that the user has not accepted."),
        ])

    /// The user was added to a group chat.
    private static let addedEvent: Schema = object(
        "AddedEvent", extending: deviceEvent,
        with: [
            "kind": word("added"), "sender": id, "name": text, "time": time, "chat": id,
            "seq": number, "title?": text,
            "request?": flag.noting("The chat is a request that the user has not accepted."),
        ])

    private static let friendRequestEvent: Schema = object(
        "FriendRequestEvent", extending: deviceEvent,
        with: ["kind": word("friend_request"), "sender": id, "name": text, "time": time])

    /// A silent update: the user's unread messages have changed, as after reading on another
    /// device.
    private static let unreadEvent: Schema = object(
        "UnreadEvent", extending: deviceEvent,
        with: ["kind": word("unread"), "chat": id, "read": number])

    private static let resetEvent: Schema = object(
        "PasswordResetEvent",
        [
            "event": eventID, "kind": word("password_reset"), "user": id, "name": text,
            "email?": text, "code": text, "link": text, "expires": time,
        ])

    private static let confirmationEvent: Schema = object(
        "EmailConfirmationEvent",
        [
            "event": eventID, "kind": word("email_confirmation"), "user": id, "name": text,
            "email": text, "code": text, "link": text, "expires": time,
        ])

    private static let accountEvent: Schema = object(
        "AccountNoticeEvent",
        [
            "event": eventID, "kind": word("account"), "user": id, "name": text, "email?": text,
            "change": text.noting(
                "`login`, `password`, `email`, `totp`, `identities` or `wrong_otp`."
                    + " More may come."),
            "ip?": text,
        ])

    private static let reportEvent: Schema = object(
        "ReportEvent",
        [
            "event": eventID, "kind": word("report"), "report": id, "time": time, "from": id,
            "user": id, "reason": text, "text?": text, "entry?": reportedEntry,
            "external?": externalIDs,
        ])

    private static let reportedEntry: Schema = object(
        "ReportedEntry", extending: entry,
        with: [
            "recovered?": flag.noting(
                "The message is deleted or has expired. No user can read it."),
            "earlier_texts?": list(text).noting("Texts that edits have replaced, oldest first."),
        ])
}
