import ChatWire

// The schemas of the frames that clients send. A field whose name ends with `?` is optional.
extension Schema {
    public static let clientFrame: Schema = union(
        "ClientFrame",
        [
            object("Hello", extending: pollHello, with: ["token": text]),
            object("SendFrame", extending: posting, newMessage, with: ["op": word("send")]),
            object("EditFrame", extending: posting, messageEdit, with: [:]),
            object("DeleteFrame", extending: posting, messageDeletion, with: [:]),
            object("ReactFrame", extending: posting, reactionChange, with: [:]),
            object("PinFrame", extending: posting, pinChange, with: [:]),
            object("MarkFrame", extending: marksRequest, with: ["op": word("mark"), "chat": id]),
            object("PingFrame", ["op": word("ping"), "push?": number, "front?": flag]),
            getFrame, syncFrame, callFrame, watchFrame, typingFrame, signalFrame,
        ])

    /// A `hello` without a token, as long polling sends it. The token is then in a header.
    public static let pollHello: Schema = object(
        "PollHello",
        [
            "op": word("hello"), "id?": frameID, "device?": id, "cursor?": cursor,
            "client?": clientApp, "resume?": object("Resume", ["session": id, "push": number]),
            "receipts?": choice(ReceiptMode.self),
        ])

    /// A numeric id may be negative, down to JavaScript's smallest safe integer.
    private static let frameID: Schema = union(
        "FrameID", [number(from: 1 - 1 << 53), text(bytes: 0...FrameID.textBytesMaximum)])

    /// The fields of all frames that add an entry to a chat.
    private static let posting: Schema = object(
        "Posting", ["id": frameID, "chat": id, "client_id": clientID])

    private static let getFrame: Schema = object(
        "GetFrame",
        [
            "op": word("get"), "id": frameID, "chat": id, "after?": number, "before?": number,
            "at?": number, "limit?": limit, "only?": word("messages"), "thread?": thread,
            "threads?": threads, "people?": flag,
        ])

    private static let syncFrame: Schema = object(
        "SyncFrame", ["op": word("sync"), "id": frameID, "cursor?": cursor, "limit?": limit])

    private static let callFrame: Schema = object(
        "CallFrame",
        [
            "op": word("call"), "id": frameID, "method": text, "path": text, "body?": anyJSON,
            "key?": idempotencyKey,
        ])

    private static let watchFrame: Schema = object(
        "WatchFrame",
        ["op": word("watch"), "id": frameID, "users?": list(id, atMost: WatchFrame.usersMaximum)])

    private static let typingFrame: Schema = object(
        "TypingFrame", ["op": word("typing"), "chat": id, "on": flag])

    /// App-defined data for a chat's connected devices, which is not stored.
    private static let signal: Schema = object(
        "Signal",
        [
            "op": word("signal"), "chat": id, "name": text(bytes: 1...Signal.nameBytesMaximum),
            "data?": anyJSON,
        ])

    public static let signalRequest: Schema = object(
        "SignalRequest",
        [
            "name": text(bytes: 1...Signal.nameBytesMaximum), "data?": anyJSON,
            "to?": list(reference, atMost: Signal.recipientsMaximum),
        ])

    private static let signalFrame: Schema = object(
        "SignalFrame", extending: signal, with: ["to?": list(id, atMost: Signal.recipientsMaximum)])
}

// The schemas of the frames that servers send.
extension Schema {
    public static let serverFrame: Schema = union(
        "ServerFrame", okFrames + answers + pushes + userChanges + notices)

    public static let errorReport: Schema = object(
        "ErrorReport",
        [
            "code": choice(ErrorCode.self), "retry": choice(RetryAdvice.self),
            "message": text.noting("For developers. Programs decide by `code` and `retry`."),
            "reason?": text.noting("For the user: why the app's check has refused a message."),
            "field?": text, "after_ms?": number, "url?": text, "time?": time, "version?": number,
        ])

    public static let welcome: Schema = object(
        "Welcome",
        [
            "op": word("welcome"), "id?": frameID, "session": id, "user": id, "device": id,
            "node": number, "ring_epoch": number, "time": time, "heartbeat_ms": number,
            "resumed": flag, "cursor": cursor, "behind?": flag, "version?": text,
            "others?": list(text), "limits": clientLimits, "key_packages?": number,
        ])

    private static let clientLimits: Schema = object(
        "ClientLimits",
        [
            "text_scalars": number, "message_bytes": number, "chat_members": number,
            "page_entries": number, "mentions": number, "attachments": number, "data_bytes": number,
            "attachment_bytes?": number, "messages_per_second?": number, "messages_burst?": number,
        ])

    /// The answer to `watch` has no further fields, so it fits every `ok`. OpenAPI Generator
    /// ignores exclusions, and tries variants in alphabetical order, so this name must be last.
    private static let okFrame: Schema = object("WatchOk", ["op": word("ok"), "id": frameID])

    /// The kinds of `ok`. They share their `op`, so each excludes the fields that mark the others.
    private static let okFrames: [Schema] = [
        object("SendOk", extending: okFrame, sendReceipt, with: [:]),
        object("GetOk", extending: okFrame, entryPage, with: [:]),
        object("SyncOk", extending: okFrame, conversationPage, with: [:]),
        object("CallOk", extending: okFrame, with: ["status": number, "body?": anyJSON]),
        okFrame,
    ].map { $0.excluding(["seq", "entries", "chats", "status"]) }

    private static let answers: [Schema] = [
        welcome,
        object("ErrorFrame", extending: errorReport, with: ["op": word("error"), "id?": frameID]),
        object("PongFrame", ["op": word("pong"), "time": time]),
    ]

    /// Frames that the server numbers in `push`, so that a client can acknowledge them.
    private static let pushes: [Schema] = [
        object("EntryPush", extending: entry, with: ["op": word("entry"), "push": number]),
        object("GapPush", ["op": word("gap"), "push": number, "chat": id, "head": head]),
    ]

    /// Changes that are relevant to one user. In the answer to `sync` they have no `push`.
    static let userChanges: [Schema] = [
        object(
            "ConversationChange", extending: conversationSettings, unreadReplies,
            with: [
                "op": word("chat"), "push?": number, "chat": id,
                "change": choice(ConversationChange.Change.self), "read?": number,
                "unread?": number, "mentions?": number, "thread?": thread, "thread_read?": number,
                "thread_unread?": number, "thread_mentions?": number, "following?": flag,
            ]),
        object(
            "FriendChange",
            [
                "op": word("friend"), "push?": number, "user": id,
                "change": choice(FriendEvent.self),
            ]),
        object(
            "DataChange", ["op": word("data"), "push?": number, "key": text, "version": number]),
    ]

    private static let presence: Schema = object(
        "Presence", ["user": id, "state": choice(Presence.State.self), "last_seen?": time])

    /// Frames that the server sends unasked and does not number.
    private static let notices: [Schema] = [
        object(
            "Receipt",
            [
                "op": word("receipt"), "chat": id, "user": id, "delivered?": number,
                "read?": number, "thread?": thread,
                "thread_read?": number.noting("In `thread`, or else in all threads."),
            ]),
        object("PresenceNotice", ["op": word("presence"), "users": list(presence)]),
        object("TypingNotice", extending: typingFrame, with: ["user": id]),
        object("SignalNotice", extending: signal, with: ["from": id, "device": id]),
        accountFrame,
        object(
            "Goaway",
            [
                "op": word("goaway"), "reason": choice(Goaway.Reason.self), "after_ms": number,
                "url?": text,
            ]),
    ]
}
