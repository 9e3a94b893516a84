internal import Base
internal import MessageWire

/// Which messages of a group have attachments in their present state.
struct AttachmentUses: Sendable {
    struct Message: Sendable {
        let sender: UserID
        let attachments: [AttachmentID]
        /// Nil for a message from before format 3, until a retention needs it.
        var lifetime: Lifetime?
    }

    /// In the `seq` of a message with a lifetime, so that others keep the bytes of format 2.
    private static let lifetimeBit: UInt64 = 1 << 63

    private var messages = BucketedMap<ChatID, SortedMap<SequenceNumber, Message>>()
    /// The same by attachment and chat, ascending.
    private var places = BucketedMap<AttachmentID, SortedMap<ChatID, [SequenceNumber]>>()
    /// The messages without a lifetime.
    private(set) var undatedCount = 0

    init() {}

    var isEmpty: Bool { messages.isEmpty }
    var count: Int { places.count }

    /// The last message of the chat that has the attachment.
    func newest(of attachment: AttachmentID, in chat: ChatID) -> SequenceNumber? {
        places[attachment]?[chat]?.last
    }

    func has(_ attachment: AttachmentID, in chat: ChatID, at seq: SequenceNumber) -> Bool {
        messages[chat]?[seq]?.attachments.contains(attachment) == true
    }

    /// The last message of the chat that has the attachment, and has not expired.
    func newest(of attachment: AttachmentID, in chat: ChatID, _ expiry: Expiry) -> SequenceNumber? {
        places[attachment]?[chat]?.last { !expiry.hasEnded(messages[chat]?[$0]?.lifetime) }
    }

    /// - Parameter seq: of the message, also if an edit gives it the attachments. So only those who
    ///   can read the message get them.
    mutating func add(_ message: Message, in chat: ChatID, at seq: SequenceNumber) {
        guard !message.attachments.isEmpty else { return }
        if messages[chat] == nil { messages[chat] = SortedMap() }
        messages.update(chat) { $0[seq] = message }
        if message.lifetime == nil { undatedCount += 1 }
        for attachment in message.attachments {
            if places[attachment] == nil { places[attachment] = SortedMap() }
            places.update(attachment) { $0[chat, default: []].insertInOrder(seq) }
        }
    }

    /// Some messages without a lifetime, by chat.
    func undated(limit: Int) -> [(ChatID, [SequenceNumber])] {
        var (found, left) = ([(ChatID, [SequenceNumber])](), limit)
        messages.visit { chat, all in
            let own = Array(all.lazy.filter { $0.value.lifetime == nil }.map(\.key).prefix(left))
            if !own.isEmpty { found.append((chat, own)) }
            left -= own.count
            return left > 0
        }
        return found
    }

    mutating func date(_ place: EntryPlace) {
        guard let message = messages[place.chat]?[place.seq], message.lifetime == nil else {
            return
        }
        messages.update(place.chat) { $0[place.seq]?.lifetime = Lifetime(start: place.time) }
        undatedCount -= 1
    }

    /// Makes the expiry of a message final, whatever the clocks and the retention say later.
    /// Returns false if the message has not expired, or has no attachments.
    mutating func confirmExpiry(of seq: SequenceNumber, in chat: ChatID, _ expiry: Expiry) -> Bool {
        guard expiry.hasEnded(messages[chat]?[seq]?.lifetime) else { return false }
        messages.update(chat) { $0[seq]?.lifetime?.end = .zero }
        return true
    }

    /// Returns the claims for which no message remains.
    mutating func removeAll(where isOver: (Lifetime) -> Bool) -> [AttachmentClaim] {
        var claims: [AttachmentClaim] = []
        let before = messages
        before.visitAll { chat, all in
            guard all.values.contains(where: { $0.lifetime.map(isOver) == true }) else { return }
            // Removing the oldest ones one by one would move all others each time.
            var kept = SortedMap<SequenceNumber, Message>()
            for (seq, message) in all {
                guard message.lifetime.map(isOver) == true else {
                    kept[seq] = message
                    continue
                }
                removePlaces(of: message, in: chat, at: seq)
                claims += message.attachments.filter { newest(of: $0, in: chat) == nil }
                    .map { AttachmentClaim($0, for: .messages(of: chat)) }
            }
            messages[chat] = kept.isEmpty ? nil : kept
        }
        return claims
    }

    /// Returns the chat's claims, ascending by attachment.
    mutating func removeAll(in chat: ChatID) -> [AttachmentClaim] {
        guard let all = messages[chat] else { return [] }
        // From the end, so that no removal moves the other messages.
        for seq in all.keys.reversed() { remove(seq, in: chat) }
        return Set(all.values.flatMap(\.attachments)).sorted().map {
            AttachmentClaim($0, for: .messages(of: chat))
        }
    }

    mutating func remove(_ seq: SequenceNumber, in chat: ChatID) {
        guard let message = messages.update(chat, { $0.removeValue(forKey: seq) }) ?? nil else {
            return
        }
        if messages[chat]?.isEmpty == true { messages[chat] = nil }
        if message.lifetime == nil { undatedCount -= 1 }
        removePlaces(of: message, in: chat, at: seq)
    }

    private mutating func removePlaces(of message: Message, in chat: ChatID, at seq: SequenceNumber)
    {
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
            for (seq, message) in all { kept.add(message, in: chat, at: seq) }
        }
        return kept
    }

    /// Stops the process unless `places` and `undatedCount` follow from the messages.
    func checkInvariants() {
        let counted = keeping(.allPartitions)
        invariant(
            undatedCount == counted.undatedCount,
            "\(undatedCount) of \(counted.undatedCount) messages count as undated")
        invariant(count == counted.count, "\(count) of \(counted.count) attachments count as used")
        counted.places.visitAll { attachment, chats in
            invariant(places[attachment] == chats, "the uses of \(attachment) are wrong")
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
            for (seq, message) in all {
                let word = seq.rawValue | (message.lifetime == nil ? 0 : Self.lifetimeBit)
                writer.write(word, message.sender, message.attachments)
                if let lifetime = message.lifetime { writer.write(lifetime) }
            }
        }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        for _ in 0..<(try reader.readVarintCount()) {
            let chat: ChatID = try reader.read()
            for _ in 0..<(try reader.readVarintCount()) {
                let word = try reader.read(UInt64.self)
                var message = Message(sender: try reader.read(), attachments: try reader.readList())
                if word & Self.lifetimeBit != 0 { message.lifetime = try Lifetime(from: &reader) }
                add(message, in: chat, at: SequenceNumber(word & ~Self.lifetimeBit))
            }
        }
    }
}
