internal import Base
internal import MessageWire

/// What a chat knows of the messages that count as mentions, also of old ones.
struct MentioningMessages: Sendable {
    var authors = MessageAuthors()
    /// The lifetimes of the messages that were known to expire when they were sent.
    var lifetimes = SortedMap<SequenceNumber, Lifetime>()
}
