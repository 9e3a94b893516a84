import Base
import Settings

/// Makes the search index of a history file, one segment in each step. A segment covers a few MiB
/// of the file. It maps each word's key, a number, to the spans that contain the word. A span is
/// one chunk of a chat's entries, or one edit. `IndexLayout` describes the bytes.
struct IndexWriter: Sendable {
    /// The choices for how many low bits to drop from the keys. With shorter keys, more words share
    /// a key, so the index is smaller but gives more false matches. A segment gets the longest keys
    /// with which it takes at most a third of the bytes that it covers.
    private static let droppedBits: [UInt8] = [4, 28, 40, 46, 52, 58, 64]
    /// A segment covers this many times `HistorySettings.stepBytes` of the history file.
    private static let stepsInSegment = 4
    /// The bytes that a segment's size limit sets aside for the end of the index: the table of all
    /// segments' heads, and the footer.
    private static let tableBytes = 48

    private var scanner: RunScanner
    private var indexer: any ChunkIndexer
    private let segmentBytes: Int
    /// Where the directory (head) of each finished segment is.
    private var heads: [IndexPlace] = []
    /// The total size of the pieces returned so far.
    private var offset = 0

    init(of run: RunFile, indexer: any ChunkIndexer, settings: HistorySettings) {
        scanner = RunScanner(run)
        self.indexer = indexer
        segmentBytes = Self.stepsInSegment * settings.stepBytes
    }

    var isFinished: Bool { scanner.isAtEnd }

    /// The next bytes of the index. They may be empty, if this step has met no entries.
    mutating func nextPiece(from files: some RunFiles) throws(RunDamage) -> Bytes {
        let start = scanner.offset
        let segment = try readSegment(from: files)
        var piece = ByteWriter()
        if !segment.spans.isEmpty {
            let budget = (scanner.offset - start) / 3 - Self.tableBytes
            for bits in Self.droppedBits {
                piece.clear()
                let head = segment.encode(dropping: bits, at: offset, into: &piece)
                guard piece.count <= budget || bits == Self.droppedBits.last else { continue }
                heads.append(head)
                break
            }
        }
        if isFinished { writeTable(into: &piece) }
        offset += piece.count
        return piece.take()
    }

    private mutating func readSegment(from files: some RunFiles) throws(RunDamage) -> IndexSegment {
        var segment = IndexSegment()
        let end = scanner.offset + segmentBytes
        while !scanner.isAtEnd, scanner.offset < end {
            for chunk in try scanner.nextChunks(from: files) {
                do throws(DecodeFailure) {
                    try indexer.readKeys(in: chunk) { segment.add($0, of: chunk, edited: $1) }
                } catch {
                    throw scanner.file.damage(of: chunk, error)
                }
            }
        }
        return segment
    }

    private func writeTable(into piece: inout ByteWriter) {
        let (start, file) = (piece.count, scanner.file)
        piece.write(list: heads)
        let seed = IndexLayout.seed(
            of: file.run.name, cluster: file.cluster, version: indexer.version)
        let checksum = CRC32C.checksum(of: piece.written(start..<piece.count), after: seed)
        piece.write(UInt64(offset + start), checksum)
    }
}

/// The keys of some neighbouring chunks of a history file.
private struct IndexSegment {
    /// The spans that have one key, as encoded differences between their postings. A posting is
    /// twice the span's number, plus 1 for an edit. `last` is the last posting that was written.
    private struct Postings {
        let key: IndexKey
        var last = 0
        var bytes = ByteWriter()
    }

    private(set) var spans: [IndexSpan] = []
    /// The keys of all spans, one after the other. `ends` says where the keys of each span end.
    private var keys: [IndexKey] = []
    private var ends: [Int] = []

    /// Adds a span with these keys: the whole chunk, or an edit of the message `edited`. The span
    /// of an edit has the count 0.
    mutating func add(_ some: [IndexKey], of chunk: EntryChunk, edited: SequenceNumber?) {
        spans.append(
            IndexSpan(
                chat: chunk.chat, first: (edited ?? chunk.first).rawValue,
                count: edited == nil ? UInt64(chunk.count) : 0))
        keys += some
        ends.append(keys.count)
    }

    /// Appends the segment to `piece`, and returns the place of its head.
    ///
    /// - Parameter offset: where `piece` begins in the file.
    func encode(dropping bits: UInt8, at offset: Int, into piece: inout ByteWriter) -> IndexPlace {
        func append(_ bytes: Bytes, covering covered: ClosedRange<UInt64>) -> IndexPlace {
            defer { piece.writeRaw(bytes) }
            return IndexPlace(of: bytes, at: offset + piece.count, covering: covered)
        }
        func chats(of range: Range<Int>) -> ClosedRange<UInt64> {
            spans[range.lowerBound].chat.rawValue...spans[range.upperBound - 1].chat.rawValue
        }
        var (head, page) = (SegmentHead(droppedBits: bits), ByteWriter())
        var (first, previous): (IndexKey, IndexKey) = (0, 0)
        let lists = postings(dropping: bits)
        for (number, list) in lists.enumerated() {
            if page.isEmpty { (first, previous) = (list.key, list.key) }
            page.writeVarint(list.key - previous)
            page.writeVarint(count: list.bytes.count)
            list.bytes.withUnsafeBytes { page.writeRaw($0) }
            previous = list.key
            guard page.count >= IndexLayout.pageBytes || number == lists.count - 1 else { continue }
            head.keys.append(append(page.take(), covering: first...previous))
        }
        for start in stride(from: 0, to: spans.count, by: IndexLayout.spansInPage) {
            let range = start..<min(start + IndexLayout.spansInPage, spans.count)
            let bytes = IndexSpan.encode(page: spans[range])
            head.spans.append(append(bytes, covering: chats(of: range)))
        }
        return append(head.encoded(), covering: chats(of: spans.indices))
    }

    /// Ascending by key.
    private func postings(dropping bits: UInt8) -> [Postings] {
        // Users choose the words and could provoke hash collisions, so this uses `Dictionary`,
        // whose hashes users cannot foresee.
        var (lists, places) = ([Postings](), [IndexKey: Int]())
        var start = 0
        for (number, end) in ends.enumerated() {
            let posting = 2 * number + (spans[number].isEdit ? 1 : 0)
            for whole in keys[start..<end] {
                let key = whole >> bits
                let place = places[key] ?? lists.count
                if place == lists.count {
                    places[key] = place
                    lists.append(Postings(key: key))
                } else if lists[place].last == posting {
                    continue
                }
                let distance = posting - exchange(&lists[place].last, with: posting)
                lists[place].bytes.writeVarint(count: distance)
            }
            start = end
        }
        return lists.sorted { $0.key < $1.key }
    }
}
