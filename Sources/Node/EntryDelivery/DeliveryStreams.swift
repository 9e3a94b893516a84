public import Base
public import ClusterRequests
public import Membership
public import MessageWire
import Messages
public import NodeReplicas
public import Peering
public import Placement
import Replication
public import Settings

/// Brings committed entries from each group's leader to the nodes on which their readers are
/// connected.
///
/// A reader may be connected to any node, including one that has no replica of the chat's group.
/// And a leader may crash after it has committed a message, before it has sent it on.
///
/// So every node subscribes to every group at the group's leader, and keeps a cursor: the last log
/// index that it has received. Every replica keeps the recent effects, so a new leader continues
/// from that cursor. If the effects after the cursor are gone, the node is told of an interruption,
/// and its clients fetch what they missed.
///
/// For example, Bob is connected to n3, whose cursor in `g100` is 41. The leader n1 commits Anna's
/// message to Bob at index 42, and crashes. n2 is elected, and n3 subscribes there with the cursor
/// 41. n2 sends entry 42, and n3 pushes the message to Bob.
///
/// This type has both ends: a `DeliveryPublisher` for each group with a replica here, and a
/// `DeliverySubscription` for each group. Membership groups stream changes of accounts in the same
/// way. An iteration of the event loop visits only the groups that have news or a deadline.
///
/// The subscriptions' deadlines are in a `DeadlineTree`, because each batch moves one.
public struct DeliveryStreams: Sendable {
    /// What the streams want from the rest of the node, in array order.
    public enum Directive: Sendable {
        case send(PeerSection, to: NodeID)
        /// Deliver the events of a message group to this node's clients.
        case deliver([DeliveryEvent], of: ReplicaGroupID)
        /// Deliver an event of a membership group, such as a revocation.
        case deliverAccount(MembershipEvent, of: ReplicaGroupID)
        /// This node missed entries of the group after this index.
        case interrupted(ReplicaGroupID, after: LogIndex)
        /// The cluster's tables show that the group was recovered after losing its majority. It may
        /// reuse log indexes that this node has seen for other entries, and a query may return
        /// those entries before the stream does.
        case eraBegan(ReplicaGroupID)
        /// The stream has started again after a recovery, and clients here may still have entries
        /// from before it.
        case recovered(ReplicaGroupID)
        /// The leader of a membership group has answered a request for its stream.
        case subscribed(ReplicaGroupID)
        /// Everything up to this index was delivered.
        case advanced(ReplicaGroupID, through: LogIndex)
        /// The stream of a split group has ended. The streams of its successors continue from its
        /// last index.
        case succeeded(ReplicaGroupID, by: [GroupShare])
        /// The cluster's message groups. They replace those of the configuration file.
        case groups([ReplicaGroupID])
        /// This node knows no leader of the group, or only a silent one.
        case findLeader(ReplicaGroupID)
    }

    /// How long a subscription waits for a connection to the leader.
    private static let connectionRetryDelay: Duration = .milliseconds(50)

    /// The request router also learns of new leaders from replies, and does not announce them. So
    /// `renew` periodically compares each subscription's leader with the router's. The pause
    /// between two such comparisons is this time multiplied by the number of subscriptions.
    private static let comparisonPauseNanoseconds: Int64 = 40_000

    private let own: NodeID
    private let settings: DeliverySettings
    /// The publishers of message groups.
    private var publishers: SortedMap<ReplicaGroupID, DeliveryPublisher<MessageMachine>> =
        SortedMap()
    /// The publishers of membership groups.
    private var accounts: SortedMap<ReplicaGroupID, DeliveryPublisher<MembershipMachine>> =
        SortedMap()
    /// The groups whose publishers may have something to send at the end of this loop iteration. A
    /// group may be listed twice.
    private var dueGroups: [ReplicaGroupID] = []
    private var publisherDeadlines = GroupDeadlines()
    private var subscriptions: SortedMap<ReplicaGroupID, DeliverySubscription> = SortedMap()
    /// The deadline of each subscription, by its position in `subscriptions`.
    private var subscriptionDeadlines = DeadlineTree([])
    private var compareLeadersAt: Instant
    private var directives = DirectiveQueue<Directive>()

