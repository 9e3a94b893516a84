import Base
import ChatWire

/// A chat's log, combined from what all devices have seen, with its members at each position.
struct ChatLog: Sendable {
    private typealias Change = (seq: SequenceNumber, isIn: Bool)

    let chat: ChatID
    /// The first version seen of each entry, by `seq`. All later ones must be equal.
    private(set) var entries = SortedMap<SequenceNumber, EntryFrame>()
    /// Where each of `entries` was seen. Only for lookups: its order is random.
    private(set) var sightings: [SequenceNumber: Sighting] = [:]
    /// The first position before the last entry that no device has seen; nil if there is none.
    private(set) var firstGap: SequenceNumber?
    /// Positions at which a user joined or left, ascending.
    private var changes = SortedMap<UserID, [Change]>()

    init(chat: ChatID) { self.chat = chat }

    /// - Returns: what differs from the entry seen before; nil if nothing does.
    mutating func add(_ entry: EntryFrame, from sighting: Sighting) -> String? {
        guard let known = entries[entry.seq] else {
            entries[entry.seq] = entry
            sightings[entry.seq] = sighting
            return nil
        }
        if known.digest != entry.digest { return "digests" }
        if known.ord != entry.ord { return "ord" }
        if known.from != entry.from || known.kind != entry.kind { return "kinds or senders" }
        if known.clientID != entry.clientID { return "ids" }
        if known.target != entry.target { return "targets" }
        if known.users != entry.users || known.role != entry.role { return "users or roles" }
        if known.hasFirstText, entry.hasFirstText, known.text != entry.text { return "texts" }
        if known.time != entry.time { return "times" }
        // Keep the version with the original text: `CountsAreExact` needs the mentions of a message
        // as it was sent.
        if entry.hasFirstText, !known.hasFirstText { entries[entry.seq] = entry }
        return nil
    }

    /// Computes the members at each position, and `firstGap`. Call it after all entries were added.
    mutating func settle() {
        firstGap = zip(entries.keys, 1...).first { $0.rawValue != $1 }.map { SequenceNumber($1) }
        changes = SortedMap()
        for (seq, entry) in entries {
            switch entry.kind {
            case .join: for user in entry.users { record(user, seq, isIn: true) }
            case .leave: for user in entry.users { record(user, seq, isIn: false) }
            case .message, .edit, .delete, .react, .role, .title, .pin, .settings: continue
            }
        }
    }

    private mutating func record(_ user: UserID, _ seq: SequenceNumber, isIn: Bool) {
        changes[user, default: []].append((seq, isIn))
    }

    /// Whether `user` is a member after the entry at `seq`.
    func hasMember(_ user: UserID, at seq: SequenceNumber) -> Bool {
        changes(of: user, splitAt: seq).through.last?.isIn ?? false
    }

    /// The position at which `user` next joins after `seq`.
    func nextJoin(of user: UserID, after seq: SequenceNumber) -> SequenceNumber? {
        changes(of: user, splitAt: seq).after.first(where: \.isIn)?.seq
    }

    private func changes(of user: UserID, splitAt seq: SequenceNumber)
        -> (through: ArraySlice<Change>, after: ArraySlice<Change>)
    {
        let all = changes[user] ?? []
        let count = all.indices.lowerBound { all[$0].seq <= seq }
        return (all[..<count], all[count...])
    }
}

extension EntryFrame {
    /// Whether the entry shows the whole text that was sent. An edit entry may show the text of a
    /// later edit, so `MessagesAreCurrent` checks the edits.
    var hasFirstText: Bool { kind != .edit && !hasMore && !isDeleted && edited == nil }
}
