public import Base

/// What has changed in a chat for one user, without the entries.
public enum ChatUpdate: Hashable, Sendable {
    /// There are entries up to `head`. `read` is the user's own position, if that has changed.
    case changed(ChatID, head: SequenceNumber, read: SequenceNumber?)
    /// The user is no longer a member.
    case left(ChatID)

    public var chat: ChatID {
        switch self {
        case .changed(let chat, _, _), .left(let chat): chat
        }
    }
}

extension ChatUpdate: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .changed(let chat, let head, let read): writer.write(tag: 0, chat, head, read)
        case .left(let chat): writer.write(tag: 1, chat)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.changed)
        case 1: self = .left(try reader.read())
        case let tag: throw reader.unknown("chat update", tag: tag)
        }
    }
}
