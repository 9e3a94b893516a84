internal import Base
internal import ChatTypes
internal import MessageWire

// Since format 4, server keys that manage all chats can read and post without being members.

extension ChatTable {
    /// Calls `body` with the chat. Nil if the chat does not exist or is deleted, or if the user is
    /// neither a member nor a server key.
    func withChat<Result>(
        _ chat: ChatID, for user: UserID, isByKey: Bool, _ body: (borrowing ChatState) -> Result?
    ) -> Result? {
        withChat(chat) { state, _ in
            guard isByKey ? !state.isDeleted : state.memberIndex(of: user) != nil else {
                return nil
            }
            return body(state)
        }
    }

    /// A server key reads a chat from its first entry on, even if its bot has joined later.
    func readable(_ chat: ChatID, by user: UserID, isByKey: Bool) -> ReadableChat? {
        guard isByKey else { return readable(chat, by: user) }
        return withChat(chat, for: user, isByKey: true) {
            ReadableChat(history: history(of: $0), first: SequenceNumber(1), kind: $0.kind)
        }
    }
}

extension MessageMachine {
    /// What a chat list shows of one chat (its row), as a server key sees it. If the key's bot is
    /// not a member, nothing is unread and the read position is 0.
    func row(of chat: ChatID, forKeyOf bot: UserID, without hidden: HiddenMessages) -> HeadsReading?
    {
        chats.withChat(chat, for: bot, isByKey: true) { stored in
            var state = copy stored
            let member = state.memberLowerBound(of: bot)
            let isOutsider = state.memberIndex(of: bot) == nil
            state.history = .all
            if isOutsider {
                // The code that makes a row needs a member, so the bot joins this copy of the chat.
                let joined = MemberState(
                    ChatMember(user: bot, role: .member), joined: state.head,
                    ord: state.entries.ord, at: .zero)
                state.members.insert(joined, at: member)
            }
            var row = state.wholeRow(for: member)
            row.details?.membersCount = UInt32(stored.members.count)
            if isOutsider { row.read = .zero }
            var reading = HeadsReading(of: self, list: (1, PendingTotals()))
            reading.add(row, of: state, for: member, in: chats, without: hidden)
            return reading
        }
    }
}

extension ChatState {
    /// Whether the post has an admin's rights because it comes from a server key. Such a key can
    /// delete messages and reactions in every chat. It can add entries only to group chats, since
    /// direct chats show no senders' names. End-to-end encrypted chats are excluded, because the
    /// key cannot encrypt for them.
    ///
    /// A chat that its membership group has lost has no members, and such a key still reads and
    /// posts in it: it cannot be told from a group chat that all members have left.
    func admitsKey(with post: Post) -> Bool {
        guard post.isByKey else { return false }
        // A chat has `recent` once it follows the rules of format 4.
        return post.isRemoval || recent != nil && kind == .group && !takesOnlyCiphertext
    }

    /// The refusal for a sender who is not a member, and whom the chat does not admit as a server
    /// key.
    func refusalOfOutsider(with post: Post) -> MessageRefusal {
        post.isByKey && recent != nil ? .notAllowed : .notFound
    }

    /// Records that a server key adds an entry although its bot is not a member. The bot is treated
    /// like a former member, so that retries of the post are recognised and an export of the bot's
    /// data finds this chat.
    ///
    /// A replica that loads a snapshot takes that for a departure, so the bot's socket may get a
    /// needless `removed`.
    mutating func recordOutsider(with post: Post) {
        newestFormerID = max(newestFormerID, post.clientID.time)
        if !post.isRemoval { recordFormerAuthor(post.sender) }
    }
}
