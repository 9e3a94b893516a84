import Base
import MessageWire
import Settings

/// The members who were present when a message should have notified them. They are checked again
/// about once a minute, until they have read the chat, are absent, or have waited too long.
///
/// A chat's replicated position stays before their messages, so a new leader finds them too. How
/// far the other members are done is kept here, so that they cost no work twice.
struct PostponedMembers: Sendable {
    struct Wait: Sendable {
        /// The messages up to here were handled for the member.
        let after: SequenceNumber
        /// From then on, a check notifies the member even if they are present.
        let endsAt: Instant

        init(after: SequenceNumber, at now: Instant) {
            (self.after, endsAt) = (after, now + PostponedMembers.waitMaximum)
        }

        mutating func recordRead(through seq: SequenceNumber, at now: Instant) {
            if seq > after { self = Wait(after: seq, at: now) }
        }
    }

    /// Nothing depends on its order.
    typealias Waits = [UserID: Wait]

    private struct Chat: Sendable {
        var waits = Waits()
        /// The next check of all who wait. Nil if nobody does.
        var due: Instant?
        /// The entries up to here are done for the members who do not wait.
        var handled: SequenceNumber
        /// The replicated position.
        var position: SequenceNumber
        /// The newest entry since the first wait began.
        var newest = SequenceNumber.zero
        var isDue = false

        /// The entries up to here are done for all members.
        var handledForAll: SequenceNumber { waits.values.reduce(handled) { min($0, $1.after) } }
    }

    /// The time until the next check. A user is present for this long after using the app.
    static let delay: Duration = .seconds(60)
    /// Without this bound, an app that stays in front would hold the chat's position for ever.
    static let waitMaximum: Duration = .seconds(600)
    /// Each search for new entries lists these chats.
    private static let chatsMaximum = 16_384
    private static let membersMaximum = 1 << 18

    /// Only used for look-ups.
    private var chats: [ChatID: Chat] = [:]
    private var membersCount = 0

    func nextDue(in chat: ChatID) -> Instant? { chats[chat]?.due }

    /// Nil if nobody waits in the chat.
    func postponement(after span: ChatSpan) -> Postponement? {
        guard let waits = chats[span.chat]?.waits, !waits.isEmpty else { return nil }
        return Postponement(chat: span.chat, through: span.through, users: waits.keys.sorted())
    }

    func hasEntry(after span: ChatSpan) -> Bool { chats[span.chat]?.newest ?? .zero > span.through }

    mutating func recordEntry(_ seq: SequenceNumber, in chat: ChatID) { chats[chat]?.newest = seq }

    /// Returns the users for whom there is no room. A member who waits already keeps that wait.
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

    /// The entries to handle now, which may be none. `isDue` says that the check has come.
    ///
    /// - Parameter behind: from the replicated position to the chat's head.
    mutating func work(in behind: ChatSpan, at now: Instant) -> (span: ChatSpan, isDue: Bool) {
        guard var chat = chats[behind.chat] else { return (behind, false) }
        chat.position = behind.after
        chat.isDue = chat.due.map { $0 <= now } == true
        chats[behind.chat] = chat
        let start = chat.isDue ? chat.handledForAll : chat.handled
        let after = min(max(start, behind.after), behind.through)
        return (ChatSpan(chat: behind.chat, after: after, through: behind.through), chat.isDue)
    }

    /// Begins a span of `work`. Removes and returns the waits that are checked with it, and the
    /// entry after which it is new to the other members.
    mutating func begin(_ span: ChatSpan) -> (due: Waits, newAfter: SequenceNumber) {
        guard var chat = chats[span.chat], chat.isDue else { return ([:], span.after) }
        let (waits, handled) = (chat.waits, chat.handled)
        membersCount -= waits.count
        (chat.waits, chat.due) = ([:], nil)
        // If a notification fails, the whole span is found again.
        (chat.handled, chat.isDue) = (span.after, false)
        chats[span.chat] = chat
        return (waits, max(handled, span.after))
    }

    /// Ends a span of `work`. Returns the entries that the replicated position can pass now.
    mutating func finish(_ span: ChatSpan) -> ChatSpan {
        guard var chat = chats[span.chat] else { return span }
        chat.handled = span.through
        chats[span.chat] = chat.waits.isEmpty ? nil : chat
        let end = max(chat.handledForAll, chat.position)
        return ChatSpan(chat: span.chat, after: chat.position, through: end)
    }
}
