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
    public func encode(into writer: inout ByteWriter) {
        writer.write(user)
        writer.write(delivered)
        writer.write(read)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            user: try reader.read(), delivered: try reader.read(), read: try reader.read())
    }
}
