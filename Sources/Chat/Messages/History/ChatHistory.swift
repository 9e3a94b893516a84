internal import Base
internal import ChatTypes
internal import MessageWire

/// All entries of a chat at one moment: references to those in memory, and where the others are.
struct ChatHistory: Sendable {
    let chat: ChatID
    /// The newest entries that are in memory.
    let newest: EntryLog
    /// Entries that a flush has taken but that are still in memory, the newest log first. All
    /// earlier entries are only in history files.
    let older: [EntryLog]
    /// The erased users, whose texts are withheld, each with the number of the first flush after
    /// the erasure.
    let erased: SortedMap<UserID, UInt64>
    let expiry: Expiry
    /// Whether the chat is deleted, so that the content of all entries is withheld.
    var isDeleted = false

    var end: ChatPosition { newest.end }
    /// The `seq` of the newest entry.
    var head: SequenceNumber { newest.head }
    /// The position up to which entries are only in history files.
    var flushedEnd: ChatPosition { older.last?.base ?? newest.base }

    /// Begins to load the entries in `range` that are in memory into the processor's cache.
    func prefetch(_ range: Range<UInt64>) {
        newest.prefetch(range)
        for log in older.indices { older[log].prefetch(range) }
    }

    /// A loader that always fails. It serves for a first attempt on the node's main thread, which
    /// must not read files.
    static func loadNothing(_ place: FlushedPlace) throws(FlushedPlace) -> [EntryChunk] {
        throw place
    }
}

/// A chat as one member may read it.
struct ReadableChat: Sendable {
    var history: ChatHistory
    /// The first entry that the member may read.
    let first: SequenceNumber
    let kind: ChatKind
}

/// Reads entries of one chat. It keeps the last block that it has read from a history file, so
/// neighbouring entries cost no further read.
///
/// A block has several chunks, each with consecutive entries of one chat. `load` reads from the
/// history files. For an entry that cannot be read, its `FlushedPlace` is thrown.
struct EntryCursor {
    let history: ChatHistory
    private var block: [EntryChunk] = []
    /// The chunk of `block` that was unpacked last.
    private var unpacked = UnpackedChunk()
    /// Copies of flushed entries that the caller has already, ascending. Reading them loads no
    /// block.
    var copies: [EncodedEntry] = []

    init(_ history: ChatHistory) { self.history = history }

    /// The entry as readers may see it: without its content if that is erased or has expired, or if
    /// the chat is deleted. Later edits are not applied.
    ///
    /// - Precondition: `0 < seq <= history.head`.
    mutating func entry(
        at seq: SequenceNumber, _ load: ChunkLoader
    ) throws(FlushedPlace) -> ChatEntry {
        var entry = try stored(at: seq, load).decoded
        if history.isDeleted { return entry.shownWithoutChat }
        if history.erased[entry.from] != nil { entry = entry.withoutContent }
        return history.expiry.show(entry)
    }

    /// Like `entry(at:)`, but not decoded.
    mutating func encoded(
        at seq: SequenceNumber, _ load: ChunkLoader
    ) throws(FlushedPlace) -> EncodedEntry {
        let entry = try stored(at: seq, load)
        if history.isDeleted { return EncodedEntry(entry.decoded.shownWithoutChat) }
        let isErased = !history.erased.isEmpty && history.erased[entry.from] != nil
        guard isErased || history.expiry.mayChange(entry) else { return entry }
        let decoded = entry.decoded
        return EncodedEntry(history.expiry.show(isErased ? decoded.withoutContent : decoded))
    }

    /// The entry as it is stored, even if its text is erased or has expired.
    mutating func stored(
        at seq: SequenceNumber, _ load: ChunkLoader
    ) throws(FlushedPlace) -> EncodedEntry {
        if unpacked.contains(seq) { return unpacked.entry(at: seq) }
        if history.newest.contains(seq) { return history.newest.encoded(at: seq) }
        for log in history.older.indices where history.older[log].contains(seq) {
            return history.older[log].encoded(at: seq)
        }
        let copy = copies.indices.lowerBound { copies[$0].seq < seq }
        if copy < copies.count, copies[copy].seq == seq { return copies[copy] }
        let chunk = try chunk(with: seq, load)
        do throws(DecodeFailure) {
            // Skip unpacking the whole chunk for the last entry, which is all that a chat list
            // needs.
            if seq == history.head, unpacked.isEmpty {
                return try chunk.entry(at: history.end, boundary: history.newest.boundary)
            }
            unpacked = try UnpackedChunk(chunk, boundary: history.newest.boundary)
        } catch {
            throw place(of: seq)
        }
        return unpacked.entry(at: seq)
    }

    /// The time of an entry. It unpacks no chunk, since a search needs many more times than
    /// entries.
    mutating func time(at seq: SequenceNumber, _ load: ChunkLoader) throws(FlushedPlace) -> WallTime
    {
        guard seq <= history.flushedEnd.head, !unpacked.contains(seq) else {
            return try stored(at: seq, load).time
        }
        return try withChunk(at: seq, load) { (chunk) throws(DecodeFailure) in
            try chunk.time(at: seq)
        }
    }

    /// Lets `body` decode the chunk with a flushed entry.
    mutating func withChunk<Value>(
        at seq: SequenceNumber, _ load: ChunkLoader,
        _ body: (EntryChunk) throws(DecodeFailure) -> Value
    ) throws(FlushedPlace) -> Value {
        let chunk = try chunk(with: seq, load)
        do throws(DecodeFailure) {
            return try body(chunk)
        } catch {
            throw place(of: seq)
        }
    }

    private mutating func chunk(
        with seq: SequenceNumber, _ load: ChunkLoader
    ) throws(FlushedPlace) -> EntryChunk {
        if !block.contains(where: { $0.contains(seq) }) { block = try load(place(of: seq)) }
        guard let chunk = block.first(where: { $0.contains(seq) }) else { throw place(of: seq) }
        return chunk
    }

    private func place(of seq: SequenceNumber) -> FlushedPlace {
        FlushedPlace(chat: history.chat, seq: seq, flush: history.flushedEnd.flush)
    }

    /// Binary search: the first `seq` in `range` for whose entry `isBefore` is false, or the end of
    /// the range.
    mutating func lowerBound(
        in range: Range<UInt64>, _ load: ChunkLoader, where isBefore: (ChatEntry) -> Bool
    ) throws(FlushedPlace) -> UInt64 {
        var (low, high) = (range.lowerBound, range.upperBound)
        while low < high {
            let middle = low + (high - low) / 2
            if isBefore(try entry(at: SequenceNumber(middle), load)) {
                low = middle + 1
            } else {
                high = middle
            }
        }
        return low
    }
}

/// A query that reads entries. It holds its own references to the entries in memory, so a worker
/// thread can answer it while the state machine goes on.
protocol EntryReading: HistoryReading {
    /// Whether the work is small enough for the node's main thread, if the entries are in memory.
    var isQuick: Bool { get }
    /// The size of the unflushed entries that a search must scan, because they have no search index
    /// yet.
    var openBytes: Int { get }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer
}

extension EntryReading {
    var openBytes: Int { 0 }
    /// The answer if a history file cannot be read.
    var refusal: Bytes { MessageAnswer.refused(.unreadable).encoded() }

    func run(loading load: ChunkLoader) throws(FlushedPlace) -> Bytes { try answer(load).encoded() }

    /// The answer; nil if it needs a history file.
    var answerFromMemory: MessageAnswer? {
        do throws(FlushedPlace) {
            return try answer(ChatHistory.loadNothing)
        } catch {
            return nil
        }
    }
}
