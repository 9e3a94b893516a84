public import Base

/// Whether a chat is a direct chat of two users, or a group chat.
public enum ChatKind: UInt8, Hashable, Sendable { case direct = 0, group = 1 }

extension ChatKind: ByteCodable {}

extension ChatKind: JSONNamed {
    public var jsonName: String {
        switch self {
        case .direct: "direct"
        case .group: "group"
        }
    }
}
