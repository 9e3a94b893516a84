internal import Base

/// The entries of some spans in their order, as far as they fit one answer.
struct SpanReading: EntryReading {
    private static let entriesMaximum = 1_000
    private static let bytesMaximum = 256 << 10

    let sources: [(span: ChatSpan, entries: EntryLog)]

    var answer: MessageAnswer {
        var found: [FoundEntry] = []
        var bytes = 0
        for (span, entries) in sources {
            var seq = span.after
            while seq < min(span.through, entries.head) {
                guard found.count < Self.entriesMaximum, bytes < Self.bytesMaximum else {
                    return .entries(found)
                }
                seq = seq.next
                bytes += entries.bytes(at: seq)
                found.append(FoundEntry(chat: span.chat, entry: entries.entry(at: seq)))
            }
        }
        return .entries(found)
    }
}
