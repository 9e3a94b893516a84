public import Base
import ChatTypes

/// What an entry of a chat's log contains.
public enum EntryKind: String, CaseIterable, Sendable {
    case message, edit, delete, react, join, leave, role, title, pin, settings
}

/// An entry of a chat's log as clients see it. `chat` and `seq` identify it.
///
/// An entry is encoded once for all receivers. `encodedTail()` returns its *tail*: the JSON that
/// follows `op` and `push`, which is the frame's number in the receiver's session.
/// `write(push:tail:into:)` adds these two for each receiver.
public struct EntryFrame: Hashable, Sendable {
    public var chat: ChatID
    public var seq: SequenceNumber
    /// The number of messages up to and including this entry.
    public var ord: UInt64
    /// Log time. It never decreases within a chat. Show `shownTime` to people.
    public var time: WallTime
    /// When a message was written, if `time` is over a minute later because a clock was ahead.
    public var written: WallTime?
    public var from: UserID
    public var kind: EntryKind
    /// Whether only a later release knows the entry's kind. The entry then appears as one of the
    /// kind `settings` that changes nothing, because a new case of `EntryKind` would break the
    /// `switch` statements of apps.
    public internal(set) var hasUnknownKind = false
    /// Tells this entry from one that takes its `seq` after a restore or a recovery.
    public var digest: UInt64 = 0

    public var clientID: ClientMessageID?
    /// Nil if the text is withheld, as after a deletion.
    public var text: Bytes?
    /// The entry to which an edit, a deletion, a reaction or a pin refers.
    public var target: SequenceNumber?
    /// The users who joined, left, or got a role.
    public var users: [UserID] = []
    /// Whether this is only a `preview()` of a large entry. A client gets the whole entry by
    /// fetching it.
    public var hasMore = false
    public var replyTo: SequenceNumber?
    public var mentions: [UserID] = []
    public var mentionsAll = false
    public var attachments: [String] = []
    /// In an edit: which of `mentions`, `mentionsAll` and `attachments` it replaces, even with an
    /// empty value.
    public var editedFields: EditedFields = []
    /// The app's name for the kind of content; nil for plain text.
    public var type: Bytes?
    /// A JSON value.
    public var data: Bytes?
    public var reactions: [Reaction] = []
    /// In an edited message: the `seq` of the edit whose text it shows.
    public var edited: SequenceNumber?
    public var isDeleted = false
    /// Whether the app's check has replaced the text or `data` that the sender gave.
    public var isChanged = false
    /// When clients must drop the content, also offline.
    public var expires: WallTime?
    /// Whether the message is gone because it has expired. `isDeleted` is then true as well.
    public var isExpired = false
    /// In a reply: the first message of its thread.
    public var thread: SequenceNumber?
    /// In the first message of a thread: a summary of its replies. Only pages and search results
    /// have it.
    @OnHeap public var replies: Replies?
    /// The ciphertext of a message or an edit in a sealed (end-to-end encrypted) chat.
    @OnHeap public var sealed: Bytes?
    /// In an MLS commit: how many commits the chat had before.
    public var epoch: UInt64?
    /// Whether `sealed` is an MLS proposal. Like an MLS commit, it never counts as unread and is
    /// never removed.
    public var isProposal = false
    /// In a sealed chat: the devices of `from` that have come or gone. The entry's kind is
    /// `settings`.
    @OnHeap public var devices: DeviceChange?
    public var emoji: String?
    /// Whether a reaction or a pin is added or removed.
    public var isOn: Bool?
    /// Who has removed the reaction of `from`, if that was somebody else.
    public var moderator: UserID?
    public var role: ChatRole?
    public var title: String?
    /// The settings of a group chat that this entry changes.
    @OnHeap public var settings: GroupSettings?
    /// The user who left cannot return through an invite.
    public var isBanned = false
    /// All members have left, because the chat was deleted. Only hooks get such an entry.
    public var isChatDeleted = false
    /// Until when the users in `users` may not write.
    public var silencedUntil: WallTime?
    /// 0 in an edit of a message that the user may not read. The cluster sends no other value.
    public var bodyHash: UInt64?

    /// Entries with more bytes than this are pushed as previews.
    public static let wholeBytesMaximum = 16 << 10
    public static let previewScalarsCount = 1_024

    public init(
        chat: ChatID, seq: SequenceNumber, ord: UInt64, time: WallTime, from: UserID,
        kind: EntryKind
    ) {
        self.chat = chat
        self.seq = seq
        self.ord = ord
        self.time = time
        self.from = from
        self.kind = kind
    }

    /// The time to show with the entry.
    public var shownTime: WallTime { written ?? time }

    /// Whether `sealed` has over 2 KiB, so that lists and notifications leave it out.
    public var hasLongCiphertext: Bool { sealed?.count ?? 0 > 2 << 10 }

    /// The same entry with only the beginning of its text, and without `data` or `sealed`.
    public func preview() -> EntryFrame {
        var preview = self
        preview.text = text?.prefix(unicodeScalars: Self.previewScalarsCount)
        (preview.data, preview.sealed) = (nil, nil)
        preview.hasMore = true
        return preview
    }

    /// The JSON object without its opening brace.
    public func encodedTail() -> Bytes {
        var json = JSONWriter(reserving: 256 + (text?.count ?? 0))
        json.value(self)
        return json.take().suffix(from: 1)
    }

    /// The `encodedTail()` of this entry or, if it is large, of its preview.
    public func encodedTailForPush() -> Bytes {
        let tail = encodedTail()
        return tail.count + 1 > Self.wholeBytesMaximum ? preview().encodedTail() : tail
    }

    /// Appends the frame that pushes the entry with this tail.
    public static func write(push: UInt64, tail: Bytes, into writer: inout ByteWriter) {
        writer.writeRaw(prefix)
        writer.writeDigits(push)
        writer.write(UInt8(ascii: ","))
        writer.writeRaw(tail)
    }

    private static let prefix = Bytes(#"{"op":"entry","push":"#)
}
