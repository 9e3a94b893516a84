internal import Base

/// One page of a search. It reads all chats backwards together, always the newest entry next.
struct SearchReading: EntryReading {
    struct Source: Sendable {
        let chat: ChatID
        let entries: EntryLog
        /// The first entry that the user may read.
        let first: SequenceNumber

        func place(at seq: UInt64) -> EntryPlace {
            let seq = SequenceNumber(seq)
            return EntryPlace(
                time: entries.withContent(at: seq, ChatEntry.time), chat: chat, seq: seq)
        }

        /// The newest readable entry below `end`.
        func place(before end: EntryPlace?) -> EntryPlace? {
            let all = Int(first.rawValue)..<entries.count + 1
            let above =
                end.map { end in all.lowerBound { place(at: UInt64($0)) < end } } ?? all.upperBound
            return above > all.lowerBound ? place(at: UInt64(above - 1)) : nil
        }
    }

    /// The next entry of one source.
    private typealias Next = (place: EntryPlace, source: Int)

    /// A page ends after this much was read, which takes a few milliseconds.
    static let bytesMaximum = 512 << 10

    let search: Search
    let sources: [Source]

    var answer: MessageAnswer {
        guard var matcher = WordMatcher(search.words) else { return .refused(.invalidField("q")) }
        // A binary heap with the newest entry on top. A sorted array is one.
        var heap: [Next] = sources.indices.compactMap { index in
            sources[index].place(before: search.before).map { ($0, index) }
        }.sorted { $1.place < $0.place }
        var page = SearchPage(hits: [], reached: nil)
        var bytes = 0
        while let (place, index) = heap.first, bytes < Self.bytesMaximum,
            page.hits.count < max(1, search.limit)
        {
            let isHit = sources[index].entries.withContent(at: place.seq) { content in
                bytes += content.count
                return ChatEntry.text(in: content).map { matcher.matches($0) } ?? false
            }
            if isHit {
                page.hits.append(
                    FoundEntry(chat: place.chat, entry: sources[index].entries.entry(at: place.seq))
                )
            }
            if place.seq > sources[index].first {
                heap[0].place = sources[index].place(at: place.seq.rawValue - 1)
            } else {
                heap.swapAt(0, heap.count - 1)
                heap.removeLast()
            }
            Self.sinkTop(of: &heap)
            page.reached = heap.isEmpty ? nil : place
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
