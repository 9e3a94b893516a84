public import Base

/// What a server key may do on behalf of users.
public enum KeyRight: UInt8, Hashable, JSONNamed, ByteCodable {
    /// Read chats and their messages.
    case read = 0
    /// Send messages, move read positions and report abuse.
    case write = 1
    /// Create and change chats, their members and their invites.
    case members = 2
    /// Manage accounts, profiles, devices, friends and blocks.
    case users = 3
    /// Import old messages with their original authors and times.
    case `import` = 4
    /// Extends the rights `read`, `write` and `members` to chats of which the user or the bot is
    /// not a member.
    case chats = 5

    public var jsonName: String {
        switch self {
        case .read: "read"
        case .write: "write"
        case .members: "members"
        case .users: "users"
        case .import: "import"
        case .chats: "chats"
        }
    }
}
