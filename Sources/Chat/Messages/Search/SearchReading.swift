internal import Base
internal import ChatTypes
internal import MessageWire

/// One page of a search. It reads all chats backwards together, always the newest candidate next. A
/// candidate is an entry that may match: a search index lists it, or it is too new to have an
/// index. A `SearchWalk` goes through the candidates of one chat. `load` reads from the history
/// files. For an entry that cannot be read, its `FlushedPlace` is thrown.
struct SearchReading: EntryReading {
    /// An item of the heap: the next entry to look at in one chat, and the index of that chat's
    /// walk. A chat's first item is only a starting point, and need not be a candidate.
    private typealias Next = (place: EntryPlace, walk: Int, isFirst: Bool)

    /// A page ends once it has read this many bytes of candidates, which takes a few milliseconds.
    /// A limit of time would make simulated runs nondeterministic.
    static let bytesMaximum = 512 << 10

    private let search: Search
    /// The chats to search, ascending.
    private let chats: [ChatID]
    /// The chats among `chats` that have changed since the last flush. The worker looks up the
    /// others in `flushed`, if they have candidates.
    private var open = SortedMap<ChatID, ReadableChat>()
    /// The size of the unflushed entries in these chats.
    private(set) var openBytes = 0
    /// All chats as of the last flush. Its `held` tables are the recent flushes whose entries are
    /// still in memory. It is boxed because a reading is copied on its way to the worker, and a
    /// table has dozens of references.
    private let flushed: Boxed<ChatTable>
    /// Whether the user is the bot of a server key, which need not be a member.
    private let isByKey: Bool
    /// The answer of the search indexes, which cover the entries up to this flush.
    private var indexed: (flush: UInt64, answer: IndexAnswer)?
    /// Set by `narrow`, so that `answer` need not make it again.
    private var matcher: WordMatcher?

    init(_ search: Search, in chats: [ChatID], of table: borrowing ChatTable, isByKey: Bool) {
        (self.search, self.chats) = (search, chats)
        (flushed, self.isByKey) = (Boxed(table.flushedPart), isByKey)
        for chat in chats where table.isOpen(chat) {
            let readable = table.readable(chat, by: search.user, isByKey: isByKey)
            openBytes += readable?.history.newest.bytesCount ?? 0
            open[chat] = readable
        }
    }

    /// Whether the event loop may answer this itself, if no history file is needed. Otherwise a
    /// worker thread does.
    var isQuick: Bool { false }

    var indexer: (any ChunkIndexer)? { WordIndexer() }

    /// Asks the search indexes for the candidates, before `answer` runs.
    ///
    /// - Parameter lastIndexed: the last flush that has an index.
    mutating func narrow(through lastIndexed: UInt64, by ask: (IndexQuestion) -> IndexAnswer) {
        matcher = WordMatcher(search.words)
        guard let words = matcher?.keys else { return }
        // Flushed entries that have no index yet are scanned instead, if they are still in memory.
        let last: UInt64 = flushed.read { $0.lastFlush.number }
        let heldCount: Int = flushed.read { $0.held.count }
        let flush = max(min(lastIndexed, last), last - UInt64(heldCount))
        indexed = (flush, ask(IndexQuestion(words: words, chats: chats, lastFlush: flush)))
    }

    /// The indexes in `chats` of the chats that may have candidates. Most chats are ruled out
    /// cheaply: the search indexes cover all their entries, and list none.
    private func placesWithCandidates() -> [Int] {
        guard let (flush, answer) = indexed else { return Array(chats.indices) }
        let last: UInt64 = flushed.read { $0.lastFlush.number }
        let (opened, hasLaterFlushes) = (open.keys, flush < last)
        var (places, nextOpen) = ([Int](), 0)
        for (place, chat) in chats.enumerated() {
            if nextOpen < opened.count, opened[nextOpen] == chat {
                nextOpen += 1
            } else if answer[place].isEmpty {
                guard hasLaterFlushes, heldHead(of: chat, in: (flush + 1)...(.max)) != nil
                else { continue }
            }
            places.append(place)
        }
        return places
    }

