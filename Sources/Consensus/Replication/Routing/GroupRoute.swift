import Base
import Settings

/// What all routes of a node have in common.
struct RoutingEnvironment: Sendable {
    let own: NodeID
    var nodes: [NodeID]
    let settings: RouterSettings
}

/// This node's requests to one replica group, in the order in which they were made.
///
/// The node sends requests in streams. A stream ends with the first request that the receiver
/// refuses: the receiver then refuses the rest of it too. Once every request of the stream has an
/// answer, the refused ones go out again in their old order, as the next stream. So no request
/// overtakes an earlier one to the same group, whatever leaders come and go.
///
/// The last stream to a group that has ended is answered in the same way. Then the router hands
/// the waiting requests over to the successors.
struct GroupRoute<Purpose: Sendable>: Sendable {
    typealias Directive = RequestRouter<Purpose>.Directive

    struct Waiting: Sendable {
        let purpose: Purpose
        var kind: RoutedRequest.Kind
        var payload: Bytes
        var repetition: Repetition
        let isDeferrable: Bool
        /// Nil for a request to the group as a whole, which no successor can answer.
        var partition: PartitionID?
        let submittedAt: Instant
        let deadline: Instant
        var state: State
        /// A leader may have put it into its log.
        var mayHaveHappened = false

        /// Marks a queued request as sent and returns it; nil if it was sent before. It is not
        /// inlined, so that the compiler does not copy the request.
        @inline(never) mutating func send(
            as request: RequestID, to group: ReplicaGroupID, in stream: UInt64
        ) -> RoutedRequest? {
            guard case .queued = state else { return nil }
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
    /// Nil as long as the group serves, as far as this node knows.
    var successors: [GroupShare]?
    /// Whether the successors have got the requests, and get all new ones.
    private(set) var hasHandedOver = false
    private var waiting = WaitingRequests<Purpose>()
    /// Where requests go. It can differ from `followedLeader` while the connection is broken.
    private var target: NodeID?
    private var stream: UInt64 = 1
    /// The receiver refused a request of this stream: nothing more is sent in it.
    private var isBroken = false
    /// The leader has no room for a request of this stream: the next one begins after a delay.
    private var isOverloaded = false
    /// Requests of this stream without an answer.
    private var unansweredCount = 0
    /// The node to which this stream goes.
    private var destination: NodeID?
    private var retryAt: Instant?
    private var failures = 0
    /// Chooses the next node to try while no leader is known.
    private var guesses = 0

    init(_ group: ReplicaGroupID, voters: [NodeID]) {
        self.group = group
        self.voters = voters
    }

    @inline(__always) var leader: NodeID? { followedLeader ?? target }
    var waitingCount: Int { waiting.count }

    var nextDeadline: Instant? {
        // A broken stream goes on when its last request is answered, not at a given time.
        let retry = waiting.isEmpty || isBroken || successors != nil ? nil : retryAt
        guard let deadline = waiting.nextDeadline else { return retry }
        return retry.map { min($0, deadline) } ?? deadline
    }

    // MARK: Requests

    mutating func append(_ request: RequestID, _ waiting: Waiting) {
        self.waiting.append(request, waiting)
    }

    /// Sends the queued requests in order, if there is a node to send them to.
    mutating func sendQueued(
        _ environment: RoutingEnvironment, at now: Instant, into directives: inout [Directive]
    ) {
        guard !isBroken, successors == nil, let next = nextDestination(environment, at: now) else {
            return
        }
        if destination != next {
            guard unansweredCount == 0 else { return }
            destination = next
            stream += 1
        }
        while let request = waiting.sendNextQueued(to: group, in: stream) {
            directives.append(.send(request, to: next))
            unansweredCount += 1
        }
        retryAt = nil
    }

    /// The known leader. Without one, the voters in turn, after a delay. If none of them knows the
    /// leader, any node may have heard where the group has moved.
    private func nextDestination(
        _ environment: RoutingEnvironment, at now: Instant
    ) -> NodeID? {
        if let retryAt, now < retryAt { return nil }
        if let target { return target }
        let isVoter = voters.contains(environment.own)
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
        if case .done = result {
            finish(request, result, into: &directives)
            return continueIfAnswered(environment, at: now, into: &directives)
        }
        guard let refused = waiting[request], case .sent(stream) = refused.state,
            destination == node
        else { return }
        if result == .diskFull {
            // Sending it again would only delay the answer. An earlier attempt may have succeeded.
            finish(request, refused.mayHaveHappened ? .unknown : .diskFull, into: &directives)
            return continueIfAnswered(environment, at: now, into: &directives)
        }
        isBroken = true
        if result == .overloaded { isOverloaded = true }
        if case .ended(let shares) = result { successors = successors ?? shares }
        if result == .unknown, refused.repetition == .harmful {
            finish(request, .unknown, into: &directives)
        } else {
            waiting.requeue(request, mayHaveHappened: result == .unknown)
            unansweredCount -= 1
            if case .notLeader(let leader) = result { target = leader == node ? nil : leader }
        }
        continueIfAnswered(environment, at: now, into: &directives)
    }

    private mutating func finish(
        _ request: RequestID, _ result: RequestResult, into directives: inout [Directive]
    ) {
        guard let finished = waiting.remove(request) else { return }
        if case .sent(stream) = finished.state { unansweredCount -= 1 }
        var submitted = SubmittedRequest(
            group: group, kind: finished.kind, payload: finished.payload)
        submitted.repeatedSince = finished.mayHaveHappened ? finished.submittedAt : nil
        directives.append(.finished(finished.purpose, result, of: submitted))
    }

    /// Whether the group has ended, and no request is on its way there any more.
    var isDueForHandOver: Bool { successors != nil && !hasHandedOver && unansweredCount == 0 }

    /// Takes all requests, in their order.
    mutating func handOver() -> [Waiting] {
        hasHandedOver = true
        return waiting.requests.compactMap { waiting.remove($0) }
    }

    // MARK: Streams

    /// Begins the next stream once every request of a broken one is answered.
    private mutating func continueIfAnswered(
        _ environment: RoutingEnvironment, at now: Instant, into directives: inout [Directive]
    ) {
        guard isBroken, unansweredCount == 0 else { return }
        beginStream(environment, at: now, into: &directives)
    }

    private mutating func beginStream(
        _ environment: RoutingEnvironment, at now: Instant, into directives: inout [Directive]
    ) {
        isBroken = false
        stream += 1
        destination = nil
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

    /// The receiver will answer nothing more. It may have accepted any request of the stream.
    private mutating func abandonStream(
        _ environment: RoutingEnvironment, at now: Instant, into directives: inout [Directive]
    ) {
        for request in waiting.requests {
            guard let sent = waiting[request], case .sent = sent.state else { continue }
            if sent.repetition == .harmful, !isPlanted(.harmfulRequestSentAgain) {
                finish(request, .unknown, into: &directives)
            } else {
                waiting.requeue(request, mayHaveHappened: true)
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

    /// Ends requests that waited too long. They wait in the order of their deadlines.
    mutating func timeDidAdvance(
        to now: Instant, _ environment: RoutingEnvironment, into directives: inout [Directive]
    ) {
        guard let deadline = nextDeadline, deadline <= now else { return }
        while let (request, expired) = waiting.first, expired.deadline <= now {
            let isInDoubt = expired.mayHaveHappened || expired.state != .queued
            finish(request, isInDoubt ? .unknown : .notLeader(leader: nil), into: &directives)
        }
        continueIfAnswered(environment, at: now, into: &directives)
        sendQueued(environment, at: now, into: &directives)
    }
}
