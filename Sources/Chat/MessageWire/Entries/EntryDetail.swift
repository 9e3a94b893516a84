public import Base
public import ChatTypes

/// A field that few entries have. An entry lists its details in the order of these cases.
public enum EntryDetail: Hashable, Sendable {
    /// Makes the entry an edit, a deletion, a reaction or a pin, and names its target.
    case amendment(Amendment)
    /// The type that the app has given to a message.
    case type(Bytes)
    /// The app's own JSON in a message.
    case data(Bytes)
    case title(String)
    /// The settings that changed.
    indirect case settings(GroupSettings)
    /// The member who leaves was banned.
    case banned
    /// A moderator has silenced the member, who may not write until this time. Time 0 ends a
    /// silence. Only an entry of the kind `role` has this detail.
    case silencedUntil(WallTime)
    /// The id of an imported entry in the system that it came from.
    case source(Bytes)
    /// The fields of the body that an edit replaces besides the text. Never empty.
    case replaces(EditedFields)
    /// The moderator who has removed a reaction.
    case by(UserID)
    /// The first message of a reply's thread.
    case thread(SequenceNumber)
    /// The content of a message in an end-to-end encrypted chat.
    indirect case ciphertext(Ciphertext)
    /// The app's check has replaced the text or `data` before the entry was added. The chat's
    /// chain, the running hash of its entries, leaves this detail out, and a purge keeps it, so
    /// that a retry with the original text is still recognised.
    case changed
    /// Consecutive replies in threads form a streak. Each reply stores where its streak begins, so
    /// that a read of the main conversation can skip the whole streak. Like `lifetime`, this detail
    /// comes from the state machine and not from the sender. The chain leaves it out.
    case streak(ReplyStreak)
    /// When the message expires.
    case lifetime(Lifetime)
    /// The devices of the entry's author have changed.
    case devices(DeviceChange)
    /// All members leave, because the chat was deleted.
    case chatDeleted

    // The remaining cases describe what has happened to the entry since it was added. They appear
    // only in answers, and in entries that a purge has rewritten.

    /// The edit whose text a message shows.
    case edited(SequenceNumber)
    case deleted
    /// The message has expired. It appears only together with `deleted`.
    case expired
    /// For the first message of a thread: a summary of its replies.
    case replies(Replies)
    case reactions([Reaction])
    /// The hash of the content as it was added. The chat's chain can be calculated from it when
    /// the content is edited or gone.
    case bodyHash(UInt64)
}

extension EntryDetail: ByteCodable {
    static var sourceTag: UInt8 { 7 }
    static var threadTag: UInt8 { 98 }
    static var streakTag: UInt8 { 100 }

    var tag: UInt8 {
        switch self {
        case .amendment: 0
        case .type: 1
        case .data: 2
        case .title: 3
        case .settings: 4
        case .banned: 5
        case .silencedUntil: 6
        case .source: Self.sourceTag
        case .replaces: 96
        case .by: 97
        case .thread: Self.threadTag
        case .ciphertext: 99
        case .streak: Self.streakTag
        case .lifetime: 101
        case .expired: 102
        case .replies: 103
        case .devices: 150
        case .chatDeleted: 180
        case .changed: 190
        case .edited: 32
        case .deleted: 33
        case .reactions: 34
        case .bodyHash: 35
        }
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(tag)
        switch self {
        case .amendment(let amendment): writer.write(amendment)
        case .type(let bytes), .data(let bytes), .source(let bytes): writer.writeCounted(bytes)
        case .title(let title): writer.writeCounted(title)
        case .settings(let settings): writer.write(settings)
        case .banned, .chatDeleted, .deleted, .expired, .changed: break
        case .silencedUntil(let time): writer.write(time)
        case .replaces(let fields): writer.write(fields)
        case .by(let user): writer.write(user)
        case .edited(let seq), .thread(let seq): writer.write(seq)
        case .ciphertext(let ciphertext): writer.write(ciphertext)
        case .streak(let streak): writer.write(streak)
        case .lifetime(let lifetime): writer.write(lifetime)
        case .replies(let replies): writer.write(replies)
        case .devices(let change): writer.write(change)
        case .reactions(let reactions): writer.write(list: reactions)
        case .bodyHash(let hash): writer.write(hash)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .amendment(try reader.read())
        case 1: self = .type(try reader.readCounted())
        case 2: self = .data(try reader.readCounted())
        case 3: self = .title(try reader.readCountedText())
        case 4: self = .settings(try reader.read())
        case 5: self = .banned
        case 6: self = .silencedUntil(try reader.read())
        case Self.sourceTag: self = .source(try reader.readCounted())
        case 96: self = .replaces(try reader.read())
        case 97: self = .by(try reader.read())
        case Self.threadTag: self = .thread(try reader.read())
        case 99: self = .ciphertext(try reader.read())
        case Self.streakTag: self = .streak(try reader.read())
        case 101: self = .lifetime(try reader.read())
        case 102: self = .expired
        case 103: self = .replies(try reader.read())
        case 150: self = .devices(try reader.read())
        case 180: self = .chatDeleted
        case 190: self = .changed
        case 32: self = .edited(try reader.read())
        case 33: self = .deleted
        case 34: self = .reactions(try reader.readList())
        case 35: self = .bodyHash(try reader.read())
        case let tag: throw reader.unknown("detail of an entry", tag: tag)
        }
    }

