public import Base
public import LogStorage

/// The data directory as a worker thread reads it, for its history files (runs).
public protocol RunFiles {
    /// The bytes at `range`; fewer only at the end of the file.
    func read(_ file: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes
}

/// The data directory, with the names of its files.
public protocol ListedRunFiles: RunFiles {
    func fileNames() throws(UnreadableFile) -> [FileName]
    func byteCount(of file: FileName) throws(UnreadableFile) -> Int
}

/// The system refused to read a file.
public struct UnreadableFile: Error, Hashable, Sendable, CustomStringConvertible {
    public let reason: String

    public init(_ reason: String) { self.reason = reason }

    public var description: String { reason }
}

/// A history file is missing, or its bytes are not what was written.
struct RunDamage: Error, Hashable, Sendable {
    let run: RunName
    let what: String
}

/// Reads the table, pages and blocks of one history file (run), and verifies their checksums. A
/// block has some entries of one chat, in chunks. A page lists some blocks, the table lists all
/// pages, and the footer says where the table is (see `RunLayout`).
struct RunFile: Sendable {
    let run: Run
    /// The file to read. It is not the one that `run` names if this reads a copy, such as one just
    /// fetched from another node, or the history file's search index.
    let file: FileName
    /// A hash of the cluster's name, which is in the file's header.
    let cluster: UInt64

    init(_ run: Run, in file: FileName? = nil, cluster: UInt64) {
        self.run = run
        self.file = file ?? run.name.file
        self.cluster = cluster
    }

    func damage(_ what: String) -> RunDamage { RunDamage(run: run.name, what: what) }

    func damage(of chunk: EntryChunk, _ failure: DecodeFailure) -> RunDamage {
        damage("\(chunk.chat):\(chunk.first) does not decode: \(failure)")
    }

    func read(_ range: Range<Int>, from files: some RunFiles) throws(RunDamage) -> Bytes {
        let bytes: Bytes
        do throws(UnreadableFile) {
            bytes = try files.read(file, range)
        } catch {
            throw damage(error.reason)
        }
        guard bytes.count == range.count else {
            throw damage("the file ends before offset \(range.upperBound)")
        }
        return bytes
    }

    /// Checks bytes that were read at `offset`, and decodes them.
    func decode<Value>(
        _ bytes: Bytes, at offset: Int, checksum: UInt32, seed: UInt32 = 0,
        _ body: (inout ByteReader) throws(DecodeFailure) -> Value
    ) throws(RunDamage) -> Value {
        guard CRC32C.checksum(of: bytes, after: seed) == checksum else {
            throw damage("\(bytes.count) bytes at offset \(offset) have a wrong checksum")
        }
        do throws(DecodeFailure) {
            var reader = ByteReader(bytes)
            return try body(&reader)
        } catch {
            throw damage("the bytes at offset \(offset) do not decode: \(error)")
        }
    }

    /// Reads the table's place and checksum from the footer.
    func tablePlace(
        from files: some RunFiles
    ) throws(RunDamage) -> (range: Range<Int>, checksum: UInt32) {
        let header = RunLayout.header(of: run.name, cluster: cluster)
        return try tablePlace(afterBytes: header.count, from: files)
    }

    func tablePlace(
        afterBytes headerBytes: Int, from files: some RunFiles
    ) throws(RunDamage) -> (range: Range<Int>, checksum: UInt32) {
        let end = run.bytes - RunLayout.footerBytes
        guard end >= headerBytes else { throw damage("the file has only \(run.bytes) bytes") }
        let (start, checksum) = RunLayout.footer(in: try read(end..<run.bytes, from: files))
        guard (headerBytes...end).contains(start), end - start <= RunLayout.tableBytesMaximum
        else { throw damage("the footer names offset \(start)") }
        return (start..<end, checksum)
    }

    /// The checksum of the table continues that of the header. So the table of another history file
    /// or cluster is refused, although readers never read the header.
    func table(from files: some RunFiles) throws(RunDamage) -> [PagePlace] {
        let header = RunLayout.header(of: run.name, cluster: cluster)
        let (range, checksum) = try tablePlace(from: files)
        let start = range.lowerBound
        return try decode(
            try read(range, from: files), at: start, checksum: checksum,
            seed: CRC32C.checksum(of: header)
        ) { (reader) throws(DecodeFailure) in
            try PagePlace.table(from: &reader, covering: header.count..<start)
        }
    }

    func blocks(of page: PagePlace, in bytes: Bytes) throws(RunDamage) -> [BlockPlace] {
        try decode(bytes, at: page.range.lowerBound, checksum: page.checksum) {
            (reader) throws(DecodeFailure) in
            try BlockPlace.page(from: &reader, covering: page.blocks)
        }
    }

    func chunks(of block: BlockPlace, in bytes: Bytes) throws(RunDamage) -> [EntryChunk] {
        try decode(bytes, at: block.range.lowerBound, checksum: block.checksum) {
            (reader) throws(DecodeFailure) in try block.chunks(from: &reader)
        }
    }
}
