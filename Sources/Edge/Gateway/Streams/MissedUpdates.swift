import Base
import MembershipWire
import MessageWire

/// Users whose sessions may have missed something of a group, from some log index on.
///
/// The group is asked for the chats that have changed, a few users at a time, until it answers.
/// Until then, the first entry of each chat needs a `gap` before it.
struct MissedUpdates: Sendable {
    struct Query: Hashable, Sendable {
        let user: UserID
        let group: ReplicaGroupID
        let since: LogIndex
        /// Chats up to this one were told already.
        let after: ChatID
    }

    fileprivate struct Debt: Sendable {
        var since: LogIndex
        var after = ChatID(0)
        var isAsked = false
        /// More was missed after the group was asked.
        var isRenewed = false
        /// Chats of which an entry or a removal has come meanwhile. Only used for look-ups.
        var chatsWithEntries: Set<ChatID> = []
        /// Chats in which the user's own position has come meanwhile. Only used for look-ups.
        var chatsWithMarks: Set<ChatID> = []
        /// What the membership group has told meanwhile. Only used for look-ups.
        var subjects: Set<UserUpdate.Subject> = []
    }

    fileprivate struct GroupDebts: Sendable {
        var byUser = HashTable<UserID, Debt>()
        var waiting: [UserID] = []
        var front = 0
        var askedCount = 0
        /// When to ask again after a failure.
        var retryAt: Instant?
    }

    private var groups: SortedMap<ReplicaGroupID, GroupDebts> = SortedMap()

    /// For each group. More would burden it just when all its users wait.
    fileprivate static let askedMaximum = 16
    static let retryDelay: Duration = .seconds(1)

    var isEmpty: Bool { groups.isEmpty }

    var nextDeadline: Instant? { groups.isEmpty ? nil : groups.values.compactMap(\.retryAt).min() }

    /// Adds what `user` may have missed after `since`.
    mutating func add(_ user: UserID, of group: ReplicaGroupID, since: LogIndex) {
        if groups[group] == nil { groups[group] = GroupDebts() }
        groups.update(group) { debts in
            if let known = debts.byUser[user] {
                var debt = Debt(since: min(known.since, since))
                debt.isAsked = known.isAsked
                debt.isRenewed = known.isAsked
                debts.byUser[user] = debt
            } else {
                debts.byUser[user] = Debt(since: since)
                debts.waiting.append(user)
            }
        }
    }

    /// The successors of a group that has ended are asked in its place, from the same index. An
    /// answer of the parent that is still on its way tells nothing.
    mutating func pass(
        _ parent: ReplicaGroupID, to successors: [ReplicaGroupID],
        where concerns: (ReplicaGroupID, UserID) -> Bool
    ) {
        guard let debts = groups.removeValue(forKey: parent) else { return }
        for user in debts.byUser.sortedKeys() {
            guard var debt = debts.byUser[user] else { continue }
            (debt.isAsked, debt.isRenewed) = (false, false)
            for group in successors where concerns(group, user) {
                let isNew = groups[group]?.byUser[user] == nil
                add(user, of: group, since: debt.since)
                if isNew { _ = update(user, of: group) { $0 = debt } }
            }
        }
    }

    /// The next group to ask; nil while enough were asked.
    mutating func next(at now: Instant) -> Query? {
        for group in groups.keys {
            if let query = groups.update(group, { $0.next(of: group, at: now) }) ?? nil {
                return query
            }
        }
        return nil
    }

    /// Whether a `gap` must come before this entry: the first one of the chat since the user may
    /// have missed some.
    mutating func isFirstEntry(
        of chat: ChatID, in group: ReplicaGroupID, for user: UserID
    ) -> Bool {
        update(user, of: group) { $0.chatsWithEntries.insert(chat).inserted } ?? false
    }

    mutating func recordMark(of user: UserID, in chat: ChatID, of group: ReplicaGroupID) {
        _ = update(user, of: group) { $0.chatsWithMarks.insert(chat) }
    }

