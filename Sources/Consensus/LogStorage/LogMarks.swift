public import Base

/// How far a node's write-ahead log reaches. Peers remember this mark, so they can tell when the
/// node's disk has been rolled back to an older copy.
///
/// An empty data directory begins a new log, which gets the next number. So only a rollback makes a
/// node's mark go back.
public struct LogMark: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// How many logs the node has had, this one included.
    public var log: UInt32
    /// The number of the log's last durable frame, that is, of its last synced batch of records.
    public var frame: UInt64

    public init(log: UInt32, frame: UInt64) {
        self.log = log
        self.frame = frame
    }

    public static func < (left: LogMark, right: LogMark) -> Bool {
        (left.log, left.frame) < (right.log, right.frame)
    }

    public var description: String { "frame \(frame) of log \(log)" }
}

extension LogMark: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(log)
        writer.write(frame)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        log = try reader.read()
        frame = try reader.read()
    }
}

/// A peer's mark, and the incarnation of the peer that reported it.
public struct ReportedMark: Hashable, Sendable {
    public var mark: LogMark
    public var incarnation: Incarnation

    public init(_ mark: LogMark, by incarnation: Incarnation) {
        self.mark = mark
        self.incarnation = incarnation
    }
}

extension ReportedMark: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(mark)
        writer.write(incarnation.rawValue)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        mark = try reader.read()
        incarnation = Incarnation(try reader.read())
    }
}

/// The finding that a node's disk was rolled back: a peer remembers more of its log than it has.
public struct RollbackVerdict: Hashable, Sendable, ByteCodable {
    /// Identifies the finding. An operator's command names this number, so that it cannot apply to
    /// a later finding.
    public let number: UInt64
    /// The peer that remembers more.
    public var witness: NodeID
    public var remembered: LogMark

    public init(number: UInt64, witness: NodeID, remembered: LogMark) {
        (self.number, self.witness, self.remembered) = (number, witness, remembered)
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(number, witness.rawValue, remembered)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            number: try reader.read(), witness: NodeID(try reader.read(UInt16.self)),
            remembered: try reader.read())
    }
}

/// The file `marks`: the number of this node's log, and how far the logs of its peers reached when
/// this node last heard of them.
///
///    20  `log`  24  `isLeft`  25  `peers`
///
/// The numbers are byte offsets. The first 20 bytes are a `FileHeader`, with the oldest cluster
/// format that can express the file. The peers are a count of four bytes, then for each one its
/// node (2), its log's number (4) and frame (8), and its incarnation (8). A file of format 3 ends
/// with the node list, after its length. In format 4, the cluster's id and the optional verdict
/// follow.
public struct LogMarks: Equatable, Sendable {
    static let magic: UInt64 = 0x0A4B_524D_4B4F_4F52  // "ROOKMRK\n"
    public static let file = FileName(made: "marks")
    private static let unfinished = FileName(made: "marks.unfinished")

    /// The number of this node's log, as in `LogMark.log`.
    public var log: UInt32
    /// The node has abandoned this log and must not use it again, because the cluster went on from
    /// older copies of the other nodes' disks.
    public var isLeft: Bool
    public var peers: SortedMap<NodeID, ReportedMark>
    /// The node's copy of the roster, the list of the cluster's nodes. The node needs it to find
    /// its peers. Empty before format 3.
    public var roster = Bytes()
    /// A copy of the cluster id in the log's segments, so that a node still knows the id after it
    /// has abandoned its log.
    public var clusterID = ClusterID.unknown
    /// The finding that this node's disk was rolled back. While there is one, the log must not be
    /// used, even if the witness is unreachable.
    ///
    /// With `isLeft`, it is from an earlier release, whose node had founded a second cluster. That
    /// node still takes no part.
    public var verdict: RollbackVerdict?

    public init(
        log: UInt32, isLeft: Bool = false, peers: SortedMap<NodeID, ReportedMark> = SortedMap()
    ) {
        self.log = log
        self.isLeft = isLeft
        self.peers = peers
    }

    /// - Throws: if the bytes are damaged. The caller must have checked that this release can read
    ///   the file's format.
    public init(decoding bytes: Bytes) throws(DecodeFailure) {
        let header = try FileHeader(of: bytes, magic: Self.magic)
        var reader = ByteReader(bytes)
        try reader.expect(header.bytes == bytes.count, "a header of \(header.bytes) bytes")
        _ = try reader.readRaw(FileHeader.bytesMinimum)
        log = try reader.read()
        isLeft = try reader.readBool()
        peers = SortedMap()
        for _ in 0..<(try reader.read(UInt32.self)) {
            let node = NodeID(try reader.read())
            peers[node] = try reader.read()
        }
        if reader.offset < bytes.count { roster = try reader.readCounted() }
        if reader.offset < bytes.count {
            clusterID = try reader.read()
            verdict = try reader.readOptional()
        }
        try reader.expectEnd()
    }

    /// Reports a `marks` file that cannot be decoded. The file holds no replica's data, so the
    /// report names no replica group.
    public static func damage(_ failure: DecodeFailure) -> LogDamage {
        LogDamage(file, offset: 0, "\(failure)")
    }

    public func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 32 + peers.count * 24)
        // Use the oldest format that can express the file, so that a downgrade stays possible.
        var format: ClusterFormat = roster.isEmpty ? .first : Feature.roster.format
        if clusterID.mustBeStored { format = Feature.clusterID.format }
        FileHeader.begin(magic: Self.magic, format: format, into: &writer)
        writer.write(log)
        writer.write(isLeft)
        writer.write(UInt32(peers.count))
        for (node, mark) in peers {
            writer.write(node.rawValue)
            writer.write(mark)
        }
        if format.has(.roster) { writer.writeCounted(roster) }
        if format.has(.clusterID) {
            writer.write(clusterID)
            writer.write(optional: verdict)
        }
        _ = FileHeader.finish(from: 0, in: &writer)
        return writer.take()
    }

    /// Replaces the file as a whole.
    public func save(reporting token: StorageToken, into directives: inout [StorageDirective]) {
        directives += [
            .create(Self.unfinished, zeroFilledBytes: 0),
            .write(Self.unfinished, offset: 0, encoded()),
            .synchronize(Self.unfinished),
            .rename(Self.unfinished, to: Self.file),
            .synchronizeDirectory,
            .complete(token),
        ]
    }
}