    public init(
        own: NodeID, groups: [ReplicaGroupID], accountsGroup: ReplicaGroupID? = nil,
        settings: DeliverySettings, at now: Instant
    ) {
        self.own = own
        self.settings = settings
        compareLeadersAt = now
        var subscription = DeliverySubscription(at: now)
        for group in groups { subscriptions[group] = subscription }
        subscription.partitions = .allPartitions
        if let accountsGroup { subscriptions[accountsGroup] = subscription }
        listDeadlines()
    }

    public var hasDirectives: Bool { !directives.isEmpty }
    public mutating func takeDirectives() -> [Directive] { directives.take() }
    /// Takes back the array from `takeDirectives`, to reuse its memory.
    public mutating func reuse(_ taken: consuming [Directive]) { directives.reuse(taken) }

    public var nextDeadline: Instant? {
        Instant.earliest(publisherDeadlines.earliest, subscriptionDeadlines.earliest)
    }

    // MARK: Replicas of this node

    public mutating func replicaAdded(_ group: ReplicaGroupID, applied: LogIndex) {
        if GroupNumbers.storesAccounts(group) {
            accounts[group] = DeliveryPublisher(settings: settings, applied: applied)
        } else {
            publishers[group] = DeliveryPublisher(settings: settings, applied: applied)
        }
    }

    public mutating func replicaRemoved(_ group: ReplicaGroupID) {
        accounts.removeValue(forKey: group)
        publishers.removeValue(forKey: group)
        publisherDeadlines.set(nil, of: group)
    }

    public mutating func leadershipLost(of group: ReplicaGroupID) {
        accounts.update(group) { $0.unsubscribeAll() }
        publishers.update(group) { $0.unsubscribeAll() }
        publisherDeadlines.set(nil, of: group)
    }

    /// The replica may have applied entries, with effects or without.
    public mutating func replicaWorked(in group: ReplicaGroupID) {
        let hasSubscribers =
            publishers.update(group) { $0.hasSubscribers }
            ?? accounts.update(group) { $0.hasSubscribers }
        if hasSubscribers == true, dueGroups.last != group { dueGroups.append(group) }
    }

    /// Keeps the effects of the entries that a replica has applied, and leaves `effects` empty.
    public mutating func applied(
        taking effects: inout [AppliedEffect<AppliedChange>], in group: ReplicaGroupID
    ) {
        var taken = Drain(exchange(&effects, with: []))
        publishers.update(group) { $0.record(&taken) }
        effects = taken.finish()
    }

    public mutating func applied(
        taking effects: inout [AppliedEffect<MembershipEffect>], in group: ReplicaGroupID
    ) {
        var taken = Drain(exchange(&effects, with: []))
        accounts.update(group) { $0.record(&taken) }
        effects = taken.finish()
    }

    /// This node never applied the entries that the snapshot replaced, so it cannot stream them.
    public mutating func snapshotInstalled(in group: ReplicaGroupID, applied: LogIndex) {
        accounts.update(group) { $0.restart(at: applied) }
        publishers.update(group) { $0.restart(at: applied) }
    }

    /// Whether `endTurn` has work. It usually has none, and the caller then need not copy its
    /// arguments.
    public mutating func mayStream(at now: Instant) -> Bool {
        !dueGroups.isEmpty || publisherDeadlines.earliest.map { $0 <= now } == true
    }

    /// Ends an iteration of the event loop: sends the new effects of each group that this node
    /// leads to its subscribers.
    ///
    /// - Parameter nodesWithBacklog: returns the peers for which more than `bytes` wait to be sent.
    ///   It is called only if there is something to stream.
    /// - Precondition: `applied` got all effects of the entries that the replicas have applied.
    public mutating func endTurn(
        replicas: ReplicaSet, connected: ConnectedUsers, at now: Instant,
        nodesWithBacklog: (_ bytes: Int) -> [NodeID]
    ) {
        publisherDeadlines.takeDue(at: now, into: &dueGroups)
        guard !dueGroups.isEmpty else { return }
        let backlogged = nodesWithBacklog(settings.backlogBytesMaximum)
        let turn = StreamTurn(
            own: own, connected: connected, backlogged: backlogged, now: now,
            progressInterval: settings.progressInterval)
        if dueGroups.count > 1 { dueGroups.sort() }
        var keptCount = 0
        var previous: ReplicaGroupID?
        for place in dueGroups.indices {
            let group = dueGroups[place]
            guard group != previous, replicas.isLeader(of: group) else { continue }
            previous = group
            if GroupNumbers.storesAccounts(group) {
                streamAccounts(of: group, replicas, turn)
            } else {
                streamMessages(of: group, replicas, turn)
            }
            dueGroups[keptCount] = group
            keptCount += 1
        }
        // While a node has a backlog, the groups stay in `dueGroups`. So that node gets its batches
        // in the first iteration in which its connection has room.
        dueGroups.removeLast(dueGroups.count - (backlogged.isEmpty ? 0 : keptCount))
    }

