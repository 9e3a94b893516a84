public import Base

/// Identifies a deleted message or chat. It has none of the content.
public struct DeletedMessage: Hashable, Sendable {
    public let chat: ChatID
    /// 0 for the whole chat.
    public let seq: SequenceNumber
    /// The deleted message is not newer than this time, which is that of the chat's newest entry.
    /// After a restore, a new message can get the same `seq`, and its later time tells it from the
    /// deleted one.
    public let notAfter: WallTime
}

// The state remembers every erasure and deletion, so these lists are complete.
extension MessageMachine {
    /// Ascending.
    public var erasedUsers: [UserID] { chats.erasures.users.keys }

    /// A page of the deleted messages and chats, in the order of their deletion.
    ///
    /// - Parameter position: 0, or the `next` of an earlier page. It is an offset in the bytes of
    ///   all records.
    public func deletedMessages(
        from position: Int, limit: Int
    ) throws(DecodeFailure) -> (found: [DeletedMessage], next: Int?) {
        var found: [DeletedMessage] = []
        var end = 0
        for records in chats.erasures.deletionRecords {
            var reader = ByteReader(
                records.suffix(from: min(max(0, position - end), records.count)))
            end += records.count
            while !reader.isAtEnd {
                guard found.count < limit else { return (found, end - reader.left) }
                let chat = ChatID(try reader.readVarint())
                let seq = SequenceNumber(try reader.readVarint())
                let time = chats.withChat(chat) { state, _ in state.entries.end.time }
                found.append(DeletedMessage(chat: chat, seq: seq, notAfter: time ?? applied.time))
            }
        }
        return (found, nil)
    }
}
