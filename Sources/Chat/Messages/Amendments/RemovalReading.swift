internal import Base
internal import ChatTypes
internal import MessageWire

/// Finds one user's messages and reactions that a moderator can still remove. There is no index by
/// author, so it reads a part of the chat backwards. It returns the amendments that would remove
/// them: deletions, and removals of reactions. `load` reads from the history files. For an entry
/// that cannot be read, its `FlushedPlace` is thrown.
struct RemovalReading: EntryReading {
    private static let entriesMaximum: UInt64 = 2_000
    /// Ends the reading earlier among very large entries, so that it does not hold up its worker.
    private static let bytesMaximum = 8 << 20

    let history: ChatHistory
    /// The first entry that the moderator may read.
    let first: SequenceNumber
    let wanted: WantedRemovals

    /// The search can read many entries and would hold up the event loop, so a worker does it.
    var isQuick: Bool { false }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        var (cursor, remaining) = (
            EntryCursor(history), RemainingEntries(of: wanted.author, in: history)
        )
        var seq = min(wanted.before ?? history.head.next, history.head.next).rawValue
        let lowest = max(first.rawValue, seq - min(seq, Self.entriesMaximum))
        var (found, bytes) = ([Amendment](), 0)
        while seq > lowest, found.count < FoundRemovals.amendmentsMaximum, bytes < Self.bytesMaximum
        {
            seq -= 1
            let entry = try cursor.encoded(at: SequenceNumber(seq), load)
            bytes += entry.bytesCount
            guard entry.from == wanted.author,
                let removal = try remaining.removal(of: entry.decoded, load),
                removal.target >= first
            else { continue }
            found.append(removal)
        }
        let reached = seq > first.rawValue ? SequenceNumber(seq) : nil
        return .removals(FoundRemovals(found, reached: reached))
    }
}

/// Tells which messages and reactions of one user have not been removed yet.
private struct RemainingEntries {
    private let author: UserID
    private var index: AmendmentCursor
    /// The user's reactions to each message, without those whose removal is listed already. Used
    /// only for lookups, so its order does not matter.
    private var emojis: [SequenceNumber: [Bytes]] = [:]

    init(of author: UserID, in history: ChatHistory) {
        self.author = author
        index = AmendmentCursor(history)
    }

    /// The amendment that removes the entry. Nil if the entry is neither a message nor a reaction,
    /// or is removed already.
    mutating func removal(of entry: ChatEntry, _ load: ChunkLoader) throws(FlushedPlace)
        -> Amendment?
    {
        if entry.kind == .message {
            // An erased or expired message has no body, and an MLS commit or proposal can never be
            // removed.
            guard entry.body != nil, !entry.isHandshake,
                try !index.state(of: entry.seq, load).isDeleted
            else { return nil }
            return Amendment(.delete, of: entry.seq)
        }
        guard let amendment = entry.amendment, case .react(let emoji, true) = amendment.action
        else { return nil }
        let (target, key) = (amendment.target, emoji.withoutVariationSelectors)
        if emojis[target] == nil { emojis[target] = try reactions(to: target, load) }
        guard let place = emojis[target]?.firstIndex(of: key) else { return nil }
        emojis[target]?.remove(at: place)
        return Amendment(.react(emoji: emoji, isOn: false), of: target)
    }

    private mutating func reactions(to target: SequenceNumber, _ load: ChunkLoader)
        throws(FlushedPlace) -> [Bytes]
    {
        guard try !index.state(of: target, load).isDeleted else { return [] }
        return try index.reactions(of: target, to: author, load)
            .filter { $0.users.contains(author) }.map(\.emoji.withoutVariationSelectors)
    }
}

extension MessageMachine {
    /// Nil if the moderator is neither a member nor a server key.
    func removals(_ wanted: WantedRemovals, isByKey: Bool) -> Response? {
        if !isByKey {
            let role = withChat(wanted.chat, of: wanted.moderator) { $0.members[$1].role }
            guard role != .member else { return .now(.refused(.notAllowed)) }
        }
        return chats.readable(wanted.chat, by: wanted.moderator, isByKey: isByKey).map {
            .reading(RemovalReading(history: $0.history, first: $0.first, wanted: wanted))
        }
    }
}
