internal import Base
internal import MessageWire

/// The authors and the times of expiry of the messages that are unread mentions of some member. A
/// chat remembers these even after the messages have left its list of the newest ones
/// (`RecentMessages`), so that a block or an expiry still takes them out of the count.
struct MentioningMessages: Sendable {
    var authors = MessageAuthors()
    /// The lifetimes of the messages that were known to expire when they were sent.
    var lifetimes = SortedMap<SequenceNumber, Lifetime>()
}
