internal import Base
internal import ChatTypes
internal import MessageWire

/// One chat: its members and settings, and its entries since the last flush. Everything but the
/// entries is called the chat's "row", and is packed into bytes at a flush.
struct ChatState: Sendable {
    /// How many `changes` a flush keeps. The outbox sends one change of a chat at a time, so only
    /// the last few can be retried.
    static let changesKept = 4
    static let formerMembersMaximum = 1_024

    let chat: ChatID
    var kind: ChatKind
    /// Whether new members may read the entries from before their join.
    var history: HistoryAccess
    /// A deleted chat has no members, title or settings, and gets no further entry.
    var isDeleted = false
    /// Records `hasAllFormerMembers` in a chat that has too many users for it to be evident.
    var isFormerMembersComplete = false
    var title: String
    /// The settings of a group chat, and its silenced members, who may not write for a while. Nil
    /// while the chat has never had either.
    var groupRules: Boxed<GroupRules>?
    var entries = EntryLog()
    /// Finds the messages in `entries` by their client ids.
    var index = MessageIndex()
    /// Ascending by user.
    var members: [MemberState] = []
    /// The members' ids, kept because the effect of every entry names them.
    private(set) var readers: [UserID] = []
    /// Users who have left and not rejoined, the most recent last.
    var formerMembers: [UserID] = []
    /// The ranges of entries in which former members were in the chat, so that they can still
    /// report a message of that time as abuse.
    var endedMemberships = EndedMemberships()
    /// The pinned messages, ascending.
    var pins: [SequenceNumber] = []
    /// The authors of the messages that are pinned or are unread mentions. With it, erasing a user
    /// removes those pins and mentions without reading any entry.
    var authors = MessageAuthors()
    /// The storage of `rare`, the fields that only chats with threads, MLS commits or expiry have.
    /// Nil until one of them is set.
    var storedRare: Boxed<RareFields>?
    /// The newest messages, from which unread counts are calculated. Nil until the chat's first
    /// command in format 4.
    var recent: RecentMessages?
    /// How many changes of its members and settings the chat has got from the membership group.
    var membersVersion: UInt64 = 0
    /// For each of the last changes up to `membersVersion`, the `seq` with which it was answered,
    /// so that a retry gets the same answer. Until the first flush it has all changes.
    var changes: [SequenceNumber] = []
    /// A client id contains the time at which the client made it. This is the most by which such a
    /// time was ahead of its entry's time. It bounds how far back a search for an id must go.
    var aheadMilliseconds: Int64 = 0
    /// The newest time in the client ids of former members, and of bots that have posted without
    /// being members.
    var newestFormerID = WallTime.zero
    /// The index in the group's log at which the chat got its newest entry.
    var changedAt: LogIndex = .zero

    init(chat: ChatID, kind: ChatKind, history: HistoryAccess, title: String) {
        self.chat = chat
        self.kind = kind
        self.history = history
        self.title = title
    }

    /// The `seq` of the newest entry.
    var head: SequenceNumber { entries.head }

    /// Whether a snapshot must store the chat's row, because it cannot be derived from the entries.
    var needsRow: Bool {
        recent != nil || entries.end.amendments.hasTree || !authors.isEmpty || storedRare != nil
            || !endedMemberships.isEmpty || isDeleted || entries.boundary != nil
            || isFormerMembersComplete
    }

    /// Roughly its size in memory, without its entries.
    var bytesEstimate: Int {
        let threadsCount = members.reduce(0) { $0 + $1.threads.count }
        return 832 + MemoryLayout<MemberState>.stride * members.count
            + MemoryLayout<MemberThread>.stride * threadsCount
            + MemoryLayout<RecentMessage>.stride * (recent?.messages.count ?? 0)
    }

    // Inlined, because a call would copy the chat for each message.
    @inline(__always) func memberIndex(of user: UserID) -> Int? {
        let index = memberLowerBound(of: user)
        return index < members.count && members[index].user == user ? index : nil
    }

    @inline(__always) func memberLowerBound(of user: UserID) -> Int {
        members.indices.lowerBound { members[$0].user < user }
    }

    mutating func membersDidChange() { readers = members.map(\.user) }

    /// The time of an entry that is added at log time `now`. It never decreases within a chat.
    func entryTime(at now: WallTime) -> WallTime { max(entries.end.time, now) }

    /// Adds an entry, and records its client id and its effect on pins.
    mutating func append(_ entry: borrowing ChatEntry) {
        entries.append(entry)
        if entry.kind != .message, let amendment = entry.amendment { recordPins(in: amendment) }
        var key: MessageKey?
        if let id = entry.clientID {
            key = MessageKey(sender: entry.sender, id: id)
            aheadMilliseconds = max(
                aheadMilliseconds, id.time.milliseconds &- entry.time.milliseconds)
        }
        index.recordLast(of: entries, key: key)
    }

    mutating func updateFormerMembers(in entry: ChatEntry) {
        guard entry.kind == .join || entry.kind == .leave else { return }
        if !formerMembers.isEmpty {
            let users = Set(entry.users)
            formerMembers.removeAll(where: users.contains)
        }
        if entry.kind == .leave { formerMembers += entry.users }
        formerMembers.removeFirst(max(0, formerMembers.count - Self.formerMembersMaximum))
    }

    /// True only if `formerMembers` has certainly never dropped a user, which it does when it is
    /// full. It shrinks again only when users rejoin. So if it was full, the room in it is at most
    /// the number of members, and at most that of the entries that are not messages, since each
    /// join is one. `head` counts all entries, and `ord` the messages.
    var hasAllFormerMembers: Bool {
        let room = Self.formerMembersMaximum - formerMembers.count
        if isFormerMembersComplete, room > 0 { return true }
        return members.count < room || head.rawValue - entries.ord <= room
    }

    /// Call it after the members or former members may have changed.
    ///
    /// - Parameter wasComplete: `hasAllFormerMembers` before that change.
    mutating func recordFormerMembers(wasComplete: Bool, under rules: MessageRules) {
        guard rules.has(.completeFormerMembers) else { return }
        let room = Self.formerMembersMaximum - formerMembers.count
        isFormerMembersComplete = wasComplete && room > 0 && members.count >= room
    }

    // MARK: Client ids of flushed messages

    /// Call it for the chat's first command after a flush, when all of its entries are flushed.
    mutating func reopen() {
        for member in members.indices { members[member].newestFlushedID = members[member].newestID }
    }

    /// No flushed message of the user has a client id with a later time than this. A client id
    /// contains the time at which it was made, so a later id cannot be a retry of a flushed
    /// message.
    ///
    /// - Parameter isOpen: whether a command has touched the chat since the last flush.
    func newestFlushedID(of user: UserID, isOpen: Bool) -> WallTime {
        guard let member = memberIndex(of: user) else { return newestFormerID }
        return max(
            newestFormerID, isOpen ? members[member].newestFlushedID : members[member].newestID)
    }
}
