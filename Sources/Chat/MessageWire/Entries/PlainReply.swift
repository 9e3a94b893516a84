public import Base

/// A reply in a thread with nothing but a text, as most are. A node writes its JSON straight from
/// the encoded entry, without making a `ChatEntry`.
public struct PlainReply: Sendable {
    public let id: ClientMessageID
    public let text: Bytes
    /// The first message of its thread, which is also its `reply_to`.
    public let thread: SequenceNumber

    /// Where the parts of such a reply are, in what `ChatEntry.encodeContent` writes.
    struct Layout {
        let text: Range<Int>
        let thread: SequenceNumber
        /// The offset of the last field, the `ReplyStreak`, which lets a read skip consecutive
        /// replies.
        let streakOffset: Int

        /// Nil unless `bytes`, which may be anything, begin with a plain reply.
        init?(in bytes: UnsafeRawBufferPointer) {
            func number<Value: FixedWidthInteger>(_: Value.Type, at offset: Int) -> Value {
                Value(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: Value.self))
            }
            guard let text = ChatEntry.messageText(in: bytes) else { return nil }
            // After the text: `replyTo` with its flag, counts of mentions, attachments and users, a
            // flag for `role`, and the count of details. The details are the thread, perhaps the id
            // of an imported reply in the other system, and the streak. Counts have 4 bytes,
            // sequence numbers 8, and flags and tags 1, so the details begin 26 bytes after the
            // text.
            let (fields, details) = (text.upperBound, text.upperBound + 26)
            var (next, detailsCount): (Int, UInt32) = (details + 9, 2)
            guard next < bytes.count, bytes[fields] == 1, number(UInt64.self, at: fields + 9) == 0,
                number(UInt32.self, at: fields + 17) == ChatEntry.detailsBit,
                bytes[fields + 21] == 0, bytes[details] == EntryDetail.threadTag,
                number(UInt64.self, at: details + 1) == number(UInt64.self, at: fields + 1)
            else { return nil }
            if bytes[next] == EntryDetail.sourceTag, next + 5 <= bytes.count {
                (next, detailsCount) = (next + 5 + Int(number(UInt32.self, at: next + 1)), 3)
            }
            guard next < bytes.count, bytes[next] == EntryDetail.streakTag,
                number(UInt32.self, at: details - 4) == detailsCount
            else { return nil }
            (self.text, streakOffset) = (text, next + 1)
            thread = SequenceNumber(number(UInt64.self, at: details + 1))
        }
    }
}

extension EncodedEntry {
    /// Nil unless the entry is a reply with only a text.
    public var plainReply: PlainReply? {
        guard let layout = content.withUnsafeBytes(PlainReply.Layout.init) else { return nil }
        return PlainReply(
            id: content.withUnsafeBytes(ChatEntry.clientID), text: content.slice(layout.text),
            thread: layout.thread)
    }
}
