public import Base

/// A point in a chat's history. If a user archives a chat until its next message, this point is
/// stored to tell which messages came later.
///
/// The time alone is not enough, because entries can have the same time: within a millisecond, and
/// for as long as log time stands still after a clock was set back.
public struct ActivityPoint: Hashable, Comparable, Sendable, ByteCodable {
    public var time: WallTime
    public var seq: SequenceNumber

    public init(time: WallTime, seq: SequenceNumber = .zero) {
        self.time = time
        self.seq = seq
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (time, seq) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(time, seq) }

    public static func < (left: Self, right: Self) -> Bool {
        (left.time, left.seq) < (right.time, right.seq)
    }
}
