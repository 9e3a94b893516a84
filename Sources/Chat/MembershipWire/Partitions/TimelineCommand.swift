public import Base
public import ChatTypes

/// A command that invalidates all tokens, or repairs the state after a loss of log entries. It is
/// refused until the group has a `Timeline`.
public enum TimelineCommand: Hashable, Sendable {
    /// Invalidates all tokens of all users, by changing the `TokenEpoch`, a number that the
    /// signature of each token covers. Server keys stay valid.
    case voidTokens
    /// Puts the members and settings of each of these chats into the outbox, to replace those in
    /// the chat's message group. The digests describe the chats as their message group has them.
    case repair([ChatDigest])
    /// Records that this membership group agrees with the named group again after a loss. If that
    /// is a message group, both now have the same members of chats. If it is a membership group,
    /// this group has sent it everything again that it should know. The timeline is that of the
    /// named group.
    case agree(ReplicaGroupID, Timeline)
}

extension TimelineCommand: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .voidTokens: writer.write(tag: 0)
        case .repair(let chats): writer.write(tag: 1, chats)
        case .agree(let group, let timeline): writer.write(tag: 2, group.rawValue, timeline)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .voidTokens
        case 1: self = .repair(try reader.readList())
        case 2: self = .agree(ReplicaGroupID(try reader.read(UInt32.self)), try reader.read())
        case let tag: throw reader.unknown("command of timelines", tag: tag)
        }
    }
}
