internal import Base
internal import MessageWire

/// The unread totals of one user, while they are added up. A user can clear a chat up to some
/// entry, which hides those messages from that user alone. To count the rest, one must know how
/// many messages the chat has up to that entry. The entry stores that number, but may be in a
/// history file, which `load` reads.
struct PendingTotals: Sendable {
    /// The totals of the chats that need no entry.
    var known = UnreadTotals()
    /// The chats that need an entry, each with the rule for what is relevant to the user.
    var cleared: [(concerns: Concerns, history: ChatHistory)] = []
    /// The chats that may add to the totals. Only the unread count on the app's icon (its badge)
    /// needs this list, so queries for chat lists may leave it empty.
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

    /// Whether the event loop may answer this itself, if no history file is needed. Otherwise a
    /// worker thread does.
    var isQuick: Bool { true }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        var totals: [UnreadTotals] = []
        for user in users { totals.append(try user.sum(load)) }
        return .totals(totals)
    }
}
