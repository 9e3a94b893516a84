import Base
import Raft
import Settings

/// What all routes of a node have in common. A route (`GroupRoute`) holds the node's requests to
/// one replica group.
struct RoutingEnvironment: Sendable {
    let own: NodeID
    var nodes: [NodeID]
    let settings: RouterSettings
    /// How many routes of this node have waiting requests.
    var busyRoutesCount = 0
}

/// This node's requests to one replica group. They wait in three queues, called lanes, each of
/// which keeps its order: the node's own requests, users' queries, and users' commands.
///
/// Retries must not reorder requests. Suppose that n2 refuses message 1 because it does not lead,
/// and is elected just before message 2 arrives. Message 2 would then be stored first. So requests
/// are sent in numbered streams, and a receiver that has refused one request also refuses the rest
/// of its stream. Once every request of the stream has an answer, the refused ones go out again in
/// their old order, as the next stream.
///
/// Each of the two lanes for users has a window (`RequestWindow`), which limits the requests that
/// are sent and not answered. A request that waits too long for room in its window is refused.
///
/// When the group has ended in a split, the route waits for the answers to its last stream. Then
/// the router hands the waiting requests over to the groups that succeed it.
struct GroupRoute<Purpose: Sendable>: Sendable {
    typealias Directive = RequestRouter<Purpose>.Directive

    struct Waiting: Sendable {
        /// The caller's own value, which it gets back with the result.
        let purpose: Purpose
        var kind: RoutedRequest.Kind
        var payload: Bytes
        /// Whether the request may be retried if its outcome is unknown.
        var repetition: Repetition
        let lane: LaneKind
        /// Whether the request may wait briefly, to share a batch with later ones.
        let isDeferrable: Bool
        /// The partition that the request is about, which selects the successor after a split. Nil
        /// for a request to the group as a whole, which no successor can answer.
        var partition: PartitionID?
        let submittedAt: Instant
        /// When the request's caller stops waiting, at `deadline` or earlier.
        let wantedUntil: Instant
        /// When the router gives the request up.
        let deadline: Instant
        var state: State
        /// Whether an earlier attempt may have reached a leader's log.
        var mayHaveHappened = false

        /// Marks the request as sent and returns it. It is not inlined, so that the compiler does
        /// not copy the request.
        @inline(never) mutating func send(
            as request: RequestID, to group: ReplicaGroupID, in stream: UInt64
        ) -> RoutedRequest {
            state = .sent(stream: stream)
            return RoutedRequest(
                request: request, group: group, stream: stream, kind: kind, payload: payload,
                isDeferrable: isDeferrable)
        }
    }

    enum State: Hashable, Sendable {
        /// Not sent, or sent and refused.
        case queued
        case sent(stream: UInt64)
    }

    let group: ReplicaGroupID
    var voters: [NodeID]
    /// The leader as this node's own replica knows it.
    var followedLeader: NodeID?
    /// This route's entry in the router's queue of deadlines.
    var listedDeadline: Instant?
    /// The groups into which this one was split; nil as long as this node knows of no split.
    var successors: [GroupShare]?
    /// Whether the successors have got the requests, and get all new ones.
    private(set) var hasHandedOver = false
    /// Indexed by `LaneKind`.
    private var lanes: InlineArray<3, RouteLane<Purpose>>
    /// Where requests go. It can differ from `followedLeader` while the connection is broken.
    private var target: NodeID? {
        didSet { if target != oldValue { leaderSince = nil } }
    }
    /// Since when a leader has been known, so that queued requests wait only for room in a window;
    /// nil otherwise.
    private var leaderSince: Instant?
    private var stream: UInt64 = 1
    /// The receiver refused a request of this stream: nothing more is sent in it.
    private var isBroken = false
    /// The leader has no room for a request of this stream: the next one begins after a delay.
    private var isOverloaded = false
    /// Requests of this stream without an answer, except those that have timed out.
    private var unansweredCount = 0
    /// The node to which this stream goes.
    private var destination: NodeID?
    private var retryAt: Instant?
    /// Streams in a row that have ended without a known leader. Each lengthens the next delay.
    private var failures = 0
    /// Chooses the next node to try while no leader is known.
    private var guesses = 0

