import Base
import LogStorage

/// The layout of a history file (run). Each byte is covered by a checksum. A chunk is about 2 KiB
/// of one chat's entries. The pages and the table form a directory with two levels, which leads
/// from a chat and a position (a `seq`) to a block.
///
///     header   a `FileHeader`, the cluster, the file's name
///     blocks   the chunks of one chat each, by chat and position    ┐ as often
///     page     of the directory: a row for each of these blocks     ┘ as needed
///     table    a row for each page
///     footer   the table's offset (8 bytes) and CRC-32C (4)
///
/// Numbers in blocks, pages and the table are varints, except for checksums.
enum RunLayout {
    private static let magic: UInt64 = 0x0A4E_5552_4B4F_4F52  // "ROOKRUN\n"
    static let footerBytes = 12
    /// Enough for a history file of a TiB. A damaged footer must not make a reader load more.
    static let tableBytesMaximum = 1 << 30
    /// A page lists blocks until they add up to this size. From each input, a merge holds only one
    /// page with its blocks, so this limit keeps the merge's memory small.
    static let pageSpanBytes = 256 << 10

    static func header(of name: RunName, cluster: UInt64) -> Bytes {
        var writer = ByteWriter(reserving: 64)
        FileHeader.begin(magic: magic, format: .second, into: &writer)
        writer.write(cluster)
        writer.write(name)
        _ = FileHeader.finish(from: 0, in: &writer)
        return writer.take()
    }

    /// A chunk as it stands in its block.
    static func write(_ chunk: EntryChunk, into writer: inout ByteWriter) {
        writer.writeVarint(count: chunk.count)
        writer.writeVarint(count: chunk.bytes.count)
        writer.writeRaw(chunk.bytes)
    }

    /// - Precondition: `bytes` has `footerBytes`.
    static func footer(in bytes: Bytes) -> (tableOffset: Int, checksum: UInt32) {
        bytes.withUnsafeBytes {
            (
                Int(clamping: UInt64(littleEndian: $0.loadUnaligned(as: UInt64.self))),
                UInt32(littleEndian: $0.loadUnaligned(fromByteOffset: 8, as: UInt32.self))
            )
        }
    }
}

/// Where a block is, and which entries it has: a row of a directory page. For each chunk, the block
/// has the number of entries, the length and the bytes.
struct BlockPlace: Sendable {
    let chat: ChatID
    let first: SequenceNumber
    var count: UInt64
    /// In a chat's first block: the last flush before this history file with entries of the chat.
    /// Otherwise 0. Readers follow these numbers to skip the files without the chat.
    let previousFlush: UInt64
    var range: Range<Int>
    var checksum: UInt32

    /// The position after its last entry.
    var end: SequenceNumber { SequenceNumber(first.rawValue &+ count) }

    func encode(after previous: ChatID, into writer: inout ByteWriter) {
        writer.writeVarint(chat.rawValue - previous.rawValue)
        writer.writeVarint(first.rawValue)
        writer.writeVarint(count)
        writer.writeVarint(previousFlush)
        writer.writeVarint(count: range.count)
        writer.write(checksum)
    }

    static func page(
        from reader: inout ByteReader, covering span: Range<Int>
    ) throws(DecodeFailure) -> [BlockPlace] {
        var blocks: [BlockPlace] = []
        // A row takes at least 9 bytes.
        blocks.reserveCapacity(reader.left / 9)
        var (chat, offset) = (UInt64(0), span.lowerBound)
        while !reader.isAtEnd {
            chat &+= try reader.readVarint()
            blocks.append(
                BlockPlace(
                    chat: ChatID(chat), first: SequenceNumber(try reader.readVarint()),
                    count: try reader.readVarint(), previousFlush: try reader.readVarint(),
                    range: try reader.readRange(from: &offset, in: span),
                    checksum: try reader.read()))
        }
        try reader.expect(offset == span.upperBound, "blocks that end at \(offset)")
        return blocks
    }

    func chunks(from reader: inout ByteReader) throws(DecodeFailure) -> [EntryChunk] {
        var chunks: [EntryChunk] = []
        var next = first
        while !reader.isAtEnd {
            let count = try reader.readChunkCount()
            try reader.expect(count > 0, "a chunk without entries")
            chunks.append(
                EntryChunk(
                    chat: chat, first: next, count: count,
                    previousFlush: chunks.isEmpty ? previousFlush : 0,
                    bytes: try reader.readRaw(try reader.readVarintCount())))
            next = SequenceNumber(next.rawValue &+ UInt64(count))
        }
        try reader.expect(next == end, "chunks that end at \(next)")
        return chunks
    }
}

/// Where a directory page and its blocks are: a row of the table.
struct PagePlace: Sendable {
    /// The chat of the page's last block. `end` is the position after that block's last entry.
    let chat: ChatID
    let end: SequenceNumber
    /// The bytes of the blocks that the page lists.
    let blocks: Range<Int>
    /// The bytes of the page itself.
    let range: Range<Int>
    let checksum: UInt32

    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(chat.rawValue)
        writer.writeVarint(end.rawValue)
        writer.writeVarint(count: blocks.count)
        writer.writeVarint(count: range.count)
        writer.write(checksum)
    }

    static func table(
        from reader: inout ByteReader, covering span: Range<Int>
    ) throws(DecodeFailure) -> [PagePlace] {
        var pages: [PagePlace] = []
        var offset = span.lowerBound
        while !reader.isAtEnd {
            pages.append(
                PagePlace(
                    chat: ChatID(try reader.readVarint()),
                    end: SequenceNumber(try reader.readVarint()),
                    blocks: try reader.readRange(from: &offset, in: span),
                    range: try reader.readRange(from: &offset, in: span),
                    checksum: try reader.read()))
        }
        try reader.expect(offset == span.upperBound, "pages that end at \(offset)")
        return pages
    }
}

extension ByteReader {
    /// Reads a length, and moves `offset` by it.
    fileprivate mutating func readRange(
        from offset: inout Int, in span: Range<Int>
    ) throws(DecodeFailure) -> Range<Int> {
        let count = Int(clamping: try readVarint())
        try expect(count <= span.upperBound - offset, "a length of \(count)")
        offset += count
        return offset - count..<offset
    }
}

extension ByteReader {
    /// Reads how many positions a chunk covers. That number can exceed the chunk's length in bytes,
    /// so it is not checked against the bytes that are left. The reason is that chunks also store a
    /// chat's index of its edits and reactions. That is a tree whose outdated nodes have a
    /// position, but are left out.
    mutating func readChunkCount() throws(DecodeFailure) -> Int {
        let count = try readVarint()
        try expect(count <= Int32.max, "a chunk of \(count) positions")
        return Int(count)
    }
}
