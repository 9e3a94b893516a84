public import Base
public import Raft
import Settings

/// Brings this node's requests to the leaders of their replica groups, and decides which requests
/// of other nodes this node accepts.
///
/// - Each submitted request gets exactly one `.finished`, within `requestTimeout`.
/// - A request that a leader refused goes to the next leader. A request with an unknown result is
///   retried only if that is harmless.
/// - Users' commands to one group are never reordered, whatever leaders come and go. The commands
///   about one partition also keep their order when a split ends their group. Users' queries keep
///   their order among themselves too, and so do the node's own requests.
/// - A leader gets users' requests only as fast as it answers. The excess ends as `overloaded`.
public struct RequestRouter<Purpose: Sendable>: Sendable {
    /// What the router wants done, in array order.
    public enum Directive: Sendable {
        /// Hand the request to the replica of `node`, which may be this node.
        case send(RoutedRequest, to: NodeID)
        /// Tell another node what became of its request.
        case reply(RequestResult, to: Requester, in: ReplicaGroupID)
        /// The only result of a request that was submitted here. Never `.lost`, which means that
        /// another leader's entry has replaced the command in the log: the router then sends it
        /// again.
        case finished(Purpose, RequestResult, of: SubmittedRequest)
        /// The group has ended and has answered all requests. New ones may go to the successors.
        case handedOver(ReplicaGroupID, to: [GroupShare])
    }

    /// The numbers of the streams that one node has sent here for one group. A stream is a series
    /// of requests. Once one of them is refused, so are the rest, and the sender sends them again
    /// in their old order as a new stream. So no request overtakes another.
    private struct Arrivals: Sendable {
        var newest: UInt64 = 0
        /// The newest stream in which this node refused a request.
        var refused: UInt64 = 0

        mutating func accept(_ stream: UInt64, isLeader: Bool) -> Bool {
            newest = max(newest, stream)
            if !isLeader { refused = max(refused, stream) }
            return stream > refused
        }
    }

    private var environment: RoutingEnvironment
    /// For each group, its route, which holds this node's waiting requests to that group.
    private var routes: SortedMap<ReplicaGroupID, GroupRoute<Purpose>> = SortedMap()
    /// The next deadline of each route that has waiting requests. Idle routes are left out, so the
    /// event loop never visits them.
    private var deadlines: SortedMap<ReplicaGroupID, Instant> = SortedMap()
    private var lastRequest: UInt64
    private var arrivals: SortedMap<NodeID, SortedMap<ReplicaGroupID, Arrivals>> = SortedMap()
    private var directives: [Directive] = []
    private var buffers = DoubleBuffer<Directive>()

    /// - Parameters:
    ///   - nodes: all nodes of the cluster. Any of them may know where a group has moved.
    ///   - groups: the voters of each group, as far as known.
    ///   - first: requests get the numbers after this one. No earlier incarnation of this node may
    ///     have used them, since peers may still answer its requests.
    public init(
        own: NodeID, nodes: [NodeID] = [], groups: SortedMap<ReplicaGroupID, [NodeID]>,
        numberedFrom first: UInt64, settings: RouterSettings
    ) {
        environment = RoutingEnvironment(own: own, nodes: nodes, settings: settings)
        lastRequest = first
        for (group, voters) in groups { votersChanged(of: group, to: voters) }
    }

    // MARK: Directives

    public var hasDirectives: Bool { !directives.isEmpty }

    /// Takes the directives. Return the array with `reuse`, so that the next call allocates no
    /// memory.
    public mutating func takeDirectives() -> [Directive] { buffers.take(&directives) }

    public mutating func reuse(_ taken: consuming [Directive]) { buffers.giveBack(taken) }

    // MARK: What is known of groups

    /// The leader of `group` as this node's replica knows it. If there is no such replica or it
    /// knows no leader, this is the leader that another node named last.
    public func leader(of group: ReplicaGroupID) -> NodeID? {
        guard let index = index(of: group) else { return nil }
        return routes.values.withUnsafeBufferPointer { $0[index].leader }
    }

    /// The nodes that vote in `group`, as far as this node knows.
    public func voters(of group: ReplicaGroupID) -> [NodeID] {
        guard let index = index(of: group) else { return [] }
        return routes.values.withUnsafeBufferPointer { $0[index].voters }
    }

    /// The subscript of `routes` would copy the whole route.
    @inline(__always) private func index(of group: ReplicaGroupID) -> Int? {
        let index = routes.lowerBound(of: group)
        return index < routes.count && routes.keys[index] == group ? index : nil
    }

    /// Requests of this node that have no result yet.
    public var waitingCount: Int { routes.values.reduce(0) { $0 + $1.waitingCount } }

