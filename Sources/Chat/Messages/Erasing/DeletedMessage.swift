public import Base

/// A message or a chat that was deleted, without anything of its content.
public struct DeletedMessage: Hashable, Sendable {
    public let chat: ChatID
    /// 0 for the whole chat.
    public let seq: SequenceNumber
    /// The time of the chat's newest entry. After a restore another message can get the same
    /// `seq`, and that one is younger.
    public let notAfter: WallTime
}

// The state lists all that was ever erased, so these lists have no gaps.
extension MessageMachine {
    /// Ascending.
    public var erasedUsers: [UserID] { chats.erasures.users.keys }

    /// In the order of their deletion.
    ///
    /// - Parameter position: 0, or the `next` of an earlier page.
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
