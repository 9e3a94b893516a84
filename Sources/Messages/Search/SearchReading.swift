internal import Base

/// One page of a search. It reads all chats backwards together, always the newest candidate next.
struct SearchReading: EntryReading {
    struct Source: Sendable {
        let history: ChatHistory
        /// The first entry that the user may read.
        let first: SequenceNumber

        /// The newest readable entry below `end`.
        func place(before end: EntryPlace?, _ load: ChunkLoader) throws(SealedPlace) -> EntryPlace?
        {
            let last = EntryPlace(time: history.end.time, chat: history.chat, seq: history.head)
            guard let end, end <= last else { return last }
            var cursor = EntryCursor(history)
            let above = try cursor.lowerBound(in: first.rawValue..<history.head.rawValue, load) {
                FoundEntry(chat: history.chat, entry: $0).place < end
            }
            guard above > first.rawValue else { return nil }
            let entry = try cursor.entry(at: SequenceNumber(above - 1), load)
            return FoundEntry(chat: history.chat, entry: entry).place
        }
    }

    /// The way through one chat.
    private struct Walk {
        let candidates: SearchCandidates
        var cursor: EntryCursor
        /// One element once a message may be amended, so that other walks stay small.
        var present: [PresentEntries] = []

        /// A message has its present state.
        mutating func entry(
            at seq: SequenceNumber, for user: UserID, _ load: ChunkLoader
        ) throws(SealedPlace) -> ChatEntry {
            let entry = try cursor.entry(at: seq, load)
            guard entry.kind == .message, cursor.history.end.amendments.last > seq else {
                return entry
            }
            if present.isEmpty { present = [PresentEntries(cursor.history, to: user)] }
            return try present[0].show(entry, load)
        }
    }

    /// The next entry of one chat.
    private typealias Next = (place: EntryPlace, walk: Int)

    /// A page ends after candidates of this size, which takes a few milliseconds.
    static let bytesMaximum = 512 << 10
    /// What an entry counts besides its text or its users.
    private static let entryBytes = 53

    let search: Search
    /// Ascending by chat.
    let sources: [Source]
    /// Programs of earlier formats would keep an index, and its words, after a purge.
    let mayIndex: Bool
    var indexed: IndexAnswer?

    var isQuick: Bool { false }

    var indexer: (any ChunkIndexer)? { mayIndex ? WordIndexer() : nil }

    mutating func narrow(by ask: (IndexQuestion) -> IndexAnswer) {
        guard let words = WordMatcher(search.words)?.keys else { return }
        let seal = sources.reduce(0) { max($0, $1.history.sealedEnd.seal) }
        let chats = sources.map { $0.history.chat }
        indexed = ask(IndexQuestion(words: words, chats: chats, lastSeal: seal))
    }

    func answer(_ load: ChunkLoader) throws(SealedPlace) -> MessageAnswer {
        guard var matcher = WordMatcher(search.words) else { return .refused(.invalidField("q")) }
        // A binary heap with the newest entry on top. A sorted array is one.
        var (heap, walks) = ([Next](), [Walk]())
        for (index, source) in sources.enumerated() {
            let candidates = SearchCandidates(
                in: source.history, from: source.first, indexed: indexed?[index])
            guard !candidates.isEmpty, let place = try source.place(before: search.before, load)
            else { continue }
            heap.append((place, walks.count))
            walks.append(Walk(candidates: candidates, cursor: EntryCursor(source.history)))
        }
        heap.sort { $1.place < $0.place }
        var page = SearchPage(hits: [], reached: nil)
        var bytes = 0
        while let (place, index) = heap.first, bytes < Self.bytesMaximum,
            page.hits.count < max(1, search.limit)
        {
            // A chat's first place need not be a candidate.
            var next = walks[index].candidates.last(below: place.seq.next, for: matcher)
            if next == place.seq {
                let entry = try walks[index].entry(at: place.seq, for: search.user, load)
                bytes += Self.entryBytes + (entry.body?.text.count ?? 8 * entry.users.count)
                bytes += entry.data?.count ?? 0
                if entry.kind == .message,
                    entry.searchedText?.withUnsafeBytes({ matcher.matches($0) }) == true
                {
                    page.hits.append(FoundEntry(chat: place.chat, entry: entry))
                }
                next = walks[index].candidates.last(below: place.seq, for: matcher)
            }
            if let next {
                heap[0].place = EntryPlace(
                    time: try walks[index].cursor.time(at: next, load), chat: place.chat, seq: next)
            } else {
                heap.swapAt(0, heap.count - 1)
                heap.removeLast()
            }
            Self.sinkTop(of: &heap)
            // A full page has a cursor, so that it is the same with and without an index.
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
