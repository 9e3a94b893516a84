import Base
import ChatWire
import ClientOperations
import ClusterRequests
import MembershipWire
import MessageWire
import Settings

/// How far each replica group's stream has come, and what this node's users may have missed of it.
/// A *stream* is the feed of committed changes that a group's leader sends to this node.
///
/// A stream can break, or leave out a user who has only just connected. A client must never miss an
/// entry without being told. So this type asks the group which of the user's chats have changed,
/// and pushes a `gap` frame for each, which makes the client fetch the entries. An entry that
/// arrives before the answer gets a `gap` in front of it.
///
/// A group without a quorum is asked again every second, and delays no other group.
struct StreamGaps: Sendable {
    /// A request for what a user has missed of a group. Pass its answer to `answered`.
    struct Question: Sendable {
        let request: ClusterRequest
        let user: UserID
        let group: ReplicaGroupID
    }

    /// What to do with the user's sessions after an answer.
    enum Directive: Sendable {
        case push([ClientSession.Push])
        /// The group no longer knows what the user has missed, so the clients must reconnect and
        /// load everything again.
        case closeSockets
    }

    /// A user who got the frame `welcome` before all nodes knew of the session.
    private struct UncertainUser: Sendable {
        let user: UserID
        /// This node announces its new sessions to the other nodes, and numbers these changes. This
        /// is the number of the change that names the user.
        let change: UInt64
        /// For each stream that may leave the user out, how far it had come at `welcome`.
        let positions: [(key: ReplicaGroupID, value: LogIndex)]
    }

    private var groups: StreamingGroups
    /// How far the stream of each group has come; without those that have not begun.
    private var streams: SortedMap<ReplicaGroupID, LogIndex> = SortedMap()
    /// The peer at which this node has last subscribed to each group.
    private var publishers = HashTable<ReplicaGroupID, NodeID>()
    /// Ascending by `change`.
    private var uncertain: [UncertainUser] = []
    /// For each user in `uncertain`, the last entry that was pushed of each chat.
    private var uncertainHeads =
        HashTable<UserID, (change: UInt64, heads: [ChatID: SequenceNumber])>()
    private var missed = MissedUpdates()

    /// Whether each message group has begun to stream.
    private(set) var hasMessageStreams = false

    init(_ groups: StreamingGroups) {
        self.groups = groups
        countStreams()
    }

    private mutating func countStreams() {
        hasMessageStreams = groups.areAllMessageGroups(among: streams)
    }

    /// Whether all groups that stream for the user have begun their streams.
    func hasStreams(for user: UserID) -> Bool {
        hasMessageStreams && groups.accountsGroup(of: user).map { streams[$0] != nil } ?? true
    }

    /// Whether no user can have missed anything, which is the usual case.
    var isEmpty: Bool { missed.isEmpty && uncertain.isEmpty }

    var nextDeadline: Instant? { missed.nextDeadline }

    func isMembershipGroup(_ group: ReplicaGroupID) -> Bool { groups.storesAccounts(group) }

    var messageGroupsCount: Int { groups.messageGroupsCount }

    var areAccountsSplit: Bool { groups.areAccountsSplit }

    /// The partitions of accounts that the group stores. Nil unless it is a membership group that
    /// streams.
    func accountPartitions(of group: ReplicaGroupID) -> PartitionRange? {
        groups.accountPartitions(of: group)
    }

    /// Records how far the group's stream has come. Returns true if the stream has just begun.
    mutating func streamed(_ group: ReplicaGroupID, through index: LogIndex) -> Bool {
        guard streams.update(group, { $0 = index }) == nil else { return false }
        streams[group] = index
        countStreams()
        return true
    }

    mutating func subscribed(to group: ReplicaGroupID, at peer: NodeID) { publishers[group] = peer }

    // MARK: - Splits

