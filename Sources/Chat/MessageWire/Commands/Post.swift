public import Base
public import ChatTypes

/// A message to add to a chat, or an amendment: an edit, a deletion, a reaction or a pin.
public struct Post: Hashable, Sendable {
    public var chat: ChatID
    public var sender: UserID
    public var clientID: ClientMessageID
    public var body: MessageBody
    /// The highest `seq` that the sending device has displayed. It moves the sender's read
    /// position, as a `Mark` does.
    public var seen: SequenceNumber?
    /// The sender's previous message, which must be in the chat before this one. This field and the
    /// next two are encoded by `MessageCommand`, not by this type.
    public var follows: ClientMessageID?
    /// Whether a gateway has derived `clientID` from the HTTP header `Idempotency-Key`. Retries can
    /// then have different ids: see `idsOfAttempts`.
    public var hasDerivedID = false
    /// The fields that most messages lack. If they make the post an edit, only the text and the
    /// `editedFields` of `body` are used. Other amendments ignore `body`.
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

    /// The user whose reaction this post removes; nil unless that is somebody other than the
    /// sender.
    public var reactor: UserID? {
        guard let extras, case .react(_, isOn: false)? = extras.amendment?.action else {
            return nil
        }
        return extras.reactor == sender ? nil : extras.reactor
    }

    /// Whether the post deletes a message or removes another user's reaction, as moderators may.
    public var isRemoval: Bool { extras?.amendment?.action == .delete || reactor != nil }

    /// Whether the sender is the bot of a server key that may post without being a member.
    public var isByKey: Bool { extras?.key != nil }

    /// Whether the post is an MLS commit or proposal, which RFC 9420 calls handshake messages.
    public var isHandshake: Bool { extras?.ciphertext?.isHandshake == true }

    /// Whether the app's server, which can check each message before it is added, has replaced the
    /// text or `data`.
    public var isChanged: Bool { extras?.isChanged == true }

    /// Where `seen` moves the read position: in the main conversation, in one thread, or in the
    /// main conversation and all threads.
    public var seenReadScopes: ThreadFilter {
        guard let extras, extras.limitsSeenToColumn else { return .everything }
        return extras.thread.map(ThreadFilter.replies) ?? .withoutReplies
    }

    /// The entry for this post. Its `seq`, its count of messages (`ord`) and its `digest` are 0
    /// until the chat sets them.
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
            // Clients that do not know threads show this as a reply to the thread's first message.
            entry.body?.replyTo = body.replyTo ?? first
            entry.details.append(.thread(first))
        }
        if entry.kind.hasBody, var ciphertext = extras.ciphertext {
            // The MLS epoch only decides whether the chat accepts the post, so it is not stored.
            ciphertext.inEpoch = nil
            entry.details.append(.ciphertext(ciphertext))
        }
        if entry.kind.hasBody, extras.isChanged { entry.details.append(.changed) }
        if let reactor {
            // Clients of format 2 remove the reaction of the user in `from`. So `from` names the
            // reaction's owner, and `by` the moderator.
            entry.from = reactor
            entry.details.append(.by(sender))
        }
        return entry
    }
}

extension MessageExtras {
    /// The earlier message that this post refers to: the one that it amends, or the first message
    /// of its thread.
    public var target: SequenceNumber? { amendment?.target ?? thread }
}

/// The content of a message.
public struct MessageBody: Hashable, Sendable {
    /// UTF-8.
    public var text: Bytes
    public var replyTo: SequenceNumber?
    public var mentions: [UserID]
    /// The ids of the attachments, as clients write them.
    public var attachments: [String]
    /// Whether the message mentions all members of the chat.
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

    /// A copy with only the text and these fields.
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
    /// `mentionsAll` is stored as this bit in the count of attachments, so that all other messages
    /// keep the bytes of format 1.
    private static let mentionsAllBit: UInt32 = 1 << 31

    public func encode(into writer: inout ByteWriter) {
        guard !isPlain else {
            return writer.write(atMost: 4 + text.count + 9) { [text] pen in
                pen.writeCounted(text)
                // No `replyTo`, no mentions and no attachments.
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
