internal import Base

/// The chats of one partition that commands have touched between two flushes. All other chats are
/// kept packed into bytes, in a `PackedPartition`.
struct MessagePartition: Sendable {
    /// The index of each chat in `chats`. Used only for lookups, so its order does not matter.
    private var slots = HashTable<ChatID, Int>()
    /// In the order in which they were added.
    var chats: [ChatState] = []

    init() {}

    /// The chat's index in `chats`.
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