    /// A group was split. The successors continue its log indexes, so they take over its stream's
    /// position and the unanswered questions about its users.
    mutating func succeeded(_ parent: ReplicaGroupID, by successors: [ReplicaGroupID]) {
        if let index = streams[parent] {
            for group in successors where streams[group] == nil { streams[group] = index }
        }
        replace(parent, by: successors)
    }

    /// Each user of a membership group goes on with the one successor that has the account.
    mutating func accountsSucceeded(_ parent: ReplicaGroupID, by successors: [GroupShare]) {
        groups.divide(parent, among: successors)
        succeeded(parent, by: successors.map(\.group))
    }

    /// Sets the message groups that stream from now on. If a known group is gone and `succeeded`
    /// was not called for it, its successors must be among the groups that have not begun to
    /// stream.
    mutating func follow(_ messageGroups: [ReplicaGroupID]) {
        let fresh = messageGroups.filter { streams[$0] == nil }
        groups.setMessageGroups(messageGroups)
        for group in streams.keys where !isMembershipGroup(group) && !messageGroups.contains(group)
        {
            replace(group, by: fresh.isEmpty ? messageGroups : fresh)
        }
        countStreams()
    }

    private mutating func replace(_ parent: ReplicaGroupID, by successors: [ReplicaGroupID]) {
        streams[parent] = nil
        publishers[parent] = nil
        groups.replace(parent, by: successors)
        missed.pass(parent, to: successors, where: groups.concerns)
        countStreams()
    }

    /// `group` may have been split since a chat list or an `UncertainUser` named it. Its successors
    /// are asked then.
    private mutating func addMissed(_ user: UserID, of group: ReplicaGroupID, since: LogIndex) {
        for serving in groups.serving(for: group) where groups.concerns(serving, user) {
            missed.add(user, of: serving, since: since)
        }
    }

    // MARK: - Why a user may miss entries

    /// The stream of a group could not continue after `index`.
    mutating func interrupted(
        _ group: ReplicaGroupID, since index: LogIndex, for sessions: SessionTable
    ) {
        for user in sessions.users where sessions.isReceiving(user) {
            addMissed(user, of: group, since: index)
        }
    }

    /// Some groups did not answer with their part of a chat list. They are asked until they do.
    /// Returns whether there is anything new to ask.
    mutating func recordMissing(in found: ListedChats, for sessions: SessionTable) -> Bool {
        guard !found.missing.isEmpty, sessions.isPresent(found.user) else { return false }
        for part in found.missing { addMissed(found.user, of: part.group, since: part.index) }
        return true
    }

    /// The user was welcomed before all nodes had acknowledged the announcement `change`, so some
    /// streams may leave out the user's entries. Until all have, a `gap` precedes each entry that
    /// does not directly follow the last one pushed. Then the user gets a `gap` for each chat that
    /// has changed since now.
    ///
    /// Only streams from the nodes that have not acknowledged `change` are affected. A later
    /// subscription is sent after the announcement on the same link, so its publisher knows the
    /// user.
    mutating func beginUncertain(_ user: UserID, until change: UInt64, _ connected: ConnectedUsers)
    {
        let affected = streams.filter { group, _ in
            publishers[group].map { !connected.isKnown(change, to: $0) } ?? true
        }
        uncertainHeads[user] = (change, [:])
        let place = uncertain.firstIndex { change < $0.change } ?? uncertain.count
        uncertain.insert(UncertainUser(user: user, change: change, positions: affected), at: place)
    }

    /// All linked nodes have acknowledged the changes up to `known`.
    mutating func endUncertain(through known: UInt64) {
        while let first = uncertain.first, first.change <= known {
            uncertain.removeFirst()
            if uncertainHeads[first.user]?.change == first.change {
                uncertainHeads[first.user] = nil
            }
            for (group, index) in first.positions {
                addMissed(first.user, of: group, since: index)
            }
        }
    }

    // MARK: - What the streams bring meanwhile

