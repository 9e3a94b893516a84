import Base
import MembershipWire
import MessageWire

/// Message groups and membership groups stream their committed changes to this node, which pushes
/// them to sessions. This type has the users whose sessions may have missed part of such a stream,
/// each from some log index on. A `Loss` describes what one user may have missed of one group.
///
/// The group is asked which chats have changed since that index, a few users at a time, until it
/// answers. Until then, the first new entry of each chat needs a `gap` frame before it.
struct MissedUpdates: Sendable {
    struct Query: Hashable, Sendable {
        let user: UserID
        let group: ReplicaGroupID
        let since: LogIndex
        /// The answer begins after this chat. Earlier answers have covered the chats up to it.
        let after: ChatID
    }

    fileprivate struct Loss: Sendable {
        var since: LogIndex
        /// The group's answers so far have covered the chats up to this one.
        var after = ChatID(0)
        var isAsked = false
        /// Whether more was missed after the group was asked, so that it must be asked again.
        var isRenewed = false
        /// The chats for which the stream has since brought an entry or the user's removal.
        var chatsWithEntries: Set<ChatID> = []
        /// The chats for which the stream has since brought the user's own read position.
        var chatsWithMarks: Set<ChatID> = []
        /// What the membership group's stream has since brought updates about, such as one
        /// friendship.
        var subjects: Set<UserUpdate.Subject> = []
    }

    fileprivate struct GroupLosses: Sendable {
        var byUser = HashTable<UserID, Loss>()
        /// The users for whom the group must be asked, from the index `front` on.
        var waiting: [UserID] = []
        var front = 0
        var askedCount = 0
        /// When to ask again after a failure.
        var retryAt: Instant?
    }

    private var groups: SortedMap<ReplicaGroupID, GroupLosses> = SortedMap()

    /// The most open queries to one group. More would overload it just when all its users wait.
    fileprivate static let askedMaximum = 16
    static let retryDelay: Duration = .seconds(1)

    var isEmpty: Bool { groups.isEmpty }

    var nextDeadline: Instant? { groups.isEmpty ? nil : groups.values.compactMap(\.retryAt).min() }

    /// Adds what `user` may have missed after `since`.
    mutating func add(_ user: UserID, of group: ReplicaGroupID, since: LogIndex) {
        if groups[group] == nil { groups[group] = GroupLosses() }
        groups.update(group) { losses in
            if let known = losses.byUser[user] {
                var loss = Loss(since: min(known.since, since))
                loss.isAsked = known.isAsked
                loss.isRenewed = known.isAsked
                losses.byUser[user] = loss
            } else {
                losses.byUser[user] = Loss(since: since)
                losses.waiting.append(user)
            }
        }
    }

    /// A group was split. Its successors are asked in its place, from the same index. An answer of
    /// the parent that is still on its way will be ignored.
    ///
    /// - Parameter concerns: whether a successor streams anything for the user.
    mutating func pass(
        _ parent: ReplicaGroupID, to successors: [ReplicaGroupID],
        where concerns: (ReplicaGroupID, UserID) -> Bool
    ) {
        guard let losses = groups.removeValue(forKey: parent) else { return }
        for user in losses.byUser.sortedKeys() {
            guard var loss = losses.byUser[user] else { continue }
            (loss.isAsked, loss.isRenewed) = (false, false)
            for group in successors where concerns(group, user) {
                let isNew = groups[group]?.byUser[user] == nil
                add(user, of: group, since: loss.since)
                if isNew { _ = update(user, of: group) { $0 = loss } }
            }
        }
    }

    /// The next query to send. Nil if every group has no waiting user, has `askedMaximum` open
    /// queries, or is in its pause after a failure.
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

    /// The stream has brought the user's own read position, so the answer need not repeat it.
    mutating func recordMark(of user: UserID, in chat: ChatID, of group: ReplicaGroupID) {
        _ = update(user, of: group) { $0.chatsWithMarks.insert(chat) }
    }

