internal import Base

/// Which entries of a chunk may have the words of a search. A chunk is some 2 KiB of one chat's
/// consecutive entries in a history file.
///
/// A search index only says in which chunks a word may be, and few entries of such a chunk match.
/// One pass over the packed bytes rules out the others with a quick test of their text
/// (`WordProbe`). The search then skips them without decoding them.
struct ProbedChunk {
    struct Entry {
        let time: WallTime
        let mayMatch: Bool
    }

    /// The `seq` of the chunk's first entry.
    private(set) var first: UInt64 = 0
    /// The size of the entries that were ruled out.
    private(set) var skippedBytes = 0
    private var entries: [Entry] = []

    /// An empty chunk.
    init() {}

    init(_ chunk: EntryChunk, _ candidates: SearchCandidates, _ probe: WordProbe)
        throws(DecodeFailure)
    {
        var scanner = try ChunkScanner(chunk)
        var start = scanner.offset
        first = chunk.first.rawValue
        entries.reserveCapacity(chunk.count)
        while try scanner.advance() {
            let text = scanner.text
            // Only a message with nothing but a text, and without an edit, can be ruled out by that
            // text. Other entries may have names of files, which are searched too.
            let mayMatch =
                scanner.form != .plain || candidates.mayMatchThroughEdit(scanner.seq)
                || chunk.bytes.withUnsafeBytes {
                    probe.mayMatch(UnsafeRawBufferPointer(rebasing: $0[text]))
                }
            let time = WallTime(milliseconds: scanner.milliseconds)
            entries.append(Entry(time: time, mayMatch: mayMatch))
            if !mayMatch { skippedBytes += scanner.offset - start }
            start = scanner.offset
        }
    }

    /// Nil if the entry is not in this chunk.
    subscript(seq: SequenceNumber) -> Entry? {
        seq.rawValue &- first < entries.count ? entries[Int(seq.rawValue - first)] : nil
    }
}
