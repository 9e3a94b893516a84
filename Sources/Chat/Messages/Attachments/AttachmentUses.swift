internal import Base
internal import MessageWire

/// Records which messages of a message group have attachments, after all edits and deletions.
///
/// That decides who may download an attachment, and whether a chat still needs its claim, the
/// reference that keeps the attachment alive for that chat.
struct AttachmentUses: Sendable {
    struct Message: Sendable {
        let sender: UserID
        let attachments: [AttachmentID]
        /// When the message was sent, and when it expires. Nil for an "undated" message, which was
        /// recorded before format 3. If the operator sets a retention, the leader looks up its
        /// time.
        var lifetime: Lifetime?
    }

    private struct Position: Comparable, Sendable {
        let chat: ChatID
        let seq: SequenceNumber

        static func < (left: Self, right: Self) -> Bool {
            (left.chat.sortKey, left.seq) < (right.chat.sortKey, right.seq)
        }
    }

    /// Within an attachment and a chat, the newest message comes first.
    private struct Use: Comparable, Sendable {
        let attachment: AttachmentID
        let chat: ChatID
        var seq = SequenceNumber(.max)

        static func < (left: Self, right: Self) -> Bool {
            (left.attachment, left.chat, right.seq) < (right.attachment, right.chat, left.seq)
        }
    }

    /// This bit in a message's encoded `seq` says that a lifetime follows. Other messages thus keep
    /// the bytes of format 2.
    private static let lifetimeBit: UInt64 = 1 << 63

    private var messages = PackedMap<Position>()
    /// An index by attachment, without values.
    private var places = PackedMap<Use>()
    /// An index of the messages whose lifetime has an end, without values.
    private var expiring = PackedMap<Position>()
    /// The number of messages without a lifetime.
    private(set) var undatedCount = 0

    init() {}

    var isEmpty: Bool { messages.isEmpty }
    /// The number of pairs of a message and one of its attachments.
    var count: Int { places.count }
    var memoryBytes: Int { messages.memoryBytes + places.memoryBytes + expiring.memoryBytes }

    /// The last message of the chat that has the attachment, and has not expired.
    func newest(
        of attachment: AttachmentID, in chat: ChatID, _ expiry: Expiry = Expiry()
    ) -> SequenceNumber? {
        var found: SequenceNumber?
        places.visit(from: Use(attachment: attachment, chat: chat)) { use, _ in
            guard use.attachment == attachment, use.chat == chat else { return false }
            if expiry.isUsed, expiry.hasEnded(message(use.seq, in: chat)?.lifetime) { return true }
            found = use.seq
            return false
        }
        return found
    }

    func has(_ attachment: AttachmentID, in chat: ChatID, at seq: SequenceNumber) -> Bool {
        places[Use(attachment: attachment, chat: chat, seq: seq)] != nil
    }

    func visitAll(_ body: (AttachmentID, ChatID) -> Void) {
        places.visitAll { use, _ in body(use.attachment, use.chat) }
    }

    private func message(_ seq: SequenceNumber, in chat: ChatID) -> Message? {
        messages[Position(chat: chat, seq: seq)].map(Message.unpack)
    }

    /// Replaces what is known of the message.
    ///
    /// - Parameter seq: the position of the message, even if an edit has added the attachments. So
    ///   only users who can read the message can download them.
    mutating func add(_ message: Message, in chat: ChatID, at seq: SequenceNumber) {
        guard !message.attachments.isEmpty else { return }
        remove(seq, in: chat)
        let position = Position(chat: chat, seq: seq)
        messages[position] = message.packed
        if message.lifetime == nil { undatedCount += 1 }
        if message.lifetime?.end != nil { expiring[position] = Bytes() }
        for attachment in message.attachments {
            places[Use(attachment: attachment, chat: chat, seq: seq)] = Bytes()
        }
    }

    /// Up to `limit` messages whose time is not known yet, by chat.
    func undated(limit: Int) -> [(ChatID, [SequenceNumber])] {
        var (found, left) = ([(ChatID, [SequenceNumber])](), limit)
        messages.visit(from: Position(chat: ChatID(0), seq: .zero)) { position, row in
            guard Message.unpack(row).lifetime == nil else { return true }
            if found.last?.0 != position.chat { found.append((position.chat, [])) }
            found[found.count - 1].1.append(position.seq)
            left -= 1
            return left > 0
        }
        return found
    }

    /// Gives an undated message the time that the leader has looked up.
    mutating func date(_ place: EntryPlace) {
        guard var dated = message(place.seq, in: place.chat), dated.lifetime == nil else { return }
        dated.lifetime = Lifetime(start: place.time)
        add(dated, in: place.chat, at: place.seq)
    }

