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

    /// The event that brings `marks` to the members on one node, for whom `isHere` holds. There is
    /// none if none of them may get a receipt.
    ///
    /// - Parameter namesWriters: whether the format has `summariesForWriters`.
    func receiptEvents(of marks: [Mark], namesWriters: Bool, where isHere: (UserID) -> Bool)
        -> [DeliveryEvent]
    {
        // A very large chat has only summaries, so all who get its receipts are writers.
        let isVeryLarge: Bool = members.count > ReceiptLimits.audienceMaximum
        let here: [UserID] = isVeryLarge ? writers(where: isHere) : readers.filter(isHere)
        guard !here.isEmpty else { return [] }
        let named: [UserID]? = namesWriters && !isVeryLarge ? writers(where: isHere) : nil
        let count = UInt16(clamping: members.count)
        return [DeliveryEvent.receipts(marks, readers: here, writers: named, membersCount: count)]
    }

    /// The members who have written in the chat since they joined, and so have a `newestID`.
    private func writers(where isHere: (UserID) -> Bool) -> [UserID] {
        members.indices.compactMap {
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
