public import Base
import ChatTypes
public import ClusterRequests
public import MembershipWire
public import MessageWire
public import Placement
import Settings

/// Requests of the gateway that involve several message groups, or that are batched for one group.
///
/// Marks, which say how far a member has received or read a chat, are merged and proposed together
/// after an interval. A user's chat list is put together from the answers of all groups that hold
/// some of the chats. Each chat is one row of the list, and the row's place is its sort key: the
/// time of the last activity, and then the chat's id. A client's cursor has a log index for each
/// group, and the list has only the rows that changed after it. The user's membership group adds
/// the account's updates since the cursor, such as chats that the user has left.
///
/// A group that does not answer in time is left out of a list, and keeps its part of the cursor.
///
/// A row also depends on the account, of which its message group stores nothing. So some updates of
/// the account make a list ask groups from index 0 (`since`). Forgotten updates do so for all
/// groups, because a later page cannot lead to a `reset`. A group that owes all its rows and does
/// not answer gets index 0 in the cursor.
///
/// After an update `left`, the list first asks the chat's group whether the user is a member. The
/// account cannot tell: it names only partitions, and the cross-partition command that updates them
/// may be late.
///
/// The account is read before the groups. A membership that begins in between gets a row with the
/// settings from before it: without its `request`, or with those of an earlier membership. So the
/// account stores a `settings` update for a new request, and for the settings that a removal wipes.
public struct ChatRequests: Sendable {
    /// What `ChatRequests` wants the node to do, in array order.
    public enum Directive: Sendable {
        /// Ask the membership group, and report the answer to `found`.
        case lookUp(MembershipQuery, for: RequestID)
        /// Ask the group, and report the answer to `received`.
        case query(MessageQuery, ReplicaGroupID, for: RequestID)
        /// Report the answer to `proposed`.
        case propose([CollectedMark], ReplicaGroupID)
        case answer(RequestID, ClusterResponse)
    }

    /// A page of a chat list that is still waiting for answers from groups.
    fileprivate struct PendingList: Sendable {
        let wanted: ListRequest
        /// The time of the request, which decides whether a chat is still muted.
        let time: WallTime
        /// The group id under which cursors store the position in the user's membership group.
        let accountsGroup: ReplicaGroupID?
        /// Whether the groups check the cursor's positions. In older formats they cannot, and any
        /// change of the timeline means a loss.
        var isChecked: Bool = false
        /// Whether the format lets the node keep the settings for the user's next list.
        var keepsSettings: Bool = false
        /// Until the membership group has answered, those that the node has kept.
        var settings: ListSettings?
        /// The groups that are asked with only the digest of their share of the settings.
        var digestGroups: [ReplicaGroupID] = []
        /// The unread totals of the groups that have answered.
        var totals = UnreadTotals()
        /// How many chats each group is asked for at first.
        var share = 0
        /// What the membership group said; nil until it has answered.
        var account: UserChatList?
        /// The partition map by which the groups were asked. It changes only if one of them has
        /// split.
        var partitions: PartitionMap?
        /// For each group that was asked: whether the user is a member again of a chat that the
        /// updates report as left.
        var hasRejoined: SortedMap<ReplicaGroupID, Bool> = SortedMap()
        var askedGroups: [ReplicaGroupID] = []
        /// Whether any message group has answered yet.
        var hasAnswer = false
        var positions: SortedMap<ReplicaGroupID, HeadsPosition> = SortedMap()
        /// The rows of each answer so far.
        var answers: [[EncodedRow]] = []
        /// The place of each row, and where `answers` has the row.
        var rows: [(place: ListPlace, answer: Int, index: Int)] = []
        /// For each group that has more rows: the place of its last row, and whether its answer was
        /// cut only by `share`, so that it may be asked for more.
        var ends: SortedMap<ReplicaGroupID, (place: ListPlace, isShare: Bool)> = SortedMap()
        /// The groups that still owe answers, each with the number of those answers.
        var unanswered: SortedMap<ReplicaGroupID, Int> = SortedMap()
        /// The groups that will not answer. The set is never iterated, so its order does not
        /// matter.
        var failed: Set<ReplicaGroupID> = []
    }

