import Base
import ChatTypes
import ChatWire

// The schemas of a chat's entries as clients send, import and read them, and of attachments.
extension Schema {
    static let head: Schema = number.noting("The chat's newest `seq`.")
    static let ord: Schema = number.noting("The number of messages up to here.")
    static let clientID: Schema = text(
        matching: "^[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-7[0-9a-fA-F]{3}-[89abAB][0-9a-fA-F]{3}-"
            + "[0-9a-fA-F]{12}$"
    ).noting("A UUID of version 7.")
    private static let hash: Schema = text(matching: "^[0-9a-f]{16}$")
    private static let messageText: Schema = text(scalars: 0...Limits.textScalarsMaximum)
    private static let messageType: Schema = text(bytes: 1...MessageExtras.typeBytesMaximum)
    private static let emoji: Schema = text(bytes: Amendment.emojiBytes)
    private static let mentions: Schema = list(id, atMost: MessageDraft.mentionsMaximum)
    private static let attachments: Schema = list(
        text(bytes: 0...MessageDraft.attachmentBytesMaximum),
        atMost: MessageDraft.attachmentsMaximum)

    private static let ciphertext: Schema = base64(bytesMaximum: Ciphertext.bytesMaximum)
    private static let anyCiphertext: Schema = base64(bytesMaximum: Ciphertext.commitBytesMaximum)
    private static let proposal: Schema = flag.noting("A proposal of MLS. It needs `in_epoch`.")
    private static let epoch: Schema = number.noting(
        "Only in an MLS commit: the number of the chat's earlier MLS commits.")
    public static let thread: Schema = number.noting("The `seq` of a thread's first message.")
    public static let threads: Schema = flag.noting("False leaves out the replies of threads.")

    static func base64(bytesMaximum: Int) -> Schema {
        text(matching: "^[A-Za-z0-9+/]{2,}={0,2}$").noting("Base64 of 1 to \(bytesMaximum) bytes.")
    }

    /// An MLS welcome, which lets the devices in `to` into an end-to-end encrypted chat. Here and
    /// below, `sealed` is ciphertext.
    private static let commitWelcome: Schema = object(
        "CommitWelcome",
        ["sealed": ciphertext, "to": list(object("WelcomeRecipient", ["user": id, "device": id]))])

    public static let receivedWelcome: Schema = object(
        "ReceivedWelcome",
        ["seq": number, "epoch": epoch, "sealed": ciphertext, "attachments?": attachments])

    private static let deviceChange: Schema = object(
        "DeviceChange", ["added?": list(id), "removed?": list(id)])

    static let replies: Schema = object(
        "Replies",
        [
            "count": number, "last": number.noting("The `seq` of the newest reply."),
            "users": list(id, atMost: Replies.usersMaximum),
            "read?": number.noting("Your position in the thread."), "unread?": number,
            "mentions?": number, "following?": flag,
        ])

    /// The members of all requests that add an entry.
    private static let draft: Schema = object(
        "Draft",
        [
            "client_id?": clientID.noting("A retry must send the same id. Optional over HTTP."),
            "seen?": number.noting("The highest `seq` that the device has displayed."),
            "threads?": flag.noting(
                "With false, `seen` moves only in this entry's thread or the main conversation."),
            "follows?": clientID.noting("The `client_id` of your previous message to the chat."),
        ])

    private static let content: Schema = object(
        "Content",
        [
            "text?": messageText.noting("Required, except in a sealed chat."),
            "sealed?": anyCiphertext.noting(
                "In place of `text`, `type` and `data` in a sealed chat. Only a commit may have"
                    + " over \(Ciphertext.bytesMaximum) bytes."),
            "in_epoch?": number.noting(
                "`sealed` is refused unless the chat has exactly this number of MLS commits."),
            "data?": anyJSON, "mentions?": list(reference, atMost: MessageDraft.mentionsMaximum),
            "mention_all?": flag,
            "attachments?": attachments,
        ]
    ).reading("in_epoch", onlyWith: "sealed")

    static let newMessage: Schema = object(
        "NewMessage", extending: draft, content,
        with: [
            "reply_to?": number, "type?": messageType, "thread?": thread, "epoch?": epoch,
            "welcomes?": list(commitWelcome, atMost: CommitWelcome.recipientsMaximum),
            "group_info?": ciphertext, "proposal?": proposal,
        ]
    ).reading("group_info", "proposal", onlyWith: "sealed")

    static let messageEdit: Schema = object(
        "MessageEdit", extending: draft, content, with: ["op": word("edit"), "seq": number])

