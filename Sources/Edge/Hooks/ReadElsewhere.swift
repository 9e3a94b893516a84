package import Base
import MessageWire

/// Finds the members whose devices need a silent event: a push notification that shows nothing. If
/// Anna reads a chat on her laptop, her phone must remove the chat's notification and lower its
/// badge. The same holds if she leaves the chat, or an unread message is deleted.
///
/// The message group's leader keeps all this only in memory, so a new leader knows nothing. For
/// read marks, it remembers who needs no event. So a new leader may send a needless event, but
/// omits none. Other users can delete messages and remove members at will, and must not be able to
/// wake a phone by that alone. So for these it remembers who does need an event, and a new leader
/// may omit one.
package struct ReadElsewhere: Sendable {
    private struct Key: Hashable, Sendable {
        let chat: ChatID
        let user: UserID
    }

    /// A *retraction* is the deletion of an unread message, or the member's removal from the chat.
    /// In a chat request, only this many cause an event. Otherwise the sender could wake the
    /// recipient's phone without end, by sending and deleting messages.
    private static let requestRetractionsMaximum = 3

    /// Members who need no event: they have read everything since the chat last notified them, or
    /// was last counted in their badge.
    private var quiet = RecentValues<Key, Void>()
    /// Members for whom a notification has gone out lately.
    private var notified = RecentValues<Key, Void>()
    /// Members whose badge may include messages of the chat.
    private var counted = RecentValues<Key, Void>()
    /// The chats and the blocked authors that each user's last badge has left out, if any.
    private var exceptions = RecentValues<UserID, (chats: [ChatID], authors: [UserID])>()
    /// How many retractions each member has had.
    private var retractionCounts = RecentValues<Key, Int>()
    /// The result: the members who will get a silent event.
    var updates = SilentUpdates(mergesChats: false)

    package init() {}

    package var nextDue: Instant? { updates.nextDue }

    /// Records that a user has read messages of a chat.
    ///
    /// - Parameter left: what is still unread in the chat.
    mutating func record(_ mark: Mark, left: UnreadCounts, at now: Instant) {
        guard let read = mark.read else { return }
        let key = Key(chat: mark.chat, user: mark.user)
        let wasQuiet = quiet.contains(key)
        if wasQuiet || left.total == 0 { quiet.insert(key) }
        guard !wasQuiet else { return }
        if left.total == 0 { counted.remove(key) }
        updates.add(read, of: mark.user, in: mark.chat, at: now)
    }

    /// Records that a badge on the user's devices counts these chats, whichever chat its
    /// notification was about.
    mutating func record(_ badge: BadgeShare) {
        for chat in badge.chats {
            let key = Key(chat: chat, user: badge.user)
            counted.insert(key)
            quiet.remove(key)
        }
        let count = badge.uncounted.count + badge.blocked.count
        if count == 0 {
            exceptions.remove(badge.user)
        } else {
            // The weight makes long lists take more of the table's capacity.
            exceptions.set((badge.uncounted, badge.blocked), for: badge.user, weight: 1 + count / 8)
        }
    }

    /// Records that an unread message was deleted, so that a badge may be too high.
    ///
    /// - Parameters:
    ///   - position: the read position of the member who had not read it.
    ///   - author: the message's author; nil if all messages of a user were erased.
    mutating func recordRetraction(for position: Mark, author: UserID?, at now: Instant) {
        let key = Key(chat: position.chat, user: position.user)
        guard let read = position.read, counted.contains(key) else { return }
        if let (chats, authors) = exceptions[key.user],
            chats.contains(key.chat) || authors.contains(where: { $0 == author })
        {
            return
        }
        let member = SilentUpdates.Member(
            chat: key.chat, user: key.user, after: read, isSilent: true,
            skipsRequest: author != nil && countRetraction(for: key))
        updates.add(member, at: now)
    }

    /// Records that a notification for the member is being prepared.
    mutating func recordNotifying(for user: UserID, in chat: ChatID) {
        quiet.remove(Key(chat: chat, user: user))
    }

    /// Records that a notification for the member was sent.
    package mutating func recordNotified(_ user: UserID, in chat: ChatID) {
        notified.insert(Key(chat: chat, user: user))
    }

    /// Records that the user has left the chat or was removed, or that the chat was deleted.
    package mutating func recordLeave(
        of user: UserID, from chat: ChatID, seq: SequenceNumber, at now: Instant
    ) {
        let key = Key(chat: chat, user: user)
        guard notified.remove(key) || counted.contains(key) else { return }
        let wasQuiet = quiet.contains(key)
        quiet.insert(key)
        guard !wasQuiet else { return }
        counted.remove(key)
        // The user has left, so `skipsRequest` matters only if somebody adds the user again, which
        // can make the chat a chat request.
        let member = SilentUpdates.Member(
            chat: chat, user: user, after: seq, isSilent: true,
            skipsRequest: countRetraction(for: key))
        updates.add(member, at: now)
    }

    /// Counts a deletion or removal. Returns whether there were more than a chat request may cause.
    private mutating func countRetraction(for key: Key) -> Bool {
        let count = 1 + (retractionCounts[key] ?? 0)
        retractionCounts.set(count, for: key)
        return count > Self.requestRetractionsMaximum
    }
}
