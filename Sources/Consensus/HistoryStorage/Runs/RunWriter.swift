import Base
import Settings

/// Encodes a history file (run) piece by piece. The input is chunks, each about 2 KiB of one chat's
/// entries. The writer groups them into blocks, lists the blocks in pages, and lists the pages in a
/// table (see `RunLayout`).
///
/// Blocks are cut greedily from a chat's first chunk on. So the bytes depend on the chunks alone,
/// not on the merges that led to the history file.
struct RunWriter: Sendable {
    private let blockBytes: Int
    /// The most blocks that one page lists.
    private let pageBlocks: Int
    private let headerChecksum: UInt32
    private var piece = ByteWriter()
    /// The total size of the pieces returned so far.
    private var takenBytes = 0
    /// The blocks of the page that is being filled. The last block may still grow.
    private var blocks: [BlockPlace] = []
    private var table = ByteWriter()
    /// The chat of the last chunk, and the position after that chunk's last entry.
    private var last: (chat: ChatID, end: SequenceNumber)?
    private(set) var isFinished = false

    init(_ name: RunName, cluster: UInt64, settings: HistorySettings) {
        blockBytes = settings.blockBytes
        pageBlocks = settings.pageBlocks
        let header = RunLayout.header(of: name, cluster: cluster)
        headerChecksum = CRC32C.checksum(of: header)
        piece.writeRaw(header)
    }

    var pieceBytes: Int { piece.count }
    private var offset: Int { takenBytes + piece.count }

    mutating func expect(_ bytes: Int) { piece.expect(bytes) }

    /// Whether `chunk` continues the last chat without a gap, or begins a later one.
    func accepts(_ chunk: EntryChunk) -> Bool {
        guard let last else { return true }
        return chunk.chat > last.chat || chunk.chat == last.chat && chunk.first == last.end
    }

    mutating func append(_ chunk: EntryChunk) {
        invariant(accepts(chunk), "\(chunk.chat):\(chunk.first) is out of order")
        let isSameChat = chunk.chat == last?.chat
        if !isSameChat || blocks[blocks.count - 1].range.count + chunk.bytes.count > blockBytes {
            // Only a chat's first block names the last earlier flush with entries of that chat.
            // Readers use it to skip the history files in between.
            beginBlock(with: chunk, previousFlush: isSameChat ? 0 : chunk.previousFlush)
        }
        let start = piece.count
        RunLayout.write(chunk, into: &piece)
        var block = blocks[blocks.count - 1]
        block.checksum = piece.withUnsafeBytes {
            CRC32C.checksum(
                of: UnsafeRawBufferPointer(rebasing: $0[start...]), after: block.checksum)
        }
        block.count += UInt64(chunk.count)
        block.range = block.range.lowerBound..<offset
        blocks[blocks.count - 1] = block
        last = (chunk.chat, chunk.end)
    }

    private mutating func beginBlock(with chunk: EntryChunk, previousFlush: UInt64) {
        if let first = blocks.first,
            blocks.count == pageBlocks || offset - first.range.lowerBound >= RunLayout.pageSpanBytes
        {
            endPage()
        }
        blocks.append(
            BlockPlace(
                chat: chunk.chat, first: chunk.first, count: 0, previousFlush: previousFlush,
                range: offset..<offset, checksum: 0))
    }

    private mutating func endPage() {
        guard let first = blocks.first, let last = blocks.last else { return }
        var page = ByteWriter(reserving: blocks.count * 16)
        var previous = ChatID(0)
        for block in blocks {
            block.encode(after: previous, into: &page)
            previous = block.chat
        }
        let bytes = page.take()
        PagePlace(
            chat: last.chat, end: last.end, blocks: first.range.lowerBound..<offset,
            range: offset..<offset + bytes.count, checksum: CRC32C.checksum(of: bytes)
        ).encode(into: &table)
        piece.writeRaw(bytes)
        blocks.removeAll(keepingCapacity: true)
    }

    mutating func finish() {
        endPage()
        let (start, bytes) = (offset, table.take())
        piece.writeRaw(bytes)
        piece.write(UInt64(start))
        piece.write(CRC32C.checksum(of: bytes, after: headerChecksum))
        isFinished = true
    }

    /// The bytes since the last call.
    mutating func takePiece() -> Bytes {
        takenBytes = offset
        return piece.take()
    }
}