    private mutating func streamMessages(
        of group: ReplicaGroupID, _ replicas: ReplicaSet, _ turn: StreamTurn
    ) {
        let end = replicas.end(of: group)
        if let end { publishers.update(group) { $0.end(at: end.index) } }
        let applied = end?.index ?? replicas.applied(of: group)
        let batches = replicas.withMachine(of: group) { machine in
            publishers.update(group) { $0.stream(turn, applied: applied, from: machine) } ?? []
        }
        for (node, batch) in batches ?? [] {
            switch batch {
            case .here(let batch): receive(batch, of: group, from: node, at: turn.now)
            case .elsewhere(let body, let isDeferrable):
                send(body, of: group, to: node, isDeferrable: isDeferrable)
            }
            if let end { tell(end, to: node, at: turn.now) }
        }
        publisherDeadlines.set(publishers.update(group) { $0.nextDeadline } ?? nil, of: group)
    }

    private mutating func streamAccounts(
        of group: ReplicaGroupID, _ replicas: ReplicaSet, _ turn: StreamTurn
    ) {
        let end = replicas.end(of: group)
        if let end { accounts.update(group) { $0.end(at: end.index) } }
        let applied = end?.index ?? replicas.applied(of: group)
        let batches = replicas.withMembership(of: group) { machine in
            accounts.update(group) { $0.stream(turn, applied: applied, from: machine) }
        }
        for (node, batch) in batches ?? [] {
            switch batch {
            case .here(let batch): receive(batch, of: group, from: node, at: turn.now)
            case .elsewhere(let body, let isDeferrable):
                send(body, of: group, to: node, isDeferrable: isDeferrable)
            }
            if let end { tell(end, to: node, at: turn.now) }
        }
        publisherDeadlines.set(accounts.update(group) { $0.nextDeadline } ?? nil, of: group)
    }

    private mutating func send(
        _ body: Bytes, of group: ReplicaGroupID, to node: NodeID, isDeferrable: Bool
    ) {
        let section = PeerSection(
            kind: .delivery, group: group, body: body, isDeferrable: isDeferrable)
        directives.append(.send(section, to: node))
    }

    /// Tells a subscriber that the group was split.
    private mutating func tell(_ end: GroupEnd, to node: NodeID, at now: Instant) {
        guard node != own else { return receive(end, from: own, at: now) }
        let section = PeerSection(kind: .streamEnd, group: end.parent.group, body: end.encoded())
        directives.append(.send(section, to: node))
    }

    // MARK: Changes of the set of groups

    /// Subscribes to the message groups of the cluster in place of those of the configuration file.
    public mutating func follow(_ map: PartitionMap, at now: Instant) {
        for group in subscriptions.keys
        where GroupNumbers.storesMessages(group) && !map.messageGroups.contains(group) {
            subscriptions[group] = nil
        }
        for share in map.shares {
            var subscription = subscriptions[share.group] ?? DeliverySubscription(at: now)
            subscription.partitions = share.partitions
            subscriptions[share.group] = subscription
        }
        listDeadlines()
        directives.append(.groups(map.messageGroups))
    }

    /// Handles the notice that a group was split. Its leader sends the notice after each batch, and
    /// it takes effect only once this node has the last batch.
    mutating func receive(_ end: GroupEnd, from node: NodeID, at now: Instant) {
        guard let subscription = subscriptions[end.parent.group], subscription.source == node,
            subscription.cursor == end.index
        else { return }
        pass(end.parent.group, to: end.successors, at: now)
    }

    /// A group is retired when it was split and its replicas were removed. Replaces the
    /// subscription to each such group by subscriptions to its successors. They get this node's
    /// cursor, and report an interruption if it lies before the split.
    ///
    /// - Parameter successorsOfRetired: nil for a group that is not retired.
    public mutating func leaveRetiredGroups(
        at now: Instant, successorsOfRetired: (GroupShare) -> [GroupShare]?
    ) {
        for (group, subscription) in subscriptions {
            guard let partitions = subscription.partitions,
                let successors = successorsOfRetired(GroupShare(group, partitions: partitions))
            else { continue }
            pass(group, to: successors, at: now)
        }
    }

