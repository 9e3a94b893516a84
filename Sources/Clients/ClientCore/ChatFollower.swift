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

        var isBehind: Bool { known > seq }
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
        guard entry.seq > position.seq else { return .repeated }
        position.known = max(position.known, entry.seq)
        guard entry.seq > position.seq.next else {
            position.seq = entry.seq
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
            position.seq = entry.seq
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

    /// The next chat to fetch and the position to start after; nil if there is none or the limit is
    /// reached.
    mutating func takeFetch() -> (chat: ChatID, after: SequenceNumber)? {
        while fetchesCount < Self.fetchesMaximum, !chatsToFetch.isEmpty {
            let chat = chatsToFetch.removeFirst()
            let after: SequenceNumber?? = chats.update(chat) { position in
                guard position.isBehind, !position.isFetching else { return nil }
                position.isFetching = true
                return position.seq
            }
            guard let after = after ?? nil else { continue }
            fetchesCount += 1
            return (chat, after)
        }
        return nil
    }

    /// Handles the requested page.
    mutating func receive(_ page: EntryPage, of chat: ChatID) -> Outcome {
        fetchesCount -= 1
        let found = chats.update(chat) { position in
            position.isFetching = false
            return Self.apply(page, at: &position)
        }
        guard let outcome = found else { return Outcome() }
        if chats[chat]?.isBehind == true { queueFetch(chat) }
        return outcome
    }

    private static func apply(_ page: EntryPage, at position: inout Position) -> Outcome {
        var outcome = Outcome()
        for entry in page.entries where entry.seq > position.seq {
            if outcome.entries.isEmpty, entry.seq > position.seq.next {
                outcome.skippedAfter = position.seq
            }
            outcome.entries.append(entry)
            position.seq = entry.seq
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
