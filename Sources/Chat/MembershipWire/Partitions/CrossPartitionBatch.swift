public import Base

/// A cross-partition command on its way to its receiver. Its number is higher than that of every
/// earlier command from its sender.
public struct SentCrossPartitionCommand: Hashable, Sendable {
    public let sender: PartitionID
    public let number: UInt64
    /// The encoded `CrossPartitionCommand`.
    public let body: Bytes

    public init(sender: PartitionID, number: UInt64, body: Bytes) {
        self.sender = sender
        self.number = number
        self.body = body
    }
}

/// The oldest cross-partition commands that one membership group has for another, in the order of
/// their numbers.
public struct CrossPartitionBatch: Hashable, Sendable {
    public let commands: [SentCrossPartitionCommand]

    public init(commands: [SentCrossPartitionCommand]) {
        self.commands = commands
    }

    /// The number of the last command; 0 if there is none.
    public var last: UInt64 { commands.last?.number ?? 0 }
}

extension SentCrossPartitionCommand: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(sender, number, body) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            sender: try reader.readPartition(), number: try reader.read(),
            body: try reader.readCounted())
    }
}

extension CrossPartitionBatch: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(list: commands) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        commands = try reader.readList()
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
