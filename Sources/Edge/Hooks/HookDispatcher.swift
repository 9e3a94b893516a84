public import Base
public import ClusterRequests
public import MembershipWire
public import MessageWire
public import Placement
public import Settings

/// Sends events from the replica groups that this node leads to hooks (webhooks at the operator's
/// servers) and to push services. The manual's `hooks.md` describes what they get.
///
///     group ──▶ HookReader ──events──▶ HookQueue ──requests──▶ hook or service
///                    ▲─────────fates────────┘
///
/// Each hook or service is a **destination**, and has readers for each group. A reader turns what
/// is new in its group into events. It later learns the **fate** of each event: the event is done,
/// or must be read and sent again.
public struct HookDispatcher: Sendable {
    public enum Directive: Sendable {
        /// Send this request to a replica group, and pass the answer to `handle`.
        case ask(RequestID, ClusterRequest)
        /// Send this request to a hook or a push service, and pass the answer to `handle`.
        case work(RequestID, HookWork)
        /// Find out which of these users have a session, and pass those to `probe`.
        case findConnected([UserID])
        /// Ping these users' devices, and call `recordPresence` for each user who answers.
        case ping([UserID])
        /// Submit this command, which removes a dead push token. Nobody waits for its answer.
        case removeToken(AccountCommand)
    }

    /// An observation about one hook or push service and one group.
    public struct Observation: Sendable {
        /// The name of the hook or service.
        public let destination: String
        public let group: ReplicaGroupID
        public let event: HookObservation
    }

    /// A reader, with what is needed to schedule it.
    private struct Running: Sendable {
        let id: HookReaderID
        let group: ReplicaGroupID
        /// The index in `destinations`.
        let destination: Int
        var reader: any HookReader
        /// Whether the reader ends when this node stops leading the group. Such a reader stores in
        /// the group how far it has got, which is called its *position*.
        let needsLeadership: Bool
        var deadline: Instant?
        /// Whether the reader has had input or output since it was last idle.
        var isActive = true
        /// Whether its destination had room for events when the reader last ran.
        var hadRoom = true

        /// Whether the reader must run. A node may lead many groups, so it must not call all
        /// readers for every event.
        func isDue(at now: Instant, hasRoom: Bool) -> Bool {
            isActive || hasRoom != hadRoom || deadline.map { $0 <= now } == true
        }
    }

    /// Who gets the answer to a request to a replica group.
    private enum Purpose: Sendable {
        case reader(HookReaderID, HookQuestion, isDeferrable: Bool)
        case presence
        case externalIDs(destination: Int)
    }

    private static let comparisonInterval: Duration = .seconds(1)

    private var destinations: [HookDestination]
    /// Whether a hook gets some kinds of entry, and not others.
    private let leavesKindsOut: Bool
    /// Whether all registered nodes had this node's hooks at the last comparison.
    private var doNodesAgree = false
    private var nextComparison = Instant(nanoseconds: .min)
    /// The membership and message groups that this node leads.
    private var groups: [ReplicaGroupID] = []
    /// The membership group that stores users' abuse reports.
    public private(set) var reportsGroup: ReplicaGroupID?
    /// All readers, ascending by id.
    private var running: [Running] = []
    private var recentNews = RecentAccountNews()
    /// Finds out which users are using the app, and so need no notification yet.
    private var presence = PresenceProbe()
    /// The unanswered requests to replica groups.
    private var questions: [RequestID: Purpose] = [:]
    /// The unanswered requests to destinations.
    private var requests: [RequestID: (destination: Int, sent: HookDestination.Sent)] = [:]
    private var lastNumber: UInt64 = 0
    private var directives = DirectiveQueue<Directive>()
    /// When each destination's queues are due.
    private var queueDeadlines: [Instant?]
    public private(set) var nextDeadline: Instant?
    /// What to log. The node takes these together with the directives.
    public var observations: [Observation] = []
    /// In a large cluster, nodes delay queries that are not urgent, to send them together with
    /// other traffic. This is the longest such delay, or zero.
    public var queryDeferral: Duration = .zero
    /// The message groups that are known to store a position for each of the `entryReaders`, so
    /// that the node need not register new hooks there.
    public var preparedGroups = SortedMap<ReplicaGroupID, Bool>()

