internal import Base

/// The counters of a chat at some position in its log. They are enough to add the next entry
/// without reading earlier ones.
struct ChatPosition: Hashable, Sendable {
    /// The `seq` of the newest entry.
    var head = SequenceNumber.zero
    /// The number of messages up to `head`. Other entries, such as joins and reactions, do not
    /// count.
    var ord: UInt64 = 0
    /// The chain at `head`, a running hash of the chat's log (`EntryDigest`).
    var digest: UInt64 = 0
    /// The time of the entry at `head`.
    var time = WallTime(milliseconds: .min)
    /// The last entry that is not a message.
    var lastOther = SequenceNumber.zero
    /// The last flush with entries of the chat; 0 before the first.
    var flush: UInt64 = 0
    /// The counters of the index that finds a message's edits, deletions, reactions and pins.
    var amendments = AmendmentPosition()

    /// The `ord` at an earlier position, if only messages lie in between.
    func ord(at seq: SequenceNumber) -> UInt64? {
        seq >= lastOther && seq <= head ? ord - (head.rawValue - seq.rawValue) : nil
    }
}

extension ChatPosition: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(head.rawValue)
        writer.writeVarint(head.rawValue - ord)
        writer.write(digest)
        writer.writeVarint(signed: time.milliseconds)
        writer.writeVarint(head.rawValue - lastOther.rawValue)
        writer.writeVarint(flush)
        amendments.encode(upTo: head, into: &writer)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        head = SequenceNumber(try reader.readVarint(upTo: 1 << 62))
        ord = head.rawValue - (try reader.readVarint(upTo: head.rawValue))
        digest = try reader.read()
        time = WallTime(milliseconds: try reader.readSignedVarint())
        lastOther = SequenceNumber(head.rawValue - (try reader.readVarint(upTo: ord)))
        flush = try reader.readVarint()
        amendments = try AmendmentPosition(upTo: head, from: &reader)
    }
}

extension ByteReader {
    mutating func readVarint(upTo maximum: UInt64) throws(DecodeFailure) -> UInt64 {
        let value = try readVarint()
        try expect(value <= maximum, "\(value) instead of at most \(maximum)")
        return value
    }

    /// Reads the distance from `previous` to a position up to `head`.
    mutating func readPosition(
        after previous: SequenceNumber, upTo head: SequenceNumber
    ) throws(DecodeFailure) -> SequenceNumber {
        SequenceNumber(
            previous.rawValue + (try readVarint(upTo: head.rawValue - previous.rawValue)))
    }
}
