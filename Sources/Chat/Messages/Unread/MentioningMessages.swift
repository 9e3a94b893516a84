internal import Base
internal import MessageWire

/// The authors and the times of expiry of the messages that are unread mentions of some member. A
/// chat has such details of its newest messages in `RecentMessages`. For mentions it keeps them
/// longer, so that a block of the author or an expiry still takes a mention out of the unread
/// count.
struct MentioningMessages: Sendable {
    var authors = MessageAuthors()
    /// The lifetimes of the messages that were known to expire when they were sent.
    var lifetimes = SortedMap<SequenceNumber, Lifetime>()
}
