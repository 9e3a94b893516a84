/// Identifiers are encoded as their numbers, little-endian and in their own width.
extension ByteCodable where Self: Identifier {
    @inlinable
    public func encode(into writer: inout ByteWriter) { writer.write(rawValue) }

    @inlinable
    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(rawValue: try reader.read(RawValue.self))
    }
}

extension UserID: ByteCodable {}
extension ChatID: ByteCodable {}
extension DeviceID: ByteCodable {}
extension PartitionID: ByteCodable {}
extension LogIndex: ByteCodable {}
extension SequenceNumber: ByteCodable {}

extension WallTime: ByteCodable {
    @inlinable
    public func encode(into writer: inout ByteWriter) { writer.write(milliseconds) }

    @inlinable
    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(milliseconds: try reader.read(Int64.self))
    }
}

extension ClientMessageID: ByteCodable {
    /// Writes the 16 bytes in the order in which the UUID is printed.
    @inlinable
    public func encode(into writer: inout ByteWriter) {
        writer.writeBigEndian(high)
        writer.writeBigEndian(low)
    }

    @inlinable
    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(high: try reader.readBigEndian(), low: try reader.readBigEndian())
    }
}
