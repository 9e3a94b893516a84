public import Base

/// Something that changed for one user, and that the user's devices must learn. It carries the
/// present value.
public enum UserUpdate: Hashable, Sendable {
    /// The user is no longer in the chat.
    case left(ChatID)
    case friend(UserID, FriendChange)
    /// Only the time until which the chat is muted has changed.
    case muted(ChatID, until: WallTime)
    case settings(ChatID, ChatSettings)
    /// A value of the user's own data. The version is 0 if it was removed.
    case data(key: String, version: UInt64)
    /// The user no longer hides the chat's old messages, so its row has other unread counts and
    /// another preview. Only chat lists use this update; it is not pushed to devices.
    case uncleared(ChatID)

    /// What the update is about. A later update with the same subject replaces the earlier one.
    public enum Subject: Hashable, Sendable {
        case membership(ChatID)
        case friend(UserID)
        case muted(ChatID)
        case settings(ChatID)
        case data(String)
        case clearing(ChatID)
    }

    public var subject: Subject {
        switch self {
        case .left(let chat): .membership(chat)
        case .friend(let user, _): .friend(user)
        case .muted(let chat, _): .muted(chat)
        case .settings(let chat, _): .settings(chat)
        case .data(let key, _): .data(key)
        case .uncleared(let chat): .clearing(chat)
        }
    }
}

/// What happened between a user and another one.
public enum FriendChange: UInt8, Hashable, Sendable, ByteCodable {
    /// The other user has sent a friend request.
    case requested = 0
    /// This user has sent a friend request.
    case sent = 1
    case accepted = 2
    case declined = 3
    case removed = 4
    /// This user has blocked the other user.
    case blocked = 5
}

extension UserUpdate: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .left(let chat): writer.write(tag: 0, chat)
        case .friend(let user, let change): writer.write(tag: 1, user, change)
        case .settings(let chat, let settings): writer.write(tag: 2, chat, settings)
        case .data(let key, let version): writer.write(tag: 3, key, version)
        case .muted(let chat, let until): writer.write(tag: 4, chat, until)
        case .uncleared(let chat): writer.write(tag: 5, chat)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .left(try reader.read())
        case 1: self = try reader.readCase(Self.friend)
        case 2: self = try reader.readCase(Self.settings)
        case 3: self = try reader.readCase(Self.data)
        case 4: self = try reader.readCase(Self.muted)
        case 5: self = .uncleared(try reader.read())
        case let tag: throw reader.unknown("user update", tag: tag)
        }
    }
}
