public import Base

/// The user who changes a chat, or who asks for its bans or invites.
public struct ChatActor: Hashable, Sendable {
    public let user: UserID
    /// Whether the user is the bot of a server key that manages all chats. Such a key has an
    /// owner's rights in every group chat, and need not be a member.
    public let isKey: Bool

    public init(_ user: UserID, isKey: Bool = false) {
        self.user = user
        self.isKey = isKey
    }

    public init(_ command: GroupCommand) { self.init(command.actor, isKey: command.isByKey) }
}

// This byte marks a command of a server key that manages all chats (the right `chats`). It stands
// in front of a tag or a boolean, and is absent for users, so their commands keep the bytes of
// earlier formats.

private let keyMark: UInt8 = 160

extension ByteWriter {
    mutating func writeKeyMark(if isByKey: Bool) {
        if isByKey { write(tag: keyMark) }
    }
}

extension ByteReader {
    /// Consumes `keyMark` and returns true if it is the next byte. Otherwise it reads nothing.
    mutating func skipKeyMark() throws(DecodeFailure) -> Bool {
        var ahead = self
        guard try ahead.read(UInt8.self) == keyMark else { return false }
        self = ahead
        return true
    }
}