    mutating func recordUpdate(
        _ subject: UserUpdate.Subject, of user: UserID, in group: ReplicaGroupID
    ) {
        _ = update(user, of: group) { $0.subjects.insert(subject) }
    }

    /// The answer of the membership group: returns what the user does not know yet.
    mutating func answered(
        _ user: UserID, of group: ReplicaGroupID, _ updates: [UserUpdate]
    ) -> [UserUpdate] {
        let unknown = update(user, of: group) { debt in
            updates.filter { !debt.subjects.contains($0.subject) }
        }
        finish(user, of: group)
        return unknown ?? []
    }

    /// The answer of a message group: returns what the user does not know yet, and whether the
    /// group has to be asked for more.
    mutating func answered(
        _ user: UserID, of group: ReplicaGroupID, _ updates: [ChatUpdate], isDone: Bool
    ) -> [ChatUpdate] {
        let unknown = update(user, of: group) { debt in
            updates.compactMap { debt.unknown(in: $0) }
        }
        if isDone {
            finish(user, of: group)
        } else {
            _ = update(user, of: group) { $0.after = updates.last?.chat ?? $0.after }
            ask(user, of: group, again: nil)
        }
        return unknown ?? []
    }

    /// Ends the user's part, unless more was missed since the group was asked.
    mutating func finish(_ user: UserID, of group: ReplicaGroupID) {
        guard let debt = groups[group]?.byUser[user] else { return }
        guard !debt.isRenewed else { return ask(user, of: group, again: nil) }
        groups.update(group) { debts in
            debts.byUser[user] = nil
            debts.askedCount -= debt.isAsked ? 1 : 0
        }
        if groups[group]?.byUser.isEmpty == true { groups.removeValue(forKey: group) }
    }

    /// The group did not answer.
    mutating func fail(_ user: UserID, of group: ReplicaGroupID, at now: Instant) {
        ask(user, of: group, again: now + Self.retryDelay)
    }

    private mutating func ask(_ user: UserID, of group: ReplicaGroupID, again: Instant?) {
        groups.update(group) { debts in
            guard var debt = debts.byUser[user], debt.isAsked else { return }
            if debt.isRenewed { debt.after = ChatID(0) }
            debt.isAsked = false
            debt.isRenewed = false
            debts.byUser[user] = debt
            debts.askedCount -= 1
            debts.waiting.append(user)
            if let again { debts.retryAt = again }
        }
    }

    private mutating func update<Result>(
        _ user: UserID, of group: ReplicaGroupID, _ body: (inout Debt) -> Result
    ) -> Result? {
        groups.update(group) { $0.byUser.update(user, body) } ?? nil
    }
}

extension MissedUpdates.GroupDebts {
    fileprivate mutating func next(
        of group: ReplicaGroupID, at now: Instant
    ) -> MissedUpdates.Query? {
        if let retryAt, now < retryAt { return nil }
        retryAt = nil
        guard askedCount < MissedUpdates.askedMaximum, front < waiting.count else { return nil }
        let user = waiting[front]
        front += 1
        if front == waiting.count {
            waiting.removeAll(keepingCapacity: true)
            front = 0
        }
        askedCount += 1
        return byUser.update(user) { debt in
            debt.isAsked = true
            return MissedUpdates.Query(
                user: user, group: group, since: debt.since, after: debt.after)
        }
    }
}

extension MissedUpdates.Debt {
    /// What of an answer is news. The stream may have brought newer things meanwhile.
    fileprivate func unknown(in update: ChatUpdate) -> ChatUpdate? {
        switch update {
        case .left(let chat): return chatsWithEntries.contains(chat) ? nil : update
        case .changed(let chat, let head, let read):
            let isKnown = chatsWithEntries.contains(chat)
            let newRead = chatsWithMarks.contains(chat) ? nil : read
            guard !isKnown || newRead != nil else { return nil }
            return .changed(chat, head: isKnown ? .zero : head, read: newRead)
        }
    }
}