    init(_ group: ReplicaGroupID, voters: [NodeID], _ settings: RouterSettings) {
        self.group = group
        self.voters = voters
        lanes = InlineArray { RouteLane(LaneKind.allCases[$0], timeout: settings.requestTimeout) }
    }

    @inline(__always) var leader: NodeID? { followedLeader ?? target }
    var waitingCount: Int { lanes.indices.reduce(0) { $0 + lanes[$1].waiting.count } }
    private var hasQueued: Bool { lanes.indices.contains { lanes[$0].waiting.hasQueued } }
    /// The time from which a long wait counts as overload. Nil after a split, because requests then
    /// wait for the hand-over and are not refused.
    private var refusesSince: Instant? { successors == nil ? leaderSince : nil }

    var hasCommands: Bool { lanes[LaneKind.commands.rawValue].waiting.count > 0 }

    /// Since when the first queued command has waited for its window. Time without a leader does
    /// not count.
    var commandsQueuedSince: Instant? {
        guard let leaderSince = refusesSince,
            let first = lanes[LaneKind.commands.rawValue].waiting.nextQueued
        else { return nil }
        return max(first.submittedAt, leaderSince)
    }

    /// Mutating, so that no lane is copied.
    mutating func nextDeadline() -> Instant? {
        let never = Instant(nanoseconds: .max)
        var earliest = never
        for lane in lanes.indices where lanes[lane].waiting.count > 0 {
            earliest = min(earliest, lanes[lane].nextDeadline(leaderSince: refusesSince) ?? never)
        }
        guard earliest != never else { return nil }
        // A broken stream goes on when its last request is answered, not at a given time.
        guard let retryAt, !isBroken, successors == nil else { return earliest }
        return min(earliest, retryAt)
    }

    /// Tells the windows how long an answer takes without any queue.
    ///
    /// - Parameter quorum: the measured delays of the group's fastest majority.
    mutating func expect(_ quorum: RaftDelays.Delay) {
        for lane in lanes.indices { lanes[lane].expect(quorum) }
    }

    // MARK: Requests

    /// The waiting requests that count against the limit of this lane. The two lanes of users share
    /// one limit.
    func waitingCount(beside lane: LaneKind) -> Int {
        let ownCount = lanes[LaneKind.own.rawValue].waiting.count
        return lane == .own ? ownCount : waitingCount - ownCount
    }

    mutating func append(_ request: RequestID, _ waiting: Waiting) {
        lanes[waiting.lane.rawValue].waiting.append(request, waiting)
    }

    /// Sends the queued requests in order, if there is a node to send them to, and as far as the
    /// windows have room.
    mutating func sendQueued(
        _ environment: RoutingEnvironment, at now: Instant, into directives: inout [Directive]
    ) {
        guard !isBroken, successors == nil, let node = nextDestination(environment, at: now) else {
            return
        }
        if destination != node {
            guard unansweredCount == 0 else { return }
            destination = node
            stream += 1
            for lane in lanes.indices { lanes[lane].window?.clear() }
        }
        if leaderSince == nil, target != nil { leaderSince = now }
        // All nodes together must not flood a leader. So each window begins with a share of a fixed
        // number of requests and bytes. This estimates how many routes send to the leader's node:
        // one from each node, or more if that node leads several busy groups.
        let routesCount = max(environment.nodes.count, environment.busyRoutesCount * voters.count)
        for lane in lanes.indices {
            while lanes[lane].waiting.hasQueued {
                if refuseOverdue(in: lane, at: now, into: &directives) { continue }
                let next = lanes[lane].sendNext(to: group, in: stream, among: routesCount, at: now)
                guard let request = next else { break }
                directives.append(.send(request, to: node))
                unansweredCount += 1
            }
        }
        retryAt = nil
    }