    /// Makes the expiry of a message final, whatever the clocks and the retention say later.
    /// Returns false if the message has not expired, or has no attachments.
    mutating func confirmExpiry(of seq: SequenceNumber, in chat: ChatID, _ expiry: Expiry) -> Bool {
        guard var ended = message(seq, in: chat), expiry.hasEnded(ended.lifetime) else {
            return false
        }
        ended.lifetime?.end = .zero
        add(ended, in: chat, at: seq)
        return true
    }

    /// Removes the messages that a purge has destroyed. Returns the claims that no remaining
    /// message needs.
    mutating func removeAll(purgedBy expiry: Expiry) -> [AttachmentClaim] {
        var claims: [AttachmentClaim] = []
        // The operator's retention can end any message. If no purge has applied one, only the
        // messages in `expiring` can have been destroyed.
        let hadRetention = expiry.horizons.contains { $0.sentThrough != .distantPast }
        for position in (hadRetention ? messages : expiring).keys {
            let (chat, seq) = (position.chat, position.seq)
            guard let ended = message(seq, in: chat), ended.lifetime.map(expiry.isPurged) == true
            else { continue }
            remove(seq, in: chat)
            claims += ended.attachments.filter { newest(of: $0, in: chat) == nil }
                .map { AttachmentClaim($0, for: .messages(of: chat)) }
        }
        return claims
    }

    /// Removes all messages of the chat. Returns their claims, ascending by attachment.
    mutating func removeAll(in chat: ChatID) -> [AttachmentClaim] {
        var (own, attachments) = ([SequenceNumber](), [AttachmentID]())
        messages.visit(from: Position(chat: chat, seq: .zero)) { position, row in
            guard position.chat == chat else { return false }
            own.append(position.seq)
            attachments += Message.unpack(row).attachments
            return true
        }
        for seq in own { remove(seq, in: chat) }
        return Set(attachments).sorted().map { AttachmentClaim($0, for: .messages(of: chat)) }
    }

    mutating func removeAll(of sender: UserID) {
        var own: [Position] = []
        messages.visitAll { if Message.unpack($1).sender == sender { own.append($0) } }
        for position in own { remove(position.seq, in: position.chat) }
    }

    mutating func remove(_ seq: SequenceNumber, in chat: ChatID) {
        guard let removed = message(seq, in: chat) else { return }
        let position = Position(chat: chat, seq: seq)
        messages[position] = nil
        if removed.lifetime == nil { undatedCount -= 1 }
        if removed.lifetime?.end != nil { expiring[position] = nil }
        for attachment in removed.attachments {
            places[Use(attachment: attachment, chat: chat, seq: seq)] = nil
        }
    }

    /// The messages of the chats in these partitions.
    func keeping(_ partitions: PartitionRange) -> AttachmentUses {
        var kept = AttachmentUses()
        messages.visitAll { position, row in
            guard partitions.contains(.of(chat: position.chat)) else { return }
            kept.add(Message.unpack(row), in: position.chat, at: position.seq)
        }
        return kept
    }

    /// Stops the process unless the indexes and `undatedCount` follow from the messages.
    func checkInvariants() {
        let counted = keeping(.allPartitions)
        invariant(
            undatedCount == counted.undatedCount,
            "\(undatedCount) of \(counted.undatedCount) messages count as undated")
        invariant(places.keys == counted.places.keys, "the uses of attachments are wrong")
        invariant(expiring.keys == counted.expiring.keys, "the expiring messages are wrong")
    }
}

extension AttachmentUses.Message {
    /// A compact form for memory, which is never written to disk or sent.
    fileprivate var packed: Bytes {
        var writer = ByteWriter(reserving: 64)
        writer.writeVarint(sender.rawValue)
        writer.write(optional: lifetime)
        for attachment in attachments { writer.write(attachment) }
        return writer.take()
    }

    fileprivate static func unpack(_ row: Bytes) -> Self {
        var (reader, attachments) = (ByteReader(row), [AttachmentID]())
        do throws(DecodeFailure) {
            let sender = UserID(try reader.readVarint())
            let lifetime = try reader.readOptional(Lifetime.self)
            while !reader.isAtEnd { attachments.append(try reader.read()) }
            return Self(sender: sender, attachments: attachments, lifetime: lifetime)
        } catch {
            unreachable("the attachments of a message are unreadable: \(error)")
        }
    }
}

extension AttachmentUses: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        var counts = SortedMap<UInt64, Int>()
        messages.visitAll { position, _ in counts[position.chat.sortKey, default: 0] += 1 }
        writer.writeVarint(count: counts.count)
        var chat: ChatID?
        messages.visitAll { position, row in
            if chat != position.chat {
                chat = position.chat
                writer.write(position.chat)
                writer.writeVarint(count: counts[position.chat.sortKey] ?? 0)
            }
            let message = Message.unpack(row)
            let word = position.seq.rawValue | (message.lifetime == nil ? 0 : Self.lifetimeBit)
            writer.write(word, message.sender, message.attachments)
            if let lifetime = message.lifetime { writer.write(lifetime) }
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
