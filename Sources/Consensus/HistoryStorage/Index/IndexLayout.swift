import Base
import LogStorage

/// The bytes of a run's search index. A segment covers a few MiB of the run.
///
///     keys     pages of keys, ascending, each with the spans that have it    ┐
///     spans    pages of `spansInPage` spans, in the order of the run         │ for each segment
///     head     the bits dropped from its keys, and where these pages are     ┘
///     table    where the heads are
///     footer   as in a run
///
/// Numbers are varints, except for checksums. Keys, chats and postings are distances from the one
/// before. A posting is twice the number of a span, plus 1 if that is an edit's.
enum IndexLayout {
    static let prefix = "search-"
    static let spansInPage = 256
    /// A page of keys ends with the key that reaches this size.
    static let pageBytes = 2 << 10

    /// The table's checksum begins with it. So an index of another run or version is refused.
    static func seed(of name: RunName, cluster: UInt64, version: UInt32) -> UInt32 {
        CRC32C.checksum(of: RunLayout.header(of: name, cluster: cluster), after: version)
    }
}

extension RunName {
    var indexFile: FileName {
        FileName(made: IndexLayout.prefix + description.dropFirst(Self.prefix.utf8.count))
    }

    /// The run of an index. Nil for all other files, unfinished indexes included.
    static func ofIndex(_ file: FileName) -> RunName? {
        guard file.text.hasPrefix(IndexLayout.prefix) else { return nil }
        return RunName(FileName(made: prefix + file.text.dropFirst(IndexLayout.prefix.utf8.count)))
    }
}

/// The positions of one chunk. The span of an edit has the position of its message, and count 0.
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

struct SegmentHead: Sendable, ByteCodable {
    /// How many of the lowest bits its keys lack.
    let droppedBits: UInt8
    var keys: [IndexPlace] = []
    var spans: [IndexPlace] = []

    init(droppedBits: UInt8) { self.droppedBits = droppedBits }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (droppedBits, keys, spans) = try reader.readFields()
    }

    func encode(into writer: inout ByteWriter) { writer.write(droppedBits, keys, spans) }
}
