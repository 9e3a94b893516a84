internal import Base
internal import MessageWire

/// One page of a search. It reads all chats backwards together, always the newest candidate next.
struct SearchReading: EntryReading {
    /// The way through one chat.
    private struct Walk {
        let candidates: SearchCandidates
        var cursor: EntryCursor
        /// One element once a message may be amended, so that other walks stay small.
        var present: [PresentEntries] = []

        /// Where the walk begins: no candidate between there and `end` is newer.
        mutating func start(
            before end: EntryPlace?, for matcher: WordMatcher, _ load: ChunkLoader
        ) throws(SealedPlace) -> EntryPlace? {
            let head = try place(at: cursor.history.head, load)
            guard let end, end <= head else { return head }
            // It compares only candidates, so that it loads no other block.
            var (low, high) = (candidates.first, head.seq.rawValue)
            while low < high {
                let middle = low + (high - low) / 2
                let probe = candidates.lastPossible(upTo: middle)
                if probe >= low, try place(at: SequenceNumber(probe), load) >= end {
                    high = probe
                } else {
                    low = middle + 1
                }
            }
            guard let seq = candidates.last(below: SequenceNumber(low), for: matcher) else {
                return nil
            }
            return try place(at: seq, load)
        }

        mutating func place(at seq: SequenceNumber, _ load: ChunkLoader) throws(SealedPlace)
            -> EntryPlace
        {
            let time =
                seq == cursor.history.head
                ? cursor.history.end.time : try cursor.time(at: seq, load)
            return EntryPlace(time: time, chat: cursor.history.chat, seq: seq)
        }

        /// A message has its present state.
        mutating func entry(
            at seq: SequenceNumber, for user: UserID, _ load: ChunkLoader
        ) throws(SealedPlace) -> EncodedEntry {
            let entry = try cursor.encoded(at: seq, load)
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

    private let search: Search
    /// Ascending.
    private let chats: [ChatID]
    /// Those of them that are open. The worker looks up the others, if they have candidates.
    private var open = HashTable<ChatID, ReadableChat>()
    /// The size of the open entries in these chats.
    private(set) var openBytes = 0
    private let sealed: ChatTable
    /// Programs of earlier formats would keep an index, and its words, after a purge.
    private let mayIndex: Bool
    private let isByKey: Bool
    /// What the indexes say of the entries up to a seal.
    private var indexed: (seal: UInt64, answer: IndexAnswer)?
    /// The one that `narrow` has made.
    private var matcher: WordMatcher?

    init(
        _ search: Search, in chats: [ChatID], of table: borrowing ChatTable, mayIndex: Bool,
        isByKey: Bool
    ) {
        (self.search, self.chats, self.mayIndex) = (search, chats, mayIndex)
        (sealed, self.isByKey) = (table.sealedPart, isByKey)
        for chat in chats where table.isOpen(chat) {
            let readable = table.readable(chat, by: search.user, isByKey: isByKey)
            openBytes += readable?.history.newest.bytesCount ?? 0
            open[chat] = readable
        }
    }

    var isQuick: Bool { false }

    var indexer: (any ChunkIndexer)? { mayIndex ? WordIndexer() : nil }

    mutating func narrow(through lastIndexed: UInt64, by ask: (IndexQuestion) -> IndexAnswer) {
        matcher = WordMatcher(search.words)
        guard let words = matcher?.keys else { return }
        // Held entries without an index are scanned in memory.
        let last = sealed.lastSeal.number
        let seal = max(min(lastIndexed, last), last - UInt64(sealed.held.count))
        indexed = (seal, ask(IndexQuestion(words: words, chats: chats, lastSeal: seal)))
    }

    /// Nil if the chat at this place of `chats` has no candidates.
    private func walk(throughChatAt place: Int) -> Walk? {
        let (chat, seal, ranges) = (chats[place], indexed?.seal ?? 0, indexed?.answer[place])
        var source = open[chat]
        if source == nil,
            ranges?.isEmpty != true || sealed.heldHead(of: chat, in: (seal + 1)...(.max)) != nil
        {
            source = sealed.readable(chat, by: search.user, isByKey: isByKey)
        }
        guard let source else { return nil }
        let head = sealed.heldHead(of: chat, in: 0...seal) ?? source.history.sealedEnd.head
        let candidates = SearchCandidates(in: source, indexed: ranges, through: head)
        return candidates.isEmpty
            ? nil : Walk(candidates: candidates, cursor: EntryCursor(source.history))
    }

    func answer(_ load: ChunkLoader) throws(SealedPlace) -> MessageAnswer {
        guard var matcher = matcher ?? WordMatcher(search.words) else {
            return .refused(.invalidField("q"))
        }
        // A binary heap with the newest entry on top. A sorted array is one.
        var (heap, walks) = ([Next](), [Walk]())
        for index in chats.indices {
            guard var walk = walk(throughChatAt: index),
                let place = try walk.start(before: search.before, for: matcher, load)
            else { continue }
            heap.append((place, walks.count))
            walks.append(walk)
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
                bytes += entry.content.count
                if entry.kind == .message,
                    let text = entry.plainMessage?.text ?? entry.decoded.searchedText,
                    text.withUnsafeBytes({ matcher.matches($0) })
                {
                    page.hits.append(FoundEntry(chat: place.chat, entry: entry.decoded))
                }
                next = walks[index].candidates.last(below: place.seq, for: matcher)
            }
            if let next {
                heap[0].place = try walks[index].place(at: next, load)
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
