public import Base

/// The state of a friendship, as one of its two users sees it.
public enum FriendRelation: UInt8, Hashable, Sendable, ByteCodable {
    case friend = 0
    /// The other user has sent a friend request.
    case incoming = 1
    /// This user has sent a friend request.
    case outgoing = 2

    /// The same relation as the other user sees it.
    public var mirrored: FriendRelation {
        self == .friend ? .friend : self == .incoming ? .outgoing : .incoming
    }
}
