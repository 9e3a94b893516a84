import Base

/// The entries of one replica after `base`, all in memory.
///
/// - `base` is the last entry that compaction has dropped. Its term is kept, because an append of
///   the next entry must name it.
/// - `durableIndex` is the last entry that was reported durable and not replaced since.
/// - Entries from `unwrittenFrom` on have not been handed to the disk yet.
struct RaftLog: Sendable {
    private(set) var base: SnapshotPosition
    /// The entries, in chunks that are freed as a whole. The elements before `head` are dropped
    /// entries whose chunk is not freed yet.
    private var storage = ChunkedArray<LogEntry>()
    private var head = 0
    /// The entries' terms, run-length encoded.
    private var runs = TermRuns()
    private(set) var durableIndex: LogIndex
    private(set) var unwrittenFrom: LogIndex?

    init(base: SnapshotPosition, durable entries: [LogEntry]) {
        self.base = base
        durableIndex = base.index
        for entry in entries where entry.index > base.index { record(entry) }
        durableIndex = lastIndex
    }

    var count: Int { storage.count - head }
    var firstIndex: LogIndex { base.index.next }
    var lastIndex: LogIndex { base.index.advanced(by: count) }
    var lastTerm: Term { runs.last ?? base.term }
    var last: SnapshotPosition { SnapshotPosition(index: lastIndex, term: lastTerm) }
    var termRunsCount: Int { runs.count }

    /// Returns nil outside of `base.index ... lastIndex`.
    func term(at index: LogIndex) -> Term? {
        guard index >= base.index, index <= lastIndex else { return nil }
        return index == base.index ? base.term : runs.term(at: index)
    }

    /// The last entry up to `index` whose term is at most `term`. After a rejected append, the two
    /// logs cannot match beyond it. If there is no such entry, the result lies before `base`.
    func lastPosition(upTo index: LogIndex, termAtMost term: Term) -> SnapshotPosition {
        let end = min(index, lastIndex)
        if end > base.index, let found = runs.lastIndex(upTo: end, termAtMost: term) {
            return SnapshotPosition(index: found, term: runs.term(at: found))
        }
        if base.term <= term, end >= base.index { return base }
        guard base.index > .zero else { return .zero }
        return SnapshotPosition(index: min(end, base.index.previous), term: .zero)
    }

    /// The sum of the payload sizes in the range; 0 if the range is empty.
    func payloadBytes(from first: LogIndex, through last: LogIndex) -> Int {
        guard first <= last else { return 0 }
        return (offset(of: first)...offset(of: last)).reduce(0) { $0 + storage[$1].payload.count }
    }

    /// - Precondition: the range is in the log.
    func entries(from first: LogIndex, through last: LogIndex) -> [LogEntry] {
        guard first <= last else { return [] }
        return storage[offset(of: first)..<offset(of: last) + 1]
    }

    /// The entries from `first` on, as many as both limits allow, but at least one if there is one.
    func entries(
        from first: LogIndex, through last: LogIndex, countMaximum: Int, bytesMaximum: Int
    ) -> [LogEntry] {
        guard first <= last else { return [] }
        let start = offset(of: first)
        let limit = start + min(offset(of: last) + 1 - start, countMaximum)
        var end = start + 1
        var bytes = storage[start].payload.count
        while end < limit {
            bytes += storage[end].payload.count
            if bytes > bytesMaximum { break }
            end += 1
        }
        return storage[start..<end]
    }

    /// - Precondition: `entries` follow the last entry.
    mutating func append(_ entries: some Collection<LogEntry>) {
        guard let first = entries.first else { return }
        if unwrittenFrom == nil { unwrittenFrom = first.index }
        for entry in entries { record(entry) }
    }

    /// Removes the entries from `index` on. Writes of them that are in flight no longer count.
    mutating func truncate(from index: LogIndex) {
        invariant(index > base.index, "truncate at \(index), but \(base) was dropped")
        storage.removeLast(storage.count - offset(of: index))
        runs.truncate(from: index)
        durableIndex = min(durableIndex, index.previous)
        if let from = unwrittenFrom, from >= index { unwrittenFrom = nil }
    }

    /// Drops the entries up to and including `index`.
    mutating func dropPrefix(through index: LogIndex) {
        guard index > base.index, let term = term(at: index) else { return }
        runs.dropPrefix(through: index, last: lastIndex)
        let dropped = base.index.distance(to: index)
        // Overwrite the dropped entries that stay in `storage`, so that their payloads are freed.
        let emptyEntry = LogEntry(index: .zero, term: .zero, kind: .noop, payload: Bytes())
        let end = head + dropped
        head = end - storage.removeChunks(before: end)
        for offset in max(0, head - dropped)..<head { storage[offset] = emptyEntry }
        base = SnapshotPosition(index: index, term: term)
        durableIndex = max(durableIndex, index)
    }

    /// Drops everything. The next entry is the one after `position`.
    mutating func reset(to position: SnapshotPosition) {
        storage = ChunkedArray()
        head = 0
        runs.removeAll()
        base = position
        durableIndex = position.index
        unwrittenFrom = nil
    }

    /// Returns the entries that the disk has not got yet, and marks them as handed over.
    mutating func takeUnwritten() -> [LogEntry] {
        guard let from = unwrittenFrom else { return [] }
        unwrittenFrom = nil
        return entries(from: max(from, firstIndex), through: lastIndex)
    }

    /// All entries were handed to the disk.
    mutating func didWriteAll() { unwrittenFrom = nil }

    mutating func entriesDidPersist(through index: LogIndex) {
        invariant(index <= lastIndex, "\(index) is durable, \(lastIndex) is last")
        durableIndex = max(durableIndex, index)
    }

    @inline(__always) private mutating func record(_ entry: LogEntry) {
        let (index, term, last) = (entry.index, entry.term, lastIndex)
        storage.append(entry)
        invariant(index == last.next, "append \(index) after \(last)")
        guard runs.last != term else { return }
        invariant(term >= lastTerm, "append \(term) after \(lastTerm)")
        runs.append(term, at: index)
    }

    private func offset(of index: LogIndex) -> Int {
        invariant(
            index > base.index && index <= lastIndex,
            "\(index) of \(firstIndex) ... \(lastIndex)")
        return head + base.index.distance(to: index) - 1
    }
}