    private struct ListDeadline: Sendable {
        let request: RequestID
        let at: Instant
    }

    /// How long a list waits for a group. The wait is short, so that one group without a quorum
    /// does not keep users from their other chats.
    private static let answerTimeout: Duration = .milliseconds(800)

    /// The answer to one query holds the last entry of each of its chats, and must fit one frame.
    fileprivate static let queryChatsMaximum = 32

    /// The cluster's first membership group. Every cursor stores the user's position under this id,
    /// whichever group has the account now. A successor continues its parent's log indexes, so the
    /// position stays valid after a split. Under the successor's id an older cursor would have no
    /// position, and the list would report no changes.
    private let accountsGroup: ReplicaGroupID?
    private var marks: MarkCollector
    private var keptSettings = KeptSettings()
    /// A hash table, because when all clients sync at once, each removal from a sorted map would
    /// move thousands of lists.
    private var pending = HashTable<RequestID, PendingList>()
    /// When each list is answered without the groups that are still missing. The deadlines ascend,
    /// and the first always belongs to a pending list.
    private var deadlines: [ListDeadline] = []
    /// How much longer a list waits because the links to most nodes are slow.
    public var linkAllowance: Duration = .zero
    /// The longest time for which the nodes put off a list's query; zero if they do not defer it.
    public var queryDeferral: Duration = .zero
    /// How long a list waits for the answer of a message group.
    public var groupTimeout: Duration { Self.answerTimeout + linkAllowance + queryDeferral }
    private var directives = DirectiveQueue<Directive>()

    public init(markInterval: Duration, accountsGroup: ReplicaGroupID?) {
        self.accountsGroup = accountsGroup
        marks = MarkCollector(interval: markInterval)
    }

    public var hasDirectives: Bool { !directives.isEmpty }
    public mutating func takeDirectives() -> [Directive] { directives.take() }
    /// Takes back the array from `takeDirectives`, to reuse its memory.
    public mutating func reuse(_ taken: consuming [Directive]) { directives.reuse(taken) }

    // MARK: Marks

    /// Collects a mark. Each API call that waits for the mark (`CollectedMark.calls`) gets an
    /// `answer` once the command with the mark has a result.
    public mutating func add(_ mark: CollectedMark, to group: ReplicaGroupID, at now: Instant) {
        marks.add(mark, to: group, at: now)
    }

    /// Ends the wait of the marks that the user has set by calls, because a query waits for them.
    public mutating func hurryMarks(of user: UserID, at now: Instant) {
        marks.hurry(callsOf: user, at: now)
    }

    /// Answers the API calls that wait for the marks of a command. If its group has ended, the
    /// marks go to the successors.
    ///
    /// A refusal does not say which mark has caused it. So the marks for which calls wait are then
    /// proposed again in two halves, until a non-member's mark is alone and only its calls fail.
    /// One such mark among 1,024 costs 20 further entries. Repeating a mark is harmless, because
    /// positions only grow.
    public mutating func proposed(
        _ sent: [CollectedMark], to group: ReplicaGroupID, _ answer: ClusterResponse,
        _ partitions: PartitionMap, at now: Instant
    ) {
        if case .message(.refused) = answer, sent.count > 1 {
            let awaited = sent.filter { !$0.calls.isEmpty }
            let middle = awaited.count / 2
            for half in [awaited[..<middle], awaited[middle...]] where !half.isEmpty {
                directives.append(.propose(Array(half), group))
            }
            return
        }
        for collected in sent {
            if case .failed(.groupEnded) = answer,
                partitions.group(of: collected.mark.chat) != group
            {
                marks.add(collected, to: partitions.group(of: collected.mark.chat), at: now)
            } else {
                for call in collected.calls { directives.append(.answer(call, answer)) }
            }
        }
    }

    public var nextDeadline: Instant? {
        Instant.earliest(marks.nextDeadline, deadlines.first?.at)
    }

    public mutating func timeDidAdvance(to now: Instant) {
        while let first = deadlines.first, first.at <= now { finish(first.request) }
        for (group, marks) in marks.take(at: now) {
            directives.append(.propose(marks, group))
        }
    }