    /// The stream has brought an update about `subject`, so the answer need not repeat it.
    mutating func recordUpdate(
        _ subject: UserUpdate.Subject, of user: UserID, in group: ReplicaGroupID
    ) {
        _ = update(user, of: group) { $0.subjects.insert(subject) }
    }

    /// Takes the answer of a membership group, and returns what the user does not know yet.
    mutating func answered(
        _ user: UserID, of group: ReplicaGroupID, _ updates: [UserUpdate]
    ) -> [UserUpdate] {
        let unknown = update(user, of: group) { loss in
            updates.filter { !loss.subjects.contains($0.subject) }
        }
        finish(user, of: group)
        return unknown ?? []
    }

    /// Takes the answer of a message group, and returns the updates that the user does not know
    /// yet. Unless `isDone`, the group is asked again for the rest.
    mutating func answered(
        _ user: UserID, of group: ReplicaGroupID, _ updates: [ChatUpdate], isDone: Bool
    ) -> [ChatUpdate] {
        let unknown = update(user, of: group) { loss in
            updates.compactMap { loss.unknown(in: $0) }
        }
        if isDone {
            finish(user, of: group)
        } else {
            _ = update(user, of: group) { $0.after = updates.last?.chat ?? $0.after }
            ask(user, of: group, again: nil)
        }
        return unknown ?? []
    }

    /// Removes the user's `Loss`, unless more was missed since the group was asked.
    mutating func finish(_ user: UserID, of group: ReplicaGroupID) {
        guard let loss = groups[group]?.byUser[user] else { return }
        guard !loss.isRenewed else { return ask(user, of: group, again: nil) }
        groups.update(group) { losses in
            losses.byUser[user] = nil
            losses.askedCount -= loss.isAsked ? 1 : 0
        }
        if groups[group]?.byUser.isEmpty == true { groups.removeValue(forKey: group) }
    }

    /// The group did not answer.
    mutating func fail(_ user: UserID, of group: ReplicaGroupID, at now: Instant) {
        ask(user, of: group, again: now + Self.retryDelay)
    }

    /// Queues the user for another query.
    ///
    /// - Parameter again: the group is not asked before this time; nil for no pause.
    private mutating func ask(_ user: UserID, of group: ReplicaGroupID, again: Instant?) {
        groups.update(group) { losses in
            guard var loss = losses.byUser[user], loss.isAsked else { return }
            if loss.isRenewed { loss.after = ChatID(0) }
            loss.isAsked = false
            loss.isRenewed = false
            losses.byUser[user] = loss
            losses.askedCount -= 1
            losses.waiting.append(user)
            if let again { losses.retryAt = again }
        }
    }

    private mutating func update<Result>(
        _ user: UserID, of group: ReplicaGroupID, _ body: (inout Loss) -> Result
    ) -> Result? {
        groups.update(group) { $0.byUser.update(user, body) } ?? nil
    }
}

extension MissedUpdates.GroupLosses {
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
        return byUser.update(user) { loss in
            loss.isAsked = true
            return MissedUpdates.Query(
                user: user, group: group, since: loss.since, after: loss.after)
        }
    }
}

extension MissedUpdates.Loss {
    /// The part of an update that the user does not know yet. The stream may have brought newer
    /// changes while the query was under way.
    fileprivate func unknown(in update: ChatUpdate) -> ChatUpdate? {
        switch update {
        case .left(let chat): return chatsWithEntries.contains(chat) ? nil : update
        case .changed(let chat, let head, let read):
            let isKnown = chatsWithEntries.contains(chat)
            let newRead = chatsWithMarks.contains(chat) ? nil : read
            guard !isKnown || newRead != nil else { return nil }
            // With a `head` of zero, the session gets only the read position and no `gap`.
            return .changed(chat, head: isKnown ? .zero : head, read: newRead)
        }
    }
}
