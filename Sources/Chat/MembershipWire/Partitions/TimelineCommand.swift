public import Base
public import ChatTypes

/// A command that invalidates all tokens, or repairs the state after a loss of log entries. It is
/// refused until the group has a `Timeline`.
public enum TimelineCommand: Hashable, Sendable {
    /// Invalidates all tokens of all users, by beginning another `TokenEpoch`. Server keys stay
    /// valid.
    case voidTokens
    /// Puts the members and settings of each of these chats into the outbox, to replace those in
    /// the chat's message group. The digests describe the chats as their message group has them.
    case repair([ChatDigest])
    /// Records that this group agrees with the named group again after a loss: a message group has
    /// the same members of chats, or a membership group was sent all facts again. The timeline is
    /// that of the named group.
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
