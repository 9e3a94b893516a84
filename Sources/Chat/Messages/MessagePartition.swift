internal import Base

/// The unpacked chats of one partition.
struct MessagePartition: Sendable {
    /// The index of each chat in `chats`. Used only for lookups, so its order does not matter.
    private var slots = HashTable<ChatID, Int>()
    /// In the order in which they were added.
    var chats: [ChatState] = []

    init() {}

    func slot(of chat: ChatID) -> Int? { slots[chat] }

    /// - Precondition: the partition does not contain the chat.
    mutating func insert(_ chat: consuming ChatState) {
        let id = chat.chat
        invariant(slots[id] == nil, "\(id) is added twice")
        slots[id] = chats.count
        chats.reserveOneMore()
        chats.append(chat)
    }

    /// The indexes of `chats`, in the order of the chats' ids.
    var sortedSlots: [Int] { chats.indices.sorted { chats[$0].chat < chats[$1].chat } }

    var encodedBytesEstimate: Int {
        var bytes = 4
        for chat in chats { bytes += chat.encodedBytesEstimate }
        return bytes
    }
}
