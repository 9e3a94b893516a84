public import Base

/// A note on its way. Its number is higher than that of every earlier note of its sender.
public struct SentNote: Hashable, Sendable {
    public let sender: PartitionID
    public let number: UInt64
    /// The encoded `Note`.
    public let body: Bytes

    public init(sender: PartitionID, number: UInt64, body: Bytes) {
        self.sender = sender
        self.number = number
        self.body = body
    }
}

/// The oldest notes that one group has for another, in the order of their numbers.
public struct NoteBatch: Hashable, Sendable {
    public let notes: [SentNote]

    public init(notes: [SentNote]) {
        self.notes = notes
    }

    public var last: UInt64 { notes.last?.number ?? 0 }
}

extension SentNote: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(sender, number, body) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            sender: try reader.readPartition(), number: try reader.read(),
            body: try reader.readCounted())
    }
}

extension NoteBatch: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(list: notes) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        notes = try reader.readList()
    }
}

extension ByteReader {
    public mutating func readPartition() throws(DecodeFailure) -> PartitionID {
        let partition: PartitionID = try read()
        try expect(PartitionRange.allPartitions.contains(partition), "partition \(partition)")
        return partition
    }

    public mutating func readPartitions() throws(DecodeFailure) -> PartitionRange {
        let (first, end): (UInt16, UInt16) = try readFields()
        try expect(first < end && end <= Limits.partitionsCount, "a range of partitions")
        return first..<end
    }
}
