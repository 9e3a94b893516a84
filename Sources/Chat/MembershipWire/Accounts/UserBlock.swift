public import Base

/// One user blocks another one.
public struct UserBlock: Hashable, Sendable, ByteCodable {
    public var by: UserID
    public var user: UserID

    public init(by: UserID, user: UserID) {
        self.by = by
        self.user = user
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (by, user) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(by, user) }
}