    // MARK: Chat lists

    /// Asks for a page of a chat list.
    ///
    /// - Parameter accounts: used only by a deliberate bug (a planted fault) of the fault tests.
    public mutating func askList(
        _ wanted: ListRequest, among accounts: PartitionMap? = nil,
        for request: RequestID, at time: WallTime = WallTime(milliseconds: 0),
        in format: ClusterFormat = .first
    ) {
        var accountsGroup = accountsGroup
        if isPlanted(.updatesUnderSuccessor) {
            accountsGroup = accounts?.accountsGroup(of: wanted.user) ?? accountsGroup
        }
        var list: PendingList = PendingList(
            wanted: wanted, time: time, accountsGroup: accountsGroup)
        list.isChecked = format.has(.electionTimelines)
        list.keepsSettings = format.has(.knownSettings)
        if list.keepsSettings { list.settings = keptSettings[wanted.user] }
        let seen: TimelinePosition? = accountsGroup.flatMap { list.seen(in: $0) }
        pending[request] = list
        // A list without a cursor needs no past updates of the account.
        let since = accountsGroup.flatMap { wanted.position(of: $0) } ?? LogIndex(.max)
        let query: MembershipQuery = .chatList(
            user: wanted.user, since: since, seen: seen, known: list.settings?.known)
        directives.append(.lookUp(query, for: request))
    }

    /// Whether the list's `lookUp` may wait, so that it shares a frame to the other node with
    /// further queries. A list of one row may not: a client's first frame, `hello`, causes such a
    /// list, and its time-out allows only the queries to the message groups to wait.
    public mutating func mayDeferLookUp(for request: RequestID) -> Bool {
        queryDeferral > .zero && pending.update(request, { $0.wanted.limit > 1 }) == true
    }

    /// Whether a `query` may wait to share frames. The list's deadline allows for one such wait, so
    /// follow-up queries must not wait.
    public mutating func mayDeferQuery(for request: RequestID) -> Bool {
        queryDeferral > .zero && pending.update(request, { $0.hasAnswer }) == false
    }

    /// The membership group has said where the chats are: asks their groups.
    public mutating func found(
        _ answer: ClusterResponse, _ partitions: PartitionMap, for request: RequestID,
        at now: Instant
    ) {
        guard let wanted = pending[request]?.wanted else { return }
        guard case .found(.chatList(let list)) = answer else {
            pending.removeValue(forKey: request)
            return directives.append(.answer(request, answer))
        }
        let groups: [ReplicaGroupID] = partitions.groups(of: list.partitions)
        // Chats are spread evenly, so a group seldom has much more than its share of a page. The
        // margin of five rows saves most second queries.
        let share: Int = min(wanted.limit, wanted.limit / max(1, groups.count) + 5)
        let toKeep: ListSettings?? = pending.update(request) { waiting -> ListSettings? in
            (waiting.account, waiting.partitions, waiting.share) = (list, partitions, share)
            waiting.unanswered.reserveCapacity(groups.count)
            waiting.positions.reserveCapacity(groups.count)
            waiting.takeSettings(from: list, for: groups, of: partitions)
            return waiting.keepsSettings ? waiting.settings : nil
        }
        if let settings: ListSettings = toKeep ?? nil {
            keptSettings.keep(settings, of: wanted.user)
        }
        let end = now + groupTimeout
        deadlines.append(ListDeadline(request: request, at: max(end, deadlines.last?.at ?? end)))
        ask(pending[request]?.firstQueries(to: groups) ?? [], for: request)
    }

    private mutating func ask(_ queries: [(MessageQuery, ReplicaGroupID)], for request: RequestID) {
        pending.update(request) {
            for index in queries.indices { $0.unanswered[queries[index].1, default: 0] += 1 }
            $0.askedGroups += queries.indices.map { queries[$0].1 }
        }
        for (query, group) in queries { directives.append(.query(query, group, for: request)) }
        finishIfComplete(request)
    }

