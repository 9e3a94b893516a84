internal import Base
internal import MessageWire
internal import Settings

/// A cache of the chat lists that this replica has served lately. Each list has a small "line" for
/// each chat, with its place in the order and its unread count. For the newest chats it also has
/// the complete "row" that a client gets. The lists are derived from the state, so no snapshot has
/// them. No answer depends on them, except that `keptList` is refused without them.
///
/// Each cached list watches its chats. The first change of a chat marks it as changed in all those
/// lists, and ends their watches. So a message costs one lookup, and the next page recalculates
/// only the marked chats.
struct KeptLists: Sendable {
    /// What a list depends on besides its chats. An erasure or a new retention drops all lists.
    struct Basis: Sendable {
        fileprivate var blocked: [UserID]
        /// The number of the flush that began the last purge of expired messages.
        private let horizon: UInt64?
        /// The time of the query; zero while nothing can expire.
        let time: WallTime

        init(blocked: [UserID], _ expiry: Expiry) {
            self.blocked = blocked
            (horizon, time) = (expiry.horizons.last?.flush, expiry.isUsed ? expiry.now : .zero)
        }

        /// Whether `later` differs only in that time has moved forward. If the clock goes back,
        /// expired messages reappear, so the list is no longer valid.
        fileprivate func leads(to later: Basis) -> Bool {
            blocked == later.blocked && horizon == later.horizon && time <= later.time
        }
    }

    /// A complete row of the list.
    struct Row: Sendable {
        var encoded: EncodedRow
        /// Up to which entry the user had cleared the chat, hiding its messages from their own
        /// view.
        let cleared: SequenceNumber
        /// The earliest time at which a message expires that the row shows or counts.
        let end: WallTime?
    }

    /// The cached list of one user.
    struct Kept: Sendable {
        var list = UserList()
        var rows = HashTable<ChatID, Row>()
        fileprivate var basis: Basis
        /// The chats whose lines may be outdated or missing. The list watches all its other chats.
        fileprivate var changed = HashTable<ChatID, Bool>()
        /// The log index at which the lines were last brought up to date.
        fileprivate var refreshedAt = LogIndex.zero
        fileprivate var rowBytes = 0
        /// Whether the list was served since it last came up for eviction.
        fileprivate var isUsed = false

        fileprivate var bytesEstimate: Int {
            var bytes: Int = 640 + 8 * basis.blocked.count + 184 * list.lines.count + rowBytes
            if let shown: ShownChats = list.shown?.chats {
                bytes += 8 * shown.counted.except.count + 24 * shown.counted.archived.count
                bytes += 16 * shown.cleared.count
            }
            return bytes
        }

        /// Whether the lines of unchanged chats are still right. `recount` is when the first unread
        /// message expires, which changes an unread count.
        fileprivate func holds(on now: Basis) -> Bool {
            basis.leads(to: now) && list.recount.map { now.time < $0 } ?? true
        }
    }

    /// Lists with fewer chats are not cached. A list has only the chats of this message group. In a
    /// large cluster that is one chat for most users, and their lists would be evicted before their
    /// second use.
    static let chatsMinimum = 4
    /// Beyond this size, lists that were not served lately are evicted. The list that is being
    /// served stays, whatever its size.
    static let bytesMaximum = 4 << 20
    /// Rows are cached for this many of a list's newest chats, unless they exceed
    /// `rowBytesMaximum`.
    private static let rowsMaximum = 64
    private static let rowBytesMaximum = 4 << 10
    /// A list is dropped if it has this many more marked chats than lines. Each chat that the user
    /// joins is marked, so these would otherwise pile up in a list that nobody asks for.
    private static let joinsMaximum = 16

    private var lists = HashTable<UserID, Kept>()
    /// For each chat, the users whose lists watch it.
    private var watchers = HashTable<ChatID, [UserID]>()
    /// The users of `lists`, the next to come up for eviction first.
    private var queue: ArraySlice<UserID> = []
    private(set) var bytesCount = 0

    /// The user's list; nil unless it is cached and up to date.
    subscript(user: UserID, basis: Basis) -> Kept? {
        guard let kept = lists[user], kept.changed.isEmpty, kept.holds(on: basis) else {
            return nil
        }
        return kept
    }

    // MARK: Changes

    mutating func recordChange(of chat: ChatID) {
        guard !watchers.isEmpty, let users = watchers.removeValue(forKey: chat) else { return }
        for user in users { mark(chat, of: user) }
    }

    /// Call it after `recordChange`, for a user who may be new in the chat.
    mutating func recordJoin(of user: UserID, in chat: ChatID) {
        mark(chat, of: user)
        guard let kept = lists[user], kept.changed.count > kept.list.lines.count + Self.joinsMaximum
        else { return }
        forgetList(of: user)
    }

    private mutating func mark(_ chat: ChatID, of user: UserID) {
        update(user) { kept in
            kept.changed[chat] = true
            if isPlanted(.keptRowOutlivesChange) { return }
            kept.rowBytes -= kept.rows.removeValue(forKey: chat).map(Self.bytes) ?? 0
        }
    }

    // MARK: Serving

