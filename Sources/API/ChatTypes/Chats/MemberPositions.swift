public import Base

/// How far a member has received and read a chat.
public struct MemberPositions: Hashable, Sendable {
    public var user: UserID
    public var delivered: SequenceNumber
    public var read: SequenceNumber

    public init(user: UserID, delivered: SequenceNumber, read: SequenceNumber) {
        self.user = user
        self.delivered = delivered
        self.read = read
    }
}

extension MemberPositions: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(user, delivered, read) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, delivered, read) = try reader.readFields()
    }
}
