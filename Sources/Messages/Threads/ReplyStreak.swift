public import Base

/// Where the unbroken row of replies begins that ends with this one, whichever threads they are in.
/// A page without replies passes the whole row in one step.
public struct ReplyStreak: Hashable, Sendable {
    /// All entries from here on are replies.
    let ofEntries: SequenceNumber
    /// All messages from here on are replies.
    let ofMessages: SequenceNumber
}

extension ReplyStreak: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.writeVarint(ofEntries.rawValue)
        writer.writeVarint(ofEntries.rawValue &- ofMessages.rawValue)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        ofEntries = SequenceNumber(try reader.readVarint())
        ofMessages = SequenceNumber(ofEntries.rawValue &- (try reader.readVarint()))
    }
}

/// The newest reply of a chat.
struct LastReply: Sendable {
    let seq: SequenceNumber
    let ord: UInt64
    let streak: ReplyStreak

    /// For a reply that is added at the end of a chat.
    init(after end: ChatPosition, following last: LastReply?) {
        let next = end.head.next
        (seq, ord) = (next, end.ord + 1)
        streak = ReplyStreak(
            ofEntries: last.flatMap { $0.seq == end.head ? $0.streak.ofEntries : nil } ?? next,
            ofMessages: last.flatMap { $0.ord == end.ord ? $0.streak.ofMessages : nil } ?? next)
    }
}

extension LastReply: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.write(seq, ord, streak) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (seq, ord, streak) = try reader.readFields()
    }
}

extension EncodedEntry {
    /// Nil unless the entry is a reply.
    var streak: ReplyStreak? {
        guard kind == .message, plainText == nil else { return nil }
        for case .streak(let streak) in decoded.details { return streak }
        return nil
    }
}
