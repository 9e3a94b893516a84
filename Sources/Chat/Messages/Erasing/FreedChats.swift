internal import Base
internal import ChatTypes

/// The deleted chats of which a message group has kept only the ids.
struct FreedChats: Sendable {
    /// The most ids, of chats and of users, in one command to the membership groups.
    private static let noticeIDsMaximum = 8_192
    /// The most different users in such a command, unless its only chat has more. Each costs a pass
    /// over the updates of that account.
    private static let noticeUsersMaximum = 1_024

    /// With these, a late retry cannot create a chat again, a purge knows which chunks to drop, and
    /// a reconciliation finds the deletion.
    var all = ChatSet()
    /// The chats that the membership groups have yet to free. They are told from the end.
    private var untold: [FreedChat] = []

    init() {}

    var isEmpty: Bool { all.isEmpty }

    /// The chats of which the membership groups are told next.
    var nextNotice: [FreedChat] {
        var (start, idsCount): (Int, Int) = (untold.count, 0)
        // Only counted, so its order does not matter.
        var users: Set<UserID> = []
        while start > 0, idsCount < Self.noticeIDsMaximum {
            users.formUnion(untold[start - 1].formerMembers)
            if users.count > Self.noticeUsersMaximum, start < untold.count { break }
            start -= 1
            idsCount += 1 + untold[start].formerMembers.count
        }
        return Array(untold[start...])
    }

    /// Puts the chats at the front, so that a notice that is under way still matches the end.
    mutating func tell(of chats: [FreedChat]) {
        if !chats.isEmpty { untold = chats + untold }
    }

    /// Does nothing unless the chats are the last of those that wait.
    mutating func confirm(_ chats: [ChatID]) {
        guard untold.suffix(chats.count).map(\.chat) == chats else { return }
        untold.removeLast(chats.count)
        if untold.isEmpty { untold = [] }
    }

    func keeping(_ partitions: PartitionRange) -> FreedChats {
        var kept = FreedChats()
        kept.all = all.keeping(partitions)
        kept.untold = untold.filter { partitions.contains(PartitionID.of(chat: $0.chat)) }
        return kept
    }
}

extension FreedChats: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.write(all, untold) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (all, untold) = try reader.readFields()
    }
}

/// The deleted chats that still have a row, with what freeing needs of it, so that a flush unpacks
/// no rows. Loading a snapshot rebuilds it.
struct UnfreedChats: Sendable {
    struct Remains: Sendable {
        let head: SequenceNumber
        let formerMembers: [UserID]
    }

    /// All groups without deleted chats share this array.
    private static let emptyPartitions = [SortedMap<ChatID, Remains>](
        repeating: SortedMap(), count: Int(Limits.partitionsCount))

    var partitions: [SortedMap<ChatID, Remains>] = UnfreedChats.emptyPartitions

    func contains(_ chat: ChatID) -> Bool { partitions[ChatTable.partition(of: chat)][chat] != nil }

    mutating func add(_ state: ChatState) {
        partitions[ChatTable.partition(of: state.chat)][state.chat] = Remains(
            head: state.head, formerMembers: state.formerMembers)
    }
}
