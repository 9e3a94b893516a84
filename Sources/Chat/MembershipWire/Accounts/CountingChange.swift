public import Base

/// A user has changed which unread messages count in their total, so the badge on their devices may
/// be wrong.
public struct CountingChange: Hashable, Sendable {
    public enum Subject: Hashable, Sendable {
        /// The chat was muted, archived, cleared or declined, or that was undone.
        case chat(ChatID)
        /// A block of this user began or ended.
        case sender(UserID)
    }

    public let user: UserID
    public let subject: Subject
    /// Log time, so it is the same on all replicas.
    public let time: WallTime

    public init(of subject: Subject, by user: UserID, at time: WallTime) {
        self.user = user
        self.subject = subject
        self.time = time
    }
}
