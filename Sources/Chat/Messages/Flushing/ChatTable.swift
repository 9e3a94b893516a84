internal import Base
internal import ChatTypes

/// All chats of a message group. Most chats are idle, so only recently used ones are unpacked.
///
///     open ──flush──▶ held ──history file written──▶ packed
///
/// - Open chats are those that commands have touched since the last flush.
/// - A flush turns them into a held table, which never changes. A worker writes its entries to a
///   history file. The table stays in memory until the following file is written too.
/// - A packed chat is a short string of bytes without entries, its "row".
///
/// A chat is looked for among the open chats, then in the held tables, the newest first, and then
/// in the packed partitions.
struct ChatTable: Sendable {
    private static let emptyPartitions = Array(
        repeating: MessagePartition(), count: Int(Limits.partitionsCount))

    /// The "open" chats: those that commands have touched since the last flush.
    var open = emptyPartitions
    /// The chats of recent flushes that are still unpacked in memory, the oldest flush first.
    private(set) var held: [HeldTable] = []
    /// Whether `packedPartitions` already contains the first held table. That table is then kept
    /// only so that queries and deliveries find its entries in memory.
    private var isFirstAdopted = false
    /// The chats of the table that last left `held`. Nothing reads them, and `freeForgottenChat`
    /// frees them one at a time.
    private var forgotten: [MessagePartition] = []
    private(set) var packedPartitions = Array(
        repeating: PackedPartition(), count: Int(Limits.partitionsCount))
    private(set) var lastFlush = HistoryFlush.none
    /// The deleted messages and erased users, and the plans for purges.
    var erasures = Erasures()
    /// A cache of users' chat lists.
    var lists = KeptLists()
    /// A cache of the client ids in history files.
    var flushedIDs = FlushedIDCache()
    /// The time by which queries judge expiry. It is not replicated state, and neither is
    /// `retentionSeconds`.
    var queryTime = WallTime.zero
    /// Whether a chat gets a `RecentMessages` when a command opens it. Since format 4, unread
    /// counts are calculated from that list.
    var beginsRecentMessages = false
    /// Whether a chat gets a `DigestBoundary` when a command opens it.
    var beginsHeaderDigests = false
    var retentionSeconds = 0 {
        didSet { if retentionSeconds != oldValue { lists = KeptLists() } }
    }
    /// Entries that were added up to this log index are not in memory.
    private(set) var forgottenThrough = LogIndex.zero
    /// The size of all packed chats.
    private(set) var rowBytes = 0
    /// Roughly the memory of the open chats, without their entries.
    private(set) var openChatsBytes = 0
    /// The members that commands have visited in bulk. It is not replicated state.
    private(set) var visitsCount: Int = 0

    init() {}

    init(open: [MessagePartition], packedPartitions: [PackedPartition], lastFlush: HistoryFlush) {
        self.open = open
        self.packedPartitions = packedPartitions
        self.lastFlush = lastFlush
        rowBytes = packedPartitions.reduce(0) { $0 + $1.bytesCount }
        openChatsBytes = open.reduce(0) { $1.chats.reduce($0) { $0 + $1.bytesEstimate } }
    }

    /// The held tables that `packedPartitions` does not contain yet.
    var unwritten: ArraySlice<HeldTable> { held.dropFirst(isFirstAdopted ? 1 : 0) }

    static func partition(of chat: ChatID) -> Int { Int(PartitionID.of(chat: chat).rawValue) }

    // MARK: Changing

    /// The chat's index among the open chats, to which it is added if necessary. Each change of a
    /// chat begins here.
    mutating func openSlot(of chat: ChatID, in partition: Int) -> Int? {
        lists.recordChange(of: chat)
        guard let slot = open[partition].slot(of: chat) ?? reopen(chat, in: partition) else {
            return nil
        }
        if beginsRecentMessages, open[partition].chats[slot].recent == nil {
            open[partition].chats[slot].beginRecentMessages()
        }
        if beginsHeaderDigests, open[partition].chats[slot].entries.boundary == nil {
            open[partition].chats[slot].entries.beginHeaderDigests()
        }
        return slot
    }

