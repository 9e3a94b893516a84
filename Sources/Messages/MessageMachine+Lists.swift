internal import Base

extension MessageMachine {
    static let listChatsMaximum = 200
    /// Clients get previews of long messages, so a page of them has several chats. Its answer must
    /// fit one frame between nodes.
    static let listBytesMaximum = 8 << 20

    /// The chats of a user here that changed after log index `since`, from `before` down, the
    /// newest first. A page has at least one chat if there is one to show.
    func list(
        of chats: CountedChats, since: LogIndex, before: ListPlace?, limit: UInt16
    ) -> MessageAnswer {
        let limit = min(max(Int(limit), 1), Self.listChatsMaximum)
        var places: [ListPlace] = []
        places.reserveCapacity(userChats[chats.user].count)
        let totals = totals(of: chats) { place, changedAt in
            guard changedAt > since else { return }
            if before.map({ place < $0 }) ?? true { places.append(place) }
        }
        // Newer chats tend to have newer entries, and the sort is fastest on such a run.
        places.reverse()
        places.sort(by: >)
        let heads = heads(of: chats.user, at: places.prefix(limit))
        return .list(
            index: applied.index, heads, isDone: heads.count == places.count, totals: totals)
    }

    /// Adds up what a user has not read here, and shows `visit` each chat on the way.
    func totals(of chats: CountedChats, visit: (ListPlace, _ changedAt: LogIndex) -> Void)
        -> UnreadTotals
    {
        var totals = UnreadTotals()
        var except = chats.except[...]
        for chat in userChats[chats.user] {
            // A call of `visit` in here would copy the chat.
            let found: (UInt32, WallTime?, LogIndex)? = withChat(chat, of: chats.user) {
                state, member in
                (
                    state.unread(of: member).messages, state.entries.latestTime,
                    max(state.changedAt, state.members[member].changedAt)
                )
            }
            guard let (unread, time, changedAt) = found else { continue }
            visit(ListPlace(time: time ?? WallTime(milliseconds: 0), chat: chat), changedAt)
            while let first = except.first, first < chat { except.removeFirst() }
            guard unread > 0, except.first != chat else { continue }
            totals = totals + UnreadTotals(messages: UInt64(unread), chats: 1)
        }
        return totals
    }

    /// The most chats in one answer to `updates`.
    static let updatesMaximum = 1_000

    func updates(for user: UserID, since: LogIndex, after: ChatID) -> MessageAnswer {
        var found = departures.chats(leftBy: user, after: since).filter { $0 > after }
            .map { ChatUpdate.left($0) }
        let chats = userChats[user]
        for chat in chats[chats.indices.lowerBound { chats[$0] <= after }...] {
            if let update = update(of: chat, for: user, since: since) { found.append(update) }
        }
        found.sort { $0.chat < $1.chat }
        return .updates(
            Array(found.prefix(Self.updatesMaximum)), isDone: found.count <= Self.updatesMaximum)
    }

    /// Nil if nothing has changed there for the user.
    private func update(of chat: ChatID, for user: UserID, since: LogIndex) -> ChatUpdate? {
        withChat(chat, of: user) { state, member in
            let hasRead = state.members[member].changedAt > since
            if !hasRead, state.changedAt <= since { return nil }
            return .changed(
                chat, head: state.head, read: hasRead ? state.members[member].read : nil)
        }
    }

    private func heads(of user: UserID, at places: ArraySlice<ListPlace>) -> [ChatHead] {
        var heads: [ChatHead] = []
        heads.reserveCapacity(places.count)
        var bytes = 0
        for place in places {
            guard let head = withChat(place.chat, of: user, { $0.row(for: $1) }) else { continue }
            bytes += 128 + head.title.utf8.count + (head.last?.encodedBytesEstimate ?? 0)
            if bytes > Self.listBytesMaximum, !heads.isEmpty { break }
            heads.append(head)
        }
        return heads
    }
}
