public import Base

/// The kind of actor in an entry of the audit log.
public enum AuditActor: UInt8, Hashable, JSONNamed, ByteCodable {
    /// Has used the admin token.
    case `operator` = 0
    /// Has used a server key.
    case key = 1
    /// A user who manages a group chat.
    case moderator = 2

    public var jsonName: String {
        switch self {
        case .operator: "operator"
        case .key: "key"
        case .moderator: "moderator"
        }
    }
}