    public init(_ hooks: [HookSettings], push: PushSettings) {
        destinations =
            hooks.map { HookDestination($0, beside: push) }
            + push.providers.map { HookDestination($0, under: push) }
        queueDeadlines = destinations.map { _ in nil }
        leavesKindsOut = hooks.contains { (hook: HookSettings) -> Bool in
            let listed = HookSettings.entryKinds.filter { hook.events.contains($0) }
            return !listed.isEmpty && listed.count < HookSettings.entryKinds.count
        }
    }

    public var isEmpty: Bool { destinations.isEmpty }
    public var hasDirectives: Bool { !directives.isEmpty || !observations.isEmpty }
    public mutating func takeDirectives() -> [Directive] { directives.take() }

    /// Whether the query of an `ask` may be delayed: see `queryDeferral`.
    public func isDeferrable(_ request: RequestID) -> Bool {
        guard case .reader(_, _, true)? = questions[request] else { return false }
        return queryDeferral > .zero
    }

    /// The names under which a message group stores the positions of the hooks that get chat
    /// entries.
    public func entryReaders(of group: ReplicaGroupID) -> [Bytes] {
        destinations.flatMap { Self.readers(of: group, for: $0) }
            .compactMap { ($0 as? EntryReader)?.backlog?.name }
    }

    /// The names under which a message group stores the positions of all hooks and push services.
    public func allReaders(of group: ReplicaGroupID) -> [Bytes] {
        destinations.flatMap { Self.readers(of: group, for: $0) }.compactMap { $0.backlog?.name }
    }

    /// Whether the node should compare its hooks with those of the other nodes, and call
    /// `recordComparison`. Another node may want a kind of entry that this node leaves out.
    public func needsComparison(at now: Instant) -> Bool { leavesKindsOut && nextComparison <= now }

    public mutating func recordComparison(isEqual: Bool, at now: Instant) {
        (doNodesAgree, nextComparison) = (isEqual, now + Self.comparisonInterval)
    }

    // MARK: For operators

    public var hookStates: [HookState] { destinations.compactMap(\.hookState) }
    /// A line for each hook that has failed for ten minutes, at all requests or at one event, or
    /// is ten minutes behind.
    public var parked: [String] { destinations.compactMap(\.parked) }
    public var problems: [String] { parked + destinations.compactMap(\.skipped) }

    public func services(at now: Instant) -> [PushServiceState] {
        destinations.compactMap { $0.service(at: now) }
    }

    /// For each reader of this hook or service that has a position: the group that stores the
    /// position, and the name under which it does.
    public func positions(of name: String) -> [(group: ReplicaGroupID, reader: Bytes)] {
        running.filter { destinations[$0.destination].name == name }
            .compactMap(\.reader.backlog).map { ($0.group, $0.name) }
    }

    // MARK: Events

    /// - Parameters:
    ///   - led: the membership and message groups that this node leads now.
    ///   - accounts: says which membership group stores each partition.
    public mutating func timeDidAdvance(
        to now: Moment, leading led: [ReplicaGroupID], accounts: PartitionMap
    ) {
        let reports = accounts.group(of: PartitionID.moderation)
        if led != groups || reports != reportsGroup { follow(led, reportsIn: reports, at: now) }
        guard let nextDeadline, nextDeadline <= now.monotonic else { return }
        for index in destinations.indices { advance(index, to: now) }
    }

