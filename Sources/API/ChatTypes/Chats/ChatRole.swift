public import Base

/// What a member may do in a chat.
public enum ChatRole: UInt8, Hashable, Sendable { case member = 0, admin = 1, owner = 2 }

extension ChatRole: ByteCodable {}

extension ChatRole: JSONNamed {
    public var jsonName: String {
        switch self {
        case .member: "member"
        case .admin: "admin"
        case .owner: "owner"
        }
    }
}
