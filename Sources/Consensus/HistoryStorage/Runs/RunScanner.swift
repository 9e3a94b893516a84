import Base

/// Reads a whole history file in order, and checks every byte. Each step reads one page of the
/// file's directory, with the blocks that it lists. A block consists of chunks, each a few entries
/// of one chat.
struct RunScanner: Sendable {
    let file: RunFile
    /// The pages that are not read yet; nil before the first read.
    private var pages: ArraySlice<PagePlace>?
    /// How far the file has been read.
    private(set) var offset = 0

    init(_ file: RunFile) { self.file = file }

    var isAtEnd: Bool { pages?.isEmpty == true }

    /// The chunks of the next page; none at the end.
    mutating func nextChunks(from files: some RunFiles) throws(RunDamage) -> [EntryChunk] {
        if pages == nil {
            let header = RunLayout.header(of: file.run.name, cluster: file.cluster)
            guard try file.read(0..<header.count, from: files) == header else {
                throw file.damage("the header is not that of this run")
            }
            pages = try file.table(from: files)[...]
        }
        guard let page = pages?.popFirst() else { return [] }
        let start = page.blocks.lowerBound
        let bytes = try file.read(start..<page.range.upperBound, from: files)
        var chunks: [EntryChunk] = []
        for block in try file.blocks(of: page, in: bytes.suffix(from: page.blocks.count)) {
            let range = block.range.lowerBound - start..<block.range.upperBound - start
            chunks += try file.chunks(of: block, in: bytes.slice(range))
        }
        offset = page.range.upperBound
        return chunks
    }

    /// Reads and checks about `bytes` more bytes.
    mutating func check(bytes: Int, from files: some RunFiles) throws(RunDamage) {
        let end = offset + bytes
        while !isAtEnd, offset < end { _ = try nextChunks(from: files) }
    }
}
