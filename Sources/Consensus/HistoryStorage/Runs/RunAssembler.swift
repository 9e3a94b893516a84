import Base
import LogStorage

/// Builds a history file (run) from what this node has of it, and from as few bytes of other
/// replicas as possible. It checks every byte, so it need not trust any source, and each source may
/// be damaged.
///
/// A history file keeps its entries in blocks, and has a directory of two levels (`RunLayout`). A
/// page of the directory lists some blocks with their checksums. The table lists all pages with
/// their checksums, and the footer has the table's place and checksum. So the assembler gets the
/// footer and the table first, and each page before its blocks.
///
/// - If this node has a damaged copy of the history file, the table and each page and block come
///   from that copy, unless their checksum is wrong.
/// - Otherwise a block begins with the chunks (stretches of one chat's entries) that other files of
///   this node have (its donors), and only its rest is fetched. If its checksum is wrong then, the
///   whole block is fetched: a donor may be from before a recovery, a restore or a purge, and so
///   have other bytes for the same entries.
/// - A page or block that was fetched whole and has a wrong checksum stays in `wanted`, so that the
///   next replica can supply it.
///
/// These are the stages. In `directories`, the assembler gets the next few pages.
///
///     own table ──▶ footer ◀──▶ table ──▶ directories ◀──▶ blocks ──▶ end
struct RunAssembler: Sendable {
    /// What a step has found out about the fetched bytes.
    enum Verdict: Sendable {
        /// The table, or all pages or blocks of the step, are intact.
        case accepted
        /// The step has not shown whether the sender's copy is intact.
        case undecided
        /// The replica that sent them has a damaged copy.
        case damaged
    }

    /// The page or block that no replica could supply in an earlier attempt.
    struct Obstacle: Sendable {
        let run: Run
        fileprivate let donors: [Run]
        fileprivate let segment: Segment
    }

    private enum Stage: Sendable {
        /// Asks first for the page or block at which the last attempt failed.
        case obstacle(Segment)
        /// Tries the table and the footer of this node's own copy.
        case ownTable
        case footer
        case table(Range<Int>)
        /// Gets these pages of the directory. There is one segment for each page.
        case directories([PagePlace], [Segment])
        /// Gets the blocks that those pages list. The segments include the pages, in file order.
        case blocks([Segment])
        /// Writes the table and the footer.
        case end
    }

    /// A block or a directory page: a range of the file under one checksum. Its first bytes may be
    /// known already.
    fileprivate struct Segment: Sendable {
        let range: Range<Int>
        let checksum: UInt32
        /// The first bytes. Once they are complete, they have passed the checksum.
        private(set) var known = Bytes()

        var missing: Range<Int> { range.lowerBound + known.count..<range.upperBound }

        /// Appends the bytes. If they complete the segment with a wrong checksum, all of it is
        /// missing again.
        mutating func add(_ bytes: Bytes) {
            guard !bytes.isEmpty else { return }
            known = known.isEmpty ? bytes : Bytes(known.array + bytes.array)
            if missing.isEmpty, CRC32C.checksum(of: known) != checksum { known = Bytes() }
        }
    }

    /// The last bytes of a history file in memory, which can be read as if they were the file.
    private struct Tail: RunFiles {
        let offset: Int
        let bytes: Bytes

        func read(_ file: FileName, _ range: Range<Int>) -> Bytes {
            let range = range.lowerBound - offset..<range.upperBound - offset
            return bytes.slice(range.clamped(to: 0..<bytes.count))
        }
    }

    private let file: RunFile
    /// About how many bytes of blocks one step handles.
    private let stepBytes: Int
    private let donors: [Run]
    /// Whether this node already has a file of the same name, which the assembler then repairs.
    /// That copy is damaged, or no replica has confirmed yet that it belongs to the group's history
    /// (`RunSet.ahead`).
    private let hasCopy: Bool
    private var chunks: DonorChunks
    private var stage = Stage.ownTable
    /// How many bytes of the new file are written.
    private var offset: Int
    /// The pages that the table lists and that no step has begun yet.
    private var pages: ArraySlice<PagePlace> = []
    /// The footers of all copies so far. One copy may have the right footer, and another one the
    /// right table.
    private var footers: [Bytes] = []
    /// The table and the footer, once they agree.
    private var tail = Bytes()
    private(set) var verdict = Verdict.undecided

