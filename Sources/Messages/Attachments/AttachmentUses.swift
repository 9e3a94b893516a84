internal import Base

/// Which messages of a group have attachments and are not deleted.
struct AttachmentUses: Sendable {
    private struct Message: Sendable {
        let sender: UserID
        let attachments: [AttachmentID]
    }

    private var messages = BucketedMap<ChatID, SortedMap<SequenceNumber, Message>>()
    /// The same by attachment, each in the order of its chat.
    private var places = BucketedMap<AttachmentID, [(chat: ChatID, seq: SequenceNumber)]>()

    init() {}

    var isEmpty: Bool { messages.isEmpty }
    var count: Int { places.count }

    /// The last message of the chat that has the attachment.
    func newest(of attachment: AttachmentID, in chat: ChatID) -> SequenceNumber? {
        places[attachment]?.last { $0.chat == chat }?.seq
    }

    mutating func add(
        _ attachments: [AttachmentID], by sender: UserID, in chat: ChatID, at seq: SequenceNumber
    ) {
        guard !attachments.isEmpty else { return }
        if messages[chat] == nil { messages[chat] = SortedMap() }
        messages.update(chat) { $0[seq] = Message(sender: sender, attachments: attachments) }
        for attachment in attachments {
            if places[attachment] == nil { places[attachment] = [] }
            places.update(attachment) { $0.append((chat, seq)) }
        }
    }

    mutating func remove(_ seq: SequenceNumber, in chat: ChatID) {
        guard let message = messages.update(chat, { $0.removeValue(forKey: seq) }) ?? nil else {
            return
        }
        if messages[chat]?.isEmpty == true { messages[chat] = nil }
        for attachment in message.attachments {
            places.update(attachment) { $0.removeAll { $0 == (chat, seq) } }
            if places[attachment]?.isEmpty == true { places[attachment] = nil }
        }
    }

    mutating func removeAll(of sender: UserID) {
        var own: [(ChatID, SequenceNumber)] = []
        messages.visitAll { chat, all in
            for (seq, message) in all where message.sender == sender { own.append((chat, seq)) }
        }
        for (chat, seq) in own { remove(seq, in: chat) }
    }
}

extension AttachmentUses: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(count: messages.count)
        messages.visitAll { chat, all in
            writer.write(chat)
            writer.writeVarint(count: all.count)
            for (seq, message) in all { writer.write(seq, message.sender, message.attachments) }
        }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        for _ in 0..<(try reader.readVarintCount()) {
            let chat: ChatID = try reader.read()
            for _ in 0..<(try reader.readVarintCount()) {
                let (seq, sender): (SequenceNumber, UserID) = (try reader.read(), try reader.read())
                add(try reader.readList(), by: sender, in: chat, at: seq)
            }
        }
    }
}
