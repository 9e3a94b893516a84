import Base

/// Reads runs of this node side by side, and finds their chunks by ascending chat and position.
struct DonorChunks: Sendable {
    typealias Place = (chat: ChatID, seq: SequenceNumber)

    private struct Donor: Sendable {
        /// Nil at the end.
        var scanner: RunScanner?
        var chunks: ArraySlice<EntryChunk> = []

        /// Drops the chunks before `place`. Returns false if the next page may have more of them.
        mutating func drop(before place: Place) -> Bool {
            chunks = chunks.drop { ($0.chat, $0.first) < place }
            return !chunks.isEmpty || scanner == nil
        }

        mutating func readPage(in files: some RunFiles) {
            do throws(RunDamage) {
                chunks = try scanner?.nextChunks(from: files)[...] ?? []
                if scanner?.isAtEnd == true { scanner = nil }
            } catch {
                // What a damaged or removed run cannot give is fetched.
                scanner = nil
            }
        }
    }

    private var donors: [Donor]

    init(_ runs: [Run], cluster: UInt64) {
        donors = runs.map { Donor(scanner: RunScanner(RunFile($0, cluster: cluster))) }
    }

    /// Reads at most one page of each run. Returns whether all have reached `place`.
    mutating func skipSome(before place: Place, in files: some RunFiles) -> Bool {
        var isThere = true
        for index in donors.indices where !donors[index].drop(before: place) {
            donors[index].readPage(in: files)
            isThere = false
        }
        return isThere
    }

    /// The first bytes of the block, as far as its chunks are here.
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
            while !donors[index].drop(before: place) { donors[index].readPage(in: files) }
            guard let chunk = donors[index].chunks.first, (chunk.chat, chunk.first) == place else {
                continue
            }
            donors[index].chunks.removeFirst()
            return chunk
        }
        return nil
    }
}
