internal import Base

/// All entries of a chat at one moment: references to those in memory, and where the others are.
struct ChatHistory: Sendable {
    let chat: ChatID
    let newest: EntryLog
    /// Of held tables, the newest first. Runs have what lies before the last.
    let older: [EntryLog]
    /// Their texts are withheld.
    let erased: SortedMap<UserID, UInt64>
    /// Only for a planted fault.
    var hidesAmendments = false

    var end: ChatPosition { newest.end }
    var head: SequenceNumber { newest.head }
    /// Of the entries that only runs have.
    var sealedEnd: ChatPosition { older.last?.base ?? newest.base }

    /// For a first attempt on the node's thread, which reads no file.
    static func loadNothing(_ place: SealedPlace) throws(SealedPlace) -> [EntryChunk] {
        throw place
    }
}

/// Reads entries of one chat. It keeps the last block, so neighbours cost no further read.
struct EntryCursor {
    let history: ChatHistory
    private var block: [EntryChunk] = []
    /// Of one of its chunks.
    private var decoded: [ChatEntry] = []

    init(_ history: ChatHistory) { self.history = history }

    /// - Precondition: `0 < seq <= history.head`.
    mutating func entry(
        at seq: SequenceNumber, _ load: ChunkLoader
    ) throws(SealedPlace) -> ChatEntry {
        var entry = try stored(at: seq, load)
        if history.erased[entry.from] != nil { entry = entry.withoutContent }
        return entry
    }

    private mutating func stored(
        at seq: SequenceNumber, _ load: ChunkLoader
    ) throws(SealedPlace) -> ChatEntry {
        if history.newest.contains(seq) { return history.newest.entry(at: seq) }
        if let first = decoded.first?.seq, seq >= first,
            seq.rawValue - first.rawValue < decoded.count
        {
            return decoded[Int(seq.rawValue - first.rawValue)]
        }
        if let log = history.older.first(where: { $0.contains(seq) }) { return log.entry(at: seq) }
        let place = SealedPlace(chat: history.chat, seq: seq, seal: history.sealedEnd.seal)
        if !block.contains(where: { $0.contains(seq) }) { block = try load(place) }
        guard let chunk = block.first(where: { $0.contains(seq) }) else { throw place }
        do throws(DecodeFailure) {
            // A chat list needs only the last entry.
            decoded =
                seq == history.head && decoded.isEmpty
                ? [try chunk.entry(at: history.end)] : try chunk.entries()
        } catch {
            throw place
        }
        return decoded[Int(seq.rawValue - decoded[0].seq.rawValue)]
    }

    /// Decodes no entry that is in memory.
    mutating func time(at seq: SequenceNumber, _ load: ChunkLoader) throws(SealedPlace) -> WallTime
    {
        history.newest.contains(seq)
            ? history.newest.withContent(at: seq, ChatEntry.time) : try entry(at: seq, load).time
    }

    /// The first position in `range` whose entry `isBefore` rejects, or the end of the range.
    mutating func lowerBound(
        in range: Range<UInt64>, _ load: ChunkLoader, where isBefore: (ChatEntry) -> Bool
    ) throws(SealedPlace) -> UInt64 {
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

/// A query that reads entries. It holds references to them, so a worker can answer it.
protocol EntryReading: HistoryReading {
    /// Whether it is short enough for the node's thread, if its entries are in memory.
    var isQuick: Bool { get }

    func answer(_ load: ChunkLoader) throws(SealedPlace) -> MessageAnswer
}

extension EntryReading {
    var refusal: Bytes { MessageAnswer.refused(.unreadable).encoded() }

    func run(loading load: ChunkLoader) throws(SealedPlace) -> Bytes { try answer(load).encoded() }

    /// The answer; nil if it needs a run.
    var answerFromMemory: MessageAnswer? {
        do throws(SealedPlace) {
            return try answer(ChatHistory.loadNothing)
        } catch {
            return nil
        }
    }
}