    private mutating func reopen(_ chat: ChatID, in partition: Int) -> Int? {
        guard let state = reopened(chat, in: partition) else { return nil }
        visitsCount += state.members.count
        return insert(state, in: partition)
    }

    /// Records that a command visits all members of an open chat.
    mutating func recordVisit(_ partition: Int, _ slot: Int) {
        let count: Int = open[partition].chats[slot].members.count
        visitsCount += count
    }

    private func reopened(_ chat: ChatID, in partition: Int) -> ChatState? {
        guard var state = flushedChat(chat, in: partition) else { return nil }
        state.reopen()
        state.forgetMessages(of: erasures.users)
        return state
    }

    /// A copy of the chat as `openSlot` would give it to a command.
    func asOpened(_ chat: ChatID) -> ChatState? {
        let partition = Self.partition(of: chat)
        let slot = open[partition].slot(of: chat)
        var state = slot.map { open[partition].chats[$0] } ?? reopened(chat, in: partition)
        if beginsRecentMessages, state?.recent == nil { state?.beginRecentMessages() }
        if beginsHeaderDigests { state?.entries.beginHeaderDigests() }
        return state
    }

    mutating func insert(_ state: consuming ChatState, in partition: Int) -> Int {
        // Freeing two for each new chat empties `forgotten` faster than the open table grows.
        for _ in 1...2 { freeForgottenChat() }
        openChatsBytes += state.bytesEstimate
        open[partition].insert(state)
        return open[partition].chats.count - 1
    }

    /// Frees one old chat. Old chats are freed as new ones open, which then reuse their memory. A
    /// worker that freed a whole table at once would hold the allocator's lock, and leave it
    /// thousands of free blocks to sort.
    private mutating func freeForgottenChat() {
        while let last = forgotten.indices.last, forgotten[last].chats.popLast() == nil {
            forgotten.removeLast()
        }
    }

    /// Hides the user's texts, and removes the pins and mentions of the user's messages. Flushed
    /// chats are immutable, so they lose these whenever they are read or opened.
    mutating func erase(_ user: UserID, at time: WallTime) {
        erasures.erase(user, flush: lastFlush.number + 1, at: time)
        lists = KeptLists()
        for partition in open.indices {
            for slot in open[partition].chats.indices
            where open[partition].chats[slot].authors.hasMessages(of: erasures.users) {
                open[partition].chats[slot].forgetMessages(of: erasures.users)
            }
        }
    }

    /// Turns the open chats into a held table. It moves only references.
    ///
    /// `appendix` is the group's record of attachments, deleted texts and earlier flushes.
    /// `changes` is what the flush changes on the disk besides adding its history file.
    mutating func flush(
        _ flush: HistoryFlush, at applied: AppliedPosition, hooks: HookPositions,
        _ appendix: Appendix,
        _ changes: FlushChanges, freeing freed: ChatSet
    ) {
        lastFlush = flush
        held.append(
            HeldTable(
                flush: flush, applied: applied, hooks: hooks, appendix: appendix, changes: changes,
                partitions: open, freed: freed))
        open = Self.emptyPartitions
        openChatsBytes = 0
    }

    /// Switches to the packed rows that a worker has made of a held table. Returns that table, and
    /// the values that are no longer needed, for the caller to free.
    mutating func adopt(_ rows: PendingMessageFlush.Rows) -> (HeldTable, released: any Sendable) {
        let rest = forgotten
        if isFirstAdopted {
            let table = held.removeFirst()
            (forgotten, forgottenThrough) = (table.partitions, table.applied.index)
        }
        defer {
            (packedPartitions, rowBytes, isFirstAdopted) = (
                rows.packedPartitions, rows.bytesCount, true
            )
        }
        let table = held[0]
        // These two still hold the bytes of attachment parts, which are in files now.
        (held[0].appendix, held[0].changes) = (Appendix(), FlushChanges())
        return (table, released: (rest, packedPartitions))
    }

