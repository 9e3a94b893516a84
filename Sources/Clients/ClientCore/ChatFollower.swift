import Base
import ChatWire

/// Tracks the reported position of each chat and its missing entries, so that the app gets entries
/// in order and once.
///
/// An entry that is not the next one reveals a gap, which the client fills by fetching pages of the
/// chat's log. Up to 64 later entries of a chat wait here in the meantime. The others are dropped,
/// and come with a later page.
///
/// A cluster that was restored from a backup has lost its newest entries, and gives their numbers
/// to new ones. Suppose that the client has reported a chat up to entry 50, and the backup ends at
/// 47. The client must not drop the new 48 as a duplicate. So in a new session, a chat reports
/// nothing until its position is confirmed. The list of chats usually does that, but one
/// unavailable message group can delay it, so a chat that gets an entry first does not wait for it:
/// it fetches its last reported entry, and compares the digest.
struct ChatFollower: Sendable {
    struct Position: Sendable {
        /// The last reported entry.
        var seq: SequenceNumber
        /// The last entry known to exist.
        var known: SequenceNumber
        /// While a page is being fetched: `seq` and `known` at the time of the request.
        var fetch: (seq: SequenceNumber, known: SequenceNumber)?
        /// Entries that arrived before their predecessors: ascending, all above `seq`.
        var early: [EntryFrame] = []
        /// Identifies the entry at `seq`, so that the client notices if a restore has lost it.
        var checkpoint: RestoreSearch.Checkpoint?
        /// Whether the cluster may have been restored from a backup before this session, and may
        /// have lost the entry at `seq`. No entry is reported until the list of chats or a search
        /// has checked that.
        var isUnconfirmed = false
        /// The backward search through the chat for the last entry that has survived a restore. No
        /// entry is reported during it.
        var search: RestoreSearch?
        /// Whether the chat is in `chatsToFetch`.
        var isQueued = false

        var isBehind: Bool { known > seq || search != nil }
        var isFetching: Bool { fetch != nil }

        /// Also resets `known`, because a restore may have lost that entry too. The search's pages
        /// set it again.
        mutating func beginSearch() {
            (search, known, isUnconfirmed) = (checkpoint.map(RestoreSearch.init), .zero, false)
        }

        mutating func advance(to entry: EntryFrame) {
            (seq, checkpoint) = (entry.seq, RestoreSearch.Checkpoint(entry))
        }
    }

    /// The entries to report after an event.
    struct Outcome: Sendable {
        var entries: [EntryFrame] = []
        /// The last reported entry, if the new ones do not follow it directly.
        var skippedAfter: SequenceNumber?
    }

    private(set) var chats: [ChatID: Position] = [:]
    /// Chats with missing entries, in the order in which they fell behind.
    private var chatsToFetch: [ChatID] = []
    private(set) var fetchesCount = 0
    /// The number of duplicates received.
    private(set) var repeatsCount = 0

    private static let earlyEntriesMaximum = 64
    static let fetchesMaximum = 4

    /// Whether all entries that are known to exist have been reported.
    var isCaughtUp: Bool { chatsToFetch.isEmpty && fetchesCount == 0 }

    /// Handles a pushed entry. An unknown chat is followed from `start`.
    mutating func receive(_ entry: EntryFrame, start: SequenceNumber) -> Outcome {
        if chats[entry.chat] == nil { chats[entry.chat] = Position(seq: start, known: start) }
        let verdict = update(entry.chat) { position in
            Self.place(entry, at: &position)
        }
        switch verdict {
        case .next(let outcome): return outcome
        case .repeated:
            repeatsCount += 1
            return Outcome()
        case .early, nil:
            queueFetch(entry.chat)
            return Outcome()
        }
    }

    private enum Verdict {
        case next(Outcome)
        case repeated
        case early
    }

    /// Decides whether the entry is the next one of its chat, a duplicate, or too early, and
    /// updates the position.
    private static func place(_ entry: EntryFrame, at position: inout Position) -> Verdict {
        position.known = max(position.known, entry.seq)
        guard position.search == nil else { return .early }
        guard entry.seq > position.seq else { return .repeated }
        guard !position.isUnconfirmed else { return .early }
        guard entry.seq > position.seq.next else {
            position.advance(to: entry)
            return .next(Outcome(entries: [entry] + takeEarly(&position)))
        }
        guard let last = position.early.last, last.seq >= entry.seq else {
            if position.early.count < earlyEntriesMaximum { position.early.append(entry) }
            return .early
        }
        return position.early.contains { $0.seq == entry.seq } ? .repeated : .early
    }

    /// Removes the early entries that follow the entry that has just arrived.
    private static func takeEarly(_ position: inout Position) -> [EntryFrame] {
        guard !position.early.isEmpty else { return [] }
        var taken = 0
        var entries: [EntryFrame] = []
        for entry in position.early {
            guard entry.seq <= position.seq.next else { break }
            taken += 1
            guard entry.seq > position.seq else { continue }
            entries.append(entry)
            position.advance(to: entry)
        }
        position.early.removeFirst(taken)
        return entries
    }

    /// Handles the news that entries up to `head` exist. An unknown chat is followed from `start`.
    mutating func learn(head: SequenceNumber, of chat: ChatID, start: SequenceNumber) {
        if chats[chat] == nil { chats[chat] = Position(seq: start, known: start) }
        let isBehind = update(chat) { position in
            position.known = max(position.known, head)
            return position.isBehind
        }
        if isBehind == true { queueFetch(chat) }
    }

