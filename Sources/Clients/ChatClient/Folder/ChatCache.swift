import ClientCore

/// The copy in memory of what `ClientOptions.folder` stores for offline use: the list of chats,
/// with one *row* for each, and the *histories* of up to 50 chats, which are their newest messages.
/// It decides what to fetch and what to save.
struct ChatCache {
    private static let historiesMaximum = 50
    private static let reportsDuringFetchMaximum = 10_000

    private(set) var list = StoredList()
    private(set) var histories: [ChatID: StoredHistory] = [:]
    /// The parts of the list in which a row has changed since they were saved.
    var unsavedParts: Set<UInt8> = []
    var isCursorUnsaved = false
    /// Whether the folder still has the whole list in one file, as earlier releases wrote it.
    var hasWholeListFile = false
    /// The chats that have changed since they were swept.
    private var unswept: Set<ChatID> = []
    /// When the next stored message of each swept chat expires. Most chats have none.
    private var expiries: [ChatID: WallTime] = [:]
    /// The `recount` of each row that has one.
    private var recounts: [ChatID: WallTime] = [:]
    /// The chats whose history has changed or was dropped since it was saved.
    var unsavedChats: Set<ChatID> = []
    /// The chats that the app has opened, and whose history must still be fetched in full.
    private(set) var opened: [ChatID] = []
    /// The chats that were fetched in full since the app started. Each needs that once, because no
    /// entry tells the client when the operator's retention has removed messages.
    private var fullyFetched: Set<ChatID> = []
    /// The chats that have no row yet, although a push has added the user.
    private var added: Set<ChatID> = []
    /// The pushed changes since the present fetch began. The fetch's answer may be older, so they
    /// are applied again after it. Nil without a fetch. Also nil if there were too many changes,
    /// and the answer is then ignored.
    private var reportsDuringFetch: [ChatClientReport]?

    init() {}

    init(loadingFrom folder: UserFolder) {
        let whole: StoredList? = folder.load(StoredList.self).first
        let cursor: StoredCursor? = folder.load(StoredCursor.self).first
        let parts: [StoredListPart] = folder.load(StoredListPart.self)
        let numbers: Set<UInt8> = Set(parts.map { $0.number })
        if let whole {
            list = whole
            hasWholeListFile = true
            unsavedParts = Set(StoredListPart.numbers)
            isCursorUnsaved = true
        } else if let cursor, cursor.parts.isSubset(of: numbers) {
            list.cursor = cursor.cursor
            for part in parts { list.rows.merge(part.list.rows) { $1 } }
        } else {
            // The cursor or some of its rows are lost. Remove the rest, and fetch the whole list.
            unsavedParts = numbers
            isCursorUnsaved = cursor != nil
        }
        for history in folder.load(StoredHistory.self) { histories[history.chat] = history }
        recounts = list.rows.compactMapValues { $0.recount }
        unswept = Set(list.rows.keys).union(histories.keys)
    }

    // MARK: Pushes and time

    /// Applies what the client has reported, such as a pushed entry. Returns whether that changes
    /// the list or a history.
    @discardableResult
    mutating func receive(_ report: ChatClientReport) -> Bool {
        switch report {
        case .entry(let entry): receive(entry)
        case .changed(let change): receive(change)
        case .left(let chat): remove(chat)
        case .welcomed, .disconnected, .stopped, .acknowledged, .refused, .skipped, .caughtUp,
            .receipt, .presence, .notice:
            return false
        }
        reportsDuringFetch?.append(report)
        if reportsDuringFetch?.count == Self.reportsDuringFetchMaximum { reportsDuringFetch = nil }
        return true
    }

    /// Records that the app reads this chat. Returns whether its history must now be fetched.
    mutating func open(_ chat: ChatID) -> Bool {
        if histories[chat] != nil { use(chat) }
        guard !fullyFetched.contains(chat), !opened.contains(chat) else { return false }
        opened = (opened + [chat]).suffix(Self.historiesMaximum)
        return true
    }

    /// Removes the content that has expired, or that the user has hidden by clearing a chat.
    mutating func sweep(at now: WallTime) {
        let due: [ChatID: WallTime] = expiries.filter { $0.value <= now }
        for chat in unswept.union(due.keys) { sweep(chat, at: now) }
    }

    mutating func sweep(_ chat: ChatID, at now: WallTime) {
        let cleared = list.rows[chat]?.settings.hiddenThrough ?? .zero
        func hasExpired(_ entry: EntryFrame) -> Bool { entry.expires.map { $0 <= now } ?? false }
        if histories[chat]?.removeMessages(where: { hasExpired($0) || $0.seq <= cleared }) == true {
            unsavedChats.insert(chat)
        }
        replaceQuotedEntries(of: chat) { entry in
            if hasExpired(entry) { return entry.expired() }
            return entry.seq <= cleared && entry.text != nil ? entry.deleted() : nil
        }
        let quoted: [WallTime] = list.rows[chat]?.quotedEntries.compactMap(\.expires) ?? []
        let stored: [WallTime] = histories[chat]?.messages.compactMap(\.expires) ?? []
        expiries[chat] = (quoted + stored).min()
        unswept.remove(chat)
    }