    public mutating func received(
        _ answer: ClusterResponse, from group: ReplicaGroupID, _ partitions: PartitionMap,
        for request: RequestID
    ) {
        pending.update(request) { $0.hasAnswer = true }
        if case .failed(.groupEnded) = answer,
            let queries = pending.update(request, { $0.replace(group, in: partitions) }) ?? nil
        {
            return ask(queries, for: request)
        }
        // The group has not kept its share of the settings, for example after a change of leader.
        if case .page(.refused(.notFound)) = answer,
            pending.update(request, { $0.withdrawDigest(from: group) }) == true
        {
            return ask(pending[request]?.firstQueries(to: [group]) ?? [], for: request)
        }
        // Only a `rejoinQuery` is answered with `heads`.
        if case .page(.heads(_, let heads)) = answer {
            pending.update(request) {
                $0.hasRejoined[group] = !heads.isEmpty
                $0.unanswered[group] = nil
            }
            return ask(pending[request]?.firstQueries(to: [group]) ?? [], for: request)
        }
        pending.update(request) { list in
            guard
                case .page(let page) = answer,
                case .rows(let timeline, let index, let heads, let isDone, let totals) =
                    page.withEncodedRows
            else {
                // The group remains unanswered.
                list.failed.insert(group)
                return
            }
            let position: HeadsPosition = HeadsPosition(
                group: group, index: index, timeline: timeline)
            list.add(heads, isDone, totals, at: position)
            let left = (list.unanswered[group] ?? 1) - 1
            list.unanswered[group] = left > 0 ? left : nil
        }
        finishIfComplete(request)
    }

    private mutating func finishIfComplete(_ request: RequestID) {
        // The subscript would copy the whole list for each group's answer.
        guard pending.update(request, { $0.isComplete }) == true else { return }
        if let query = pending.update(request, { $0.furtherQuery }) ?? nil {
            ask([query], for: request)
        } else {
            finish(request)
        }
    }

    private mutating func finish(_ request: RequestID) {
        guard let list = pending.removeValue(forKey: request) else { return }
        directives.append(.answer(request, .list(list.page())))
        deadlines.removeFirst(
            deadlines.firstIndex { pending.contains($0.request) } ?? deadlines.count)
    }
}

extension ListRequest {
    fileprivate func position(of group: ReplicaGroupID) -> LogIndex? {
        since.first { $0.group == group }?.index
    }

    fileprivate func since(_ group: ReplicaGroupID) -> LogIndex {
        position(of: group) ?? .zero
    }
}

extension ChatRequests.PendingList {
    /// Replaces the kept settings unless the account confirms them.
    fileprivate mutating func takeSettings(
        from account: UserChatList, for groups: [ReplicaGroupID], of map: PartitionMap
    ) {
        let kept: ListSettings? = account.hasSameSettings ? settings : nil
        var present: ListSettings = kept ?? ListSettings(of: wanted.user, in: account)
        let isNew: Bool = present.divide(among: groups, of: map, at: time)
        if !isNew { digestGroups = groups.filter { present.shares[$0]?.digest != nil } }
        settings = present
    }

    /// Returns false if the group was not asked with a digest.
    fileprivate mutating func withdrawDigest(from group: ReplicaGroupID) -> Bool {
        guard let place: Int = digestGroups.firstIndex(of: group) else { return false }
        digestGroups.remove(at: place)
        unanswered[group] = nil
        return true
    }

    fileprivate func firstQueries(to groups: [ReplicaGroupID]) -> [(MessageQuery, ReplicaGroupID)] {
        guard let settings else { return [] }
        return groups.map { group -> (MessageQuery, ReplicaGroupID) in
            if let rejoin: MessageQuery = rejoinQuery(to: group) { return (rejoin, group) }
            guard digestGroups.contains(group), let digest = settings.shares[group]?.digest else {
                let shown: ShownChats = settings.shown(in: group)
                return (query(to: group, shown, before: wanted.before, limit: share), group)
            }
            let kept: MessageQuery = .keptList(
                user: wanted.user, digest: digest, since: since(group), before: wanted.before,
                limit: UInt16(clamping: share), seen: seen(in: group))
            return (kept, group)
        }
    }