    public mutating func record(
        _ changes: [AppliedEffect<AppliedChange>], in group: ReplicaGroupID, at now: Instant
    ) {
        for index in running.indices where running[index].group == group {
            running[index].isActive = true
            guard let due = running[index].reader.record(changes, at: now) else { continue }
            let time = max(now, due)
            running[index].deadline = min(time, running[index].deadline ?? time)
            nextDeadline = min(time, nextDeadline ?? time)
        }
    }

    /// Records which chats the group has counted in users' badges, the unread totals on the app's
    /// icon. Call it before passing on the changes that the group has applied after that count.
    public mutating func record(_ badges: [BadgeShare], in group: ReplicaGroupID) {
        guard !badges.isEmpty else { return }
        for index in running.indices where running[index].group == group {
            running[index].reader.record(badges)
        }
    }

    /// Takes a change of an account that may need a push notification, such as a friend request.
    /// Call it on each replica of the group. Followers keep the news in case they become leader.
    public mutating func record(_ news: AccountNews, in group: ReplicaGroupID, at now: Moment) {
        guard !isEmpty, !RecentAccountNews.isReplay(news, at: now.wall) else { return }
        guard groups.contains(group) else {
            return recentNews.add(news, of: group, at: now.wall)
        }
        for index in running.indices where !running[index].needsLeadership {
            running[index].reader.add(news, at: now.monotonic)
            running[index].isActive = true
        }
        nextDeadline = now.monotonic
    }

    public mutating func handle(_ answer: ClusterResponse, for request: RequestID, at now: Moment) {
        switch questions.removeValue(forKey: request) {
        case .reader(let id, let question, _):
            guard let index = index(of: id) else { return }
            var output = HookOutput(queryDeferral: queryDeferral)
            output.doNodesAgree = doNodesAgree
            running[index].reader.take(answer, to: question, at: now, into: &output)
            running[index].isActive = true
            carryOut(output, of: index, at: now.monotonic)
            advance(running[index].destination, to: now)
        case .presence:
            let users = presence.usersToPing(after: answer)
            if !users.isEmpty { directives.append(.ping(users)) }
            probe([], at: now)
        case .externalIDs(let destination):
            takeExternalIDs(answer, for: destination, at: now.monotonic)
            advance(destination, to: now)
        case nil: break
        }
    }

    public mutating func handle(
        _ answer: HookDestination.Answer, for request: RequestID, at now: Moment
    ) {
        guard let (index, sent) = requests.removeValue(forKey: request) else { return }
        var seen: [HookObservation] = []
        for dead in destinations[index].take(answer, to: sent, at: now.monotonic, into: &seen) {
            let change = AccountCommand.Change.dropPush(dead.device.device, dead.device.target)
            directives.append(.removeToken(AccountCommand(dead.user, change)))
            seen.append(.tokenRemoved(dead.user, dead.device.device))
        }
        let pausedUntil = destinations[index].queues[sent.queue].retries.pausedUntil
        destinations[index].lag.record(sent.items, pausedUntil: pausedUntil, at: now)
        observe(seen, at: index, in: sent.group)
        advance(index, to: now)
    }

    /// The name of the hook or service that has this unanswered request.
    public func destinationName(of request: RequestID) -> String? {
        requests[request].map { destinations[$0.destination].name }
    }

    /// The hook has answered a code or a notice with `Retry-After`, which holds for events too.
    public mutating func postpone(hook name: String, until time: Instant, at now: Moment) {
        guard let index = destinations.firstIndex(where: { $0.name == name }) else { return }
        destinations[index].queues[0].postpone(until: time)
        advance(index, to: now)
    }

    /// Takes the result of `findConnected`. Those of the users who have a push token are then
    /// pinged.
    public mutating func probe(_ connected: [UserID], at now: Moment) {
        presence.ask(connected, at: now.monotonic)
        while let lookup = presence.nextLookup(at: now.wall) { ask(lookup, for: .presence) }
    }

    public mutating func recordPresence(_ user: UserID, at now: Instant) {
        presence.recordPresence(user, at: now)
    }

    // MARK: Readers

