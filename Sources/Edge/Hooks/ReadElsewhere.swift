package import Base
import MessageWire

/// Finds the members whose devices need a silent event, because they have read or left a chat that
/// may have rung.
///
/// For marks, it remembers for whom nothing has rung. So a new leader, or one that has forgotten,
/// sends one event too many and never one too few. For leaves it remembers who was notified, so a
/// new leader sends one too few.
package struct ReadElsewhere: Sendable {
    private struct Key: Hashable, Sendable {
        let chat: ChatID
        let user: UserID
    }

    /// A set that forgets its older half when it is full. Only used for look-ups.
    private struct RecentKeys: Sendable {
        private var newer: Set<Key> = []
        private var older: Set<Key> = []

        func contains(_ key: Key) -> Bool { newer.contains(key) || older.contains(key) }

        mutating func insert(_ key: Key) {
            if newer.count == countMaximum, !newer.contains(key) { (older, newer) = (newer, []) }
            newer.insert(key)
        }

        /// Returns whether the set had the key.
        @discardableResult mutating func remove(_ key: Key) -> Bool {
            let wasOlder = older.remove(key) != nil
            return newer.remove(key) != nil || wasOlder
        }
    }

    /// A user who scrolls through a chat causes one event in this time. It also lets a notification
    /// that is under way arrive first.
    private static let delay: Duration = .seconds(1)
    /// The size of each half of a `RecentKeys`, and the number of members who wait.
    private static let countMaximum = 1 << 15

    /// Members who have read everything since their last notification.
    private var quiet = RecentKeys()
    /// Members for whom a notification has gone out lately.
    private var notified = RecentKeys()
    /// How far the members in `line` have read. Only used for look-ups.
    private var positions: [Key: (read: SequenceNumber, isThread: Bool)] = [:]
    private var line: ArraySlice<(key: Key, due: Instant)> = []

    package init() {}

    package var nextDue: Instant? { line.first?.due }

    /// - Parameter isThread: whether she has read a thread, and `mark` only says where she is.
    mutating func note(_ mark: Mark, left: UnreadCounts, isThread: Bool = false, at now: Instant) {
        guard let read = mark.read else { return }
        let key = Key(chat: mark.chat, user: mark.user)
        let wasQuiet = quiet.contains(key)
        if wasQuiet || left.total == 0 { quiet.insert(key) }
        if !wasQuiet { add(read, of: mark.user, in: mark.chat, isThread: isThread, at: now) }
    }

    mutating func noteRinging(for user: UserID, in chat: ChatID) {
        quiet.remove(Key(chat: chat, user: user))
    }

    package mutating func noteNotified(_ user: UserID, in chat: ChatID) {
        notified.insert(Key(chat: chat, user: user))
    }

    /// A stranger can add and remove a user at will, so a leave counts only after a notification.
    package mutating func noteLeave(
        of user: UserID, from chat: ChatID, seq: SequenceNumber, at now: Instant
    ) {
        guard notified.remove(Key(chat: chat, user: user)) else { return }
        note(Mark(chat: chat, user: user, read: seq), left: UnreadCounts(), at: now)
    }

    mutating func add(
        _ read: SequenceNumber, of user: UserID, in chat: ChatID, isThread: Bool, at now: Instant
    ) {
        let key = Key(chat: chat, user: user)
        if let earlier = positions[key] {
            return positions[key] = (max(earlier.read, read), earlier.isThread || isThread)
        }
        guard line.count < Self.countMaximum else { return }
        positions[key] = (read, isThread)
        line.append((key, now + Self.delay))
    }

    mutating func takeDue(at now: Instant, limit: Int) -> [NotificationBatch.Member] {
        let due = line.prefix(limit).prefix { $0.due <= now }.map(\.key)
        line = line.dropFirst(due.count)
        return due.map { key in
            let position = positions.removeValue(forKey: key)
            return NotificationBatch.Member(
                chat: key.chat, user: key.user, after: position?.read ?? .zero, isSilent: true,
                hasReadThread: position?.isThread == true)
        }
    }
}
