public import Base

/// A new friend request that should notify its recipient.
public struct FriendRequest: Hashable, Sendable {
    public let sender: UserID
    public let recipient: UserID
    /// Log time, so it is the same on all replicas.
    public let time: WallTime

    public init(from sender: UserID, to recipient: UserID, at time: WallTime) {
        self.sender = sender
        self.recipient = recipient
        self.time = time
    }
}
