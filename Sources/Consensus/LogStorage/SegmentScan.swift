import Base

/// The readable content of one segment of the write-ahead log: its header, and the unbroken chain
/// of frames after it. A frame is one written batch of records. It has the hash of the frame
/// before, and the number of the last frame that was durable when it was written.
struct SegmentScan {
    let name: FileName
    /// The segment's number.
    let sequence: UInt64
    let file: Bytes
    /// Nil if the header cannot be read. That is damage, because a segment is written under a
    /// temporary name, and renamed only after its header is durable.
    let header: SegmentHeader?
    /// Damage of the file as a whole: a bad header, a read error or a wrong size.
    let objection: LogDamage?
    /// If the header is unreadable, these are the frames that `searchFrames` has found.
    private(set) var frames: [Frame] = []
    /// The offset after the last of `frames`.
    private(set) var end = 0
    /// The position in the log after the last frame.
    private(set) var position: ChainPosition

    /// - Throws: if the segment belongs to another cluster or node, or has an unknown format.
    static func read(
        _ file: Bytes, of sequence: UInt64, failure: ReadFailure?, identity: LogIdentity,
        formats: ClosedRange<ClusterFormat>
    ) throws(LogStorageFailure) -> SegmentScan {
        let name = SegmentNames.segment(sequence)
        do throws(LogStorageFailure) {
            let (header, headerBytes) = try SegmentHeader.read(
                from: file, name: name, formats: formats)
            try check(header.identity, against: identity, name)
            guard header.sequence == sequence else {
                throw .damaged(
                    segment: name, offset: 0, what: "the header of segment \(header.sequence)")
            }
            let scan = SegmentScan(
                name: name, sequence: sequence, file: file, header: header,
                objection: objection(to: file, name, header, failure),
                position: header.position)
            return scan.withFrames(from: headerBytes, header)
        } catch {
            guard case .damaged(_, let offset, let what) = error else { throw error }
            let why = failure.map { "error \($0.code) when reading; \(what)" } ?? what
            return SegmentScan(
                name: name, sequence: sequence, file: file, header: nil,
                objection: LogDamage(name, offset: offset, why), position: .start)
        }
    }

    private init(
        name: FileName, sequence: UInt64, file: Bytes, header: SegmentHeader?,
        objection: LogDamage?, position: ChainPosition
    ) {
        self.name = name
        self.sequence = sequence
        self.file = file
        self.header = header
        self.objection = objection
        self.position = position
    }

    private static func check(
        _ found: LogIdentity, against expected: LogIdentity, _ name: FileName
    ) throws(LogStorageFailure) {
        guard found.cluster == expected.cluster else {
            throw .otherCluster(file: name, found: found.cluster, expected: expected.cluster)
        }
        guard found.node == expected.node else {
            throw .otherNode(file: name, found: found.node, expected: expected.node)
        }
    }

    private static func objection(
        to file: Bytes, _ name: FileName, _ header: SegmentHeader, _ failure: ReadFailure?
    ) -> LogDamage? {
        if let failure {
            return LogDamage(name, offset: failure.offset, "error \(failure.code) when reading")
        }
        guard header.capacity != file.count else { return nil }
        return LogDamage(
            name, offset: min(file.count, header.capacity),
            "\(file.count) bytes instead of \(header.capacity)")
    }

    private func withFrames(
        from headerBytes: Int, _ header: SegmentHeader
    ) -> SegmentScan {
        var scan = self
        scan.end = headerBytes
        while let frame = Frame.read(from: file, at: scan.end, nonce: header.nonce),
            frame.durable < frame.sequence, frame.follows(scan.position)
        {
            scan.frames.append(frame)
            scan.position = frame.endPosition
            scan.end = frame.end
        }
        return scan
    }

    /// Searches a segment with an unreadable header for frames. Their checksums depend on the
    /// header's nonce, which is derived from the incarnation that wrote the segment. So this tries
    /// the nonce of each known incarnation. Frames that were copied here from another segment match
    /// none of them.
    mutating func searchFrames(incarnations: [Incarnation], identity: LogIdentity) {
        guard header == nil else { return }
        let claimed = SegmentHeader.claimedIncarnation(in: file)
        for incarnation in [claimed].compactMap({ $0 }) + incarnations where frames.isEmpty {
            let nonce = LogIdentity(
                cluster: identity.cluster, node: identity.node, incarnation: incarnation
            ).nonce(ofSegment: sequence)
            frames = Frame.search(in: file, from: 0, nonce: nonce)
            end = frames.last?.end ?? 0
        }
    }

    /// The last frame that the segment itself proves to have been durable.
    var durableFrame: UInt64 {
        min(position.next - 1, frames.reduce(header?.durable ?? 0) { max($0, $1.durable) })
    }

    /// The last frame that survives any crash. It is like `durableFrame`, but a power cut could
    /// undo the segment's renaming until the directory is synced. Only a frame that was appended
    /// after the renaming proves that sync. Without such a frame, only the earlier segments count.
    var lastingFrame: UInt64 {
        guard let header, position.next - 1 <= header.durable else { return durableFrame }
        return max(header.firstFrame, 1) - 1
    }

    /// Where the frames begin that may never have been synced.
    var durablePosition: ChainPosition {
        let durable = durableFrame
        let last = frames.last { $0.sequence <= durable }
        return ChainPosition(next: durable + 1, hash: last?.hash ?? header?.chain ?? 0)
    }

    /// The oldest segment that recovery needs, according to this segment; nil if that is unreadable
    /// or impossible.
    var oldest: UInt64? {
        guard let oldest = frames.last?.oldest ?? header?.oldest, oldest <= sequence else {
            return nil
        }
        return oldest
    }

    /// The valid frames after the first unreadable place. They follow either a torn write or
    /// damage.
    func framesBehindEnd() -> [Frame] {
        guard let header else { return [] }
        // Any later frame's number is in this range, since a segment has fewer frames than bytes.
        return Frame.search(
            in: file, from: min(end, file.count), nonce: header.nonce,
            sequences: position.next..<position.next + UInt64(file.count))
    }

    /// Whether the frame that is missing at `end` is known to have been durable. If so, the bytes
    /// there are damage and not a torn write.
    func provesDamage(_ behindEnd: [Frame]) -> Bool {
        guard let header else { return true }
        return header.durable >= position.next
            || behindEnd.contains {
                $0.durable >= position.next || $0.sequence == position.next
            }
    }
}
