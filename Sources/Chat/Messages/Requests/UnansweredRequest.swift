internal import Base
internal import ChatTypes
internal import MessageWire

/// Decides whether a chat request causes a notification. It may cause only one.
///
/// Nothing records that the notification was sent. Instead, `Hooks`, which sends the notifications,
/// processes each entry of the chat once, and says in `wanted.after` how far it has got. The
/// request may notify until that `seq` has passed the first message after the member's join. If
/// `Hooks` also notifies of joins, the join is that one notification.
struct UnansweredRequest: Sendable {
    /// `mayNotify` looks back over at most this many messages that could not notify. With more, the
    /// request stays silent.
    private static let passedMaximum = 64

    private let wanted: WantedNotice
    /// The entry with which the member joined the chat.
    private let joined: SequenceNumber
    private let notifiesOfJoin: Bool

    /// Nil if the chat is not a chat request, or if the member has accepted it by writing in it or,
    /// for a group chat, by reading. The chat knows of that before `Membership` does.
    init?(_ wanted: WantedNotice, in chat: borrowing ChatState, to member: Int) {
        guard wanted.request != nil, !chat.hasAnswered(member) else { return nil }
        self.wanted = wanted
        joined = chat.members[member].joined
        notifiesOfJoin = wanted.wantsJoin && chat.kind == .group
    }

    /// Whether the request's one notification is still unused. MLS commits and proposals, messages
    /// of blocked users and replies in the threads of others never notify, so they do not use it
    /// up. Nor does one message that was deleted at once. A second such message does, because it
    /// may have notified in place of the first.
    func mayNotify(for concerns: Concerns, _ cursor: inout EntryCursor, _ load: ChunkLoader)
        throws(FlushedPlace) -> Bool
    {
        guard wanted.request == .ringsOnce else { return false }
        if notifiesOfJoin { return wanted.after < joined }
        var end = min(wanted.after, cursor.history.head)
        var hasPassedDeletion = false
        for _ in 0..<Self.passedMaximum {
            guard end > joined, let seq = try cursor.lastMessage(upTo: end, load), seq > joined
            else { return true }
            let handled = try cursor.entry(at: seq, load)
            // Whether it is a reply without mentions, in a thread that the member does not follow.
            let isForOthers =
                handled.body?.hasMentions == false
                && concerns.message(in: handled).map(concerns.member.attends) == false
            if !isForOthers, !handled.isHandshake, !wanted.blocked.contains(handled.from) {
                guard !hasPassedDeletion, try Self.wasDeletedAtOnce(handled, &cursor, load) else {
                    return false
                }
                hasPassedDeletion = true
            }
            end = SequenceNumber(seq.rawValue - 1)
        }
        return false
    }

    /// Whether the chat's next entry deleted the message so soon that it has probably caused no
    /// notification.
    private static func wasDeletedAtOnce(
        _ message: ChatEntry, _ cursor: inout EntryCursor, _ load: ChunkLoader
    ) throws(FlushedPlace) -> Bool {
        // While the chat's time is ahead it stands still, and so every deletion would look prompt.
        guard message.seq < cursor.history.head, message.written == nil else { return false }
        let next = try cursor.entry(at: message.seq.next, load)
        return next.kind == .delete && next.message == message.seq
            && next.time < message.time.advanced(byMilliseconds: WantedNotice.readingMilliseconds)
    }
}
