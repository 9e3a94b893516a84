import Base
import LogStorage

/// Finds, in the search indexes of a group's history files, the entries that may match a search. It
/// names them by their positions, that is, their `seq`. It caches the pages that it has read
/// lately.
///
/// An edit in a newer file can add words to a message in an older one. So an index is useful only
/// if all newer files have one too. The reader goes from the newest file backwards, and stops at
/// the first one without a usable index. All older entries count as possible matches.
///
/// An index consists of segments (`IndexLayout`). A segment maps each word, encoded as a number
/// (its key), to the spans that contain it. A span is a few consecutive entries of one chat, or one
/// edit. A posting refers to a span: it is twice the span's number, plus 1 for an edit. A segment's
/// head says where its pages of keys and of spans are, and the file's table where the heads are.
struct IndexReader: Sendable {
    private struct Segment {
        let file: RunFile
        let head: SegmentHead
    }

    /// Names a head or a page in a cache.
    private struct PartKey: Hashable, Sendable {
        private let index: Run
        private let offset: Int
        private let checksum: UInt32

        init(_ place: IndexPlace, in file: RunFile) {
            (index, offset, checksum) = (file.run, place.range.lowerBound, place.checksum)
        }

        /// These two fields tell almost all keys apart, and are much quicker to hash than the
        /// file's name.
        func hash(into hasher: inout Hasher) { hasher.combine(offset &<< 32 ^ Int(checksum)) }
    }

    /// After this many segments, a search uses no further index.
    private static let segmentsMaximum = 4_096

    private var tables: AgingCache<Run, (file: RunFile, heads: [IndexPlace])>
    private var heads: AgingCache<PartKey, SegmentHead>
    private var keyPages: AgingCache<PartKey, KeyPage>
    private var spanPages: AgingCache<PartKey, [IndexSpan]>
    /// Set if an index could not be read.
    var damage: RunDamage?

    init(cacheBytes: Int) {
        tables = AgingCache(bytesMaximum: cacheBytes / 8)
        heads = AgingCache(bytesMaximum: cacheBytes / 8 * 3)
        keyPages = AgingCache(bytesMaximum: cacheBytes / 4)
        spanPages = AgingCache(bytesMaximum: cacheBytes / 4)
    }

    /// Returns, for each chat of the question, the ranges of positions that may match. If an index
    /// is damaged, that is all positions.
    ///
    /// - Parameter indexes: the history files that have an index, but with the size of the index in
    ///   `Run.bytes`.
    mutating func answer(
        _ question: IndexQuestion, in indexes: [Run], cluster: UInt64, version: UInt32,
        from files: some RunFiles
    ) -> IndexAnswer {
        var (flush, segments) = (question.lastFlush, [Segment]())
        var answer = IndexAnswer(repeating: [], count: question.chats.count)
        do throws(RunDamage) {
            while segments.count < Self.segmentsMaximum,
                let index = indexes.first(where: { $0.name.flushes.contains(flush) })
            {
                let (file, places) = try table(of: index, cluster, version, files)
                for place in places where place.covers(anyOf: question.chats) {
                    segments.append(Segment(file: file, head: try head(at: place, in: file, files)))
                }
                flush = index.name.first - 1
            }
            for segment in segments {
                try addMatches(of: question, in: segment, files, to: &answer)
            }
            // The flushes up to `flush` have no usable index.
            if flush > 0 { try addEarlier(of: question.chats, than: segments, files, to: &answer) }
            return answer
        } catch {
            damage = error
            return question.chats.map { _ in [1..<UInt64.max] }
        }
    }

    private mutating func addMatches(
        of question: IndexQuestion, in segment: Segment, _ files: some RunFiles,
        to answer: inout IndexAnswer
    ) throws(RunDamage) {
        let (size, wanted) = (IndexLayout.spansInPage, UInt8(question.words.count))
        // For each span, the number of the search's words found in it so far. A match needs all.
        var counts = [UInt8](repeating: 0, count: segment.head.spans.count * size)
        var matches: [Int] = []
        for (number, word) in question.words.enumerated() {
            try visitPostings(of: word, in: segment, files) { posting in
                let (span, isEdit) = (posting / 2, posting & 1 == 1)
                guard isEdit ? counts[span] < wanted : counts[span] == number else { return }
                // For an edit, one matching word is enough. The other words may be in fields of the
                // message that the edit has not changed.
                counts[span] = isEdit ? wanted : counts[span] + 1
                if counts[span] == wanted { matches.append(span) }
            }
        }
        matches.sort()
        var rest = matches[...]
        while let page = rest.first.map({ $0 / size }) {
            let (own, place) = (rest.prefix { $0 / size == page }, segment.head.spans[page])
            rest = rest.dropFirst(own.count)
            guard place.covers(anyOf: question.chats) else { continue }
            let spans = try spans(at: place, in: segment.file, files)
            for match in own where match % size < spans.count {
                let span = spans[match % size]
                guard let chat = question.chats.place(of: span.chat) else { continue }
                answer[chat].append(span.positions)
            }
        }
    }