    /// A query for whether the user has rejoined chats that the account's updates report as left.
    /// Nil if the group can be asked for its rows at once.
    private func rejoinQuery(to group: ReplicaGroupID) -> MessageQuery? {
        let chats: [ChatID] = leftChats(in: group)
        guard !chats.isEmpty, chats.count <= ChatRequests.queryChatsMaximum,
            hasRejoined[group] == nil, wanted.since(group) > .zero
        else { return nil }
        return .heads(user: wanted.user, chats: chats, since: .zero)
    }

    private func leftChats(in group: ReplicaGroupID) -> [ChatID] {
        var chats: [ChatID] = []
        for case .left(let chat) in account?.updates.updates ?? []
        where partitions?.group(of: chat) == group {
            chats.append(chat)
        }
        return chats
    }

    /// The index after which a group's changed rows are needed. It is zero if the account's updates
    /// may have changed or removed rows that the group takes for unchanged.
    private func since(_ group: ReplicaGroupID) -> LogIndex {
        guard let list = account?.updates else { return wanted.since(group) }
        let needsAllRows: Bool = list.updates.contains { update in
            switch update {
            // A block changes unread counts in any chat. Only the last update about a user is kept,
            // so any such update may have replaced the news that a block began or ended.
            case .friend: true
            // If the user has rejoined, an earlier list may already have brought the new row. This
            // update makes the client discard it, so the row must be sent again.
            case .left(let chat):
                partitions?.group(of: chat) == group && (hasRejoined[group] ?? true)
            // Clearing a chat changes its counts and its preview. So does the end of a clearing,
            // which `settings` cannot show, because it has only the new values.
            case .settings(let chat, let settings):
                settings.hiddenThrough > .zero && partitions?.group(of: chat) == group
            case .uncleared(let chat): partitions?.group(of: chat) == group && !hasLeft(chat)
            case .muted, .data: false
            }
        }
        return needsAllRows || !list.isComplete ? .zero : wanted.since(group)
    }

    private func hasLeft(_ chat: ChatID) -> Bool {
        account?.updates.updates.contains(.left(chat)) == true
    }

    private func query(
        to group: ReplicaGroupID, _ shown: ShownChats, before: ListPlace?, limit: Int
    ) -> MessageQuery {
        .shownList(
            shown, since: since(group), before: before, limit: UInt16(clamping: limit),
            seen: seen(in: group))
    }

    /// The cursor's position that this group is to check.
    fileprivate func seen(in group: ReplicaGroupID) -> TimelinePosition? {
        guard isChecked, let known = wanted.since.first(where: { $0.group == group }) else {
            return nil
        }
        return TimelinePosition(known.index, of: known.timeline)
    }

    /// Returns the queries that replace the one to a group that has ended; nil if `newer` does not
    /// have its successors.
    fileprivate mutating func replace(
        _ parent: ReplicaGroupID, in newer: PartitionMap
    ) -> [(MessageQuery, ReplicaGroupID)]? {
        guard let account, let ended = partitions?.shares.first(where: { $0.group == parent }),
            let successors = newer.successors(of: ended)
        else { return nil }
        unanswered[parent] = nil
        guard positions[parent] == nil else {
            // The parent has answered once, and that answer stays valid. The page ends there, and
            // the successors give the next page.
            ends.update(parent) { $0.isShare = false }
            return []
        }
        partitions = partitions?.succeeded(by: successors)
        let own = account.partitions.filter { ended.partitions.contains($0) }
        let groups: [ReplicaGroupID] = newer.groups(of: own)
        if let map: PartitionMap = partitions {
            let now: WallTime = time
            settings?.divide(among: groups, of: map, at: now)
        }
        return firstQueries(to: groups)
    }

    /// The message groups to drop from the cursor: those that the map no longer has, and those in
    /// which the user has left the last chat. The user may have rejoined it without the account
    /// knowing yet. Without a position in the cursor, a later list gets all rows of that group.
    private func endedGroups() -> [ReplicaGroupID] {
        guard let serving = partitions?.messageGroups else { return [] }
        // A group that has answered is in the map, which saves a pass over all groups.
        return wanted.since.map(\.group).filter { group in
            guard group != accountsGroup, positions[group] == nil else { return false }
            return !serving.contains(group)
                || (!askedGroups.contains(group) && !leftChats(in: group).isEmpty)
        }
    }