    // MARK: Reading

    var expiry: Expiry {
        Expiry(
            now: queryTime, retentionSeconds: retentionSeconds,
            horizons: erasures.schedule.horizons,
            isUsed: retentionSeconds > 0 || !erasures.schedule.isEmpty)
    }

    /// All chats of a partition, ascending.
    func ids(in partition: Int) -> [ChatID] {
        let unpacked = held.map { $0.partitions[partition] } + [open[partition]]
        return Set(packedPartitions[partition].ids + unpacked.flatMap { $0.chats.map(\.chat) })
            .filter { !isBeingFreed($0) }.sorted()
    }

    /// All chats, by partition.
    var allIDs: [ChatID] {
        open.indices.filter { partition in
            packedPartitions[partition].bytesCount > 0 || !open[partition].chats.isEmpty
                || held.contains { !$0.partitions[partition].chats.isEmpty }
        }.flatMap(ids(in:))
    }

    /// Whether the flush of a held table has freed the chat. It must not be found from that flush
    /// on, because a replica that has loaded a snapshot does not have it.
    private func isBeingFreed(_ chat: ChatID) -> Bool {
        held.indices.contains { held[$0].freed.contains(chat) }
    }

    private func flushedChat(_ chat: ChatID, in partition: Int) -> ChatState? {
        guard !isBeingFreed(chat) else { return nil }
        for table in held.reversed() {
            guard let slot = table.partitions[partition].slot(of: chat) else { continue }
            return table.partitions[partition].chats[slot].flushed(by: table.flush.number)
        }
        return packedPartitions[partition].chat(chat)
    }

    /// Calls `body` with the chat. An open or held chat is borrowed, because a copy costs more than
    /// most reads. The chat has only the entries of one table; `history(of:)` gives all.
    @discardableResult
    func withChat<Result>(
        _ chat: ChatID, _ body: (borrowing ChatState, _ isOpen: Bool) -> Result?
    ) -> Result? {
        guard !isBeingFreed(chat) else { return nil }
        let partition = Self.partition(of: chat)
        if let result = withUnpacked(chat, in: partition, body) { return result }
        return packedPartitions[partition].chat(chat).flatMap { [erased = erasures.users] in
            Self.lend(flushed: $0, without: erased, to: body)
        }
    }

    /// Calls `body` with a flushed chat, without the pins and mentions of erased users' messages.
    /// It is static because a closure that captures `self` retains every field of the table.
    private static func lend<Result>(
        flushed state: borrowing ChatState, without erased: SortedMap<UserID, UInt64>,
        to body: (borrowing ChatState, _ isOpen: Bool) -> Result
    ) -> Result {
        guard state.authors.hasMessages(of: erased) else { return body(state, false) }
        return body(state.withoutMessages(of: erased), false)
    }

    private func withUnpacked<Result>(
        _ chat: ChatID, in partition: Int, _ body: (borrowing ChatState, _ isOpen: Bool) -> Result
    ) -> Result? {
        if let slot = open[partition].slot(of: chat) {
            return open[partition].chats.read(at: slot) { body($0, true) }
        }
        for table in held.indices.reversed() {
            guard let slot = held[table].partitions[partition].slot(of: chat) else { continue }
            let erased: SortedMap<UserID, UInt64> = erasures.users
            return held[table].partitions[partition].chats.read(at: slot) {
                Self.lend(flushed: $0, without: erased, to: body)
            }
        }
        return nil
    }

