import Base
import LogStorage

/// The layout of the search index of one history file (run). It is an inverted index: it maps the
/// key of each word, which is a number, to the spans that contain the word. A span is one chunk
/// (about 2 KiB) of a chat's entries, or one edited message. The index consists of segments, each
/// for a few MiB of the history file. That bounds the writer's memory, and lets a search skip the
/// segments without its chats.
///
///     keys     pages of keys, ascending, each with the spans that have it    ┐
///     spans    pages of `spansInPage` spans, in the history file's order     │ for each segment
///     head     the bits dropped from its keys, and where these pages are     ┘
///     table    where the heads are
///     footer   as in a history file
///
/// A segment may drop the low bits of its keys, which makes it smaller but gives more false
/// matches. Numbers are varints, except for checksums. Keys, chats and postings are delta-encoded.
/// A posting refers to a span: it is twice the span's number, plus 1 if the span is that of an
/// edit.
enum IndexLayout {
    static let prefix = "search-"
    static let spansInPage = 256
    /// A page of keys ends with the key that reaches this size.
    static let pageBytes = 2 << 10

    /// The seed of the table's checksum. With it, the index of another history file or of another
    /// version of the indexer is refused.
    static func seed(of name: RunName, cluster: UInt64, version: UInt32) -> UInt32 {
        CRC32C.checksum(of: RunLayout.header(of: name, cluster: cluster), after: version)
    }
}

extension RunName {
    var indexFile: FileName {
        FileName(made: IndexLayout.prefix + description.dropFirst(Self.prefix.utf8.count))
    }

    /// The history file of an index. Nil for all other files, unfinished indexes included.
    static func ofIndex(_ file: FileName) -> RunName? {
        guard file.text.hasPrefix(IndexLayout.prefix) else { return nil }
        return RunName(FileName(made: prefix + file.text.dropFirst(IndexLayout.prefix.utf8.count)))
    }
}

/// The positions (sequence numbers) in a chat that one chunk covers. The span of an edit has the
/// position of the edited message, and count 0.
struct IndexSpan: Sendable {
    let chat: ChatID
    let first: UInt64
    let count: UInt64

    var isEdit: Bool { count == 0 }
    var positions: Range<UInt64> { first..<first + max(count, 1) }

    static func encode(page: ArraySlice<IndexSpan>) -> Bytes {
        var (writer, previous) = (ByteWriter(), UInt64(0))
        for span in page {
            writer.writeVarint(span.chat.rawValue - previous)
            writer.writeVarint(span.first)
            writer.writeVarint(span.count)
            previous = span.chat.rawValue
        }
        return writer.take()
    }

    static func page(from reader: inout ByteReader) throws(DecodeFailure) -> [IndexSpan] {
        var (spans, chat) = ([IndexSpan](), UInt64(0))
        spans.reserveCapacity(IndexLayout.spansInPage)
        while !reader.isAtEnd {
            chat &+= try reader.readVarint()
            let (first, count) = (try reader.readVarint(), try reader.readVarint())
            try reader.expect(max(first, count) < 1 << 62, "positions from \(first)")
            spans.append(IndexSpan(chat: ChatID(chat), first: first, count: count))
        }
        return spans
    }
}

/// Where a page or a head is, and the keys or chats that it covers.
struct IndexPlace: Sendable, ByteCodable {
    let covered: ClosedRange<UInt64>
    let range: Range<Int>
    let checksum: UInt32

    init(of bytes: Bytes, at offset: Int, covering covered: ClosedRange<UInt64>) {
        self.covered = covered
        range = offset..<offset + bytes.count
        checksum = CRC32C.checksum(of: bytes)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        let (first, width) = (try reader.readVarint(), try reader.readVarint())
        let (offset, count) = (try reader.readVarint(), try reader.readVarint())
        try reader.expect(width <= .max - first && max(offset, count) < 1 << 48, "a page's place")
        covered = first...first + width
        range = Int(offset)..<Int(offset + count)
        checksum = try reader.read()
    }

    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(covered.lowerBound)
        writer.writeVarint(covered.upperBound - covered.lowerBound)
        writer.writeVarint(count: range.lowerBound)
        writer.writeVarint(count: range.count)
        writer.write(checksum)
    }

    /// - Parameter chats: ascending.
    func covers(anyOf chats: [ChatID]) -> Bool {
        let place = chats.indices.lowerBound { chats[$0].rawValue < covered.lowerBound }
        return place < chats.count && chats[place].rawValue <= covered.upperBound
    }
}

/// The directory of one segment of an index: where its pages of keys and of spans are.
struct SegmentHead: Sendable, ByteCodable {
    /// How many low bits were dropped from the segment's keys, to make it smaller.
    let droppedBits: UInt8
    var keys: [IndexPlace] = []
    var spans: [IndexPlace] = []

    init(droppedBits: UInt8) { self.droppedBits = droppedBits }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (droppedBits, keys, spans) = try reader.readFields()
    }

    func encode(into writer: inout ByteWriter) { writer.write(droppedBits, keys, spans) }
}
