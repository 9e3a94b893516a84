import Base

/// The header of a segment, which is one file of the write-ahead log. It names the cluster and the
/// node, and the segment's place in the chain of frames. A frame is one written batch of records,
/// and has the hash of the frame before it. The header also repeats every group's term, vote and
/// snapshot, so that older segments are needed only for their entries.
///
///     0  magic   8  version  12  checksum  16  length  20  node  24  cluster  32  incarnation
///    40  sequence  48  nonce  56  capacity  64  first frame  72  chain  80  oldest
///    88  durable  96  groups
///
/// The numbers are byte offsets. The first 20 bytes are a `FileHeader`. From format 4 on, the
/// `ClusterID` follows the groups.
struct SegmentHeader {
    static let magic: UInt64 = 0x0A4C_4157_4B4F_4F52  // "ROOKWAL\n"
    private static let bytesMinimum = 104

    let format: ClusterFormat
    let identity: LogIdentity
    /// The segment's number, which is also in its name.
    let sequence: UInt64
    /// The seed of the frames' checksums, so that old frames in a reused file are invalid.
    private(set) var nonce: UInt64
    /// Bytes of the segment's file.
    let capacity: Int
    /// The number of the segment's first frame. Frames are numbered across all segments.
    let firstFrame: UInt64
    /// The hash of the last frame before this segment.
    let chain: UInt64
    /// The oldest segment that recovery needs.
    let oldest: UInt64
    /// All frames up to this one were durable before the segment got its name. A segment is written
    /// and synced under a temporary name first.
    let durable: UInt64
    let groups: SortedMap<ReplicaGroupID, GroupSummary>
    var clusterID = ClusterID.unknown

    /// The position in the log before the segment's first frame.
    var position: ChainPosition { ChainPosition(next: firstFrame, hash: chain) }

    /// The incarnation field of a header, read without the checksum, so also from a damaged header.
    /// Nil if the value is implausibly large.
    static func claimedIncarnation(in file: Bytes) -> Incarnation? {
        guard word(in: file, at: 0) == magic, let claimed = word(in: file, at: 32),
            claimed < LogLimits.numbersEnd / 2
        else { return nil }
        return Incarnation(claimed)
    }

    private static func word(in file: Bytes, at offset: Int) -> UInt64? {
        guard file.count >= bytesMinimum else { return nil }
        return file.withUnsafeBytes {
            UInt64(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
        }
    }

    /// Returns the header's length, a multiple of 8.
    func write(into writer: inout ByteWriter) -> Int {
        let start = writer.count
        FileHeader.begin(magic: Self.magic, format: format, into: &writer)
        writer.write(UInt32(identity.node.rawValue))
        writer.write(identity.cluster)
        writer.write(identity.incarnation.rawValue)
        writer.write(sequence)
        writer.write(nonce)
        writer.write(UInt64(capacity))
        writer.write(firstFrame)
        writer.write(chain)
        writer.write(oldest)
        writer.write(durable)
        writer.writeList(groups.keys.indices) { writer, position in
            writer.write(groups.keys[position].rawValue)
            groups.values[position].encode(into: &writer)
        }
        if format.has(.clusterID) { writer.write(clusterID) }
        while (writer.count - start) % 8 != 0 { writer.write(UInt8(0)) }
        return FileHeader.finish(from: start, in: &writer)
    }

    /// The header and how many bytes it takes.
    ///
    /// A segment gets its name only after its header is durable. So an unreadable header is damage,
    /// and never a torn write.
    static func read(
        from file: Bytes, name: FileName, formats: ClosedRange<ClusterFormat>
    ) throws(LogStorageFailure) -> (header: SegmentHeader, bytes: Int) {
        let start: FileHeader
        do throws(DecodeFailure) {
            start = try FileHeader(of: file, magic: magic)
        } catch {
            throw .damaged(segment: name, offset: 0, what: "\(error)")
        }
        let format = try start.format(of: name, among: formats)
        do throws(DecodeFailure) {
            guard start.bytes >= bytesMinimum, start.bytes % 8 == 0 else {
                throw .invalid(what: "header of \(start.bytes) bytes", offset: 16)
            }
            var body = ByteReader(file.slice(FileHeader.bytesMinimum..<start.bytes))
            return (try SegmentHeader(format, fields: &body), start.bytes)
        } catch {
            throw .damaged(segment: name, offset: 0, what: "\(error)")
        }
    }

    private init(
        _ format: ClusterFormat, fields reader: inout ByteReader
    ) throws(DecodeFailure) {
        self.format = format
        let node = NodeID(UInt16(truncatingIfNeeded: try reader.read(UInt32.self)))
        let cluster: UInt64 = try reader.read()
        let incarnation = Incarnation(try reader.read())
        identity = LogIdentity(cluster: cluster, node: node, incarnation: incarnation)
        sequence = try reader.read()
        nonce = try reader.read()
        capacity = Int(truncatingIfNeeded: try reader.read(UInt64.self))
        guard sequence < LogLimits.numbersEnd else {
            throw .invalid(what: "segment \(sequence)", offset: 40)
        }
        firstFrame = try reader.read()
        guard firstFrame > 0, firstFrame < LogLimits.numbersEnd else {
            throw .invalid(what: "first frame \(firstFrame)", offset: 64)
        }
        guard incarnation.rawValue < LogLimits.numbersEnd - 1 else {
            throw .invalid(what: "incarnation \(incarnation)", offset: 32)
        }
        chain = try reader.read()
        oldest = try reader.read()
        durable = try reader.read()
        guard durable < LogLimits.numbersEnd else {
            throw .invalid(what: "durable frame \(durable)", offset: 88)
        }
        var groups = SortedMap<ReplicaGroupID, GroupSummary>()
        let count: UInt32 = try reader.read()
        for _ in 0..<count {
            let group = ReplicaGroupID(try reader.read())
            groups[group] = try GroupSummary(from: &reader)
        }
        self.groups = groups
        if format.has(.clusterID) { clusterID = try reader.read() }
    }

    init(
        format: ClusterFormat, identity: LogIdentity, sequence: UInt64, capacity: Int,
        place: Place, groups: SortedMap<ReplicaGroupID, GroupSummary>
    ) {
        self.format = format
        self.identity = identity
        self.sequence = sequence
        nonce = identity.nonce(ofSegment: sequence)
        self.capacity = capacity
        firstFrame = place.position.next
        chain = place.position.hash
        oldest = place.oldest
        durable = place.position.next - 1 + UInt64(place.initialFrames)
        self.groups = groups
    }

    /// Where a segment stands in the log.
    struct Place {
        let position: ChainPosition
        let oldest: UInt64
        /// Frames that are written and synced together with the header.
        let initialFrames: Int
    }
}

/// A place between two frames.
struct ChainPosition: Hashable {
    /// The number of the frame that comes next.
    var next: UInt64
    /// The hash of the frame before; 0 before the first.
    var hash: UInt64

    static let start = ChainPosition(next: 1, hash: 0)
}
