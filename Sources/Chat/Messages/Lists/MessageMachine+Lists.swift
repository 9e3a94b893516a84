public import Base
internal import ChatTypes
internal import MessageWire

// The queries for a user's chat list and unread totals.
//
// A list has a small "line" for each chat, with its place in the order and its unread count. A
// "row" is all that a client gets about a chat. `chats.lists` caches both for recent users.
// `ShownChats` says what the user hides: blocked senders, chats that the unread totals leave out,
// and chats that the user has cleared up to some entry.
//
// A cached list is valid only for its "basis": the user's blocks, and what has expired. A "reading"
// is an answer that may still need entries from history files, which a worker then reads.

extension MessageMachine {
    static let listChatsMaximum = 200

    /// The user's chats in this group that changed after log index `since`, the newest first,
    /// starting below `before`. A page has at least one chat if there is one to show.
    func list(
        of chats: ShownChats, since: LogIndex, before: ListPlace?, limit: UInt16,
        seen: TimelinePosition? = nil
    ) -> HeadsReading {
        let limit = min(max(Int(limit), 1), Self.listChatsMaximum)
        let user = chats.counted.user
        let basis = KeptLists.Basis(blocked: chats.blocked, self.chats.expiry)
        let kept = self.chats.lists[user, basis]
        let list = kept?.list ?? newList(of: chats)
        // One extra chat tells whether another page follows.
        let found = list.chats(since: since, before: before, limit: limit + 1)
        var reading = HeadsReading(of: self, list: (found.count, totals(of: list, as: chats)))
        reading.timeline = timelines.cursorID(after: seen, at: applied.index)
        reading.cutsTexts = rules.has(.cutRowTexts)
        reading.encodesRows = rules.has(.encodedRows)
        let rows = kept?.rows ?? HashTable()
        for chat in found.prefix(limit) {
            // A cached row is valid until the user clears more of the chat, or one of its messages
            // expires, which happens at `row.end`.
            if let row = rows[chat], row.cleared == chats.cleared.through(in: chat),
                row.end.map({ basis.time < $0 }) ?? true
            {
                reading.add(kept: row.encoded)
                continue
            }
            // Lets `keepRows` add the new row to the user's cached list.
            if kept != nil { reading.keeper = (chats, self.chats.expiry) }
            withChat(chat, of: user) { state, member in
                reading.add(
                    state.row(for: member), of: state, for: member, in: self.chats,
                    without: chats[chat])
            }
        }
        return reading
    }

    private func newList(of shown: ShownChats) -> UserList {
        var list = UserList()
        list.replace(HashTable(), by: lines(of: shown, in: userChats[shown.counted.user]))
        return list
    }

    /// The lines take the user's blocks into account, but not what the user has cleared.
    private func lines(of shown: ShownChats, in ids: [ChatID]) -> [UserList.Line] {
        let hidden = HiddenMessages(from: shown.blocked)
        return ids.compactMap { chat in
            chats.summary(of: chat, for: shown.counted.user).map {
                UserList.Line(of: chat, $0, chats.concerns(of: $0, without: hidden))
            }
        }
    }

    /// Brings the user's cached list up to date, or begins one if the user has enough chats in this
    /// group.
    mutating func refreshList(of shown: ShownChats) {
        let (user, basis) = (
            shown.counted.user, KeptLists.Basis(blocked: shown.blocked, chats.expiry)
        )
        let outdated = chats.lists.outdatedChats(of: user, on: basis)
        let changed = outdated ?? userChats[user]
        guard outdated != nil || changed.count >= KeptLists.chatsMinimum else { return }
        chats.lists.refresh(user, with: lines(of: shown, in: changed), on: basis, at: applied.index)
    }

    /// Caches the rows of an answer that a worker has calculated.
    public mutating func keep(_ answer: Bytes, of reading: any HistoryReading) {
        // A comparison of types costs less than a cast that fails.
        guard type(of: reading) == HeadsReading.self, let list = reading as? HeadsReading else {
            return
        }
        do throws(DecodeFailure) {
            keepRows(in: try MessageAnswer(decoding: answer), of: list)
        } catch {
            unreachable("\(group) cannot read its own list: \(error)")
        }
    }

    mutating func keepRows(in answer: MessageAnswer, of reading: HeadsReading) {
        guard let (shown, expiry) = reading.keeper, reading.hasWholeRows else { return }
        let index: LogIndex
        let rows: [EncodedRow]
        if case .rows(timelines.cursorID, let readAt, let all, _, _) = answer {
            index = readAt
            rows = all.filter { reading.isFresh($0.chat) }
        } else if case .listIn(timelines.cursorID, let readAt, let heads, _, _) = answer {
            index = readAt
            rows = heads.filter { reading.isFresh($0.chat) }.map { EncodedRow($0) }
        } else {
            return
        }
        guard index <= applied.index else { return }
        let fresh: [KeptLists.Row] = rows.map {
            KeptLists.Row(
                encoded: $0, cleared: shown.cleared.through(in: $0.chat),
                end: expiry.isUsed ? expiry.end(of: $0.ownHead) : nil)
        }
        let basis = KeptLists.Basis(blocked: shown.blocked, expiry)
        chats.lists.keep(fresh, of: shown.counted.user, readAt: index, on: basis)
    }

