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
    public func encode(into writer: inout ByteWriter) { writer.write(amendment, type, data) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (amendment, type, data) = try reader.readFields()
    }
}
