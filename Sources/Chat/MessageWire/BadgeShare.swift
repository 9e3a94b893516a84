public import Base

/// The chats of one message group that its leader has counted in the unread total on a user's app
/// icon.
public struct BadgeShare: Hashable, Sendable {
    public let user: UserID
    public let chats: [ChatID]
    /// The chats, and the senders in `blocked`, that the total has left out. Both lists are
    /// ascending.
    public let uncounted: [ChatID]
    public let blocked: [UserID]

    public init(of shown: ShownChats, chats: [ChatID]) {
        (user, uncounted, blocked) = (shown.counted.user, shown.counted.except, shown.blocked)
        self.chats = chats
    }
}
