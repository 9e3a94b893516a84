public import Base

/// An account in the operator's list. It has no password hash, no e-mail address and no presence.
public struct ListedAccount: Hashable, Sendable {
    /// The most accounts in one answer: the largest page, and one more to see whether another page
    /// follows.
    public static let countMaximum = 1_001

    public var user: UserID
    public var name = ""
    public var displayName = ""
    public var devicesCount: UInt32 = 0
    public var chatsCount: UInt32 = 0
    public var isBot = false
    public var isDisabled = false
    /// A deleted account shows only its id.
    public var isDeleted = false

    public init(user: UserID) { self.user = user }
}

extension ListedAccount: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(user, name, displayName, devicesCount)
        writer.write(chatsCount, isBot, isDisabled, isDeleted)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, name, displayName, devicesCount) = try reader.readFields()
        (chatsCount, isBot, isDisabled, isDeleted) = try reader.readFields()
    }
}
