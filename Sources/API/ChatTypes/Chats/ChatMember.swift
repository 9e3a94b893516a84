public import Base

public struct ChatMember: Hashable, Sendable {
    public var user: UserID
    public var role: ChatRole

    public init(user: UserID, role: ChatRole) {
        self.user = user
        self.role = role
    }
}

extension ChatMember: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(user, role) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, role) = try reader.readFields()
    }
}
