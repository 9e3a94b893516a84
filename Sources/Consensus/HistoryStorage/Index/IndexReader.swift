import Base
import LogStorage

/// Asks the search indexes of a group's runs. It keeps the tables and heads that it has read.
///
/// An edit changes only earlier entries. So the reader goes from the newest run backwards, and ends
/// at the first one without a usable index. All that is older counts as a candidate.
struct IndexReader: Sendable {
    private struct Segment {
        let file: RunFile
        let head: SegmentHead
    }

    private struct HeadKey: Hashable, Sendable {
        let index: Run
        let offset: Int
    }

    /// A question takes no further run after so many segments.
    private static let segmentsMaximum = 4_096
    /// In place of the number of words that a span has: it is an edit with one of them. The others
    /// may stand in what the edit has left as it was.
    private static let editMark = UInt8.max

    private var tables: AgingCache<Run, (file: RunFile, heads: [IndexPlace])>
    private var heads: AgingCache<HeadKey, SegmentHead>
    /// An index that a question could not use.
    var damage: RunDamage?

    init(cacheBytes: Int) {
        tables = AgingCache(bytesMaximum: cacheBytes / 4)
        heads = AgingCache(bytesMaximum: cacheBytes - cacheBytes / 4)
    }

    /// - Parameter indexes: the runs that have an index, each with the size of that.
    mutating func answer(
        _ question: IndexQuestion, in indexes: [Run], cluster: UInt64, version: UInt32,
        from files: some RunFiles
    ) -> IndexAnswer {
        var (seal, segments) = (question.lastSeal, [Segment]())
        var answer = IndexAnswer(repeating: [], count: question.chats.count)
        do throws(RunDamage) {
            while segments.count < Self.segmentsMaximum,
                let index = indexes.first(where: { $0.name.seals.contains(seal) })
            {
                let (file, places) = try table(of: index, cluster, version, files)
                for place in places where place.covers(anyOf: question.chats) {
                    segments.append(Segment(file: file, head: try head(at: place, in: file, files)))
                }
                seal = index.name.first - 1
            }
            for segment in segments {
                try addMatches(of: question, in: segment, files, to: &answer)
            }
            if seal > 0 { try addEarlier(of: question.chats, than: segments, files, to: &answer) }
            return answer
        } catch {
            damage = error
            return question.chats.map { _ in [1..<UInt64.max] }
        }
    }

    private func addMatches(
        of question: IndexQuestion, in segment: Segment, _ files: some RunFiles,
        to answer: inout IndexAnswer
    ) throws(RunDamage) {
        let (size, wanted) = (IndexLayout.spansInPage, UInt8(question.words.count))
        var counts = [UInt8](repeating: 0, count: segment.head.spans.count * size)
        for (number, word) in question.words.enumerated() {
            try visitPostings(of: word, in: segment, files) { posting in
                if posting & 1 == 1 {
                    counts[posting / 2] = Self.editMark
                } else if counts[posting / 2] == number {
                    counts[posting / 2] += 1
                }
            }
        }
        for (page, place) in segment.head.spans.enumerated()
        where place.covers(anyOf: question.chats) {
            let own = counts[page * size..<(page + 1) * size]
            guard own.contains(where: { $0 >= wanted }) else { continue }
            let spans = try segment.file.read(place, from: files, IndexSpan.page)
            for (span, count) in zip(spans, own) where count >= wanted {
                guard let chat = question.chats.place(of: span.chat) else { continue }
                answer[chat].append(span.positions)
            }
        }
    }

    private func visitPostings(
        of word: ClosedRange<IndexKey>, in segment: Segment, _ files: some RunFiles,
        _ visit: (Int) -> Void
    ) throws(RunDamage) {
        let (pages, bits) = (segment.head.keys, segment.head.droppedBits)
        let keys = (word.lowerBound >> bits)...(word.upperBound >> bits)
        let postingsEnd = 2 * segment.head.spans.count * IndexLayout.spansInPage
        let first = pages.indices.lowerBound { pages[$0].covered.upperBound < keys.lowerBound }
        for page in pages[first...].prefix(while: { $0.covered.overlaps(keys) }) {
            try segment.file.read(page, from: files) { (reader) throws(DecodeFailure) in
                var key = page.covered.lowerBound
                while !reader.isAtEnd, key <= keys.upperBound {
                    key &+= try reader.readVarint()
                    let count = try reader.readVarintCount()
                    let end = reader.offset + count
                    if !keys.contains(key) { try reader.skip(count) }
                    var posting: UInt64 = 0
                    while reader.offset < end {
                        posting &+= try reader.readVarint()
                        try reader.expect(posting < postingsEnd, "posting \(posting)")
                        visit(Int(posting))
                    }
                }
            }
        }
    }

    /// Adds all positions of each chat that lie before those of the segments.
    private func addEarlier(
        of chats: [ChatID], than segments: [Segment], _ files: some RunFiles,
        to answer: inout IndexAnswer
    ) throws(RunDamage) {
        var ends = [UInt64](repeating: .max, count: chats.count)
        for segment in segments {
            for place in segment.head.spans where place.covers(anyOf: chats) {
                for span in try segment.file.read(place, from: files, IndexSpan.page) {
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
        let key = HeadKey(index: file.run, offset: place.range.lowerBound)
        if let known = heads.use(key) { return known }
        let head = try file.read(place, from: files, SegmentHead.init(from:))
        let count = head.keys.count + head.spans.count
        heads.insert(head, for: key, bytes: count * MemoryLayout<IndexPlace>.stride)
        return head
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
    /// The array must be sorted.
    fileprivate func place(of chat: ChatID) -> Int? {
        let place = indices.lowerBound { self[$0] < chat }
        return place < count && self[place] == chat ? place : nil
    }
}