    static let messageDeletion: Schema = object(
        "MessageDeletion", extending: draft, with: ["op": word("delete"), "seq": number])

    static let reactionChange: Schema = object(
        "ReactionChange", extending: draft,
        with: [
            "op": word("react"), "seq": number, "emoji": emoji, "on": flag,
            "user?": reference.noting("Whose reaction a moderator removes."),
        ])

    static let pinChange: Schema = object(
        "PinChange", extending: draft, with: ["op": word("pin"), "seq": number, "on": flag])

    public static let messageDraft: Schema = merged(
        "MessageDraft", [messageEdit, messageDeletion, reactionChange, pinChange, newMessage])

    private static let changed: Schema = flag.noting(
        "The app's check has replaced the `text` or `data` that the sender gave.")

    public static let sendReceipt: Schema = object(
        "SendReceipt",
        [
            "seq": number, "ord": ord, "time": time, "duplicate?": flag, "changed?": changed,
            "offline?": list(id).noting("Recipients without a connection."), "offline_more?": flag,
        ])

    private static let reaction: Schema = object(
        "Reaction", ["emoji": text, "count": number, "users": list(id)])

    public static let entry: Schema = object(
        "EntryFrame",
        [
            "chat": id, "seq": number, "ord": ord, "time": time, "from": id,
            "kind": choice(EntryKind.self), "digest": hash, "client_id?": text,
            "body_hash?": hash.noting("Zeros, in an edit of a message that the user cannot read."),
            "text?": text, "type?": text, "data?": anyJSON, "reply_to?": number,
            "mentions?": list(id), "mention_all?": flag, "attachments?": list(text),
            "reactions?": list(reaction), "deleted?": flag, "expired?": flag,
            "expires?": time.noting("Drop the content at this time, also offline."),
            "written?": time.noting("Show this in place of `time`, which a clock has put ahead."),
            "thread?": thread, "replies?": replies, "sealed?": anyCiphertext, "epoch?": epoch,
            "proposal?": flag, "devices?": deviceChange, "changed?": changed,
            "more?": flag.noting("This is a preview. Fetch the entry to get all of it."),
            "edited?": number.noting("The `seq` of the message's newest edit."),
            "target?": number.noting("The `seq` of the message that this entry changes."),
            "emoji?": text, "on?": flag, "by?": id, "users?": list(id), "role?": role,
            "title?": text, "settings?": chatSettings, "banned?": flag, "silenced_until?": time,
            "chat_deleted?": flag.noting("The chat was deleted. Only hooks get this `leave`."),
        ])

    public static let entryPage: Schema = object(
        "EntryPage", ["entries": list(entry), "head": head, "people?": list(userProfile)])

    /// The members of all imported entries. `source` is the entry's id in the system that it comes
    /// from.
    private static let imported: Schema = object(
        "Imported",
        ["source": text(bytes: 1...ImportRequest.sourceBytesMaximum), "time": time, "from": id])

    private static let importedEntry: Schema = merged(
        "ImportedEntry",
        [
            object(
                "ImportedMessage", extending: imported,
                with: [
                    "kind": word("message"), "text": messageText, "reply_to?": number,
                    "mentions?": mentions, "type?": messageType, "data?": anyJSON,
                    "attachments?": attachments, "thread?": thread,
                ]),
            object(
                "ImportedReaction", extending: imported,
                with: ["kind": word("react"), "target": number, "emoji": emoji, "on?": flag]),
            object(
                "ImportedPin", extending: imported,
                with: ["kind": word("pin"), "target": number, "on?": flag]),
        ])

    public static let importRequest: Schema = object(
        "ImportRequest",
        [
            "dry_run?": flag, "entries": list(importedEntry, atMost: ImportRequest.entriesMaximum),
            "former_members?": list(id, atMost: ImportRequest.formerMembersMaximum),
        ])

    private static let importResult: Schema = object(
        "ImportResult", ["source": text, "seq?": number, "error?": errorReport])

    public static let importAnswer: Schema = object(
        "ImportAnswer", ["entries": list(importResult), "head": head])

    public static let uploadRequest: Schema = object(
        "UploadRequest",
        [
            "name": text(bytes: 1...UploadRequest.nameBytesMaximum),
            "type?": text.noting("A media type, such as `image/png`."),
            "size": number.noting("In bytes."),
        ])

    public static let listedUpload: Schema = object(
        "ListedUpload", extending: uploadRequest,
        with: ["attachment": text, "type": text, "offset?": number, "time": time])
}
