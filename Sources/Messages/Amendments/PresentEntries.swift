internal import Base
internal import ChatTypes

/// Shows entries of one chat as later amendments have left them.
struct PresentEntries {
    static let emojisMaximum = 20
    static let usersMaximum = 10

    private var amendments: AmendmentCursor
    private var edits: EntryCursor
    private let reader: UserID?

    /// - Parameter reader: nil to show entries as they were added, unless they are deleted.
    init(_ history: ChatHistory, near seq: SequenceNumber, within distance: Int, to reader: UserID?)
    {
        let lowest = seq.rawValue - min(seq.rawValue, UInt64(distance))
        amendments = AmendmentCursor(
            history, for: SequenceNumber(lowest)...SequenceNumber(seq.rawValue + UInt64(distance)))
        edits = EntryCursor(history)
        self.reader = reader
    }

    mutating func show(_ entry: ChatEntry, _ load: ChunkLoader) throws(SealedPlace) -> ChatEntry {
        guard entry.body != nil else { return entry }
        let target = entry.amendment?.target ?? entry.seq
        let records = try amendments.records(of: target, after: entry.seq, load)
        guard !records.isEmpty else { return entry }
        if records.contains(where: { $0.amendment.action == .delete }) {
            return entry.withoutContent
        }
        guard entry.kind == .message, let reader else { return entry }
        var shown = entry
        if let edit = records.first(where: { $0.amendment.action == .edit }) {
            shown.body?.text = try edits.entry(at: edit.seq, load).body?.text ?? Bytes()
            if let last = records.first(where: \.hasData),
                let data = try edits.entry(at: last.seq, load).data
            {
                shown.details.removeAll { if case .data = $0 { true } else { false } }
                shown.details.append(.data(data))
            }
            shown.details += [.edited(edit.seq), .bodyHash(EntryDigest.bodyHash(of: entry))]
        }
        let reactions = Self.reactions(in: records, to: reader)
        if !reactions.isEmpty { shown.details.append(.reactions(reactions)) }
        return shown
    }

    /// Emojis and users in the order in which they were set.
    private static func reactions(in records: [AmendmentRecord], to reader: UserID) -> [Reaction] {
        struct Choice: Hashable {
            let user: UserID
            let emoji: Bytes
        }
        // The newest record of each choice decides. The set and the table only serve look-ups.
        var (decided, standing) = (Set<Choice>(), [Choice]())
        for record in records {
            guard case .react(let emoji, let isOn) = record.amendment.action else { continue }
            let choice = Choice(user: record.user, emoji: emoji)
            if decided.insert(choice).inserted, isOn { standing.append(choice) }
        }
        var (reactions, places) = ([Reaction](), [Bytes: Int]())
        for choice in standing.reversed() {
            if places[choice.emoji] == nil, reactions.count < emojisMaximum {
                places[choice.emoji] = reactions.count
                reactions.append(Reaction(emoji: choice.emoji, count: 0, users: []))
            }
            guard let place = places[choice.emoji] else { continue }
            reactions[place].count += 1
            let position = choice.user == reader ? 0 : reactions[place].users.count
            reactions[place].users.insert(choice.user, at: position)
            if reactions[place].users.count > usersMaximum { reactions[place].users.removeLast() }
        }
        return reactions
    }
}
