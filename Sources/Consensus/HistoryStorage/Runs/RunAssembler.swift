import Base
import LogStorage

/// Makes another replica's run from the chunks that this node has in other runs, and from as few
/// of its bytes as possible.
///
/// The run's directory lists the entries and the checksum of each block. A block begins with the
/// chunks that are here, and only the rest of it is fetched. If its checksum is wrong then, the
/// chunks were of another history or purge, and the whole block is fetched.
///
///     footer ──▶ table ──▶ skipping ──▶ directories ◀──▶ segments
struct RunAssembler: Sendable {
    private enum Stage: Sendable {
        case footer
        case table(Range<Int>, footer: Bytes)
        /// The donors pass what an earlier attempt has written.
        case skipping(through: PagePlace)
        case directories([PagePlace])
        case segments([Segment])
    }

    /// Bytes of the run, of which the first are known.
    private struct Segment: Sendable {
        let range: Range<Int>
        var known: Bytes
        /// Of a block that begins with this node's chunks.
        var checksum: UInt32?

        var missing: Range<Int> { range.lowerBound + known.count..<range.upperBound }
    }

    /// The end of a run, in the place of its file.
    private struct Tail: RunFiles {
        let offset: Int
        let bytes: Bytes

        func read(_ file: FileName, _ range: Range<Int>) -> Bytes {
            let range = range.lowerBound - offset..<range.upperBound - offset
            return bytes.slice(range.clamped(to: 0..<bytes.count))
        }
    }

    private let file: RunFile
    private let stepBytes: Int
    private var donors: DonorChunks
    private var stage = Stage.footer
    /// The bytes before it are written.
    private var offset: Int
    private var pages: ArraySlice<PagePlace> = []
    /// The table and the footer.
    private var tail: Segment?

    init(_ file: RunFile, from offset: Int, donors: [Run], stepBytes: Int) {
        self.file = file
        self.offset = offset
        self.donors = DonorChunks(donors, cluster: file.cluster)
        self.stepBytes = stepBytes
    }

    /// What the next step needs of the run, ascending.
    var wanted: [Range<Int>] {
        switch stage {
        case .footer: [max(0, tableEnd)..<file.run.bytes]
        case .table(let range, _): [range]
        case .skipping: []
        case .directories(let pages): pages.map(\.range)
        case .segments(let segments): segments.map(\.missing)
        }
    }

    private var tableEnd: Int { file.run.bytes - RunLayout.footerBytes }

    /// Returns the next bytes of the run, which may be none.
    ///
    /// - Parameter fetched: the bytes of `wanted`, joined.
    mutating func nextPiece(
        with fetched: Bytes, from files: some RunFiles
    ) throws(RunDamage) -> Bytes {
        switch stage {
        case .footer:
            let tail = Tail(offset: tableEnd, bytes: fetched)
            stage = .table(try file.tablePlace(from: tail).range, footer: fetched)
        case .table(let range, let footer):
            let bytes = Bytes(fetched.array + footer.array)
            let table = try file.table(from: Tail(offset: range.lowerBound, bytes: bytes))
            // The footer is fetched again at the end. That tells the source to let the run go.
            tail = Segment(range: range.lowerBound..<file.run.bytes, known: fetched)
            pages = table.drop { $0.range.upperBound <= offset }
            if let last = table[..<pages.startIndex].last {
                stage = .skipping(through: last)
            } else {
                beginPages()
            }
        case .skipping(let page):
            if donors.skipSome(before: (page.chat, page.end), in: files) { beginPages() }
        case .directories(let pages): stage = .segments(try plan(pages, fetched, files))
        case .segments(let segments): return complete(segments, with: fetched)
        }
        return Bytes()
    }

    private var header: Segment {
        let bytes = RunLayout.header(of: file.run.name, cluster: file.cluster)
        return Segment(range: 0..<bytes.count, known: bytes)
    }

    private mutating func beginPages() {
        guard let start = pages.first?.blocks.lowerBound else {
            stage = .segments([header] + [tail].compactMap(\.self))
            return
        }
        let next = pages.prefix { $0.blocks.lowerBound - start < stepBytes }
        pages = pages.dropFirst(next.count)
        stage = .directories(Array(next))
    }

    private mutating func plan(
        _ pages: [PagePlace], _ fetched: Bytes, _ files: some RunFiles
    ) throws(RunDamage) -> [Segment] {
        var (segments, rest) = ([header], fetched)
        for page in pages {
            let directory = rest.slice(0..<page.range.count)
            rest = rest.suffix(from: directory.count)
            for block in try file.blocks(of: page, in: directory) {
                let known = donors.beginning(of: block, in: files)
                segments.append(
                    Segment(
                        range: block.range, known: known,
                        checksum: known.isEmpty ? nil : block.checksum))
            }
            segments.append(Segment(range: page.range, known: directory))
        }
        return segments
    }

    private mutating func complete(_ segments: [Segment], with fetched: Bytes) -> Bytes {
        var (segments, rest) = (segments, fetched)
        for (index, segment) in segments.enumerated() {
            let added = rest.slice(0..<segment.missing.count)
            rest = rest.suffix(from: added.count)
            var bytes = segment.known.isEmpty ? added : segment.known
            if bytes.count < segment.range.count { bytes = Bytes(bytes.array + added.array) }
            let isRight = segment.checksum.map { $0 == CRC32C.checksum(of: bytes) } ?? true
            segments[index] = Segment(range: segment.range, known: isRight ? bytes : Bytes())
        }
        guard segments.allSatisfy(\.missing.isEmpty) else {
            stage = .segments(segments)
            return Bytes()
        }
        var piece = ByteWriter(reserving: segments.reduce(0) { $0 + $1.range.count })
        for segment in segments where segment.range.upperBound > offset {
            piece.writeRaw(segment.known.suffix(from: offset - segment.range.lowerBound))
            offset = segment.range.upperBound
        }
        beginPages()
        return piece.take()
    }
}