    /// Since when users' commands have been queueing here because the leaders are too slow. Nil
    /// unless they queue for at least half of the groups for which this node has such commands. So
    /// one slow leader among many does not count.
    public var commandsQueuedSince: Instant? {
        let busyCount = routes.values.count(where: \.hasCommands)
        let times = routes.values.compactMap(\.commandsQueuedSince).sorted()
        return times.dropFirst(max(busyCount - 1, 0) / 2).first
    }

    /// Sets the voters of a group, and creates its route if the group is new.
    public mutating func votersChanged(of group: ReplicaGroupID, to voters: [NodeID]) {
        if routes.update(group, { $0.voters = voters }) == nil {
            routes[group] = GroupRoute(group, voters: voters, environment.settings)
        }
    }

    /// - Parameter nodes: all nodes of the cluster, this one too.
    public mutating func nodesChanged(to nodes: [NodeID]) { environment.nodes = nodes }

    /// Lets the limits on unanswered requests (`RequestWindow`) grow with slow disks and links.
    /// Call it about once a second.
    ///
    /// - Parameter quorumDelay: returns the measured delays of the fastest majority of the given
    ///   voters.
    public mutating func followDelays(_ quorumDelay: ([NodeID]) -> RaftDelays.Delay) {
        for group in deadlines.keys { routes.update(group) { $0.expect(quorumDelay($0.voters)) } }
    }

    /// The group has ended in a split. `handedOver` follows when it has answered all requests that
    /// were sent to it.
    public mutating func groupEnded(
        _ group: ReplicaGroupID, successors: [GroupShare], at now: Instant
    ) {
        withRoute(of: group, at: now) { route, _, _ in
            route.successors = route.successors ?? successors
        }
    }

    /// Forgets the groups that have handed over their requests and are not among `groups`.
    public mutating func forgetEnded(except groups: [ReplicaGroupID]) {
        for group in routes.keys
        where routes.update(group, { $0.hasHandedOver }) == true && !groups.contains(group) {
            routes[group] = nil
        }
    }

    /// Records the leader that this node's replica of the group follows, for `leader(of:)`.
    /// Requests go to another node only after `leaderChanged`.
    public mutating func replicaFollows(_ leader: NodeID?, in group: ReplicaGroupID) {
        routes.update(group) { $0.followedLeader = leader }
    }

    /// Requests to `group` go to `leader` from now on; nil if nobody leads it.
    public mutating func leaderChanged(
        of group: ReplicaGroupID, to leader: NodeID?, at now: Instant
    ) {
        withRoute(of: group, at: now) { route, environment, directives in
            route.leaderChanged(to: leader, environment, at: now, into: &directives)
        }
    }

    // MARK: Requests of this node

    /// Accepts a request. `purpose` comes back with its result.
    ///
    /// If a split ends the group, a request about one partition goes on to the successor that has
    /// this partition. Any other request gets the result `ended`.
    public mutating func submit(
        _ payload: Bytes, to place: (group: ReplicaGroupID, partition: PartitionID?),
        as kind: RoutedRequest.Kind, _ handling: RequestHandling, for purpose: Purpose,
        at now: Instant
    ) {
        let deadline = now + environment.settings.requestTimeout
        let request = GroupRoute<Purpose>.Waiting(
            purpose: purpose, kind: kind, payload: payload, repetition: handling.repetition,
            lane: LaneKind(kind, from: handling.origin), isDeferrable: handling.isDeferrable,
            partition: place.partition, submittedAt: now,
            wantedUntil: handling.callerTimeout.map { min(now + $0, deadline) } ?? deadline,
            deadline: deadline, state: .queued)
        enqueue(request, for: place.group, at: now)
    }

    private mutating func enqueue(
        _ waiting: GroupRoute<Purpose>.Waiting, for group: ReplicaGroupID, at now: Instant
    ) {
        lastRequest += 1
        let request = RequestID(lastRequest)
        // The outer nil means that the group has no route, and the inner that the request is
        // queued.
        let refusal: RequestResult?? = withRoute(of: group, at: now) { route, environment, out in
            if isPlanted(.requestPassesParent), let successors = route.successors {
                return .ended(successors: successors)
            }
            if let successors = route.successors, route.hasHandedOver {
                return .ended(successors: successors)
            }
            let waitingCount = route.waitingCount(beside: waiting.lane)
            if waitingCount >= environment.settings.waitingRequestsMaximum { return .overloaded }
            route.append(request, waiting)
            route.sendQueued(environment, at: now, into: &out)
            return nil
        }
        // A group without a route counts as one that has ended and has no known successors.
        guard let result = refusal ?? .ended(successors: []) else { return }
        if case .ended(let successors) = result, let partition = waiting.partition,
            let next = successors.first(where: { $0.partitions.contains(partition) })?.group
        {
            if routes[next] == nil { votersChanged(of: next, to: voters(of: group)) }
            return enqueue(waiting, for: next, at: now)
        }
        // An earlier attempt may have succeeded.
        let isUncertain = waiting.mayHaveHappened && result == .overloaded
        let submitted = SubmittedRequest(group: group, kind: waiting.kind, payload: waiting.payload)
        directives.append(
            .finished(waiting.purpose, isUncertain ? .unknown : result, of: submitted))
    }