    /// One chat with its pins and settings. Nil if `user` is not a member.
    func row(of chat: ChatID, for user: UserID, without hidden: HiddenMessages) -> HeadsReading? {
        withChat(chat, of: user) { state, member in
            let row = state.wholeRow(for: member)
            var reading = HeadsReading(of: self, list: (1, PendingTotals()))
            reading.add(row, of: state, for: member, in: chats, without: hidden)
            return reading
        }
    }

    /// The rows of those chats among `ids` that have changed after log index `since`.
    func heads(of user: UserID, _ ids: [ChatID], since: LogIndex) -> HeadsReading {
        var reading = HeadsReading(of: self, list: nil)
        for chat in ids {
            withChat(chat, of: user) { state, member in
                guard max(state.changedAt, state.members[member].changedAt) > since else { return }
                reading.add(state.head(for: member), of: state, for: member, in: chats)
            }
        }
        return reading
    }

    func totals(of users: [ShownChats]) -> TotalsReading {
        TotalsReading(
            users: users.map { shown in
                let basis = KeptLists.Basis(blocked: shown.blocked, chats.expiry)
                let list = chats.lists[shown.counted.user, basis]?.list ?? newList(of: shown)
                return sum(of: list, as: shown)
            })
    }

    /// The unread totals, without the chats that `shown` leaves out and the messages that the user
    /// has cleared.
    private func totals(of list: UserList, as shown: ShownChats) -> PendingTotals {
        let (except, archived) = (shown.counted.except, shown.counted.archived)
        guard list.totals.chats > 0, !except.isEmpty || !archived.isEmpty || !shown.cleared.isEmpty
        else {
            return PendingTotals(known: list.totals)
        }
        if let known: UnreadTotals = list.shownTotals, list.shown?.chats == shown {
            return PendingTotals(known: known)
        }
        return sum(of: list, as: shown)
    }

    /// Stores `shown` with the user's cached list, and its totals unless they need a history file.
    mutating func keepTotals(of shown: ShownChats) {
        let basis = KeptLists.Basis(blocked: shown.blocked, chats.expiry)
        guard let list = chats.lists[shown.counted.user, basis]?.list,
            list.shownTotals == nil || list.shown?.chats != shown
        else { return }
        let pending: PendingTotals = totals(of: list, as: shown)
        chats.lists.keep(pending.cleared.isEmpty ? pending.known : nil, as: shown)
    }

    private func sum(of list: UserList, as shown: ShownChats) -> PendingTotals {
        let except = shown.counted.except
        var totals = PendingTotals()
        for line in list.lines where line.unreadCount > 0 {
            let chat = line.place.chat
            let place = except.indices.lowerBound { except[$0] < chat }
            guard place == except.count || except[place] != chat else { continue }
            guard !isArchived(line, in: shown) else { continue }
            totals.counted.append(chat)
            guard shown.cleared.through(in: chat) > line.unreadAfter else {
                totals.add(line.unreadCount)
                continue
            }
            guard let summary = chats.summary(of: chat, for: shown.counted.user) else { continue }
            let concerns = chats.concerns(of: summary, without: shown[chat])
            if concerns.needsHistory, let source = chats.readable(chat, by: shown.counted.user) {
                totals.cleared.append((concerns, source.history))
            } else {
                totals.add(concerns.unreadMessages.counts.total)
            }
        }
        return totals
    }

    /// Whether the chat is archived until its next message, and no such message has come yet.
    private func isArchived(_ line: UserList.Line, in shown: ShownChats) -> Bool {
        let (chat, active) = (line.place.chat, line.place.time)
        guard let point = shown.counted.archived.point(of: chat) else { return false }
        // The chat was archived at `point`. If its last activity has the same time, it stays
        // archived unless an unread message has a higher `seq` than `point`.
        guard active == point.time else { return active < point.time }
        // The line does not know what the user has cleared, so a cleared chat needs a closer look.
        guard shown.cleared.through(in: chat) > .zero else { return line.newestUnread <= point.seq }
        let concerns = chats.concerns(of: shown.counted.user, in: chat, without: shown[chat])
        return concerns?.newestUnread ?? .zero <= point.seq
    }

    /// The most chats in one answer to `updates`.
    static let updatesMaximum = 1_000

    /// What a device of the user has missed after log index `since`, in the chats with ids above
    /// `after`.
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

    /// Nil if nothing in the chat has changed for the user since that log index.
    private func update(of chat: ChatID, for user: UserID, since: LogIndex) -> ChatUpdate? {
        guard let summary = chats.summary(of: chat, for: user),
            max(summary.changedAt, summary.member.changedAt) > since
        else { return nil }
        let member = summary.member
        return .changed(
            chat, head: summary.end.head, read: member.changedAt > since ? member.read : nil)
    }
}