    /// Starts to follow an unknown chat after its newest entry, so that its older entries are not
    /// reported. `now` is the time of the server's clock.
    mutating func skipHistory(of row: ConversationHead, at now: WallTime) {
        guard chats[row.chat] == nil else { return }
        let last = row.last?.seq == row.head ? row.last : nil
        let checkpoint = RestoreSearch.Checkpoint(
            seq: row.head, time: last?.time ?? now, digest: last?.digest)
        chats[row.chat] = Position(seq: row.head, known: row.head, checkpoint: checkpoint)
    }

    /// Handles a session that was not resumed. The cluster may have been restored before it.
    mutating func beginSession() {
        for chat in chats.keys.sorted() {
            update(chat) { position in
                position.early = []
                position.isUnconfirmed = position.checkpoint != nil
                if position.search != nil { position.beginSearch() }
            }
        }
    }

    /// The server has accepted the cursor of the client's list of chats, which shows that no
    /// restore has lost any entry.
    mutating func confirmPositions() {
        for chat in chats.keys.sorted() { chats[chat]?.isUnconfirmed = false }
    }

    /// Handles a list of chats that does not rule out a restore: the server has discarded the
    /// client's cursor (`reset`), or the client had none. It begins a `RestoreSearch` for each
    /// unconfirmed position, unless the list shows that the chat's last entry is unchanged.
    mutating func checkPositions(against rows: [ConversationHead]) {
        var lastEntries: [ChatID: EntryFrame] = [:]
        for row in rows { lastEntries[row.chat] = row.last }
        for chat in chats.keys.sorted() {
            guard var position = chats[chat], position.isUnconfirmed else { continue }
            let last = lastEntries[chat]
            position.isUnconfirmed = false
            let needsSearch: Bool =
                position.isBehind || last?.seq != position.seq
                || last?.digest != position.checkpoint?.digest
            if needsSearch { position.beginSearch() }
            chats[chat] = position
            if needsSearch { queueFetch(chat) }
        }
    }

    /// The next page to fetch; nil if there is none or the limit is reached.
    mutating func takeFetch() -> (chat: ChatID, page: PagePosition, limit: Int)? {
        while fetchesCount < Self.fetchesMaximum, !chatsToFetch.isEmpty {
            let chat = chatsToFetch.removeFirst()
            chats[chat]?.isQueued = false
            guard var position = chats[chat], position.isBehind, !position.isFetching else {
                continue
            }
            if position.isUnconfirmed { position.beginSearch() }
            position.fetch = (position.seq, position.known)
            chats[chat] = position
            fetchesCount += 1
            guard let search = position.search else {
                return (chat, .after(position.seq), Page.limitMaximum)
            }
            return (chat, .before(search.before), search.pageLimit)
        }
        return nil
    }

    /// Handles the requested page.
    mutating func receive(_ page: EntryPage, of chat: ChatID) -> Outcome {
        fetchesCount -= 1
        let found = update(chat) { position in
            defer { position.fetch = nil }
            guard position.search != nil else { return Self.apply(page, at: &position) }
            Self.continueSearch(with: page, at: &position)
            return Outcome()
        }
        guard let outcome = found else { return Outcome() }
        if chats[chat]?.isBehind == true { queueFetch(chat) }
        return outcome
    }

    /// Once the search has found the last surviving entry, the chat is followed from there.
    private static func continueSearch(with page: EntryPage, at position: inout Position) {
        guard let survivor = position.search?.receive(page) else { return }
        if survivor.seq != position.search?.reported.seq {
            position.seq = survivor.seq
            position.checkpoint = survivor
        }
        position.search = nil
        position.known = max(position.known, page.head)
    }

    private static func apply(_ page: EntryPage, at position: inout Position) -> Outcome {
        var outcome = Outcome()
        for entry in page.entries where entry.seq > position.seq {
            if outcome.entries.isEmpty, entry.seq > position.seq.next {
                outcome.skippedAfter = position.seq
            }
            outcome.entries.append(entry)
            position.advance(to: entry)
        }
        guard !outcome.entries.isEmpty else {
            // The page has nothing new. If pushed entries have changed the position since the
            // request, the page is out of date, and further entries may exist.
            if let fetch = position.fetch, fetch != (position.seq, position.known) {
                return outcome
            }
            // The user may see no further entry, whatever head was announced. Another request would
            // return the same.
            position.known = position.seq
            position.early = []
            return outcome
        }
        outcome.entries += takeEarly(&position)
        position.known = max(position.known, max(page.head, position.seq))
        return outcome
    }

    /// Handles a failed request. With `isLost`, the user is no longer a member of the chat.
    mutating func fail(_ chat: ChatID, isLost: Bool) {
        fetchesCount -= 1
        guard !isLost else { return forget(chat) }
        chats[chat]?.fetch = nil
        queueFetch(chat)
    }

    mutating func forget(_ chat: ChatID) {
        guard chats.removeValue(forKey: chat)?.isQueued == true else { return }
        chatsToFetch.removeAll { $0 == chat }
    }

    /// Handles the loss of the connection, and with it of all pending requests.
    mutating func restart() {
        fetchesCount = 0
        chatsToFetch = []
        for chat in chats.keys.sorted() {
            let isBehind = update(chat) { position in
                position.fetch = nil
                position.isQueued = false
                return position.isBehind
            }
            if isBehind == true { queueFetch(chat) }
        }
    }

    private mutating func queueFetch(_ chat: ChatID) {
        guard let position = chats[chat], !position.isFetching, !position.isQueued else { return }
        chats[chat]?.isQueued = true
        chatsToFetch.append(chat)
    }

    /// Changes the chat's position in place. Returns nil if the chat is unknown.
    @discardableResult
    private mutating func update<Value>(_ chat: ChatID, _ body: (inout Position) -> Value) -> Value?
    {
        guard let index = chats.index(forKey: chat) else { return nil }
        return body(&chats.values[index])
    }
}
