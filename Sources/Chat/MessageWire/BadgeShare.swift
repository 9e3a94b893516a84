public import Base

/// What one message group has counted for a user's badge, the unread total on the app's icon. The
/// group's leader remembers this, so that it can push a corrected badge when one of the counted
/// chats changes.
///
/// The total in a silent event can itself count a message that has just come, and reading that
/// message then causes another event. This ends with the first event that finds the chat read.
///
/// A share also names the chats and the blocked authors that the total has left out, so that
/// deleting their messages wakes no phone. The user's present settings cannot decide that: a badge
/// may still count a message that was deleted just before its author was blocked.
public struct BadgeShare: Hashable, Sendable {
    public let user: UserID
    /// The chats that the group's leader has counted for the total.
    public let chats: [ChatID]
    /// The chats that the total has left out, such as muted ones, ascending.
    public let uncounted: [ChatID]
    /// The blocked senders whose messages the total has left out, ascending.
    public let blocked: [UserID]

    public init(of shown: ShownChats, chats: [ChatID]) {
        (user, uncounted, blocked) = (shown.counted.user, shown.counted.except, shown.blocked)
        self.chats = chats
    }
}
