internal import Base
internal import MessageWire

// Who gets delivery receipts and read receipts. The group's leader streams them, as events, to the
// nodes on which these members are connected.

extension ChatState {
    /// Whether each receipt is an event of its own, which lists the members who get it. Large chats
    /// put many receipts into one event, because these lists would together grow with the square of
    /// the members.
    func streamsReceiptsSingly(under rules: MessageRules) -> Bool {
        members.count <= ReceiptLimits.smallChatMaximum || !rules.has(.batchedReceipts)
    }

    /// The members who may get receipts, among those on one node, for whom `isHere` holds. In a
    /// very large chat, these are only the members who have written in it, and so have a
    /// `newestID`.
    func receiptReaders(where isHere: (UserID) -> Bool) -> [UserID] {
        guard members.count > ReceiptLimits.audienceMaximum else { return readers.filter(isHere) }
        return members.indices.compactMap {
            members[$0].newestID != .zero && isHere(readers[$0]) ? readers[$0] : nil
        }
    }
}

extension [AppliedChange] {
    /// Collects the `marked` effects from index `start` on that carry no receipt of their own, and
    /// adds one `receipts` effect for each of their chats.
    mutating func addReceipts(from start: Int) {
        var byChat = SortedMap<ChatID, [Mark]>()
        for index in start..<count {
            guard case .marked(let mark, _, hasReceipt: false) = self[index] else { continue }
            if byChat.update(mark.chat, { $0.append(mark) }) == nil { byChat[mark.chat] = [mark] }
        }
        for (chat, marks) in byChat { append(.receipts(chat: chat, marks)) }
    }
}