    /// Passes the waiting requests of a group that has ended on to its successors.
    private mutating func handOver(_ group: ReplicaGroupID, at now: Instant) {
        guard let successors = routes[group]?.successors else { return }
        for successor in successors where routes[successor.group] == nil {
            votersChanged(of: successor.group, to: voters(of: group))
        }
        directives.append(.handedOver(group, to: successors))
        for waiting in withRoute(of: group, at: now, { route, _, _ in route.handOver() }) ?? [] {
            enqueue(waiting, for: group, at: now)
        }
    }

    /// Handles the result that `node` has sent for a request to `group`.
    public mutating func received(
        _ result: RequestResult, for request: RequestID, to group: ReplicaGroupID,
        from node: NodeID, at now: Instant
    ) {
        withRoute(of: group, at: now) { route, environment, directives in
            route.received(
                result, for: request, from: node, environment, at: now, into: &directives)
        }
    }

    // MARK: Requests that arrive here

    /// Whether this node hands a request to its replica. After one that it refuses, it refuses the
    /// rest of that stream too, so that no request overtakes an earlier one.
    ///
    /// - Parameter isLeader: this node leads the group and serves requests.
    public mutating func accept(
        _ request: RoutedRequest, from node: NodeID, isLeader: Bool
    ) -> Bool {
        arrivals[node, default: SortedMap()][request.group, default: Arrivals()]
            .accept(request.stream, isLeader: isLeader)
    }

    /// Sends a result to the node that made the request, which may be this one.
    public mutating func reply(
        _ result: RequestResult, to requester: Requester, in group: ReplicaGroupID, at now: Instant
    ) {
        // The replica may refuse what `accept` has let pass. The sender retries that request, so
        // the rest of its stream must not pass either.
        if case .overloaded = result {
            arrivals.update(requester.node) { $0.update(group) { $0.refused = $0.newest } }
        }
        guard requester.node == environment.own else {
            directives.append(.reply(result, to: requester, in: group))
            return
        }
        received(
            result, for: requester.request, to: group, from: environment.own, at: now)
    }

    // MARK: Peers and time

    /// Both sides begin new streams with each connection.
    public mutating func peerConnected(_ node: NodeID) { forgetStreams(of: node) }

    /// The connection to `node` broke, or its process ended. Nobody knows what became of the
    /// requests that were sent there.
    public mutating func peerLost(_ node: NodeID, at now: Instant) {
        forgetStreams(of: node)
        for group in routes.keys {
            withRoute(of: group, at: now) { route, environment, directives in
                route.peerLost(node, environment, at: now, into: &directives)
            }
        }
    }

    private mutating func forgetStreams(of node: NodeID) {
        arrivals.removeValue(forKey: node)
    }

    public var nextDeadline: Instant? { deadlines.values.min() }

    public mutating func timeDidAdvance(to now: Instant) {
        for (group, deadline) in deadlines where deadline <= now {
            withRoute(of: group, at: now) { route, environment, directives in
                route.timeDidAdvance(to: now, environment, into: &directives)
            }
        }
    }

    /// Changes a route in place, because a copy would copy all its requests. Then updates the
    /// route's entry in `deadlines`, and hands its requests over to the successors if that is due.
    /// Returns nil if the group has no route.
    @discardableResult
    private mutating func withRoute<Result>(
        of group: ReplicaGroupID, at now: Instant,
        _ body: (inout GroupRoute<Purpose>, RoutingEnvironment, inout [Directive]) -> Result
    ) -> Result? {
        environment.busyRoutesCount = deadlines.count
        let environment = environment
        var directives: [Directive] = []
        swap(&directives, &self.directives)
        var (isDue, deadline, oldDeadline) = (false, Instant?.none, Instant?.none)
        let result = routes.update(group) { route in
            defer {
                (isDue, deadline) = (route.isDueForHandOver, route.nextDeadline())
                oldDeadline = exchange(&route.listedDeadline, with: deadline)
            }
            return body(&route, environment, &directives)
        }
        swap(&directives, &self.directives)
        if deadline != oldDeadline { deadlines[group] = deadline }
        if isDue { handOver(group, at: now) }
        return result
    }
}