    private mutating func visitPostings(
        of word: ClosedRange<IndexKey>, in segment: Segment, _ files: some RunFiles,
        _ visit: (Int) -> Void
    ) throws(RunDamage) {
        let (pages, bits) = (segment.head.keys, segment.head.droppedBits)
        let keys = (word.lowerBound >> bits)...(word.upperBound >> bits)
        let postingsEnd = 2 * segment.head.spans.count * IndexLayout.spansInPage
        let first = pages.indices.lowerBound { pages[$0].covered.upperBound < keys.lowerBound }
        for place in pages[first...] {
            guard place.covered.overlaps(keys) else { break }
            let page = try keyPage(at: place, in: segment.file, files)
            do throws(DecodeFailure) {
                try page.visitPostings(of: keys, below: postingsEnd, visit)
            } catch {
                throw segment.file.damage("the keys at \(place.range) do not decode: \(error)")
            }
        }
    }

    /// Adds, for each chat, all positions that are older than the indexed ones.
    private mutating func addEarlier(
        of chats: [ChatID], than segments: [Segment], _ files: some RunFiles,
        to answer: inout IndexAnswer
    ) throws(RunDamage) {
        var ends = [UInt64](repeating: .max, count: chats.count)
        for segment in segments {
            for place in segment.head.spans where place.covers(anyOf: chats) {
                for span in try spans(at: place, in: segment.file, files) {
                    guard !span.isEdit, let chat = chats.place(of: span.chat) else { continue }
                    ends[chat] = min(ends[chat], span.first)
                }
            }
        }
        for (chat, end) in ends.enumerated() where end > 1 { answer[chat].append(1..<end) }
    }

    private mutating func table(
        of index: Run, _ cluster: UInt64, _ version: UInt32, _ files: some RunFiles
    ) throws(RunDamage) -> (file: RunFile, heads: [IndexPlace]) {
        if let known = tables.use(index) { return known }
        let file = RunFile(index, in: index.name.indexFile, cluster: cluster)
        let (range, checksum) = try file.tablePlace(afterBytes: 0, from: files)
        let places = try file.decode(
            try file.read(range, from: files), at: range.lowerBound, checksum: checksum,
            seed: IndexLayout.seed(of: index.name, cluster: cluster, version: version),
            [IndexPlace].init(from:))
        tables.insert(
            (file, places), for: index, bytes: places.count * MemoryLayout<IndexPlace>.stride)
        return (file, places)
    }

    private mutating func head(
        at place: IndexPlace, in file: RunFile, _ files: some RunFiles
    ) throws(RunDamage) -> SegmentHead {
        let key = PartKey(place, in: file)
        if let known = heads.use(key) { return known }
        let head = try file.read(place, from: files, SegmentHead.init(from:))
        let count = head.keys.count + head.spans.count
        heads.insert(head, for: key, bytes: count * MemoryLayout<IndexPlace>.stride)
        return head
    }

    private mutating func keyPage(
        at place: IndexPlace, in file: RunFile, _ files: some RunFiles
    ) throws(RunDamage) -> KeyPage {
        let key = PartKey(place, in: file)
        if let known = keyPages.use(key) { return known }
        let page = try file.read(place, from: files) { (reader) throws(DecodeFailure) in
            try KeyPage(from: &reader, firstKey: place.covered.lowerBound)
        }
        keyPages.insert(page, for: key, bytes: page.memoryBytes)
        return page
    }

    private mutating func spans(
        at place: IndexPlace, in file: RunFile, _ files: some RunFiles
    ) throws(RunDamage) -> [IndexSpan] {
        let key = PartKey(place, in: file)
        if let known = spanPages.use(key) { return known }
        let spans = try file.read(place, from: files, IndexSpan.page)
        spanPages.insert(
            spans, for: key, bytes: IndexLayout.spansInPage * MemoryLayout<IndexSpan>.stride)
        return spans
    }
}

extension RunFile {
    fileprivate func read<Value>(
        _ place: IndexPlace, from files: some RunFiles,
        _ body: (inout ByteReader) throws(DecodeFailure) -> Value
    ) throws(RunDamage) -> Value {
        let bytes = try read(place.range, from: files)
        return try decode(bytes, at: place.range.lowerBound, checksum: place.checksum, body)
    }
}

extension [ChatID] {
    /// The chat's index in this array, which must be sorted.
    fileprivate func place(of chat: ChatID) -> Int? {
        let place = indices.lowerBound { self[$0] < chat }
        return place < count && self[place] == chat ? place : nil
    }
}
