internal import Base
internal import MessageWire

/// Decides whether a chat rings that is a request to a member.
///
/// Nothing records that a request has rung. A hook's position passes each message once, so the
/// request rings while that position lies before the first message after the member's join.
struct UnansweredRequest: Sendable {
    /// After this many messages that could not ring, a request stays silent.
    private static let passedMaximum = 64

    private let wanted: WantedNotice
    private let joined: SequenceNumber

    /// Nil if the chat rings as any other. `Membership` hears of an answer later than the chat.
    init?(_ wanted: WantedNotice, in chat: borrowing ChatState, to member: Int) {
        guard wanted.request != nil, !chat.hasAnswered(member) else { return nil }
        self.wanted = wanted
        joined = chat.members[member].joined
    }

    /// Commits, messages of blocked users and replies in the threads of others never ring, so they
    /// do not use up the notification. A deleted message does: it may have rung.
    func mayRing(for concerns: Concerns, _ cursor: inout EntryCursor, _ load: ChunkLoader)
        throws(SealedPlace) -> Bool
    {
        guard wanted.request == .ringsOnce else { return false }
        var end = min(wanted.after, cursor.history.head)
        for _ in 0..<Self.passedMaximum {
            guard end > joined, let seq = try cursor.lastMessage(upTo: end, load), seq > joined
            else { return true }
            let handled = try cursor.entry(at: seq, load)
            let isForOthers =
                handled.body?.hasMentions == false
                && concerns.message(in: handled).map(concerns.member.attends) == false
            guard isForOthers || handled.isCommit || wanted.blocked.contains(handled.from) else {
                return false
            }
            end = SequenceNumber(seq.rawValue - 1)
        }
        return false
    }
}
