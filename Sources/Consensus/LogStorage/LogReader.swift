import Base
import Settings

/// Reads the segments of the write-ahead log, newest first, and joins their frames into one chain.
/// A frame is one written batch of records, and has the hash of the frame before it. The reader
/// distinguishes a torn tail, which is a last write that a crash interrupted, from damage of data
/// that was synced.
struct LogReader {
    /// One element of the log. `pieces` has them in the order in which they were written.
    enum Piece {
        /// A segment's header, with the state of every group at this point.
        case header(SegmentHeader)
        /// A frame, and the sequence number of its segment.
        case frame(Frame, in: UInt64)
        /// Frames are missing here. The number is the index of the cause in `damage`.
        case hole(Int)
    }

    let identity: LogIdentity
    let settings: LogStorageSettings
    let formats: ClosedRange<ClusterFormat>
    private(set) var pieces: [Piece] = []
    private(set) var damage: [LogDamage] = []
    /// The directives that overwrite the torn tail with zeros, so that no later start reads it.
    private(set) var cut: [StorageDirective] = []
    private(set) var tornTail: Recovery.TornTail?
    /// The segments, from the oldest that is needed up to the newest.
    private(set) var scans: [SegmentScan] = []
    /// The position after the last piece; nil after a hole, where it is unknown.
    private var position: ChainPosition?
    /// The file and offset at which the next frame is expected.
    private var place: (file: FileName, offset: Int)

    init(
        identity: LogIdentity, settings: LogStorageSettings, formats: ClosedRange<ClusterFormat>,
        newest: UInt64
    ) {
        self.identity = identity
        self.settings = settings
        self.formats = formats
        place = (SegmentNames.segment(newest), 0)
    }

    var newest: SegmentScan { scans[scans.count - 1] }

    /// The cluster id in the newest header that could be read.
    var clusterID: ClusterID { scans.last { $0.header != nil }?.header?.clusterID ?? .unknown }

    /// - Parameter sequences: the numbers of the existing segments, ascending and not empty.
    /// - Throws: if a segment belongs to another cluster or node, or has an unknown format.
    mutating func read(
        _ files: StoredFiles, sequences: [UInt64]
    ) throws(LogStorageFailure) {
        var oldest: UInt64?
        for sequence in sequences.reversed() {
            if let oldest, sequence < oldest { break }
            let name = SegmentNames.segment(sequence)
            let scan = try SegmentScan.read(
                files.contents[name] ?? Bytes(), of: sequence, failure: files.unreadable[name],
                identity: identity, formats: formats)
            scans.append(scan)
            // Each segment says which is the oldest segment that recovery still needs.
            if let claim = scan.oldest { oldest = max(oldest ?? claim, claim) }
        }
        scans.reverse()
        let incarnations = scans.compactMap { $0.header?.identity.incarnation }
        for index in scans.indices {
            scans[index].searchFrames(incarnations: incarnations, identity: identity)
        }
        join(oldest: oldest ?? scans[0].sequence)
    }

    /// The log's identity with an incarnation that no earlier process of this node had.
    ///
    /// The proposed incarnation comes from the clock. If the clock is behind, the proposal is not
    /// above the greatest incarnation in the log. The result is then that greatest one plus a step,
    /// taken from the low bits of the proposal. A step of 1 would repeat a number after a rollback
    /// of the disk, and peers tell processes apart by this number.
    var nextIdentity: LogIdentity {
        let greatest =
            scans.compactMap { scan in
                scan.header?.identity.incarnation
                    ?? SegmentHeader.claimedIncarnation(in: scan.file)
            }.max() ?? Incarnation(0)
        var incarnation = identity.incarnation
        if incarnation <= greatest {
            incarnation = Incarnation(greatest.rawValue + 1 + (incarnation.rawValue & 0xF_FFFF))
        }
        return LogIdentity(cluster: identity.cluster, node: identity.node, incarnation: incarnation)
    }

    /// A position after every frame that is known to have existed, even if it is lost.
    var lastPosition: ChainPosition {
        var last = ChainPosition.start
        for scan in scans {
            guard let header = scan.header else { continue }
            if header.position.next > last.next { last = header.position }
            if header.durable >= last.next {
                last = ChainPosition(next: header.durable + 1, hash: 0)
            }
        }
        for case .frame(let frame, _) in pieces where frame.sequence >= last.next {
            last = frame.endPosition
        }
        return last
    }

    // MARK: One chain

    /// Fills `pieces` from all segments. `oldest` is the first segment that must exist.
    private mutating func join(oldest: UInt64) {
        var expected = oldest
        for index in scans.indices {
            let scan = scans[index]
            if scan.sequence > expected { recordMissing(segment: expected) }
            expected = scan.sequence + 1
            joinBeginning(of: scan)
            place = (scan.name, scan.end)
            if index < scans.count - 1 {
                joinBehindEnd(of: scan, before: scans[index + 1])
            } else if scan.header == nil {
                if scan.frames.isEmpty { breakChain(damage.count - 1) }
            } else {
                joinTail(of: scan)
            }
        }
    }

    private mutating func recordMissing(segment sequence: UInt64) {
        damage.append(
            LogDamage(SegmentNames.segment(sequence), offset: 0, "a segment is missing"))
        breakChain(damage.count - 1)
    }