    /// Records that the user gets this entry. Returns the `gap` that must come before it, if any.
    mutating func gap(
        before seq: SequenceNumber, of chat: ChatID, in group: ReplicaGroupID, for user: UserID
    ) -> ClientSession.Push? {
        let isFirst = missed.isFirstEntry(of: chat, in: group, for: user)
        let skips = uncertainHeads.update(user) {
            $0.heads.updateValue(seq, forKey: chat)?.next != seq
        }
        guard isFirst || skips == true, seq.rawValue > 1 else { return nil }
        return .gap(chat: chat, head: SequenceNumber(seq.rawValue - 1))
    }

    /// The stream has brought the user's removal from the chat. This method and the next two record
    /// such news, so that a group's answer, which may be older, does not overwrite it.
    mutating func recordRemoval(of user: UserID, from chat: ChatID, in group: ReplicaGroupID) {
        _ = missed.isFirstEntry(of: chat, in: group, for: user)
    }

    /// The stream has brought the user's own read position.
    mutating func recordMark(of user: UserID, in chat: ChatID, of group: ReplicaGroupID) {
        if !missed.isEmpty { missed.recordMark(of: user, in: chat, of: group) }
    }

    /// The membership group's stream has brought an update.
    mutating func record(_ update: UserUpdate, of user: UserID) {
        guard !missed.isEmpty, let accounts = groups.accountsGroup(of: user) else { return }
        missed.recordUpdate(update.subject, of: user, in: accounts)
    }

    // MARK: - Asking the groups

    /// Returns nil while enough questions are on their way. Forgets users who have left.
    mutating func nextQuestion(for sessions: SessionTable, at now: Instant) -> Question? {
        while let query = missed.next(at: now) {
            let (user, group) = (query.user, query.group)
            let isMembership = isMembershipGroup(group)
            if isPlanted(.ownChangesForgotten), isMembership {
                missed.finish(user, of: group)
                continue
            }
            guard sessions.isPresent(user) else {
                missed.finish(user, of: group)
                continue
            }
            let request: ClusterRequest =
                isMembership
                ? .lookUp(.updates(of: user, since: query.since))
                : .groupQuery(.updates(user: user, since: query.since, after: query.after), group)
            return Question(request: request, user: user, group: group)
        }
        return nil
    }

    mutating func answered(
        _ answer: ClusterResponse, for user: UserID, in group: ReplicaGroupID, at now: Instant
    ) -> Directive {
        let isMembership = isMembershipGroup(group)
        switch answer {
        case .page(.updates(let updates, let isDone)) where !isMembership:
            let unknown = missed.answered(user, of: group, updates, isDone: isDone)
            return .push(unknown.flatMap(Self.pushes))
        case .found(.updates(let list)) where isMembership:
            guard list.isComplete else {
                missed.finish(user, of: group)
                return .closeSockets
            }
            let unknown = missed.answered(user, of: group, list.updates)
            return .push(unknown.compactMap(UserChange.init).map { .change($0) })
        case .page(.refused) where !isMembership, .found where isMembership:
            missed.finish(user, of: group)
        case .failed(.groupEnded)
        where !isMembership && groups.messageGroups?.contains(group) == false:
            // The group was split and has never streamed here, so any group may be its successor.
            missed.pass(group, to: groups.messageGroups ?? [], where: groups.concerns)
        case .page, .list, .found, .failed, .membership, .message, .treeIndex:
            missed.fail(user, of: group, at: now)
        }
        return .push([])
    }

    private static func pushes(for update: ChatUpdate) -> [ClientSession.Push] {
        switch update {
        case .left(let chat): return [.removed(from: chat)]
        case .changed(let chat, let head, let read):
            var pushes: [ClientSession.Push] = head > .zero ? [.gap(chat: chat, head: head)] : []
            if let read { pushes.append(.read(chat, through: read)) }
            return pushes
        }
    }
}