    fileprivate mutating func add(
        _ some: [EncodedRow], _ isDone: Bool, _ counted: UnreadTotals, at position: HeadsPosition
    ) {
        let isFirst = positions[position.group] == nil
        if isFirst { totals = totals + counted }
        ends[position.group] =
            isDone ? nil : some.last.map { ($0.place, isFirst && some.count == share) }
        // A group's answers may come from different log indexes. The cursor gets the lowest index,
        // which is safe for all of them, and the timeline of the first answer.
        let first = positions[position.group] ?? position
        positions[position.group] =
            first.timeline == position.timeline ? min(first, position) : first
        guard !some.isEmpty else { return }
        rows.reserveCapacity(2 * wanted.limit)
        answers.reserveCapacity(askedGroups.count)
        for index in some.indices {
            rows.append((place: some[index].place, answer: answers.count, index: index))
        }
        answers.append(some)
    }

    /// Whether the client may have stored something that a group has lost.
    private func followsLoss(_ page: ListedChats, _ accountsGroup: ReplicaGroupID) -> Bool {
        if isPlanted(.staleCursorAccepted) { return false }
        // The cursor lacks a group if the user's first chats there came later, as pushes, or if
        // it has the group's parent. A cursor of format 1 is older than every timeline.
        let since = wanted.position(of: accountsGroup) ?? (page.ended.isEmpty ? nil : .zero)
        let isBeforeRecovery = since.map { $0 < account?.lastRecovery ?? .zero } ?? false
        return page.positions.contains { position in
            guard let known = wanted.since.first(where: { $0.group == position.group }) else {
                return isBeforeRecovery
            }
            if isChecked { return position.timeline == TimelineID.lost }
            return known.timeline != position.timeline
        }
    }

    /// Whether no further answer can come.
    @inline(__always) fileprivate var isComplete: Bool {
        unanswered.count <= failed.count && unanswered.keys.allSatisfy(failed.contains)
    }

    /// The last place that all answers reach. Below it, chats may be missing.
    private var end: ListPlace? { ends.values.lazy.map { $0.place }.max() }

    /// A query for more rows, if the page is not full only because one group was asked for too few.
    fileprivate var furtherQuery: (MessageQuery, ReplicaGroupID)? {
        guard failed.isEmpty, let end, let settings,
            let group = ends.first(where: { $0.value == (end, true) })?.key
        else { return nil }
        let missing = wanted.limit - rows.count { end <= $0.place }
        guard missing > 0 else { return nil }
        let shown: ShownChats = settings.shown(in: group)
        return (query(to: group, shown, before: end, limit: missing), group)
    }

    /// The page: the newest chats of all answers, down to the place below which one may be missing.
    fileprivate func page() -> ListedChats {
        var page = ListedChats(
            user: wanted.user, stream: account?.position ?? 0,
            positions: positions.values.filter { unanswered[$0.group] == nil },
            heads: [], isDone: false)
        page.missing = unanswered.keys.map { HeadsPosition(group: $0, index: since($0)) }
        page.ended = endedGroups()
        let end = end
        // `filter` would allocate each time its result doubles.
        var shown: [(place: ListPlace, answer: Int, index: Int)] = rows
        if let before: ListPlace = wanted.before { shown.removeAll { before <= $0.place } }
        if let end { shown.removeAll { $0.place < end } }
        shown.sort { $1.place < $0.place }
        page.heads = shown.prefix(wanted.limit).map { answers[$0.answer][$0.index] }
        page.isDone = end == nil && shown.count <= wanted.limit
        if let account, let accountsGroup {
            page.positions.append(
                HeadsPosition(
                    group: accountsGroup, index: account.updates.through,
                    timeline: account.timeline))
            if unanswered.isEmpty { page.totals = totals }
            (page.updates, page.keyPackages) = (account.updates.updates, account.keyPackages)
            page.accountVersion = account.accountVersion
            page.isOutdated =
                !account.updates.isComplete || followsLoss(page, accountsGroup)
            page.settings = settings?.all ?? SortedMap()
        }
        return page
    }
}