    /// Joins a segment's header, and its frames up to the first unreadable place.
    private mutating func joinBeginning(of scan: SegmentScan) {
        if let header = scan.header {
            // A starting node begins a new segment, and copies into it the last frames, which may
            // not have been synced. Drop the originals.
            dropFrames(from: header.firstFrame)
            if isPlanted(.chainNotChecked) { position = nil }
            if let position, position != header.position {
                breakChain(before: header.position)
            }
            pieces.append(.header(header))
            position = header.position
            if let objection = scan.objection { damage.append(objection) }
        } else {
            if let objection = scan.objection { damage.append(objection) }
            if let first = scan.frames.first { dropFrames(from: first.sequence) }
            let follows = position.map { scan.frames.first?.follows($0) ?? true } ?? false
            if !follows { breakChain(damage.count - 1) }
        }
        for frame in scan.frames { join(frame, of: scan) }
    }

    private mutating func join(_ frame: Frame, of scan: SegmentScan) {
        if isPlanted(.chainNotChecked) { position = nil }
        if let position, !frame.follows(position) {
            breakChain(before: frame.position)
        }
        pieces.append(.frame(frame, in: scan.sequence))
        position = frame.endPosition
        place = (scan.name, frame.end)
    }

    /// Joins the valid frames that follow an unreadable place in an older segment. That place
    /// cannot be a torn tail, because a segment is durable before the next one is renamed from its
    /// temporary name.
    private mutating func joinBehindEnd(of scan: SegmentScan, before next: SegmentScan) {
        guard let header = next.header else {
            guard next.frames.first.map({ $0.sequence > scan.position.next }) ?? true else {
                return
            }
            for frame in scan.framesBehindEnd() { join(frame, of: scan) }
            return
        }
        guard scan.header != nil, scan.position.next < header.firstFrame else { return }
        for frame in scan.framesBehindEnd() where frame.sequence < header.firstFrame {
            join(frame, of: scan)
        }
    }

    /// Decides whether the newest segment ends in a torn tail, which is cut off, or in damage.
    private mutating func joinTail(of scan: SegmentScan) {
        // `behindEnd` are the valid frames after the first unreadable place. `isLost` means that a
        // frame which is known to have been durable is missing there. An `objection` is damage of
        // the file as a whole, such as a read error or a wrong size.
        let behindEnd = scan.framesBehindEnd()
        var isLost = scan.provesDamage(behindEnd)
        if isPlanted(.damageTakenForTornTail) { isLost = false }
        if let objection = scan.objection, objection.offset >= scan.end, !isLost {
            breakChain(damage.count - 1)
        } else if !isLost {
            return cutTail(of: scan, behindEnd: behindEnd)
        }
        if isPlanted(.chainNotChecked) { isLost = false }
        if isLost {
            let found = behindEnd.first { $0.sequence == scan.position.next }
            breakChain(
                before: found.flatMap { $0.follows(scan.position) ? nil : $0.position }
                    ?? ChainPosition(next: scan.position.next + 1, hash: 0))
        }
        for frame in behindEnd { join(frame, of: scan) }
    }

    // MARK: Holes

    /// Records a hole, whose cause is the element of `damage` with this index.
    private mutating func breakChain(_ number: Int) {
        pieces.append(.hole(number))
        position = nil
    }

    /// Records a hole, because the next readable frame or header does not follow the last one.
    private mutating func breakChain(before found: ChainPosition) {
        guard let position else { return }
        if place.offset == 0, damage.last?.file == place.file {
            // Nothing of that segment could be read, which has been reported already.
            breakChain(damage.count - 1)
            return
        }
        if found.next == position.next, case .frame(let last, _) = pieces.last {
            // No frame is missing, but the hash differs. So the last frame is not the one that was
            // written.
            pieces.removeLast()
            damage.append(
                LogDamage(
                    place.file, offset: last.offset,
                    "the frame does not have the hash that frame \(found.next) records for it"))
        } else {
            damage.append(
                LogDamage(
                    place.file, offset: place.offset,
                    "frame \(position.next) was acknowledged and cannot be read"))
        }
        breakChain(damage.count - 1)
    }

    /// Drops the frames from `sequence` on, because a later segment has copies of them.
    private mutating func dropFrames(from sequence: UInt64) {
        while case .frame(let frame, _) = pieces.last, frame.sequence >= sequence {
            pieces.removeLast()
            position = frame.position
        }
    }

    // MARK: The torn tail

    /// Overwrites with zeros what was being written when the node stopped.
    ///
    /// A segment that reuses the file of an old one has old bytes after its last frame. These may
    /// be zeroed too, but are not reported as a torn tail.
    private mutating func cutTail(of scan: SegmentScan, behindEnd: [Frame]) {
        let end = max(
            Frame.claimedEnd(in: scan.file, at: scan.end), behindEnd.last?.end ?? scan.end)
        let region = scan.file.slice(scan.end..<end)
        guard region.withUnsafeBytes({ $0.contains { $0 != 0 } }) else { return }
        let zeros = Bytes([UInt8](repeating: 0, count: region.count))
        cut = [.write(scan.name, offset: scan.end, zeros), .synchronize(scan.name)]
        let claimed = Frame.claimedSequence(in: scan.file, at: scan.end)
        guard claimed == scan.position.next || !behindEnd.isEmpty else { return }
        tornTail = Recovery.TornTail(segment: scan.name, offset: scan.end)
        if isPlanted(.tornTailTakenForDamage) {
            breakChain(before: ChainPosition(next: scan.position.next + 1, hash: 0))
        }
    }
}
