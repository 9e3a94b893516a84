import Base
import MessageWire
import Settings

/// The members who were using the app when they should have got a message's push notification.
///
/// Such a member may still miss the message, so the notification is postponed and not dropped. The
/// member is checked about once a minute, and is notified when no longer using the app, or after
/// ten minutes. Reading the chat ends the wait.
///
/// The message group stores a *position* for each chat, up to which `NotificationReader` has
/// handled the entries. The position stays before the postponed messages, so that a new leader
/// finds them too. This type remembers up to which entry the other members have been handled, so
/// that they are not notified again. A *span* is a range of a chat's entries.
///
/// The retry for failed devices cannot serve for this: it starts again from the old position with
/// each new entry, and in a busy chat that position would never move.
///
/// A new leader lacks that memory, and would notify the other members again. So after a chat with
/// postponed members has notified somebody, the reader stores a `Postponement` in the group, which
/// then leaves the members who are done out of its answers. Delivery depends only on the position:
/// a `Postponement` that is lost or late causes a duplicate notification at worst.
///
/// All members of a chat share one timer, since a check that comes early only renews a wait. But
/// each member has their own position and their own ten minutes, so a member who never reads causes
/// no notification for another.
struct PostponedMembers: Sendable {
    /// The postponement of one member's notification.
    struct Wait: Sendable {
        /// The messages up to here were handled for the member.
        let after: SequenceNumber
        /// From then on, a check notifies the member even if they are using the app.
        let endsAt: Instant

        init(after: SequenceNumber, at now: Instant) {
            (self.after, endsAt) = (after, now + PostponedMembers.waitMaximum)
        }

        mutating func recordRead(through seq: SequenceNumber, at now: Instant) {
            if seq > after { self = Wait(after: seq, at: now) }
        }
    }

    /// A dictionary's order is random, so nothing may depend on it.
    typealias Waits = [UserID: Wait]

    private struct Chat: Sendable {
        var waits = Waits()
        /// When all waiting members are checked next. Nil if nobody waits.
        var due: Instant?
        /// The entries up to here are done for the members who do not wait.
        var handled: SequenceNumber
        /// The reader's position in the chat, as the message group stores it.
        var position: SequenceNumber
        /// The newest entry since the first wait began.
        var newest = SequenceNumber.zero
        /// Whether the span that `work` has last returned includes the check of the waiting
        /// members.
        var isDue = false

        /// The entries up to here are done for all members.
        var handledForAll: SequenceNumber { waits.values.reduce(handled) { min($0, $1.after) } }
    }

    /// The time until the next check. A user counts as using the app for this long after their last
    /// activity.
    static let delay: Duration = .seconds(60)
    /// The longest postponement. Without it, an app that stays in the foreground would hold back
    /// the chat's position for ever.
    static let waitMaximum: Duration = .seconds(600)
    /// The most chats with postponed members. Each query for new entries names all of them, so that
    /// the message group skips them.
    private static let chatsMaximum = 16_384
    private static let membersMaximum = 1 << 18

    /// Never iterated, because a dictionary's order is random.
    private var chats: [ChatID: Chat] = [:]
    private var membersCount = 0

    func nextDue(in chat: ChatID) -> Instant? { chats[chat]?.due }

    /// What a new leader needs in order to notify only the waiting members; nil if nobody waits.
    func postponement(after span: ChatSpan) -> Postponement? {
        guard let waits = chats[span.chat]?.waits, !waits.isEmpty else { return nil }
        return Postponement(chat: span.chat, through: span.through, users: waits.keys.sorted())
    }

    func hasEntry(after span: ChatSpan) -> Bool { chats[span.chat]?.newest ?? .zero > span.through }

    mutating func recordEntry(_ seq: SequenceNumber, in chat: ChatID) { chats[chat]?.newest = seq }

    /// Postpones these members. Returns the users for whom there is no room, and who must be
    /// notified now. A member who already waits keeps that wait.
    ///
    /// - Parameter span: the entries that are being handled.
    mutating func add(_ waits: Waits, during span: ChatSpan, at now: Instant) -> Set<UserID> {
        if isPlanted(.presenceCancelsNotification) { return [] }
        let new = waits.filter { chats[span.chat]?.waits[$0.key] == nil }
        guard !new.isEmpty, chats[span.chat] != nil || chats.count < Self.chatsMaximum,
            membersCount + new.count <= Self.membersMaximum
        else { return Set(new.keys) }
        var chat =
            chats.removeValue(forKey: span.chat) ?? Chat(handled: span.after, position: span.after)
        chat.waits.merge(new) { earlier, _ in earlier }
        chat.due = chat.due ?? now + Self.delay
        chats[span.chat] = chat
        membersCount += new.count
        return []
    }

    mutating func recordRead(
        through seq: SequenceNumber, by user: UserID, in chat: ChatID, at now: Instant
    ) {
        chats[chat]?.waits[user]?.recordRead(through: seq, at: now)
    }

    /// Returns whether the user was the last one who waited in the chat.
    mutating func remove(_ user: UserID, from chat: ChatID) -> Bool {
        guard chats[chat]?.waits.removeValue(forKey: user) != nil else { return false }
        membersCount -= 1
        guard chats[chat]?.waits.isEmpty == true else { return false }
        chats[chat]?.due = nil
        return true
    }

    /// The entries to handle now, which may be none. If the check of the waiting members is due
    /// (`isDue`), the span also has their earlier entries.
    ///
    /// - Parameter behind: the entries after the stored position, up to the chat's newest entry.
    mutating func work(in behind: ChatSpan, at now: Instant) -> (span: ChatSpan, isDue: Bool) {
        guard var chat = chats[behind.chat] else { return (behind, false) }
        chat.position = behind.after
        chat.isDue = chat.due.map { $0 <= now } == true
        chats[behind.chat] = chat
        let start = chat.isDue ? chat.handledForAll : chat.handled
        let after = min(max(start, behind.after), behind.through)
        return (ChatSpan(chat: behind.chat, after: after, through: behind.through), chat.isDue)
    }

    /// Begins a span that `work` has returned. Removes and returns the waits that are checked with
    /// it. `newAfter` is the `seq` after which the span is new to the other members.
    mutating func begin(_ span: ChatSpan) -> (due: Waits, newAfter: SequenceNumber) {
        guard var chat = chats[span.chat], chat.isDue else { return ([:], span.after) }
        let (waits, handled) = (chat.waits, chat.handled)
        membersCount -= waits.count
        (chat.waits, chat.due) = ([:], nil)
        // Move `handled` back, so that `work` returns the whole span again if a notification fails.
        (chat.handled, chat.isDue) = (span.after, false)
        chats[span.chat] = chat
        return (waits, max(handled, span.after))
    }

    /// Ends a span that `work` has returned. Returns the entries over which the chat's stored
    /// position can now advance.
    mutating func finish(_ span: ChatSpan) -> ChatSpan {
        guard var chat = chats[span.chat] else { return span }
        chat.handled = span.through
        chats[span.chat] = chat.waits.isEmpty ? nil : chat
        let end = max(chat.handledForAll, chat.position)
        return ChatSpan(chat: span.chat, after: chat.position, through: end)
    }
}
