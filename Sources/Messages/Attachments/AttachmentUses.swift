internal import Base

/// Which messages of a group have attachments in their present state.
struct AttachmentUses: Sendable {
    private struct Message: Sendable {
        let sender: UserID
        let attachments: [AttachmentID]
    }

    private var messages = BucketedMap<ChatID, SortedMap<SequenceNumber, Message>>()
    /// The same by attachment and chat, ascending.
    private var places = BucketedMap<AttachmentID, SortedMap<ChatID, [SequenceNumber]>>()

    init() {}

    var isEmpty: Bool { messages.isEmpty }
    var count: Int { places.count }

    /// The last message of the chat that has the attachment.
    func newest(of attachment: AttachmentID, in chat: ChatID) -> SequenceNumber? {
        places[attachment]?[chat]?.last
    }

    /// - Parameter seq: of the message, also if an edit gives it the attachments. So only those who
    ///   can read the message get them.
    mutating func add(
        _ attachments: [AttachmentID], by sender: UserID, in chat: ChatID, at seq: SequenceNumber
    ) {
        guard !attachments.isEmpty else { return }
        if messages[chat] == nil { messages[chat] = SortedMap() }
        messages.update(chat) { $0[seq] = Message(sender: sender, attachments: attachments) }
        for attachment in attachments {
            if places[attachment] == nil { places[attachment] = SortedMap() }
            places.update(attachment) { $0[chat, default: []].insertInOrder(seq) }
        }
    }

    /// Adds the messages that an import has stored after `head`. The others are repeats.
    mutating func add(_ batch: EntryImport, _ results: [ImportResult], after head: SequenceNumber) {
        var newest = head
        for case (let entry, .stored(let seq)) in zip(batch.entries, results) where seq > newest {
            newest = seq
            let ids = entry.body.attachments.compactMap(AttachmentID.init(text:))
            add(ids, by: entry.from, in: batch.chat, at: seq)
        }
    }

    mutating func remove(_ seq: SequenceNumber, in chat: ChatID) {
        guard let message = messages.update(chat, { $0.removeValue(forKey: seq) }) ?? nil else {
            return
        }
        if messages[chat]?.isEmpty == true { messages[chat] = nil }
        for attachment in message.attachments {
            places.update(attachment) { chats in
                chats.update(chat) { $0.removeInOrder(seq) }
                if chats[chat]?.isEmpty == true { chats[chat] = nil }
            }
            if places[attachment]?.isEmpty == true { places[attachment] = nil }
        }
    }

    /// The messages of the chats in these partitions.
    func keeping(_ partitions: PartitionRange) -> AttachmentUses {
        var kept = AttachmentUses()
        messages.visitAll { chat, all in
            guard partitions.contains(.of(chat: chat)) else { return }
            for (seq, message) in all {
                kept.add(message.attachments, by: message.sender, in: chat, at: seq)
            }
        }
        return kept
    }

    mutating func removeAll(of sender: UserID) {
        var own: [(ChatID, SequenceNumber)] = []
        messages.visitAll { chat, all in
            for (seq, message) in all where message.sender == sender { own.append((chat, seq)) }
        }
        for (chat, seq) in own { remove(seq, in: chat) }
    }
}

extension [SequenceNumber] {
    fileprivate mutating func insertInOrder(_ seq: SequenceNumber) {
        let place = indices.lowerBound { self[$0] < seq }
        insert(seq, at: place)
    }

    fileprivate mutating func removeInOrder(_ seq: SequenceNumber) {
        let place = indices.lowerBound { self[$0] < seq }
        if place < count, self[place] == seq { remove(at: place) }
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