    /// Skips the rest of a split group's stream. This is a deliberate bug (a planted fault), which
    /// the fault tests must detect.
    public mutating func skip(to end: GroupEnd, at now: Instant) {
        updateSubscription(end.parent.group) { $0.skip(to: end.index) }
        pass(end.parent.group, to: end.successors, at: now)
    }

    /// Replaces the subscription to a split group by subscriptions to its successors, with the same
    /// cursor.
    private mutating func pass(
        _ parent: ReplicaGroupID, to successors: [GroupShare], at now: Instant
    ) {
        guard var subscription = subscriptions[parent] else { return }
        subscriptions[parent] = nil
        subscription.stop(retryAt: now)
        for successor in successors {
            subscription.partitions = successor.partitions
            subscriptions[successor.group] = subscription
        }
        listDeadlines()
        directives.append(.succeeded(parent, by: successors))
    }

    // MARK: Peers

    /// A node subscribes to a group that this node may lead.
    mutating func receive(
        _ request: DeliverySubscribe, to group: ReplicaGroupID, from node: NodeID,
        replicas: ReplicaSet, at now: Instant
    ) {
        guard replicas.isLeader(of: group) else { return }
        // `present` is the index after which a subscriber without a cursor begins. After a crash, a
        // leader applies old entries again, and such a subscriber must not get them.
        let present =
            replicas.isCaughtUpLeader(of: group)
            ? replicas.applied(of: group) : replicas.lastIndex(of: group)
        accounts.update(group) { $0.subscribe(node, request, present: present, at: now) }
        publishers.update(group) { $0.subscribe(node, request, present: present, at: now) }
        publisherDeadlines.set(now, of: group)
    }

    /// Handles a peer's message about a stream: a subscription, a batch, or the stream's end.
    public mutating func receive(
        _ section: PeerSection, from node: NodeID, replicas: ReplicaSet, at now: Instant
    ) throws(DecodeFailure) {
        let (group, body) = (section.group, section.body)
        if section.kind == .subscribe {
            let request = try DeliverySubscribe(decoding: body)
            receive(request, to: group, from: node, replicas: replicas, at: now)
        } else if section.kind == .streamEnd {
            receive(try GroupEnd(decoding: body), from: node, at: now)
        } else if GroupNumbers.storesAccounts(group) {
            let batch = try DeliveryBatch<MembershipEvent>(decoding: body)
            receive(batch, of: group, from: node, at: now)
        } else {
            let batch = try DeliveryBatch<DeliveryEvent>(decoding: body)
            receive(batch, of: group, from: node, at: now)
        }
    }

    package mutating func receive(
        _ batch: DeliveryBatch<DeliveryEvent>, of group: ReplicaGroupID, from node: NodeID,
        at now: Instant
    ) {
        guard accept(batch, of: group, from: node, at: now) else { return }
        if !batch.events.isEmpty { directives.append(.deliver(batch.events, of: group)) }
        directives.append(.advanced(group, through: batch.through))
    }

    /// Handles a batch from the stream of a membership group.
    package mutating func receive(
        _ batch: DeliveryBatch<MembershipEvent>, of group: ReplicaGroupID, from node: NodeID,
        at now: Instant
    ) {
        let isFirst = subscriptions[group]?.isAsking == true
        guard accept(batch, of: group, from: node, at: now) else { return }
        if isFirst { directives.append(.subscribed(group)) }
        for event in batch.events { directives.append(.deliverAccount(event, of: group)) }
        directives.append(.advanced(group, through: batch.through))
    }

    private mutating func accept<Event>(
        _ batch: DeliveryBatch<Event>, of group: ReplicaGroupID, from node: NodeID, at now: Instant
    ) -> Bool {
        let verdict = updateSubscription(group) { [silence = settings.silenceMaximum] in
            $0.receive(batch, from: node, silenceMaximum: silence, at: now)
        }
        switch verdict {
        case nil, .stray: return false
        case .restarts(let index): directives.append(.interrupted(group, after: index))
        case .recovered: directives.append(.recovered(group))
        case .follows: break
        }
        return true
    }

