public import Base

/// Each reply in a thread stores where its streak begins: the unbroken sequence of replies, in any
/// threads, that ends with it. A page of the main conversation can thus skip the whole streak in
/// one step.
public struct ReplyStreak: Hashable, Sendable {
    /// All entries from this position up to the reply are replies.
    public let ofEntries: SequenceNumber
    /// All messages from this position up to the reply are replies. Other entries, such as
    /// reactions, may lie between them.
    public let ofMessages: SequenceNumber

    public init(ofEntries: SequenceNumber, ofMessages: SequenceNumber) {
        self.ofEntries = ofEntries
        self.ofMessages = ofMessages
    }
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

extension EncodedEntry {
    /// Nil unless the entry is a reply.
    public var streak: ReplyStreak? {
        // A message that has only a text is no reply, so it need not be decoded.
        guard kind == .message, plainText == nil else { return nil }
        for case .streak(let streak) in decoded.details { return streak }
        return nil
    }
}
