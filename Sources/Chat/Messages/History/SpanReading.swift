internal import Base
internal import MessageWire

/// Reads the entries of some spans in their order, as far as they fit one answer. Edits and
/// deletions are applied, and reactions are left out. A span is a range of one chat's entries.
/// Hooks use this to get the entries that they have yet to process. `load` reads from the history
/// files. If an entry cannot be read, the error (`FlushedPlace`) says where that entry is stored.
struct SpanReading: EntryReading {
    private static let entriesMaximum = 1_000
    private static let bytesMaximum = 256 << 10

    let sources: [(span: ChatSpan, history: ChatHistory)]

    /// A worker thread always answers this query, even if all entries are in memory.
    var isQuick: Bool { false }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        var found: [FoundEntry] = []
        var bytes = 0
        for (span, history) in sources {
            var cursor = EntryCursor(history)
            var seq = min(span.after, history.head)
            var present = PresentEntries(history)
            while seq < min(span.through, history.head) {
                guard found.count < Self.entriesMaximum, bytes < Self.bytesMaximum else {
                    return .entries(found)
                }
                seq = seq.next
                let entry = try present.show(try cursor.entry(at: seq, load), load)
                bytes += entry.encodedBytesEstimate
                found.append(FoundEntry(chat: span.chat, entry: entry))
            }
        }
        return .entries(found)
    }
}
