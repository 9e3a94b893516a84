import Base
import ChatWire

/// Tracks the reported position of each chat and its missing entries, so that entries are reported
/// in order and once.
///
/// An entry that is not the next one reveals a gap. Pages of the log fill it. Later entries wait
/// here in the meantime if they fit; the others come with a later page.
struct ChatFollower: Sendable {
    struct Position: Sendable {
        /// The last reported entry.
        var seq: SequenceNumber
        /// The last entry known to exist.
        var known: SequenceNumber
        var isFetching = false
        /// Entries that arrived before their predecessors: ascending, all above `seq`.
        var early: [EntryFrame] = []
        /// Identifies the entry at `seq`.
        var checkpoint: RestoreSearch.Checkpoint?
        /// The checkpoint when the session began. A search starts from it, because entries of a
        /// restored cluster can arrive before the list that has `reset`.
        var sessionStart: RestoreSearch.Checkpoint?
        /// No entry is reported during a search.
        var search: RestoreSearch?

        var isBehind: Bool { known > seq || search != nil }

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

    private(set) var chats: SortedMap<ChatID, Position> = SortedMap()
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
        let verdict = chats.update(entry.chat) { position in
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

    private static func place(_ entry: EntryFrame, at position: inout Position) -> Verdict {
        position.known = max(position.known, entry.seq)
        guard position.search == nil else { return .early }
        guard entry.seq > position.seq else { return .repeated }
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
        let isBehind = chats.update(chat) { position in
            position.known = max(position.known, head)
            return position.isBehind
        }
        if isBehind == true { queueFetch(chat) }
    }

    /// Follows an unknown chat from its head. `now` is the time of the server's clock.
    mutating func skipHistory(of row: ConversationHead, at now: WallTime) {
        guard chats[row.chat] == nil else { return }
        let last = row.last?.seq == row.head ? row.last : nil
        let checkpoint = RestoreSearch.Checkpoint(
            seq: row.head, time: last?.time ?? now, digest: last?.digest)
        chats[row.chat] = Position(seq: row.head, known: row.head, checkpoint: checkpoint)
    }

    /// Handles a session that was not resumed. The cluster may have been restored before it.
    mutating func beginSession() {
        for chat in chats.keys {
            chats.update(chat) { $0.sessionStart = $0.search?.reported ?? $0.checkpoint }
        }
    }

    /// Handles `reset`: checks the position of each chat, unless its row shows it unchanged.
    mutating func checkPositions(against rows: [ConversationHead]) {
        for chat in chats.keys {
            guard var position = chats[chat], let start = position.sessionStart else { continue }
            let last = rows.first { $0.chat == chat }?.last
            position.early = []
            if last?.seq != start.seq || last?.digest != start.digest {
                (position.search, position.known) = (RestoreSearch(for: start), .zero)
                queueFetch(chat)
            }
            chats[chat] = position
        }
    }

    /// The next page to fetch; nil if there is none or the limit is reached.
    mutating func takeFetch() -> (chat: ChatID, page: PagePosition)? {
        while fetchesCount < Self.fetchesMaximum, !chatsToFetch.isEmpty {
            let chat = chatsToFetch.removeFirst()
            let page: PagePosition?? = chats.update(chat) { position -> PagePosition? in
                guard position.isBehind, !position.isFetching else { return nil }
                position.isFetching = true
                guard let before = position.search?.before else { return .after(position.seq) }
                position.search?.hasBegun = true
                return .before(before)
            }
            guard let page = page ?? nil else { continue }
            fetchesCount += 1
            return (chat, page)
        }
        return nil
    }

    /// Handles the requested page.
    mutating func receive(_ page: EntryPage, of chat: ChatID) -> Outcome {
        fetchesCount -= 1
        let found = chats.update(chat) { position in
            position.isFetching = false
            guard position.search != nil else { return Self.apply(page, at: &position) }
            Self.continueSearch(with: page, at: &position)
            return Outcome()
        }
        guard let outcome = found else { return Outcome() }
        if chats[chat]?.isBehind == true { queueFetch(chat) }
        return outcome
    }

    private static func continueSearch(with page: EntryPage, at position: inout Position) {
        guard position.search?.hasBegun == true, let survivor = position.search?.receive(page)
        else { return }
        if survivor.seq != position.search?.reported.seq {
            position.seq = survivor.seq
            position.checkpoint = survivor
            position.sessionStart = survivor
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
        let known: Void? = chats.update(chat) { $0.isFetching = false }
        if known != nil { queueFetch(chat) }
    }

    mutating func forget(_ chat: ChatID) {
        chats.removeValue(forKey: chat)
        chatsToFetch.removeAll { $0 == chat }
    }

    /// Handles the loss of the connection, and with it of all pending requests.
    mutating func restart() {
        fetchesCount = 0
        chatsToFetch = []
        for chat in chats.keys {
            let isBehind = chats.update(chat) { position in
                position.isFetching = false
                return position.isBehind
            }
            if isBehind == true { chatsToFetch.append(chat) }
        }
    }

    private mutating func queueFetch(_ chat: ChatID) {
        guard chats[chat]?.isFetching == false, !chatsToFetch.contains(chat) else { return }
        chatsToFetch.append(chat)
    }
}