    /// What the user's unread counts need of the chat. Nil if the chat does not exist or `user` is
    /// not a member.
    func summary(of chat: ChatID, for user: UserID) -> ChatState.Summary? {
        let partition = Self.partition(of: chat)
        let unpacked: ChatState.Summary?? = withUnpacked(chat, in: partition) { state, _ in
            guard let member = state.memberIndex(of: user) else { return nil }
            return state.summary(for: member)
        }
        return unpacked ?? packedPartitions[partition].summary(of: chat, for: user)
    }

    /// The chat's entries, and the first that the user may read. Nil if the chat does not exist or
    /// `user` is not a member. It unpacks no row.
    func readable(_ chat: ChatID, by user: UserID) -> ReadableChat? {
        let partition = Self.partition(of: chat)
        // The history is made outside the closure, which would otherwise capture the whole table.
        typealias Found = (
            entries: EntryLog, isDeleted: Bool, first: SequenceNumber, kind: ChatKind
        )
        let unpacked: Found?? = withUnpacked(chat, in: partition) { state, _ -> Found? in
            guard let member = state.memberIndex(of: user) else { return nil }
            return (state.entries, state.isDeleted, state.lowestReadable(by: member), state.kind)
        }
        if let unpacked {
            guard let found = unpacked else { return nil }
            return ReadableChat(
                history: history(of: chat, newest: found.entries, isDeleted: found.isDeleted),
                first: found.first, kind: found.kind)
        }
        guard let span = packedPartitions[partition].readableSpan(of: chat, for: user) else {
            return nil
        }
        let flushed = ChatHistory(
            chat: chat, newest: EntryLog(after: span.end, boundary: span.boundary), older: [],
            erased: erasures.users,
            expiry: expiry)
        return ReadableChat(history: flushed, first: span.first, kind: span.kind)
    }

    func isOpen(_ chat: ChatID) -> Bool { open[Self.partition(of: chat)].slot(of: chat) != nil }

    /// The table as of the last flush. A worker may hold it: no command changes what it refers to.
    var flushedPart: ChatTable {
        var table = self
        (table.open, table.forgotten, table.lists) = (Self.emptyPartitions, [], KeptLists())
        table.flushedIDs = FlushedIDCache()
        return table
    }

    /// The `seq` of the chat's newest entry in the last held table among `flushes` that has the
    /// chat.
    func heldHead(of chat: ChatID, in flushes: ClosedRange<UInt64>) -> SequenceNumber? {
        let partition = Self.partition(of: chat)
        for table in held.indices.reversed() where flushes.contains(held[table].flush.number) {
            guard let slot = held[table].partitions[partition].slot(of: chat) else { continue }
            return held[table].partitions[partition].chats[slot].head
        }
        return nil
    }

    /// The chat's states in the held tables, the newest first.
    func heldStates(of chat: ChatID) -> [ChatState] {
        let partition = Self.partition(of: chat)
        return held.reversed().compactMap { table in
            table.partitions[partition].slot(of: chat).map { table.partitions[partition].chats[$0] }
        }
    }

    /// All entries of the chat: those in memory, and where the others are in history files.
    ///
    /// - Parameter state: the chat as `withChat` passes it.
    func history(of state: borrowing ChatState) -> ChatHistory {
        history(of: state.chat, newest: state.entries, isDeleted: state.isDeleted)
    }

    private func history(of chat: ChatID, newest: EntryLog, isDeleted: Bool) -> ChatHistory {
        let start: SequenceNumber = newest.base.head
        let partition = Self.partition(of: chat)
        var older: [EntryLog] = []
        for table in held.indices.reversed() {
            guard let slot = held[table].partitions[partition].slot(of: chat) else { continue }
            held[table].partitions[partition].chats.read(at: slot) {
                if $0.entries.base.head < start { older.append($0.entries) }
            }
        }
        return ChatHistory(
            chat: chat, newest: newest, older: older, erased: erasures.users, expiry: expiry,
            isDeleted: isDeleted)
    }
}
