internal import Base
internal import ChatTypes
internal import MessageWire

/// Decides which messages of a chat concern one member at one moment. Counts, mentions, totals,
/// previews, the order of the list and notifications all ask it.
///
/// A message concerns her if all of this holds:
///
/// - She may read it, has not cleared it, did not write it, and has not blocked its sender.
/// - It is not deleted, erased or expired, and is neither a commit nor an import.
/// - It is in the main column, or in a thread that she follows, or it mentions her.
///
/// It is unread if it also lies after her position in its column. She may read all such messages,
/// because her positions begin at her join.
struct Concerns: Sendable {
    var member: MemberState
    let recent: RecentMessages
    let hidden: HiddenMessages
    let mentioning: MentioningMessages
    private let erased: SortedMap<UserID, UInt64>
    let expiry: Expiry

    init(
        of summary: ChatState.Summary, without hidden: HiddenMessages = HiddenMessages(),
        erased: SortedMap<UserID, UInt64>, _ expiry: Expiry
    ) {
        (member, mentioning) = (summary.member, summary.mentioning)
        (self.hidden, self.erased, self.expiry) = (hidden, erased, expiry)
        // A chat without a command in format 4 counts as it will right after its first one.
        recent = summary.recent ?? RecentMessages(after: summary.end)
        if summary.recent == nil { member.main.older = OlderMessages(of: member, at: summary.end) }
        guard !hidden.blocked.isEmpty else { return }
        for index in member.threads.indices {
            guard let mention = member.threads[index].firstMention else { continue }
            if hidden.isBlocked(mention.author) { member.threads[index].ignoreFirstMention() }
        }
    }

    /// What the rule needs of an entry. Nil if the entry concerns nobody, because it is a commit or
    /// no message with content.
    func message(in entry: ChatEntry) -> RecentMessage? {
        guard entry.kind == .message, entry.body != nil, let lifetime = entry.lifetime else {
            return nil
        }
        return RecentMessage(
            seq: entry.seq, author: entry.from, lifetime: lifetime,
            thread: entry.seq > recent.start ? entry.thread : nil)
    }

    func isUnread(_ message: RecentMessage) -> Bool {
        member.hasUnread(message) && isPresent(message)
    }

    /// Whether an entry in its present state concerns her, or would if it were not her own or
    /// imported.
    func mayPreview(_ entry: ChatEntry) -> Bool {
        guard let message = message(in: entry), isPresent(message) else { return false }
        // Her state forgets a mention once she has read it.
        return member.attends(to: message) || entry.body?.mentionsAll == true
            || entry.body?.mentions.contains(member.user) == true
    }

    /// Whether the message is neither cleared nor expired, and she hears its author.
    func isPresent(_ message: RecentMessage) -> Bool {
        message.seq > hidden.cleared && hears(message.author) && !expiry.hasEnded(message.lifetime)
    }

    /// False if she has blocked the author, or the author's messages are erased.
    func hears(_ author: UserID) -> Bool {
        (hidden.blocked.isEmpty || !hidden.isBlocked(author))
            && (erased.isEmpty || erased[author] == nil)
    }

    /// The time by which her chat list is ordered.
    var active: WallTime {
        member.threads.reduce(recent.activity.time(without: hidden) ?? .zero) {
            max($0, $1.activity.time(without: hidden) ?? $0)
        }
    }
}

extension ChatTable {
    /// The rule as a query applies it: expiry is judged at the time of the query.
    func concerns(of summary: ChatState.Summary, without hidden: HiddenMessages) -> Concerns {
        Concerns(of: summary, without: hidden, erased: erasures.users, expiry)
    }

    /// Nil if the user is no member. The chat's row is unpacked only if she has unread mentions.
    func concerns(of user: UserID, in chat: ChatID, without hidden: HiddenMessages) -> Concerns? {
        guard let short = summary(of: chat, for: user) else { return nil }
        guard !short.member.allMentions.isEmpty else { return concerns(of: short, without: hidden) }
        let whole = withChat(chat) { state, _ in state.memberIndex(of: user).map(state.summary) }
        return concerns(of: whole ?? short, without: hidden)
    }
}