    private func index(of id: HookReaderID) -> Int? {
        let index = running.indices.lowerBound { running[$0].id.rawValue < id.rawValue }
        return index < running.count && running[index].id == id ? index : nil
    }

    /// Starts the readers of the groups in `led`, and ends those of groups that the node no longer
    /// leads.
    private mutating func follow(
        _ led: [ReplicaGroupID], reportsIn reports: ReplicaGroupID, at now: Moment
    ) {
        // Of the membership groups, only the one with users' reports has readers with positions.
        func isRead(_ group: ReplicaGroupID) -> Bool {
            led.contains(group) && (group == reports || GroupNumbers.storesMessages(group))
        }
        let count = running.count
        running.removeAll { $0.needsLeadership && !isRead($0.group) }
        if running.count < count {
            let readers = running.map(\.id)
            for index in destinations.indices {
                destinations[index].keep(readers, at: now.monotonic)
            }
        }
        (groups, reportsGroup, nextDeadline) = (led, reports, now.monotonic)
        for group in led where isRead(group) {
            guard !running.contains(where: { $0.needsLeadership && $0.group == group }) else {
                continue
            }
            for (index, destination) in destinations.enumerated() {
                for reader in Self.readers(of: group, for: destination) {
                    start(reader, in: group, for: index, needsLeadership: true)
                }
            }
        }
        for group in led where GroupNumbers.storesAccounts(group) {
            // Only the readers of `AccountNews` need no leadership.
            if running.allSatisfy(\.needsLeadership) { startAccountReaders(in: group) }
            for news in recentNews.take(of: group, at: now.wall) {
                record(news, in: group, at: now)
            }
        }
    }

    /// Starts the readers of `AccountNews`. They serve all membership groups that the node ever
    /// leads. Their log lines name `group`.
    private mutating func startAccountReaders(in group: ReplicaGroupID) {
        for (index, target) in destinations.map(\.notifications).enumerated() {
            var readers: [any HookReader] = []
            if target.wantsFriendRequests { readers.append(FriendRequestReader(for: target)) }
            if target.wantsSilentEvents, target.hasBadges {
                readers.append(BadgeReader(for: target, in: group))
            }
            for reader in readers { start(reader, in: group, for: index, needsLeadership: false) }
        }
    }

    private mutating func start(
        _ reader: any HookReader, in group: ReplicaGroupID, for destination: Int,
        needsLeadership: Bool
    ) {
        lastNumber += 1
        running.append(
            Running(
                id: HookReaderID(rawValue: lastNumber), group: group, destination: destination,
                reader: reader, needsLeadership: needsLeadership))
    }

    /// The readers of a group for a destination. Notifications have a reader of their own, because
    /// they wait for some seconds and must not delay a hook's entries.
    private static func readers(of group: ReplicaGroupID, for destination: HookDestination)
        -> [any HookReader]
    {
        let (hook, target) = (destination.hook, destination.notifications)
        guard !GroupNumbers.storesAccounts(group) else {
            guard let hook, hook.events.contains(HookSettings.report) else { return [] }
            return [ReportReader(for: hook)]
        }
        var readers: [any HookReader] = []
        if let hook, hook.events.contains(where: HookSettings.entryKinds.contains) {
            readers.append(EntryReader(for: hook, in: group))
        }
        if target.wantsMessages || target.wantsSilentEvents {
            readers.append(NotificationReader(for: target, in: group))
        }
        return readers
    }

