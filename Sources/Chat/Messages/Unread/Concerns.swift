internal import Base
internal import ChatTypes
internal import MessageWire

/// Decides which messages of a chat are relevant to one member at one moment. Unread counts,
/// mentions, totals, previews, the order of the chat list and notifications all use it.
///
/// A message is relevant if all of this holds:
///
/// - The member may read it, has not cleared it from their own view of the chat, did not write it,
///   and has not blocked its sender.
/// - It is not deleted, erased or expired, and is not imported or an MLS commit or proposal.
/// - It is in the main conversation or in a thread that the member follows, or it mentions the
///   member.
///
/// A relevant message is unread if it lies after the member's read position in the main
/// conversation or, for a reply, in its thread. The member may read all such messages, because
/// positions begin at the join.
struct Concerns: Sendable {
    var member: MemberState
    /// The chat's newest messages.
    let recent: RecentMessages
    /// How far the member has cleared the chat, and whom the member has blocked.
    let hidden: HiddenMessages
    /// The authors of the messages that are unread mentions, and when those messages expire.
    let mentioning: MentioningMessages
    private let erased: SortedMap<UserID, UInt64>
    let expiry: Expiry

    init(
        of summary: ChatState.Summary, without hidden: HiddenMessages = HiddenMessages(),
        erased: SortedMap<UserID, UInt64>, _ expiry: Expiry
    ) {
        (member, mentioning) = (summary.member, summary.mentioning)
        (self.hidden, self.erased, self.expiry) = (hidden, erased, expiry)
        // A chat gets its list of recent messages with its first command in cluster format 4. Until
        // then, count as that command will: the list is empty, and the member's unread messages are
        // all in the sums of `OlderMessages`.
        recent = summary.recent ?? RecentMessages(after: summary.end)
        if summary.recent == nil { member.main.older = OlderMessages(of: member, at: summary.end) }
        // A mention in a thread's first message makes the member follow the thread, unless the
        // member has blocked its author.
        guard !hidden.blocked.isEmpty else { return }
        for index in member.threads.indices {
            guard let mention = member.threads[index].firstMention else { continue }
            if hidden.isBlocked(mention.author) { member.threads[index].ignoreFirstMention() }
        }
    }

    /// The fields of an entry that decide whether it is relevant. Nil if it is relevant to nobody,
    /// because it is an MLS commit or proposal, or is not a message with content.
    func message(in entry: ChatEntry) -> RecentMessage? {
        guard entry.kind == .message, entry.body != nil, let lifetime = entry.lifetime else {
            return nil
        }
        // Replies up to `recent.start` are from before format 4, and count as part of the main
        // conversation.
        return RecentMessage(
            seq: entry.seq, author: entry.from, lifetime: lifetime,
            thread: entry.seq > recent.start ? entry.thread : nil)
    }

    func isUnread(_ message: RecentMessage) -> Bool {
        member.hasUnread(message) && isPresent(message)
    }

    /// Whether an entry can be the preview that the chat list shows: it is relevant to the member,
    /// or would be if it were not the member's own or imported.
    func mayPreview(_ entry: ChatEntry) -> Bool {
        guard let message = message(in: entry), isPresent(message) else { return false }
        // The member's state forgets a mention once it is read, so the entry's own mentions are
        // checked too.
        return member.attends(to: message) || entry.body?.mentionsAll == true
            || entry.body?.mentions.contains(member.user) == true
    }

    /// Whether the message is neither cleared nor expired, and its author is neither blocked nor
    /// erased.
    func isPresent(_ message: RecentMessage) -> Bool {
        message.seq > hidden.cleared && hears(message.author) && !expiry.hasEnded(message.lifetime)
    }

    /// False if the member has blocked the author, or the author's messages are erased.
    func hears(_ author: UserID) -> Bool {
        (hidden.blocked.isEmpty || !hidden.isBlocked(author))
            && (erased.isEmpty || erased[author] == nil)
    }

    /// The time by which the member's chat list is ordered.
    var active: WallTime {
        member.threads.reduce(recent.activity.time(without: hidden) ?? .zero) {
            max($0, $1.activity.time(without: hidden) ?? $0)
        }
    }
}

extension ChatTable {
    /// The member's `Concerns` for a query: expiry is judged at the time of the query.
    func concerns(of summary: ChatState.Summary, without hidden: HiddenMessages) -> Concerns {
        Concerns(of: summary, without: hidden, erased: erasures.users, expiry)
    }

    /// Nil if the user is not a member. An idle chat is kept as bytes, and its quick summary lacks
    /// `mentioning`. So the whole chat is decoded if the user has unread mentions.
    func concerns(of user: UserID, in chat: ChatID, without hidden: HiddenMessages) -> Concerns? {
        guard let short = summary(of: chat, for: user) else { return nil }
        guard !short.member.allMentions.isEmpty else { return concerns(of: short, without: hidden) }
        let whole = withChat(chat) { state, _ in state.memberIndex(of: user).map(state.summary) }
        return concerns(of: whole ?? short, without: hidden)
    }
}
