public import Base

/// How two users stand to each other.
public enum FriendRelation: UInt8, Hashable, Sendable, ByteCodable {
    case friend = 0
    /// The other one asks for a friendship.
    case incoming = 1
    /// The user asks the other one.
    case outgoing = 2

    /// The same relation as the other one sees it.
    public var mirrored: FriendRelation {
        self == .friend ? .friend : self == .incoming ? .outgoing : .incoming
    }
}