    /// Refuses the lane's first queued request if it has waited too long, and then returns true.
    @inline(__always) private mutating func refuseOverdue(
        in lane: Int, at now: Instant, into directives: inout [Directive]
    ) -> Bool {
        guard let since = refusesSince,
            let request = lanes[lane].overdue(leaderSince: since, at: now)
        else { return false }
        // An earlier attempt may have succeeded.
        let isUncertain = lanes[lane].waiting[request]?.mayHaveHappened == true
        finish(request, isUncertain ? .unknown : .overloaded, into: &directives)
        return true
    }

    /// The node to send to: the known leader, or else one voter after another, with a delay between
    /// attempts. If no voter knows the leader, the other nodes are tried too, since the group may
    /// have moved.
    private func nextDestination(
        _ environment: RoutingEnvironment, at now: Instant
    ) -> NodeID? {
        if let retryAt, now < retryAt { return nil }
        if let target { return target }
        let isVoter = voters.contains(environment.own)
        // A voter tries itself every second time, because it may have become the leader.
        if isVoter, guesses.isMultiple(of: 2) { return environment.own }
        let guess = isVoter ? guesses / 2 : guesses
        if guess < voters.count { return voters[guess] }
        let others = environment.nodes.filter { !voters.contains($0) }
        let place = guess % (voters.count + others.count)
        return place < voters.count ? voters[place] : others[place - voters.count]
    }

    mutating func received(
        _ result: RequestResult, for request: RequestID, from node: NodeID,
        _ environment: RoutingEnvironment, at now: Instant, into directives: inout [Directive]
    ) {
        if destination == node {
            for lane in lanes.indices.reversed() {
                if lanes[lane].window?.free(request, with: result, at: now) == true { break }
            }
        }
        if case .done = result {
            // If the node was only a guess, this answer shows that it leads.
            if leaderSince == nil, destination == node, !isBroken { leaderSince = now }
            finish(request, result, into: &directives)
        } else if destination == node {
            refused(request, with: result, by: node, into: &directives)
        }
        goOn(environment, at: now, into: &directives)
    }

    private mutating func refused(
        _ request: RequestID, with result: RequestResult, by node: NodeID,
        into directives: inout [Directive]
    ) {
        guard let refused = lanes.indices.compactMap({ lanes[$0].waiting[request] }).first,
            case .sent(stream) = refused.state
        else { return }
        if result == .diskFull {
            // Sending it again would only delay the answer. An earlier attempt may have succeeded.
            let result: RequestResult = refused.mayHaveHappened ? .unknown : .diskFull
            return finish(request, result, into: &directives)
        }
        isBroken = true
        if result == .overloaded { isOverloaded = true }
        if !isOverloaded { leaderSince = nil }
        if case .ended(let shares) = result { successors = successors ?? shares }
        if result == .unknown, refused.repetition == .harmful {
            return finish(request, .unknown, into: &directives)
        }
        lanes[refused.lane.rawValue].waiting.requeue(request, mayHaveHappened: result == .unknown)
        unansweredCount -= 1
        // An overloaded leader refuses the rest of the stream without naming a leader.
        if case .notLeader(let leader) = result, leader != nil || !isOverloaded {
            target = leader == node ? nil : leader
        }
    }

    @inline(__always) private mutating func remove(_ request: RequestID) -> Waiting? {
        for lane in lanes.indices.reversed() where lanes[lane].waiting.count > 0 {
            if let removed = lanes[lane].waiting.remove(request) { return removed }
        }
        return nil
    }

    private mutating func finish(
        _ request: RequestID, _ result: RequestResult, into directives: inout [Directive]
    ) {
        guard let finished = remove(request) else { return }
        if case .sent(stream) = finished.state { unansweredCount -= 1 }
        var submitted = SubmittedRequest(
            group: group, kind: finished.kind, payload: finished.payload)
        submitted.repeatedSince = finished.mayHaveHappened ? finished.submittedAt : nil
        directives.append(.finished(finished.purpose, result, of: submitted))
    }

    /// Whether the group has ended in a split, and has answered all requests that were sent to it.
    var isDueForHandOver: Bool { successors != nil && !hasHandedOver && unansweredCount == 0 }