    public mutating func peerLost(_ node: NodeID, at now: Instant) {
        for group in accounts.keys { accounts.update(group) { $0.unsubscribe(node) } }
        for group in publishers.keys { publishers.update(group) { $0.unsubscribe(node) } }
        for group in subscriptions.keys where subscriptions[group]?.source == node {
            updateSubscription(group) { $0.stop(retryAt: now) }
        }
    }

    // MARK: Subscriptions

    /// Rebuilds `subscriptionDeadlines`. Call this after adding or removing a subscription, because
    /// that shifts the positions of the others.
    private mutating func listDeadlines() {
        subscriptionDeadlines = DeadlineTree(subscriptions.values.map { $0.nextDeadline })
    }

    @discardableResult private mutating func updateSubscription<Result>(
        _ group: ReplicaGroupID, _ change: (inout DeliverySubscription) -> Result
    ) -> Result? {
        guard
            let (result, deadline) = subscriptions.update(group, { (change(&$0), $0.nextDeadline) })
        else { return nil }
        subscriptionDeadlines.set(deadline, at: subscriptions.lowerBound(of: group))
        return result
    }

    /// Subscribes anew to each group that was recovered since the last call.
    ///
    /// - Parameter isServing: whether this node serves clients, who may then have entries that the
    ///   recovery has lost.
    public mutating func follow(
        _ recoveries: SortedMap<ReplicaGroupID, GroupRecovery>, isServing: Bool, at now: Instant
    ) {
        for (group, recovery) in recoveries {
            let isNew: Bool? = updateSubscription(group) {
                $0.follow(recovery.era, isServing: isServing, at: now)
            }
            if isNew == true { directives.append(.eraBegan(group)) }
        }
    }

    /// Whether this node's request for the group's stream is unanswered. The group may have been
    /// split without this node noticing.
    public func isSilent(_ group: ReplicaGroupID) -> Bool { subscriptions[group]?.isAsking == true }

    /// Lets the next `renew` subscribe at this leader, without waiting for the periodic check of
    /// leaders.
    public mutating func leaderChanged(of group: ReplicaGroupID, to leader: NodeID, at now: Instant)
    {
        updateSubscription(group) { if $0.source != leader { $0.stop(retryAt: now) } }
    }

    /// Sends the request again if this node is subscribed at `leader`. A leader that was re-elected
    /// has forgotten its subscribers. A leader that still sends the stream just continues it.
    public mutating func askAgain(
        _ leader: NodeID, for group: ReplicaGroupID, replicas: ReplicaSet, at now: Instant
    ) {
        guard subscriptions[group]?.source == leader else { return }
        ask(leader, for: group, replicas: replicas, at: now)
    }

    /// Subscribes wherever this node is not subscribed, as soon as a leader is known.
    ///
    /// - Parameter isLinked: whether the connection that carries streams is open to a peer.
    public mutating func renew(
        replicas: ReplicaSet, at now: Instant, leaderOf: (ReplicaGroupID) -> NodeID?,
        isLinked: (NodeID) -> Bool
    ) {
        var due = subscriptionDeadlines.places(dueAt: now).map { subscriptions.keys[$0] }
        if compareLeadersAt <= now {
            let pause = Self.comparisonPauseNanoseconds * Int64(subscriptions.count)
            compareLeadersAt = Instant(nanoseconds: now.nanoseconds + pause)
            for (group, subscription) in subscriptions where now < subscription.nextDeadline {
                guard let source = subscription.source else { continue }
                if source != leaderOf(group) { due.append(group) }
            }
        }
        due.sort()
        for group in due {
            guard let subscription = subscriptions[group] else { continue }
            let leader = leaderOf(group)
            if leader == nil || leader == subscription.source {
                directives.append(.findLeader(group))
            }
            guard let leader, leader == own || isLinked(leader) else {
                updateSubscription(group) { $0.stop(retryAt: now + Self.connectionRetryDelay) }
                continue
            }
            ask(leader, for: group, replicas: replicas, at: now)
        }
    }

    private mutating func ask(
        _ leader: NodeID, for group: ReplicaGroupID, replicas: ReplicaSet, at now: Instant
    ) {
        let asked = updateSubscription(group) { [silence = settings.silenceMaximum] in
            $0.ask(leader, silenceMaximum: silence, at: now)
        }
        guard let request = asked else { return }
        if leader == own {
            receive(request, to: group, from: own, replicas: replicas, at: now)
        } else {
            let section = PeerSection(kind: .subscribe, group: group, body: request.encoded())
            directives.append(.send(section, to: leader))
        }
    }
}
