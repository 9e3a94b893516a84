internal import Base
internal import ChatTypes
internal import MessageWire

// Server keys that manage all chats read and post without being members. Since format 4.

extension ChatTable {
    /// Lends a chat for a query. Nil if it does not exist or is deleted, or the user is neither a
    /// member nor a key.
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

    /// A key reads a chat from its first entry on, also if its bot has joined later.
    func readable(_ chat: ChatID, by user: UserID, isByKey: Bool) -> ReadableChat? {
        guard isByKey else { return readable(chat, by: user) }
        return withChat(chat, for: user, isByKey: true) {
            ReadableChat(history: history(of: $0), first: SequenceNumber(1), kind: $0.kind)
        }
    }
}

extension MessageMachine {
    /// One chat as a key sees it. If its bot is no member, nothing is unread and `read` is 0.
    func row(of chat: ChatID, forKeyOf bot: UserID, without hidden: HiddenMessages) -> HeadsReading?
    {
        chats.withChat(chat, for: bot, isByKey: true) { stored in
            var state = copy stored
            let member = state.memberLowerBound(of: bot)
            let isOutsider = state.memberIndex(of: bot) == nil
            state.history = .all
            if isOutsider {
                // All parts of a row are made for a member, so the bot joins this copy.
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
    /// Whether the post has an admin's rights because it is a key's. A key removes in every chat.
    /// It adds only to groups, since direct chats show no senders' names, and it cannot encrypt for
    /// a sealed one.
    func admitsKey(with post: Post) -> Bool {
        guard post.isByKey else { return false }
        return post.isRemoval || recent != nil && kind == .group && !takesOnlyCiphertext
    }

    /// For a sender who is no member, and whom the chat does not admit as a key.
    func refusalOfOutsider(with post: Post) -> MessageRefusal {
        post.isByKey && recent != nil ? .notAllowed : .notFound
    }

    /// Notes that a key adds an entry although its bot is no member.
    mutating func recordOutsider(with post: Post) {
        newestFormerID = max(newestFormerID, post.clientID.time)
        if !post.isRemoval { recordFormerAuthor(post.sender) }
    }
}
