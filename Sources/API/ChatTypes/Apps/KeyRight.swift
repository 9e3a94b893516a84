public import Base

/// What a server key may do on behalf of users.
public enum KeyRight: UInt8, Hashable, JSONNamed, ByteCodable {
    case read = 0
    /// Messages, positions and reports.
    case write = 1
    /// Chats, their members and invites.
    case members = 2
    /// Accounts, profiles, devices, friends and blocks.
    case users = 3
    case `import` = 4
    /// Extends the rights `read`, `write` and `members` to every chat, even without a membership.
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
