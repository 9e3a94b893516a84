public import Raft
public import Base

/// One piece of a snapshot on its way to a follower. The next is sent when this one was answered.
///
/// Position, length and checksum together name the snapshot: pieces of the same one fit together,
/// whichever replica sends them.
public struct SnapshotPiece: Hashable, Sendable, ByteCodable {
    public var position: SnapshotPosition
    public var offset: UInt64
    public var totalBytes: UInt64
    /// CRC32C over the whole snapshot.
    public var checksum: UInt32
    /// CRC32C over `bytes`.
    public var pieceChecksum: UInt32
    public var bytes: Bytes

    public init(
        position: SnapshotPosition, offset: UInt64, totalBytes: UInt64, checksum: UInt32,
        bytes: Bytes
    ) {
        self.position = position
        self.offset = offset
        self.totalBytes = totalBytes
        self.checksum = checksum
        pieceChecksum = CRC32C.checksum(of: bytes)
        self.bytes = bytes
    }

    /// Whether the bytes match their checksum. If not, the follower asks for the piece again.
    public var isIntact: Bool { CRC32C.checksum(of: bytes) == pieceChecksum }

    /// More than any memory holds, so a piece that claims a larger snapshot is invalid.
    public static let totalBytesMaximum: UInt64 = 1 << 44

    public func encode(into writer: inout ByteWriter) {
        writer.write(position.index.rawValue)
        writer.write(position.term.rawValue)
        writer.write(offset)
        writer.write(totalBytes)
        writer.write(checksum)
        writer.write(pieceChecksum)
        writer.writeCounted(bytes)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        position = SnapshotPosition(
            index: LogIndex(try reader.read()), term: Term(try reader.read()))
        offset = try reader.read()
        totalBytes = try reader.read()
        checksum = try reader.read()
        pieceChecksum = try reader.read()
        self.bytes = try reader.readCounted()
        guard totalBytes <= Self.totalBytesMaximum, offset <= totalBytes,
            UInt64(self.bytes.count) <= totalBytes - offset
        else {
            throw .invalid(what: "piece at \(offset) of \(totalBytes)", offset: 16)
        }
    }
}

/// A follower's answer to a piece of a snapshot.
public struct SnapshotPieceResult: Hashable, Sendable, ByteCodable {
    public enum Outcome: UInt8, Hashable, Sendable {
        /// Everything before `nextOffset` is here: send what follows.
        case goOn = 0
        /// The snapshot is installed, or was not needed.
        case done = 1
        /// The follower cannot use this snapshot now. The transfer ends, and Raft starts another
        /// later.
        case refused = 2
    }

    public var position: SnapshotPosition
    public var nextOffset: UInt64
    public var outcome: Outcome

    public init(position: SnapshotPosition, nextOffset: UInt64, outcome: Outcome) {
        self.position = position
        self.nextOffset = nextOffset
        self.outcome = outcome
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(position.index.rawValue)
        writer.write(position.term.rawValue)
        writer.write(nextOffset)
        writer.write(outcome.rawValue)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        position = SnapshotPosition(
            index: LogIndex(try reader.read()), term: Term(try reader.read()))
        nextOffset = try reader.read()
        let rawOutcome = try reader.read(UInt8.self)
        guard let outcome = Outcome(rawValue: rawOutcome) else {
            throw .invalid(what: "outcome \(rawOutcome)", offset: reader.offset - 1)
        }
        self.outcome = outcome
    }
}