    /// The number of bytes that `encode(into:)` writes, or a few more.
    var encodedBytesEstimate: Int {
        switch self {
        case .amendment: 16 + Amendment.emojiBytes.upperBound
        case .type(let bytes), .data(let bytes), .source(let bytes): 8 + bytes.count
        case .title(let title): 8 + title.utf8.count
        case .settings(let new):
            24 + (new.avatar?.utf8.count ?? 0) + (new.about?.utf8.count ?? 0)
                + (new.data.map { 8 + $0.json.count } ?? 0)
        case .reactions(let all): all.reduce(8) { $0 + 16 + $1.emoji.count + 8 * $1.users.count }
        case .banned, .silencedUntil, .replaces, .by, .edited, .deleted, .bodyHash: 9
        case .thread, .expired, .chatDeleted, .changed: 9
        case .streak, .lifetime: 32
        case .replies(let replies): 56 + 8 * replies.users.count
        case .devices(let change): 16 + 8 * (change.added.count + change.removed.count)
        case .ciphertext(let content):
            content.welcomes.reduce(48 + content.bytes.count + (content.groupInfo?.count ?? 0)) {
                $0 + 8 + $1.bytes.count + 16 * $1.recipients.count
            }
        }
    }
}

extension ChatEntry {
    public var amendment: Amendment? {
        if case .amendment(let amendment)? = details.first { amendment } else { nil }
    }

    public var data: Bytes? {
        for case .data(let data) in details { return data }
        return nil
    }

    /// The first message of the thread in which this one is a reply.
    public var thread: SequenceNumber? {
        for case .thread(let first) in details { return first }
        return nil
    }

    public var ciphertext: Ciphertext? {
        for case .ciphertext(let ciphertext) in details { return ciphertext }
        return nil
    }

    /// Whether the entry is an MLS commit or proposal, which RFC 9420 calls handshake messages.
    public var isHandshake: Bool { ciphertext?.isHandshake == true }

    /// Whether the app's check has replaced the text or `data`.
    public var isChanged: Bool {
        details.contains { if case .changed = $0 { true } else { false } }
    }

    /// The fields that an edit replaces besides the text and `data`.
    public var editedFields: EditedFields {
        for case .replaces(let fields) in details { return fields }
        return []
    }

    /// Who has removed the reaction of `from`, if that was somebody else.
    public var moderator: UserID? {
        for case .by(let user) in details { return user }
        return nil
    }

    /// The user to whom the entry's client id belongs: the moderator if one has removed a reaction,
    /// and otherwise `from`.
    public var sender: UserID { kind == .react ? moderator ?? from : from }

    /// Whether the original content was replaced or removed, so that its hash is stored for the
    /// chain.
    public var hasBodyHash: Bool {
        details.contains { if case .bodyHash = $0 { true } else { false } }
    }

    /// Adds the hash of the content as it is now, unless the entry has one. Call it before you
    /// change the content.
    public mutating func keepBodyHash() {
        if !hasBodyHash { details.append(.bodyHash(EntryDigest.bodyHash(of: self))) }
    }
}

extension ChatEntry.Kind {
    /// The kind of an entry with this amendment, or without one.
    public init(_ amendment: Amendment?) {
        switch amendment?.action {
        case nil: self = .message
        case .edit?: self = .edit
        case .delete?: self = .delete
        case .react?: self = .react
        case .pin?: self = .pin
        }
    }

    /// Whether entries of this kind come from clients, and so have a client id.
    public var hasClientID: Bool {
        switch self {
        case .message, .edit, .delete, .react, .pin: true
        case .join, .leave, .role, .title, .settings: false
        }
    }

    public var hasBody: Bool { self == .message || self == .edit }
}
