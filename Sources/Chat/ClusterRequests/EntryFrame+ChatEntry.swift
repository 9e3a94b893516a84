public import Base
import ChatTypes
public import ChatWire
public import MessageWire

// Converts the entries that message groups store to the JSON that clients and hooks get.
extension EntryFrame {
    public init(_ entry: ChatEntry, chat: ChatID) {
        self.init(
            chat: chat, seq: entry.seq, ord: entry.ord, time: entry.time, from: entry.from,
            kind: EntryKind(entry.kind))
        digest = entry.digest
        written = entry.written
        clientID = entry.shownClientID
        text = entry.body?.text
        replyTo = entry.body?.replyTo
        mentions = entry.body?.mentions ?? []
        mentionsAll = entry.body?.mentionsAll ?? false
        attachments = entry.body?.attachments ?? []
        users = entry.users
        role = entry.role
        for detail in entry.details { show(detail) }
        if entry.isWithheldEdit { bodyHash = 0 }
    }

    private mutating func show(_ detail: EntryDetail) {
        switch detail {
        case .amendment(let amendment):
            target = amendment.target
            switch amendment.action {
            case .edit, .delete: break
            case .react(let emoji, let isOn): (self.emoji, self.isOn) = (emoji.text, isOn)
            case .pin(let isOn): self.isOn = isOn
            }
        case .type(let type): self.type = type
        case .data(let data): self.data = data
        case .title(let title): self.title = title
        case .settings(let settings): self.settings = settings
        case .banned: isBanned = true
        case .chatDeleted: isChatDeleted = true
        case .silencedUntil(let time): silencedUntil = time
        // The hash of a content would reveal a deleted text, so it stays in the cluster.
        case .source, .streak, .bodyHash: break
        case .thread(let first): thread = first
        case .replies(let replies): self.replies = replies
        case .lifetime(let lifetime): expires = lifetime.end
        case .expired: isExpired = true
        case .ciphertext(let ciphertext):
            (sealed, epoch, isProposal) = (
                ciphertext.bytes, ciphertext.epoch, ciphertext.isProposal
            )
            if kind == .message { type = Ciphertext.entryType }
        case .devices(let change): (devices, settings) = (change, GroupSettings())
        case .replaces(let fields): editedFields = fields
        case .by(let user): moderator = user
        case .edited(let seq): if kind == .message { edited = seq }
        case .deleted: isDeleted = true
        case .changed: isChanged = true
        case .reactions(let reactions): self.reactions = reactions
        }
    }

    /// The entry's JSON as it is pushed, without the opening brace and the fields `op` and `push`,
    /// which the caller writes in front. A large entry is replaced by its preview, a shortened
    /// copy.
    public static func pushedTail(of entry: ChatEntry, chat: ChatID) -> Bytes {
        EntryFrame(entry, chat: chat).encodedTailForPush()
    }
}

extension ChatEntry {
    /// An imported message's id is a hash of its `source`, which for WhatsApp is a hash of its
    /// line. That would confirm a guess at the text, so the message shows another id once the text
    /// is deleted or replaced.
    ///
    /// An entry from before format 8 keeps the id that devices have stored, because its digest
    /// confirms the guess anyway.
    fileprivate var shownClientID: ClientMessageID? {
        guard kind == .message, isImported, body == nil || replacingEdit != nil,
            digest == EntryDigest.headerDigest(of: self)
        else { return clientID }
        return ClientMessageID(time: time, random: (0, seq.rawValue))
    }
}

extension FoundEntry {
    /// The name of the entry's kind in the client protocol, such as `message`.
    public var kindName: String { EntryKind(entry.kind).rawValue }

    /// The JSON object with the whole text.
    public var document: Bytes { Self.object(EntryFrame(entry, chat: chat).encodedTail()) }

    /// The JSON object as it is pushed.
    public var shortDocument: Bytes { Self.object(EntryFrame.pushedTail(of: entry, chat: chat)) }

    /// The JSON object in a notification, which must fit the few KiB of a push service.
    public var notifyingDocument: Bytes {
        let frame = EntryFrame(entry, chat: chat)
        return frame.hasLongCiphertext ? Self.object(frame.preview().encodedTail()) : shortDocument
    }

    /// The ciphertext that `notifyingDocument` has in its field `sealed`.
    public var notifyingCiphertext: Bytes? {
        let frame = EntryFrame(entry, chat: chat)
        return frame.hasLongCiphertext ? nil : frame.sealed
    }

    private static func object(_ tail: Bytes) -> Bytes { Bytes([UInt8(ascii: "{")] + tail.array) }
}

extension EntryKind {
    init(_ kind: ChatEntry.Kind) {
        switch kind {
        case .message: self = .message
        case .edit: self = .edit
        case .delete: self = .delete
        case .react: self = .react
        case .join: self = .join
        case .leave: self = .leave
        case .role: self = .role
        case .title: self = .title
        case .pin: self = .pin
        case .settings: self = .settings
        }
    }
}
