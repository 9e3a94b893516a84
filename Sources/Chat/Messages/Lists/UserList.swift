internal import Base
internal import MessageWire

/// The chats of one user in this message group, in the order of the user's chat list.
struct UserList: Sendable {
    /// One chat's position in the list, and what it adds to the unread totals.
    struct Line: Sendable {
        let place: ListPlace
        /// The log index at which the chat, or the user's read position in it, last changed.
        let changedAt: LogIndex
        let unreadCount: UInt32
        /// Whether the user has a position in any thread of the chat.
        let hasThreads: Bool
        /// No message up to this `seq` is unread.
        let unreadAfter: SequenceNumber
        /// When the first of the unread messages expires, so that they must be counted again.
        let recount: WallTime?
        /// No message after this `seq` is unread. Zero if `unreadCount` is zero.
        let newestUnread: SequenceNumber
        /// The line stays right if a user who is not among these is blocked or unblocked.
        let authors: AuthorFilter

        init(of chat: ChatID, _ summary: ChatState.Summary, _ concerns: Concerns) {
            let unread = concerns.unreadMessages
            place = ListPlace(time: concerns.active, chat: chat)
            changedAt = max(summary.changedAt, concerns.member.changedAt)
            (unreadCount, recount) = (unread.counts.total, unread.recount)
            hasThreads = !concerns.member.threads.isEmpty
            unreadAfter = concerns.member.unreadAfter
            let newest: SequenceNumber? = unread.counts.total > 0 ? concerns.newestUnread : nil
            newestUnread = newest ?? SequenceNumber.zero
            authors = AuthorFilter(of: summary)
        }
    }

    /// Ascending, so the newest chat is the last.
    private(set) var lines: [Line] = []
    /// The unread totals of all chats, including those that the user has muted, or has cleared from
    /// their own view.
    private(set) var totals = UnreadTotals()
    /// The settings with which the list was last served.
    var shown: (chats: ShownChats, digest: UInt64)?
    /// The totals under these settings. Calculating them looks at every line, so they are kept
    /// until a line changes.
    var shownTotals: UnreadTotals?
    /// The earliest `recount` of all lines.
    private(set) var recount: WallTime?
    private var lastChange = LogIndex.zero

    /// Takes out the lines of `chats`, and puts in the new ones.
    mutating func replace(_ chats: HashTable<ChatID, Bool>, by new: [Line]) {
        lines.removeAll { chats[$0.place.chat] != nil }
        lines += new
        shownTotals = nil
        // The sort is fast here, because most lines are in order already.
        lines.sort { $0.place < $1.place }
        totals = lines.reduce(UnreadTotals()) { $0 + UnreadTotals(ofChat: $1.unreadCount) }
        recount = lines.lazy.compactMap(\.recount).min()
        lastChange = new.reduce(lastChange) { max($0, $1.changedAt) }
    }

    /// The chats that changed after log index `since`, the newest first, starting below `before`.
    func chats(since: LogIndex, before: ListPlace?, limit: Int) -> [ChatID] {
        guard lastChange > since else { return [] }
        let end = before.map { end in lines.indices.lowerBound { lines[$0].place < end } }
        var chats: [ChatID] = []
        chats.reserveCapacity(limit)
        for line in (0..<(end ?? lines.count)).reversed() where lines[line].changedAt > since {
            chats.append(lines[line].place.chat)
            if chats.count == limit { break }
        }
        return chats
    }
}

extension UnreadTotals {
    init(ofChat unreadCount: UInt32) {
        self.init(messages: UInt64(unreadCount), chats: unreadCount > 0 ? 1 : 0)
    }
}