    /// - Parameter obstacle: the page or block at which the last attempt failed. It is asked for
    ///   first, unless the donors have changed. If all replicas have lost it, this attempt then
    ///   fails at once, and does not write all blocks before it again.
    init(_ file: RunFile, from offset: Int, donors: [Run], obstacle: Obstacle?, stepBytes: Int) {
        self.file = file
        self.offset = offset
        self.donors = donors
        self.stepBytes = stepBytes
        hasCopy = donors.contains { $0.name == file.run.name }
        chunks = DonorChunks(donors.filter { $0.name != file.run.name }, cluster: file.cluster)
        if let obstacle, obstacle.donors == donors { stage = .obstacle(obstacle.segment) }
    }

    /// What the next step needs of the history file, ascending.
    var wanted: [Range<Int>] {
        switch stage {
        case .ownTable, .obstacle, .directories, .blocks: segments.map(\.missing)
        case .footer: [footerRange]
        case .table(let range): [range]
        // The footer is known by now. Asking for it again only tells the source that it need not
        // keep the file any longer. A node that repairs its own copy does not ask, so that the
        // repair cannot fail for lack of an answer.
        case .end: hasCopy ? [] : [footerRange]
        }
    }

    /// Nil unless a page or a block is wanted.
    var obstacle: Obstacle? {
        segments.first { !$0.missing.isEmpty }.map {
            Obstacle(run: file.run, donors: donors, segment: $0)
        }
    }

    private var segments: [Segment] {
        switch stage {
        case .obstacle(let segment): [segment]
        case .directories(_, let segments), .blocks(let segments): segments
        case .ownTable, .footer, .table, .end: []
        }
    }

    private var footerRange: Range<Int> {
        max(0, file.run.bytes - RunLayout.footerBytes)..<file.run.bytes
    }

    /// Returns the next bytes of the history file, which may be none.
    ///
    /// - Parameter fetched: the bytes of `wanted`, joined.
    mutating func nextPiece(
        with fetched: Bytes, from files: some RunFiles
    ) throws(RunDamage) -> Bytes {
        let segments = fill(with: fetched)
        let isFilled = verdict == .accepted
        switch stage {
        case .obstacle(let segment):
            // A read of this node's copy may have failed only once.
            let own = ownSegment(segment.range, checksum: segment.checksum, in: files)
            if own.missing.isEmpty { verdict = .accepted }
            stage = verdict == .accepted ? .ownTable : .obstacle(segments[0])
        case .ownTable:
            footers = [ownBytes(at: footerRange, in: files)]
            if !takeTable(from: files, files) { (stage, verdict) = (.footer, .undecided) }
        case .footer:
            if !footers.contains(fetched) { footers.append(fetched) }
            if takeTable(from: files, files) { break }
            let range = footers.compactMap(tableRange).max { $0.count < $1.count }
            (stage, verdict) = range.map { (.table($0), .undecided) } ?? (.footer, .damaged)
        case .table(let range):
            let source = Tail(offset: range.lowerBound, bytes: fetched)
            if !takeTable(from: source, files) { (stage, verdict) = (.footer, .damaged) }
        case .directories(let pages, _):
            stage =
                isFilled ? .blocks(try plan(pages, segments, files)) : .directories(pages, segments)
        case .blocks:
            guard isFilled else {
                stage = .blocks(segments)
                break
            }
            beginPages(in: files)
            return piece(of: segments.map { ($0.range.lowerBound, $0.known) })
        case .end: return piece(of: [(file.run.bytes - tail.count, tail)])
        }
        return Bytes()
    }

