package import Base
import MessageWire

/// Finds the members whose devices need a silent event, because a chat that has rung or is part of
/// their badge has less unread now.
///
/// For marks, it remembers who needs none. So a new leader, or one that has forgotten, sends one
/// event too many and never one too few. Other users can cause leaves and deletions at will, so for
/// these it remembers who needs one, and a new leader sends one too few.
package struct ReadElsewhere: Sendable {
    private struct Key: Hashable, Sendable {
        let chat: ChatID
        let user: UserID
    }

    /// In a chat request, only so many deletions and removals cause an event. Each event counts the
    /// stranger's newer messages, and taking these back would cause the next one.
    private static let requestRetractionsMaximum = 3

    /// Members who have read everything since the chat last rang or was counted.
    private var quiet = RecentValues<Key, Void>()
    /// Members for whom a notification has gone out lately.
    private var notified = RecentValues<Key, Void>()
    /// Members whose badge may include messages of the chat.
    private var counted = RecentValues<Key, Void>()
    /// What each user's last badge has left out, if anything.
    private var exceptions = RecentValues<UserID, (chats: [ChatID], authors: [UserID])>()
    private var retractionCounts = RecentValues<Key, Int>()
    var updates = SilentUpdates(mergesChats: false)

    package init() {}

    package var nextDue: Instant? { updates.nextDue }

    /// - Parameter isThread: whether she has read a thread, and `mark` only says where she is.
    mutating func record(_ mark: Mark, left: UnreadCounts, isThread: Bool = false, at now: Instant)
    {
        guard let read = mark.read else { return }
        let key = Key(chat: mark.chat, user: mark.user)
        let wasQuiet = quiet.contains(key)
        if wasQuiet || left.total == 0 { quiet.insert(key) }
        guard !wasQuiet else { return }
        if left.total == 0 { counted.remove(key) }
        updates.add(read, of: mark.user, in: mark.chat, needsTime: isThread, at: now)
    }

    /// A total for the user's devices includes these chats, whichever chat has rung.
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
            exceptions.set((badge.uncounted, badge.blocked), for: badge.user, weight: 1 + count / 8)
        }
    }

    /// - Parameters:
    ///   - position: of a member who has lost an unread message without reading it.
    ///   - author: of that message; nil after an erasure.
    mutating func recordRetraction(for position: Mark, author: UserID?, at now: Instant) {
        let key = Key(chat: position.chat, user: position.user)
        guard let read = position.read, counted.contains(key) else { return }
        if let (chats, authors) = exceptions[key.user],
            chats.contains(key.chat) || authors.contains(where: { $0 == author })
        {
            return
        }
        let member = SilentUpdates.Member(
            chat: key.chat, user: key.user, after: read, isSilent: true, needsTime: true,
            skipsRequest: author != nil && countRetraction(for: key))
        updates.add(member, at: now)
    }

    mutating func recordRinging(for user: UserID, in chat: ChatID) {
        quiet.remove(Key(chat: chat, user: user))
    }

    package mutating func recordNotified(_ user: UserID, in chat: ChatID) {
        notified.insert(Key(chat: chat, user: user))
    }

    package mutating func recordLeave(
        of user: UserID, from chat: ChatID, seq: SequenceNumber, at now: Instant
    ) {
        let key = Key(chat: chat, user: user)
        guard notified.remove(key) || counted.contains(key) else { return }
        let wasQuiet = quiet.contains(key)
        quiet.insert(key)
        guard !wasQuiet else { return }
        counted.remove(key)
        // The chat is a request only if a stranger has added the user again.
        let member = SilentUpdates.Member(
            chat: chat, user: user, after: seq, isSilent: true,
            skipsRequest: countRetraction(for: key))
        updates.add(member, at: now)
    }

    /// Returns whether there have been too many for a chat request.
    private mutating func countRetraction(for key: Key) -> Bool {
        let count = 1 + (retractionCounts[key] ?? 0)
        retractionCounts.set(count, for: key)
        return count > Self.requestRetractionsMaximum
    }
}
