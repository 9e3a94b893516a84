internal import Base
internal import MessageWire

/// One page of the entries that a user has added, for an export. There is no index by author, so it
/// reads whole chats.
///
/// A page ends before an entry that it cannot load, and fails only if it was asked to begin there.
/// So the caller knows which entry no replica can read, and can continue after it.
///
/// `load` reads from the history files. For an entry that cannot be read, its `FlushedPlace` is
/// thrown.
struct AuthoredReading: EntryReading {
    /// One chat that the page reads.
    struct Source: Sendable {
        let history: ChatHistory
        /// Earlier pages have read the chat up to this entry. At least one entry follows it.
        let after: SequenceNumber
        /// The first entry that the user may read now; nil if the user is not a member.
        let readable: SequenceNumber?
    }

    /// A page ends after this many bytes were read or found, which takes a few milliseconds.
    private static let bytesMaximum = 512 << 10
    /// The most entries of one chat that a page reads. The smallest entries reach `bytesMaximum` at
    /// about this number.
    private static let entriesMaximum = 8_192

    let user: UserID
    /// Where this page begins; nil for the first page.
    let start: AuthoredPlace?
    let sources: [Source]
    /// Where the next page begins if this one reads all sources; nil if no chat follows.
    let end: AuthoredPlace?

    /// Whether the event loop may answer this itself, if no history file is needed. Otherwise a
    /// worker thread does.
    var isQuick: Bool { sources.isEmpty }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        var (found, bytes) = ([FoundEntry](), 0)
        for source in sources {
            let chat = source.history.chat
            var cursor = EntryCursor(source.history)
            var present = PresentEntries(source.history, to: user)
            var seq = source.after
            while seq < source.history.head {
                let place = AuthoredPlace(chat: chat, seq: seq)
                guard bytes < Self.bytesMaximum,
                    seq.rawValue - source.after.rawValue < Self.entriesMaximum
                else { return .authored(AuthoredPage(entries: found, next: place)) }
                seq = seq.next
                do throws(FlushedPlace) {
                    var entry = try cursor.entry(at: seq, load)
                    let storedBytes = entry.encodedBytesEstimate
                    if entry.from == user {
                        entry = try present.show(entry, load)
                        // The export has reactions only where the user may still read the chat.
                        if source.readable.map({ seq < $0 }) ?? true { entry.removeReactions() }
                        found.append(FoundEntry(chat: chat, entry: entry))
                    }
                    bytes += max(storedBytes, entry.encodedBytesEstimate)
                } catch {
                    guard place != start else { throw error }
                    return .authored(AuthoredPage(entries: found, next: place))
                }
            }
        }
        return .authored(AuthoredPage(entries: found, next: end))
    }
}

extension MessageMachine {
    /// The most chats whose members the node's main thread checks for one page.
    private static let exportRowsMaximum = 1_024
    /// The most chats whose entries one page reads.
    private static let exportSourcesMaximum = 64

    func reading(of query: AuthoredEntries) -> AuthoredReading {
        var (sources, rowsCount) = ([AuthoredReading.Source](), 0)
        let first = query.after.map { ChatTable.partition(of: $0.chat) } ?? 0
        for partition in first..<Int(Limits.partitionsCount) {
            let floor = partition == first ? query.after : nil
            for chat in chats.ids(in: partition) where floor.map({ $0.chat <= chat }) ?? true {
                let after = floor.flatMap { $0.chat == chat ? $0.seq : nil } ?? .zero
                if let source = source(chat, by: query.user, after: after) {
                    sources.append(source)
                }
                rowsCount += 1
                if rowsCount == Self.exportRowsMaximum || sources.count == Self.exportSourcesMaximum
                {
                    let end = AuthoredPlace(chat: chat, seq: SequenceNumber(.max))
                    return AuthoredReading(
                        user: query.user, start: query.after, sources: sources, end: end)
                }
            }
        }
        return AuthoredReading(user: query.user, start: query.after, sources: sources, end: nil)
    }

    /// Nil if the rest of the chat has no entry of the user.
    private func source(
        _ chat: ChatID, by user: UserID, after: SequenceNumber
    ) -> AuthoredReading.Source? {
        chats.withChat(chat) { state, _ in
            let member = state.memberIndex(of: user)
            guard after < state.head, !state.isDeleted else { return nil }
            if member == nil, state.hasAllFormerMembers, !state.formerMembers.contains(user) {
                return nil
            }
            var readable: SequenceNumber?
            if let member { readable = state.lowestReadable(by: member) }
            return AuthoredReading.Source(
                history: chats.history(of: state), after: after, readable: readable)
        }
    }
}

extension ChatEntry {
    fileprivate mutating func removeReactions() {
        details.removeAll { if case .reactions = $0 { true } else { false } }
    }
}
