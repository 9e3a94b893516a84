public import Base
public import ChatTypes

/// A message or an amendment to add to a chat.
public struct Post: Hashable, Sendable {
    public var chat: ChatID
    public var sender: UserID
    public var clientID: ClientMessageID
    public var body: MessageBody
    /// The highest `seq` that the sending device has displayed. It moves `read` like a `Mark`.
    public var seen: SequenceNumber?
    /// The sender's previous message, which must be in the chat before this one. `MessageCommand`
    /// encodes it.
    public var follows: ClientMessageID?
    /// Whether a gateway has derived `clientID` from an `Idempotency-Key`. It is encoded
    /// likewise.
    public var hasDerivedID = false
    /// It is encoded likewise. Of an amendment's `body`, only the text and the
    /// `editedFields` of an edit count.
    @OnHeap public var extras: MessageExtras?

    public init(
        chat: ChatID, sender: UserID, clientID: ClientMessageID, body: MessageBody,
        seen: SequenceNumber? = nil
    ) {
        self.chat = chat
        self.sender = sender
        self.clientID = clientID
        self.body = body
        self.seen = seen
    }

    /// Whose reaction it removes, if that is another user's.
    public var reactor: UserID? {
        guard let extras, case .react(_, isOn: false)? = extras.amendment?.action else {
            return nil
        }
        return extras.reactor == sender ? nil : extras.reactor
    }

    /// Whether it deletes a message or removes another user's reaction, as moderators may.
    public var isRemoval: Bool { extras?.amendment?.action == .delete || reactor != nil }

    /// Whether the sender is the bot of a server key that need not be a member for it.
    public var isByKey: Bool { extras?.key != nil }

    public var isHandshake: Bool { extras?.ciphertext?.isHandshake == true }

    /// Whether the app's check has replaced the text or `data` that the sender gave.
    public var isChanged: Bool { extras?.isChanged == true }

    /// The columns in which `seen` counts.
    public var seenReadScopes: ThreadFilter {
        guard let extras, extras.limitsSeenToColumn else { return .everything }
        return extras.thread.map(ThreadFilter.replies) ?? .withoutReplies
    }

    /// Without its position.
    public func entry(at time: WallTime) -> ChatEntry {
        var entry = ChatEntry(
            seq: .zero, ord: 0, time: time, from: sender, kind: .message, clientID: clientID,
            body: body, digest: 0)
        guard let extras else { return entry }
        if let amendment = extras.amendment {
            entry.kind = ChatEntry.Kind(amendment)
            entry.body = entry.kind.hasBody ? body.keeping(extras.editedFields) : nil
            entry.details.append(.amendment(amendment))
        } else if let type = extras.type {
            entry.details.append(.type(type))
        }
        if entry.kind.hasBody, let data = extras.data { entry.details.append(.data(data)) }
        if entry.kind == .edit, !extras.editedFields.isEmpty {
            entry.details.append(.replaces(extras.editedFields))
        }
        if entry.kind == .message, let first = extras.thread {
            // Clients that know no threads show a reply to the first message.
            entry.body?.replyTo = body.replyTo ?? first
            entry.details.append(.thread(first))
        }
        if entry.kind.hasBody, var ciphertext = extras.ciphertext {
            ciphertext.inEpoch = nil
            entry.details.append(.ciphertext(ciphertext))
        }
        if entry.kind.hasBody, extras.isChanged { entry.details.append(.changed) }
        if let reactor {
            // Clients of format 2 take the reaction away from `from`.
            entry.from = reactor
            entry.details.append(.by(sender))
        }
        return entry
    }
}

extension MessageExtras {
    /// The earlier message that the index must find: the amended one, or the first of the thread.
    public var target: SequenceNumber? { amendment?.target ?? thread }
}

/// The content of a message.
public struct MessageBody: Hashable, Sendable {
    /// UTF-8.
    public var text: Bytes
    public var replyTo: SequenceNumber?
    public var mentions: [UserID]
    public var attachments: [String]
    public var mentionsAll = false

    public init(
        text: Bytes, replyTo: SequenceNumber? = nil, mentions: [UserID] = [],
        attachments: [String] = []
    ) {
        self.text = text
        self.replyTo = replyTo
        self.mentions = mentions
        self.attachments = attachments
    }

    public var hasMentions: Bool { mentionsAll || !mentions.isEmpty }

    /// The text and these fields.
    func keeping(_ fields: EditedFields) -> MessageBody {
        var body = MessageBody(text: text)
        if fields.contains(.mentions) { body.mentions = mentions }
        if fields.contains(.mentionsAll) { body.mentionsAll = mentionsAll }
        if fields.contains(.attachments) { body.attachments = attachments }
        return body
    }

    /// Whether it has nothing but a text.
    public var isPlain: Bool { replyTo == nil && !hasMentions && attachments.isEmpty }
}

extension Post: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(atMost: 32) { [chat, sender, clientID] pen in
            pen.writeLittleEndian(chat.rawValue)
            pen.writeLittleEndian(sender.rawValue)
            pen.writeBigEndian(clientID.high)
            pen.writeBigEndian(clientID.low)
        }
        writer.write(body)
        writer.write(optional: seen)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            chat: try reader.read(), sender: try reader.read(), clientID: try reader.read(),
            body: try reader.read(), seen: try reader.readOptional())
    }
}

extension MessageBody: ByteCodable {
    /// In the count of attachments, so that all other messages keep the bytes of format 1.
    private static let mentionsAllBit: UInt32 = 1 << 31

    public func encode(into writer: inout ByteWriter) {
        guard !isPlain else {
            return writer.write(atMost: 4 + text.count + 9) { [text] pen in
                pen.writeCounted(text)
                // No reply, and the counts of mentions and attachments.
                pen.write(UInt8(0))
                pen.writeLittleEndian(UInt64(0))
            }
        }
        writer.writeCounted(text)
        writer.write(optional: replyTo)
        writer.write(list: mentions)
        writer.write(UInt32(attachments.count) | (mentionsAll ? Self.mentionsAllBit : 0))
        for attachment in attachments { writer.writeCounted(attachment) }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(text: try reader.readCounted())
        try readAfterText(from: &reader)
    }

    public mutating func readAfterText(from reader: inout ByteReader) throws(DecodeFailure) {
        replyTo = try reader.readOptional()
        mentions = try reader.readList()
        let count = try reader.read(UInt32.self)
        mentionsAll = count & Self.mentionsAllBit != 0
        for _ in 0..<count & ~Self.mentionsAllBit {
            attachments.append(try reader.readCountedText())
        }
    }
}
