internal import Base
internal import MessageWire

/// What a chat remembers about the messages that are unread mentions, even after they have left
/// `RecentMessages`.
struct MentioningMessages: Sendable {
    var authors = MessageAuthors()
    /// The lifetimes of the messages that were known to expire when they were sent.
    var lifetimes = SortedMap<SequenceNumber, Lifetime>()
}
