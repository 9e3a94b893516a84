internal import Base
internal import MessageWire

/// The unread totals of one user, while they are added up. For chats that the user has cleared in
/// part, the count may need an entry from a history file.
struct PendingTotals: Sendable {
    var known = UnreadTotals()
    var cleared: [(concerns: Concerns, history: ChatHistory)] = []
    /// The chats that may add to the totals. Queries for chat lists may leave this empty.
    var counted: [ChatID] = []

    mutating func add(_ unreadCount: UInt32) { known = known + UnreadTotals(ofChat: unreadCount) }

    func sum(_ load: ChunkLoader) throws(FlushedPlace) -> UnreadTotals {
        var totals = PendingTotals(known: known)
        for chat in cleared {
            var (concerns, cursor) = (chat.concerns, EntryCursor(chat.history))
            try concerns.lookUpCleared(in: &cursor, load)
            totals.add(concerns.unreadMessages.counts.total)
        }
        return totals.known
    }
}

/// The unread totals of several users.
struct TotalsReading: EntryReading {
    let users: [PendingTotals]

    var isQuick: Bool { true }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        var totals: [UnreadTotals] = []
        for user in users { totals.append(try user.sum(load)) }
        return .totals(totals)
    }
}