    /// Takes all requests, in their order.
    mutating func handOver() -> [Waiting] {
        hasHandedOver = true
        return lanes.indices.flatMap { lanes[$0].waiting.requests }.sorted().compactMap {
            remove($0)
        }
    }

    // MARK: Streams

    /// Sends queued requests for which the windows have room. After a refusal, begins the next
    /// stream once every request of the old one is answered.
    private mutating func goOn(
        _ environment: RoutingEnvironment, at now: Instant, into directives: inout [Directive]
    ) {
        if isBroken {
            if unansweredCount == 0 { beginStream(environment, at: now, into: &directives) }
        } else if hasQueued {
            sendQueued(environment, at: now, into: &directives)
        }
    }

    private mutating func beginStream(
        _ environment: RoutingEnvironment, at now: Instant, into directives: inout [Directive]
    ) {
        isBroken = false
        stream += 1
        destination = nil
        if target == nil || !isOverloaded { leaderSince = nil }
        for lane in lanes.indices where isOverloaded && lanes[lane].waiting.hasQueued {
            lanes[lane].window?.halve()
        }
        if target == nil {
            let delay = environment.settings.retryInterval * (1 << min(failures, 4))
            retryAt = now + min(delay, environment.settings.retryIntervalMaximum)
            failures += 1
            guesses += 1
        } else if isOverloaded {
            retryAt = now + environment.settings.retryInterval
        }
        isOverloaded = false
        sendQueued(environment, at: now, into: &directives)
    }

    /// Gives up the stream, because its receiver will answer nothing more. The receiver may have
    /// accepted any of its requests, so only those that are harmless to repeat are sent again.
    private mutating func abandonStream(
        _ environment: RoutingEnvironment, at now: Instant, into directives: inout [Directive]
    ) {
        for lane in lanes.indices {
            for request in lanes[lane].waiting.requests {
                guard let sent = lanes[lane].waiting[request], case .sent = sent.state else {
                    continue
                }
                var isHarmful = sent.repetition == .harmful
                if isPlanted(.harmfulRequestSentAgain) { isHarmful = false }
                if isHarmful {
                    finish(request, .unknown, into: &directives)
                } else {
                    lanes[lane].waiting.requeue(request, mayHaveHappened: true)
                }
            }
        }
        unansweredCount = 0
        beginStream(environment, at: now, into: &directives)
    }

    mutating func leaderChanged(
        to leader: NodeID?, _ environment: RoutingEnvironment, at now: Instant,
        into directives: inout [Directive]
    ) {
        if target != leader {
            target = leader
            failures = 0
            if leader != nil { retryAt = now }
        }
        guard let leader else { return }
        if let destination, destination != leader, unansweredCount > 0 {
            abandonStream(environment, at: now, into: &directives)
        }
        sendQueued(environment, at: now, into: &directives)
    }

    mutating func peerLost(
        _ node: NodeID, _ environment: RoutingEnvironment, at now: Instant,
        into directives: inout [Directive]
    ) {
        if target == node { target = nil }
        guard destination == node else { return }
        abandonStream(environment, at: now, into: &directives)
    }

    /// Ends requests that waited too long. Each lane is in the order of their deadlines.
    mutating func timeDidAdvance(
        to now: Instant, _ environment: RoutingEnvironment, into directives: inout [Directive]
    ) {
        guard let deadline = nextDeadline(), deadline <= now else { return }
        for lane in lanes.indices {
            while refuseOverdue(in: lane, at: now, into: &directives) {}
            while let (request, expired) = lanes[lane].waiting.first, expired.deadline <= now {
                let isUncertain = expired.mayHaveHappened || expired.state != .queued
                finish(request, isUncertain ? .unknown : .notLeader(leader: nil), into: &directives)
            }
            lanes[lane].window?.timeDidAdvance(to: now)
        }
        if isBroken { return goOn(environment, at: now, into: &directives) }
        sendQueued(environment, at: now, into: &directives)
    }
}
