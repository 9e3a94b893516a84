import Base

/// Saves network traffic when a history file (run) is fetched, by finding its chunks in other
/// history files of this node, the donors. A chunk is about 2 KiB of one chat's entries. For
/// example, a file with the flushes 1 to 8 has the same chunks as the files of the single flushes.
///
/// The chunks must be asked for in ascending order of chat and position. A file stores them in
/// blocks, and each page of its directory lists some blocks. Damaged pages and blocks are skipped.
struct DonorChunks: Sendable {
    typealias Place = (chat: ChatID, seq: SequenceNumber)

    private struct Donor: Sendable {
        let file: RunFile
        /// The pages that are not read yet; nil before the first read.
        var pages: ArraySlice<PagePlace>?
        var chunks: ArraySlice<EntryChunk> = []

        /// Drops the chunks before `place`, and reads pages until one has a later chunk.
        mutating func advance(to place: Place, in files: some RunFiles) {
            chunks = chunks.drop { ($0.chat, $0.first) < place }
            while chunks.isEmpty, let page = nextPage(from: place, in: files) {
                chunks = intactChunks(of: page, in: files).drop { ($0.chat, $0.first) < place }
            }
        }

        private mutating func nextPage(from place: Place, in files: some RunFiles) -> PagePlace? {
            if pages == nil {
                let table = unlessDamaged { () throws(RunDamage) in try file.table(from: files) }
                pages = (table ?? [])[...]
            }
            pages = pages?.drop { ($0.chat, $0.end) <= place }
            return pages?.popFirst()
        }

        private func intactChunks(of page: PagePlace, in files: some RunFiles) -> [EntryChunk] {
            let blocks = unlessDamaged { () throws(RunDamage) in
                try file.blocks(of: page, in: try file.read(page.range, from: files))
            }
            // Read all blocks of the page at once. If the disk reports an error, read each block
            // alone.
            let all = unlessDamaged { () throws(RunDamage) in
                try file.read(page.blocks, from: files)
            }
            return (blocks ?? []).flatMap { block -> [EntryChunk] in
                let start = block.range.lowerBound - page.blocks.lowerBound
                let chunks = unlessDamaged { () throws(RunDamage) -> [EntryChunk] in
                    guard let all else {
                        return try file.chunks(
                            of: block, in: try file.read(block.range, from: files))
                    }
                    return try file.chunks(
                        of: block, in: all.slice(start..<start + block.range.count))
                }
                return chunks ?? []
            }
        }
    }

    private var donors: [Donor]

    init(_ runs: [Run], cluster: UInt64) {
        donors = runs.map { Donor(file: RunFile($0, cluster: cluster)) }
    }

    /// The first bytes of the block, as far as the donors have its chunks.
    mutating func beginning(of block: BlockPlace, in files: some RunFiles) -> Bytes {
        var writer = ByteWriter()
        var next = block.first
        while next < block.end, let chunk = chunk(at: (block.chat, next), in: files) {
            RunLayout.write(chunk, into: &writer)
            next = chunk.end
        }
        return writer.count <= block.range.count ? writer.take() : Bytes()
    }

    private mutating func chunk(at place: Place, in files: some RunFiles) -> EntryChunk? {
        for index in donors.indices {
            donors[index].advance(to: place, in: files)
            guard let chunk = donors[index].chunks.first, (chunk.chat, chunk.first) == place else {
                continue
            }
            donors[index].chunks.removeFirst()
            return chunk
        }
        return nil
    }
}

/// Reads from a file that may be damaged or removed. Nil means that the caller must try another
/// source.
func unlessDamaged<Value>(_ read: () throws(RunDamage) -> Value) -> Value? {
    do throws(RunDamage) {
        return try read()
    } catch {
        // The caller takes the bytes from another history file or replica.
        return nil
    }
}