    /// Lets the readers and queues of a destination work until all of them wait.
    private mutating func advance(_ destination: Int, to now: Moment) {
        var hasNewEvents = true
        while hasNewEvents {
            send(to: destination, at: now)
            hasNewEvents = false
            var hasRoom = destinations[destination].hasRoom(at: now.monotonic)
            for index in running.indices where running[index].destination == destination {
                guard running[index].isDue(at: now.monotonic, hasRoom: hasRoom) else { continue }
                var output = HookOutput(queryDeferral: queryDeferral)
                running[index].deadline = running[index].reader.advance(
                    to: now, hasRoom: hasRoom, present: presence, into: &output)
                running[index].isActive = !output.events.isEmpty || !output.requests.isEmpty
                running[index].hadRoom = hasRoom
                carryOut(output, of: index, at: now.monotonic)
                guard !output.events.isEmpty else { continue }
                hasNewEvents = true
                hasRoom = destinations[destination].hasRoom(at: now.monotonic)
            }
        }
        destinations[destination].lag.advance(to: now.monotonic)
        let due: Instant? = destinations[destination].queues.lazy
            .compactMap { $0.nextDeadline(after: now.monotonic) }.min()
        queueDeadlines[destination] = Instant.earliest(due, destinations[destination].lag.endsAt)
        nextDeadline = queueDeadlines.reduce(nil) { .earliest($0, $1) }
        for index in running.indices {
            nextDeadline = .earliest(nextDeadline, running[index].deadline)
        }
    }

    private mutating func carryOut(_ output: HookOutput, of index: Int, at now: Instant) {
        let (id, group) = (running[index].id, running[index].group)
        let destination = running[index].destination
        for (question, request, isDeferrable) in output.requests {
            ask(request, for: .reader(id, question, isDeferrable: isDeferrable))
        }
        if !output.probed.isEmpty { directives.append(.findConnected(output.probed)) }
        observe(output.observations, at: destination, in: group)
        guard !output.events.isEmpty else { return }
        let items = output.events.map {
            HookQueue.Item(reader: id, group: group, event: $0, added: now)
        }
        if destinations[destination].hook?.hasExternalIDs == true {
            destinations[destination].awaitingIDs.add(items)
        } else {
            destinations[destination].add(items, at: now)
        }
    }

    /// Takes the app's own ids of users and chats, which a hook wants in its events. The events
    /// that have waited for them go into the hook's only queue, or are read again if the look-up
    /// has failed.
    private mutating func takeExternalIDs(
        _ answer: ClusterResponse, for destination: Int, at now: Instant
    ) {
        let (ready, failed) = destinations[destination].awaitingIDs.take(answer)
        // Drop the events of readers that have ended meanwhile. The group's next leader sends them.
        destinations[destination].add(ready.filter { index(of: $0.reader) != nil }, at: now)
        destinations[destination].queues[0].settled += failed.map {
            HookQueue.Settled(item: $0, fate: .again(now + HookOutput.retryDelay))
        }
    }

    private mutating func observe(
        _ events: [HookObservation], at destination: Int, in group: ReplicaGroupID
    ) {
        observations += events.map {
            Observation(destination: destinations[destination].name, group: group, event: $0)
        }
    }

    private mutating func ask(_ request: ClusterRequest, for purpose: Purpose) {
        lastNumber += 1
        questions[RequestID(lastNumber)] = purpose
        directives.append(.ask(RequestID(lastNumber), request))
    }

    /// Starts the requests that may start, and tells the readers what has become of their events.
    private mutating func send(to index: Int, at moment: Moment) {
        let now = moment.monotonic
        if let lookup = destinations[index].awaitingIDs.nextLookup() {
            ask(lookup, for: .externalIDs(destination: index))
        }
        for queue in destinations[index].queues.indices {
            destinations[index].queues[queue].giveBackExpired(at: moment)
            while let items = destinations[index].queues[queue].nextRequest(at: now) {
                lastNumber += 1
                let request = RequestID(lastNumber)
                requests[request] = (
                    index, destinations[index].recordSent(items, from: queue, at: now)
                )
                directives.append(.work(request, destinations[index].work(for: items)))
            }
            for settled in destinations[index].queues[queue].settled {
                guard let reader = self.index(of: settled.item.reader) else { continue }
                running[reader].reader.settle(settled.item.event, as: settled.fate, at: now)
                running[reader].isActive = true
            }
            destinations[index].queues[queue].settled = []
        }
    }
}
