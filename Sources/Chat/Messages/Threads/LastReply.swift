internal import Base
internal import MessageWire

/// The newest reply in any thread of a chat. The next reply needs it to continue its `streak`.
struct LastReply: Sendable {
    let seq: SequenceNumber
    /// The number of messages in the chat up to and including the reply.
    let ord: UInt64
    /// Consecutive replies form a streak, and this is where this reply's streak begins. A page of
    /// the main conversation skips a streak in one step. Any entry that is no reply breaks the
    /// streak `ofEntries`, but only a message of the main conversation breaks the streak
    /// `ofMessages`.
    let streak: ReplyStreak

    /// Describes a reply that is about to be added at the end of a chat.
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