    /// The chats whose lines `refresh` needs; nil if it needs all of the user's chats. It drops a
    /// list that is no longer valid.
    mutating func outdatedChats(of user: UserID, on basis: Basis) -> [ChatID]? {
        recordBlocks(basis.blocked, of: user)
        if lists[user]?.holds(on: basis) == false { forgetList(of: user) }
        return lists[user]?.changed.sortedKeys()
    }

    /// If the user's blocks have changed, marks the chats whose lines may depend on the difference.
    /// All rows are dropped, because a preview can be by an author who is not in the line's filter.
    private mutating func recordBlocks(_ blocked: [UserID], of user: UserID) {
        guard let before: [UserID] = lists[user]?.basis.blocked, before != blocked else { return }
        let (old, new) = (HiddenMessages(from: before), HiddenMessages(from: blocked))
        let added: [UserID] = blocked.filter { !old.isBlocked($0) }
        let senders: [UserID] = added + before.filter { !new.isBlocked($0) }
        var affected: [ChatID] = []
        update(user) { kept in
            kept.basis.blocked = blocked
            (kept.rows, kept.rowBytes) = (HashTable(), 0)
            for line in kept.list.lines where senders.contains(where: line.authors.mayContain) {
                affected.append(line.place.chat)
            }
        }
        for chat in affected {
            endWatch(of: chat, by: user)
            mark(chat, of: user)
        }
    }

    /// Brings the user's list up to date, or begins to cache it.
    ///
    /// - Parameter lines: the new lines of those changed chats in which the user is a member.
    mutating func refresh(
        _ user: UserID, with lines: [UserList.Line], on basis: Basis, at index: LogIndex
    ) {
        let isNew = lists[user] == nil
        if isNew {
            lists[user] = Kept(basis: basis)
            bytesCount += Kept(basis: basis).bytesEstimate
            queue.append(user)
        }
        for line in lines { watchers[line.place.chat, default: []].append(user) }
        update(user) { kept in
            (kept.isUsed, kept.basis) = (true, basis)
            guard isNew || !kept.changed.isEmpty else { return }
            kept.list.replace(kept.changed, by: lines)
            (kept.changed, kept.refreshedAt) = (HashTable(), index)
        }
        evict(sparing: user)
    }

    /// Caches rows that were read at log index `index`, unless one of the user's chats has changed
    /// since.
    mutating func keep(_ rows: [Row], of user: UserID, readAt index: LogIndex, on basis: Basis) {
        update(user) { kept in
            guard kept.changed.isEmpty, kept.refreshedAt <= index, basis.leads(to: kept.basis),
                let lowest = kept.list.lines.suffix(Self.rowsMaximum).first?.place
            else { return }
            // Cached rows move down the list as other chats get messages. Drop all once there are
            // too many.
            if kept.rows.count > 2 * Self.rowsMaximum {
                (kept.rows, kept.rowBytes) = (HashTable(), 0)
            }
            for var row in rows {
                let place: ListPlace = row.encoded.place
                guard place >= lowest, row.encoded.bytes.count <= Self.rowBytesMaximum else {
                    continue
                }
                // The cache must not keep a whole answer in memory.
                row.encoded.detach()
                let replaced: Int = kept.rows[place.chat].map(Self.bytes) ?? 0
                kept.rowBytes += Self.bytes(of: row) - replaced
                kept.rows[place.chat] = row
            }
        }
        evict(sparing: user)
    }

    /// The settings with which the user's list was last served, if they have this digest.
    func shown(to user: UserID, digest: UInt64) -> ShownChats? {
        guard let last = lists[user]?.list.shown, last.digest == digest else { return nil }
        return last.chats
    }

    /// - Precondition: the user's list is up to date.
    mutating func keep(_ totals: UnreadTotals?, as shown: ShownChats) {
        update(shown.counted.user) { kept in
            if kept.list.shown?.chats != shown { kept.list.shown = (shown, shown.digest) }
            kept.list.shownTotals = totals
        }
        evict(sparing: shown.counted.user)
    }

    // MARK: Memory

    private static func bytes(of row: Row) -> Int {
        64 + row.encoded.bytes.count + 2 * MemoryLayout<Row>.stride
    }

    private mutating func update(_ user: UserID, _ body: (inout Kept) -> Void) {
        let growth = lists.update(user) { kept in
            let before = kept.bytesEstimate
            body(&kept)
            return kept.bytesEstimate - before
        }
        bytesCount += growth ?? 0
    }

    private mutating func evict(sparing served: UserID) {
        while bytesCount > Self.bytesMaximum, queue.count > 1, let user = queue.popFirst() {
            let isUsed = lists.update(user) { exchange(&$0.isUsed, with: false) }
            if isUsed == true || user == served { queue.append(user) } else { removeList(of: user) }
        }
    }

    private mutating func forgetList(of user: UserID) {
        queue.removeAll { $0 == user }
        removeList(of: user)
    }

    private mutating func removeList(of user: UserID) {
        guard let kept = lists.removeValue(forKey: user) else { return }
        bytesCount -= kept.bytesEstimate
        for line in kept.list.lines { endWatch(of: line.place.chat, by: user) }
    }

    private mutating func endWatch(of chat: ChatID, by user: UserID) {
        let isLast = watchers.update(chat) { users in
            users.removeAll { $0 == user }
            return users.isEmpty
        }
        if isLast == true { watchers[chat] = nil }
    }
}
