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

    /// The chats in which a hook is behind. They are kept apart, so that no flush looks at them.
    private(set) var held: [SortedMap<ChatID, Remains>] = UnfreedChats.emptyPartitions
    /// The others. A deleted chat gets no entry, so no hook falls behind in it again.
    private var ready: [SortedMap<ChatID, Remains>] = UnfreedChats.emptyPartitions
    private(set) var readyCount: Int = 0

    func contains(_ chat: ChatID) -> Bool {
        let partition: Int = ChatTable.partition(of: chat)
        return held[partition][chat] != nil || ready[partition][chat] != nil
    }

    /// The chat is held until a `release`.
    mutating func add(_ state: ChatState) {
        held[ChatTable.partition(of: state.chat)][state.chat] = Remains(
            head: state.head, formerMembers: state.formerMembers)
    }

    /// Makes the chat ready if it is held and no hook is behind in it.
    mutating func release(_ chat: ChatID, from hooks: HookPositions) {
        let partition: Int = ChatTable.partition(of: chat)
        guard let remains: Remains = held[partition][chat], !hooks.isAnyBehind(in: chat) else {
            return
        }
        held[partition].removeValue(forKey: chat)
        ready[partition][chat] = remains
        readyCount += 1
    }

    /// Like `release` for all chats.
    mutating func releaseAll(from hooks: HookPositions) {
        for partition in held.indices where !held[partition].isEmpty {
            var rest = SortedMap<ChatID, Remains>()
            for (chat, remains) in held[partition] {
                if hooks.isAnyBehind(in: chat) {
                    rest.append(remains, forKey: chat)
                } else {
                    ready[partition][chat] = remains
                    readyCount += 1
                }
            }
            held[partition] = rest
        }
    }

    mutating func takeReady(in partition: Int) -> SortedMap<ChatID, Remains> {
        let taken: SortedMap<ChatID, Remains> = ready[partition]
        guard !taken.isEmpty else { return taken }
        ready[partition] = SortedMap()
        readyCount -= taken.count
        return taken
    }
}
