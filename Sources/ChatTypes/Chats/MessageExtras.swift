public import Base

/// The rare parts of a request to add an entry. They are kept apart, so that a plain message stays
/// small.
public struct MessageExtras: Hashable, Sendable {
    public static let typeBytesMaximum = 64
    public static let dataBytesMaximum = 16 << 10

    /// Nil for a message.
    public var amendment: Amendment?
    /// The app's name for the content, in UTF-8.
    public var type: Bytes?
    /// A JSON value that only apps interpret.
    public var data: Bytes?

    public init(amendment: Amendment? = nil, type: Bytes? = nil, data: Bytes? = nil) {
        self.amendment = amendment
        self.type = type
        self.data = data
    }
}

extension MessageExtras: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(optional: amendment)
        writer.writeOptional(type) { $0.writeCounted($1) }
        writer.writeOptional(data) { $0.writeCounted($1) }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        amendment = try reader.readOptional()
        type = try reader.readBool() ? try reader.readCounted() : nil
        data = try reader.readBool() ? try reader.readCounted() : nil
    }
}