    private func heldHead(of chat: ChatID, in flushes: ClosedRange<UInt64>) -> SequenceNumber? {
        flushed.read { $0.heldHead(of: chat, in: flushes) }
    }

    /// Nil if the chat at this index of `chats` has no candidates.
    private func beginWalk(
        throughChatAt place: Int, _ probe: WordProbe, _ load: ChunkLoader
    ) throws(FlushedPlace) -> (walk: SearchWalk, start: EntryPlace)? {
        let (chat, flush, ranges) = (chats[place], indexed?.flush ?? 0, indexed?.answer[place])
        var readable = open[chat]
        if readable == nil {
            readable = flushed.read { $0.readable(chat, by: search.user, isByKey: isByKey) }
        }
        let cleared = search.cleared.through(in: chat)
        guard let whole = readable, cleared < whole.history.head else { return nil }
        let source = ReadableChat(
            history: whole.history, first: max(whole.first, cleared.next), kind: whole.kind)
        // The last entry that the search indexes cover. All later ones are candidates.
        let head = heldHead(of: chat, in: 0...flush) ?? source.history.flushedEnd.head
        let candidates = SearchCandidates(in: source, indexed: ranges, through: head)
        guard !candidates.isEmpty else { return nil }
        let last = EntryPlace(time: source.history.end.time, chat: chat, seq: source.history.head)
        if let end = search.before, end <= last {
            var walk = SearchWalk(through: source.history, candidates, probe)
            guard let start = try walk.start(before: end, load) else { return nil }
            return (walk, start)
        }
        guard let newest = candidates.last(below: last.seq.next, for: probe) else { return nil }
        var walk = SearchWalk(through: source.history, candidates, probe)
        let start = try walk.start(at: newest, load)
        return (walk, start)
    }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        guard var matcher = matcher ?? WordMatcher(search.words) else {
            return .refused(.invalidField("q"))
        }
        // A binary heap with the newest entry on top. Sorting the array makes it a heap.
        var (heap, walks) = ([Next](), [SearchWalk]())
        for index in placesWithCandidates() {
            guard let (walk, start) = try beginWalk(throughChatAt: index, matcher.probe, load)
            else { continue }
            heap.append((start, walks.count, isFirst: true))
            walks.append(walk)
        }
        heap.sort { $1.place < $0.place }
        var page = SearchPage(hits: [], reached: nil)
        var bytes = 0
        while let (place, index, isFirst) = heap.first, bytes < Self.bytesMaximum,
            page.hits.count < max(1, search.limit)
        {
            var next: SequenceNumber? = place.seq
            if isFirst {
                next = try walks[index].next(below: place.seq.next, counting: &bytes, load)
            }
            if next == place.seq, !walks[index].isRuledOut(place.seq) {
                let entry = try walks[index].entry(at: place.seq, for: search.user, load)
                bytes += entry.content.count
                if entry.kind == .message,
                    let text = entry.plainMessage?.text ?? entry.decoded.searchedText,
                    text.withUnsafeBytes({ matcher.matches($0) })
                {
                    page.hits.append(FoundEntry(chat: place.chat, entry: entry.decoded))
                }
            }
            if next == place.seq {
                next = try walks[index].next(below: place.seq, counting: &bytes, load)
            }
            if let next {
                heap[0] = (try walks[index].place(at: next, load), index, isFirst: false)
            } else {
                heap.swapAt(0, heap.count - 1)
                heap.removeLast()
            }
            Self.sinkTop(of: &heap)
            // A full page always has a cursor, even if no candidate is left. So the answer is the
            // same with and without an index.
            page.reached = heap.isEmpty && page.hits.count < max(1, search.limit) ? nil : place
        }
        return .found(page)
    }

    private static func sinkTop(of heap: inout [Next]) {
        var parent = 0
        while 2 * parent + 1 < heap.count {
            var child = 2 * parent + 1
            if child + 1 < heap.count, heap[child].place < heap[child + 1].place { child += 1 }
            guard heap[parent].place < heap[child].place else { return }
            heap.swapAt(parent, child)
            parent = child
        }
    }
}
