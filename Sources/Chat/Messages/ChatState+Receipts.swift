internal import Base
internal import MessageWire

extension ChatState {
    /// Whether each mark is streamed with its own list of readers. The lists of a large chat would
    /// grow with the square of its members.
    func streamsReceiptsSingly(under rules: MessageRules) -> Bool {
        members.count <= ReceiptLimits.smallChatMaximum || !rules.has(.batchedReceipts)
    }

    /// The members who may get receipts, among those for whom `isHere` holds.
    func receiptReaders(where isHere: (UserID) -> Bool) -> [UserID] {
        guard members.count > ReceiptLimits.audienceMaximum else { return readers.filter(isHere) }
        return members.indices.compactMap {
            members[$0].newestID != .zero && isHere(readers[$0]) ? readers[$0] : nil
        }
    }
}

extension [AppliedChange] {
    /// Adds one `receipts` for each chat whose marks from index `start` on have no receipt.
    mutating func addReceipts(from start: Int) {
        var byChat = SortedMap<ChatID, [Mark]>()
        for index in start..<count {
            guard case .marked(let mark, _, hasReceipt: false) = self[index] else { continue }
            if byChat.update(mark.chat, { $0.append(mark) }) == nil { byChat[mark.chat] = [mark] }
        }
        for (chat, marks) in byChat { append(.receipts(chat: chat, marks)) }
    }
}
