internal import Base
internal import MessageWire

/// Walks backwards through the candidates of a search in one chat. A candidate is an entry that may
/// match. History files store entries in chunks of some 2 KiB, and read them in blocks of several
/// chunks. A search index only says which chunks may have a word. `load` reads from the history
/// files. If an entry cannot be read, its location, a `FlushedPlace`, is thrown.
struct SearchWalk {
    private let candidates: SearchCandidates
    /// A quick test that rules out most texts.
    private let probe: WordProbe
    private var cursor: EntryCursor
    /// The results of `probe` for the chunk that was loaded last.
    private var probed = ProbedChunk()
    /// Applies edits and deletions to a message. It is created only when the walk meets a message
    /// that may have any, so that other walks need less memory.
    private var present: Boxed<PresentEntries>?

    init(through history: ChatHistory, _ candidates: SearchCandidates, _ probe: WordProbe) {
        (self.candidates, self.probe, cursor) = (candidates, probe, EntryCursor(history))
    }

    /// The starting point for a chat whose newest candidate is `newest`. For a flushed candidate it
    /// returns the end of the flushed entries instead. That needs no block from a file, and the
    /// page of results may be full before this chat is reached.
    mutating func start(at newest: SequenceNumber, _ load: ChunkLoader) throws(FlushedPlace)
        -> EntryPlace
    {
        let flushed = cursor.history.flushedEnd
        guard newest <= flushed.head else { return try place(at: newest, load) }
        return EntryPlace(time: flushed.time, chat: cursor.history.chat, seq: flushed.head)
    }

    /// The newest candidate before `end`.
    ///
    /// - Precondition: the chat's head is not before `end`.
    mutating func start(before end: EntryPlace, _ load: ChunkLoader) throws(FlushedPlace)
        -> EntryPlace?
    {
        // The binary search compares only candidates, so that it loads no other blocks.
        var (low, high) = (candidates.first, cursor.history.head.rawValue)
        while low < high {
            let middle = low + (high - low) / 2
            let seq = candidates.lastPossible(upTo: middle)
            if seq >= low, try place(at: SequenceNumber(seq), load) >= end {
                high = seq
            } else {
                low = middle + 1
            }
        }
        guard let seq = candidates.last(below: SequenceNumber(low), for: probe) else { return nil }
        return try place(at: seq, load)
    }

    /// The next entry to look at. It stops at the start of a chunk even if no entry of the chunk
    /// can match, so that a page of results can end there.
    ///
    /// - Parameter bytes: rises by the size of the flushed entries that are passed over.
    mutating func next(
        below end: SequenceNumber, counting bytes: inout Int, _ load: ChunkLoader
    ) throws(FlushedPlace) -> SequenceNumber? {
        guard var seq = candidates.last(below: end, for: probe) else { return nil }
        if probed[seq] == nil {
            guard seq <= cursor.history.flushedEnd.head else { return seq }
            probed = try cursor.withChunk(at: seq, load) {
                [candidates, probe] (chunk) throws(DecodeFailure) in
                try ProbedChunk(chunk, candidates, probe)
            }
            bytes += probed.skippedBytes
        }
        while seq.rawValue > max(probed.first, candidates.first), isRuledOut(seq) {
            seq = SequenceNumber(seq.rawValue - 1)
        }
        return seq
    }

    func isRuledOut(_ seq: SequenceNumber) -> Bool { probed[seq]?.mayMatch == false }

    mutating func place(at seq: SequenceNumber, _ load: ChunkLoader) throws(FlushedPlace)
        -> EntryPlace
    {
        let known = seq == cursor.history.head ? cursor.history.end.time : probed[seq]?.time
        let time = if let known { known } else { try cursor.time(at: seq, load) }
        return EntryPlace(time: time, chat: cursor.history.chat, seq: seq)
    }

    /// The entry at `seq`. A message comes with its edits and its deletion applied.
    mutating func entry(
        at seq: SequenceNumber, for user: UserID, _ load: ChunkLoader
    ) throws(FlushedPlace) -> EncodedEntry {
        let entry = try cursor.encoded(at: seq, load)
        guard entry.kind == .message, cursor.history.end.amendments.last > seq else { return entry }
        var box: Boxed<PresentEntries> =
            present.take() ?? Boxed(PresentEntries(cursor.history, to: user))
        defer { present = box }
        return try box.value.show(entry, load)
    }
}
