public import Base

/// A user or a chat with an id that an app has given it.
public struct ExternalID<Owner: Hashable & Sendable & ByteCodable>: Hashable, Sendable {
    public let owner: Owner
    public let text: Bytes

    public init(_ text: Bytes, of owner: Owner) {
        self.owner = owner
        self.text = text
    }
}

extension ExternalID: ByteField, ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(owner, text) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (owner, text) = try reader.readFields()
    }
}
