public import Base

/// A reply in a thread with nothing but a text, as most are. Pages pass it on without decoding it.
public struct PlainReply: Sendable {
    public let id: ClientMessageID
    public let text: Bytes
    /// The first message of its thread, which is also its `reply_to`.
    public let thread: SequenceNumber

    /// Reads what `ChatEntry.encodeContent` writes. For any other entry it returns nil, and leaves
    /// the reader anywhere.
    init?(contentFrom reader: inout ByteReader) throws(DecodeFailure) {
        try reader.skip(ChatEntry.kindOffset)
        guard try reader.read(ChatEntry.Kind.self) == .message, try reader.readBool() else {
            return nil
        }
        id = try ClientMessageID(from: &reader)
        guard try reader.readBool() else { return nil }
        text = try reader.readCounted()
        guard try reader.readBool() else { return nil }
        thread = try SequenceNumber(from: &reader)
        // No mentions, attachments, users or role.
        guard try reader.read(UInt64.self) == 0,
            try reader.read(UInt32.self) == ChatEntry.detailsBit,
            try !reader.readBool()
        else { return nil }
        let detailsCount = try reader.read(UInt32.self)
        guard detailsCount > 0, case .thread(thread) = try EntryDetail(from: &reader) else {
            return nil
        }
        for _ in 1..<detailsCount {
            switch try EntryDetail(from: &reader) {
            case .source, .streak: continue
            default: return nil
            }
        }
    }
}

extension EncodedEntry {
    /// Nil for all other entries.
    public var plainReply: PlainReply? {
        do throws(DecodeFailure) {
            var reader = ByteReader(content)
            return try PlainReply(contentFrom: &reader)
        } catch {
            unreachable("the stored entry \(seq) does not decode: \(error)")
        }
    }
}