    /// Returns the segments of the stage with the fetched bytes, and sets the verdict.
    private mutating func fill(with fetched: Bytes) -> [Segment] {
        var (segments, rest) = (segments, fetched)
        verdict = .accepted
        for (index, before) in segments.enumerated() where !before.missing.isEmpty {
            segments[index].add(rest.slice(0..<before.missing.count))
            rest = rest.suffix(from: before.missing.count)
            guard !segments[index].missing.isEmpty, verdict != .damaged else { continue }
            verdict = before.known.isEmpty ? .damaged : .undecided
        }
        return segments
    }

    /// The bytes of this node's damaged copy; empty if there is no copy, or if they cannot be read.
    private func ownBytes(at range: Range<Int>, in files: some RunFiles) -> Bytes {
        guard hasCopy else { return Bytes() }
        return unlessDamaged { () throws(RunDamage) in try file.read(range, from: files) }
            ?? Bytes()
    }

    private func ownSegment(
        _ range: Range<Int>, checksum: UInt32, in files: some RunFiles
    ) -> Segment {
        var segment = Segment(range: range, checksum: checksum)
        segment.add(ownBytes(at: range, in: files))
        return segment
    }

    private func tableRange(namedBy footer: Bytes) -> Range<Int>? {
        unlessDamaged { () throws(RunDamage) in
            try file.tablePlace(from: Tail(offset: footerRange.lowerBound, bytes: footer)).range
        }
    }

    /// Takes the table from `source`, if it matches one of the footers, and goes on to the pages.
    /// Returns whether it did.
    private mutating func takeTable(from source: some RunFiles, _ files: some RunFiles) -> Bool {
        for footer in footers {
            guard let range = tableRange(namedBy: footer) else { continue }
            let found = unlessDamaged { () throws(RunDamage) -> (Bytes, [PagePlace]) in
                let bytes = Bytes(try file.read(range, from: source).array + footer.array)
                return (bytes, try file.table(from: Tail(offset: range.lowerBound, bytes: bytes)))
            }
            guard let (bytes, table) = found else { continue }
            (tail, pages) = (bytes, table.drop { $0.range.upperBound <= offset })
            beginPages(in: files)
            return true
        }
        return false
    }

    /// Goes on to the next pages, whose blocks have about `stepBytes`, or to the end.
    private mutating func beginPages(in files: some RunFiles) {
        let start = pages.first?.blocks.lowerBound ?? 0
        let next = Array(pages.prefix { $0.blocks.lowerBound - start < stepBytes })
        pages = pages.dropFirst(next.count)
        let directories = next.map { ownSegment($0.range, checksum: $0.checksum, in: files) }
        stage = next.isEmpty ? .end : .directories(next, directories)
    }

    /// Returns the blocks of these pages and the pages themselves, in file order, each with the
    /// bytes that this node has of it.
    ///
    /// - Parameter directories: the contents of the pages.
    private mutating func plan(
        _ pages: [PagePlace], _ directories: [Segment], _ files: some RunFiles
    ) throws(RunDamage) -> [Segment] {
        var segments: [Segment] = []
        for (page, directory) in zip(pages, directories) {
            for block in try file.blocks(of: page, in: directory.known)
            where block.range.upperBound > offset {
                var segment = ownSegment(block.range, checksum: block.checksum, in: files)
                if segment.known.isEmpty { segment.add(chunks.beginning(of: block, in: files)) }
                segments.append(segment)
            }
            segments.append(directory)
        }
        return segments
    }

    /// Joins the header and these consecutive ranges, without the bytes that are written already.
    private mutating func piece(of parts: [(start: Int, bytes: Bytes)]) -> Bytes {
        let parts =
            [(start: 0, bytes: RunLayout.header(of: file.run.name, cluster: file.cluster))] + parts
        var piece = ByteWriter(reserving: parts.reduce(0) { $0 + $1.bytes.count })
        for (start, bytes) in parts where start + bytes.count > offset {
            piece.writeRaw(bytes.suffix(from: offset - start))
            offset = start + bytes.count
        }
        return piece.take()
    }
}
