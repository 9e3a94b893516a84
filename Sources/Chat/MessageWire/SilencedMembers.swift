public import Base
public import ChatTypes

/// The members of a group chat in which some are silenced: a moderator has forbidden them to write
/// for a while.
public struct SilencedMembers: Hashable, Sendable {
    /// The number of changes of the chat's members and settings.
    public var version: UInt64
    public var members: [ChatMember]
    /// When each silence ends. Some of these times may have passed.
    public var silences: UserTimes

    public init(version: UInt64, members: [ChatMember], silences: UserTimes) {
        self.version = version
        self.members = members
        self.silences = silences
    }
}

extension SilencedMembers: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(version, members, silences) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (version, members, silences) = try reader.readFields()
    }
}
