public import Base

/// What a server key may do on behalf of users.
public enum KeyRight: UInt8, Hashable, JSONNamed, ByteCodable {
    /// Read chats, messages, files and the data of accounts.
    case read = 0
    /// Send messages, move read positions and report abuse.
    case write = 1
    /// Create and change chats, their members and their invites.
    case members = 2
    /// Manage accounts, profiles, devices, friends and blocks.
    case users = 3
    /// Import old messages with their original authors and times.
    case `import` = 4
    /// Lets the key's own bot use the rights `read`, `write` and `members` in every chat, even
    /// without being a member.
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