    /// When the next stored message expires, in a history or in the preview of a row. Sweep first.
    var nextExpiry: WallTime? { expiries.values.min() }

    /// The history as its file should have it; nil if there should be no file.
    mutating func historyToSave(of chat: ChatID) -> StoredHistory? {
        histories[chat]?.limitBytes()
        return histories[chat]
    }

    // MARK: Fetches

    /// Starts to remember pushed changes. The fetch's answer may be older than they are, so they
    /// are applied again after it.
    mutating func beginFetch() { reportsDuringFetch = [] }

    mutating func endFetch() { reportsDuringFetch = nil }

    /// The chats whose rows are out of date although `page` has no new row for them: the user was
    /// added, an unread message has expired (at the time `recount`), or the page reports another
    /// change.
    func outdatedRows(beside page: ConversationPage, at now: WallTime) -> Set<ChatID> {
        var chats = added
        for (chat, recount) in recounts where recount <= now { chats.insert(chat) }
        for case .chat(let change) in page.changes where change.change != .removed {
            chats.insert(change.chat)
        }
        return chats.subtracting(page.chats.map(\.chat))
    }

    /// Applies the fetched page, which has all that has changed since the cursor of the list.
    mutating func receive(_ page: ConversationPage) {
        guard let reports = reportsDuringFetch.take() else { return }
        if page.isReset { for chat in Array(list.rows.keys) { setRow(nil, of: chat) } }
        for case .chat(let change) in page.changes where change.change == .removed {
            remove(change.chat)
        }
        for row in page.chats { setRow(row, of: row.chat) }
        for chat in histories.keys where page.isReset || list.rows[chat] == nil {
            dropHistory(of: chat)
        }
        if list.cursor != page.cursor { isCursorUnsaved = true }
        list.cursor = page.cursor
        added = []
        for report in reports { receive(report) }
    }

    /// How many of a chat's newest entries to fetch; nil for none.
    func missingCount(of chat: ChatID) -> Int? {
        guard let row = list.rows[chat] else { return nil }
        if opened.contains(chat) { return StoredHistory.entriesMaximum }
        return histories[chat]?.missingCount(head: row.head)
    }

    /// Applies a fetched page of a chat's newest entries.
    ///
    /// - Parameter limit: how many entries were requested.
    mutating func receive(_ page: EntryPage, of chat: ChatID, limit: Int) {
        guard let reports = reportsDuringFetch.take(), list.rows[chat] != nil else { return }
        if limit == StoredHistory.entriesMaximum {
            opened.removeAll { $0 == chat }
            fullyFetched.insert(chat)
        }
        if histories[chat] == nil { use(chat) }
        histories[chat]?.receive(page)
        unswept.insert(chat)
        unsavedChats.insert(chat)
        for report in reports { receive(report) }
    }

    private mutating func receive(_ entry: EntryFrame) {
        if entry.kind == .delete {
            replaceQuotedEntries(of: entry.chat) { quoted in
                let message = quoted.kind == .edit ? quoted.target : quoted.seq
                return message == entry.target ? quoted.deleted() : nil
            }
        }
        guard histories[entry.chat] != nil || entry.kind == .message else { return }
        use(entry.chat)
        histories[entry.chat]?.receive(entry)
        unswept.insert(entry.chat)
        unsavedChats.insert(entry.chat)
    }

    private mutating func receive(_ change: ConversationChange) {
        if change.change == .removed { return remove(change.chat) }
        if change.change == .added, list.rows[change.chat] == nil { added.insert(change.chat) }
        guard change.change == .settings, let settings = change.settings else { return }
        var row = list.rows[change.chat]
        row?.settings = settings
        setRow(row, of: change.chat)
    }

    private mutating func setRow(_ row: ConversationHead?, of chat: ChatID) {
        guard list.rows[chat] != row else { return }
        list.rows[chat] = row
        recounts[chat] = row?.recount
        unswept.insert(chat)
        unsavedParts.insert(StoredListPart.number(of: chat))
        isCursorUnsaved = true
    }

    /// A row *quotes* the chat's newest entries as its preview. This replaces those for which
    /// `change` returns an entry.
    private mutating func replaceQuotedEntries(
        of chat: ChatID, _ change: (EntryFrame) -> EntryFrame?
    ) {
        guard list.rows[chat]?.replaceEntries(change) == true else { return }
        unsavedParts.insert(StoredListPart.number(of: chat))
    }

    /// Makes the chat's history the most recent one, and drops the oldest if there are too many.
    private mutating func use(_ chat: ChatID) {
        let latest = histories.values.map(\.lastUse).max() ?? 0
        histories[chat, default: StoredHistory(of: chat)].lastUse = latest &+ 1
        while histories.count > Self.historiesMaximum,
            let oldest = histories.values.min(by: { $0.lastUse < $1.lastUse })
        {
            dropHistory(of: oldest.chat)
        }
    }

    private mutating func remove(_ chat: ChatID) {
        setRow(nil, of: chat)
        added.remove(chat)
        dropHistory(of: chat)
    }

    private mutating func dropHistory(of chat: ChatID) {
        fullyFetched.remove(chat)
        if histories.removeValue(forKey: chat) != nil { unsavedChats.insert(chat) }
    }
}
