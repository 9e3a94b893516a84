public import Base

/// Where the unbroken row of replies begins that ends with this one, whichever threads they are in.
/// A page without replies passes the whole row in one step.
public struct ReplyStreak: Hashable, Sendable {
    /// All entries from here on are replies.
    public let ofEntries: SequenceNumber
    /// All messages from here on are replies.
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
        guard kind == .message, plainText == nil else { return nil }
        for case .streak(let streak) in decoded.details { return streak }
        return nil
    }
}
