public import Base
public import ClusterRequests
import MembershipWire
public import Placement
public import Replication

/// Identifies a step in the current round of a call in `AccountRequests`.
public struct AccountStepID: Hashable, Sendable {
    fileprivate let call: RequestID
    /// The step's index in its round.
    fileprivate let place: Int
}

/// Runs an `AccountCall` for each request about accounts that is not addressed to a particular
/// group. Such a call may need several membership groups. A step is a request to one group, and a
/// round is a set of steps that are sent together. `Purpose` is the caller's own tag for a call,
/// which comes back with the answer.
///
///     begin ──▶ a round of steps ──all answered──▶ the next round, a pause, or the answer
///                     └──a step fails, or the time is up──▶ the failure
///
/// The whole call has the time limit of one request. The router keeps that limit for the first
/// round, so a call of one round needs no timer here.
public struct AccountRequests<Purpose: Sendable>: Sendable {
    /// A request for the router.
    public struct Sending: Sendable {
        public let payload: Bytes
        /// Where to send it. With a partition, the router follows a split to the successor that has
        /// it.
        public let place: (group: ReplicaGroupID, partition: PartitionID?)
        public let kind: RoutedRequest.Kind
        /// Whether the router may send it again if its outcome is unknown.
        public let repetition: Repetition
        /// Whether an earlier round of its call may have changed something.
        public fileprivate(set) var continuesChange = false
    }

    /// What `AccountRequests` wants the node to do, in array order.
    public enum Directive: Sendable {
        /// Report the response to `received`.
        case send(Sending, for: AccountStepID)
        /// The only answer to a call.
        case answer(ClusterResponse, for: Purpose)
    }

    private struct Step: Sendable {
        let group: ReplicaGroupID
        let kind: RoutedRequest.Kind
        var outcome: AccountCall.Outcome?
    }

    private struct Running: Sendable {
        var call: AccountCall
        let purpose: Purpose
        let deadline: Instant
        /// Empty during a pause.
        var steps: [Step] = []
        /// The number of steps without an outcome.
        var missingCount = 0

        /// Whether a command is under way, or has changed something.
        var mayHaveChanged: Bool { call.mayHaveHappened || steps.contains { $0.kind != .query } }
    }

    /// A query to the only membership group. The group's answer is final, so the query needs an
    /// `AccountCall` only if it fails or the group splits meanwhile.
    private struct Lookup: Sendable {
        let query: MembershipQuery
        let group: ReplicaGroupID
        let purpose: Purpose
        let deadline: Instant
    }

    private let timeout: Duration
    /// The membership groups, each with its range of partitions.
    private var shares = AccountShares()
    private var running = HashTable<RequestID, Running>()
    private var lookups = HashTable<RequestID, Lookup>()
    private var lastCall: UInt64 = 0
    /// For each call: the end of its pause, or its deadline if it is past its first round.
    private var timers = DeadlineQueue<RequestID>()
    private var directives = DirectiveQueue<Directive>()

    public init(timeout: Duration) { self.timeout = timeout }

    public var hasDirectives: Bool { !directives.isEmpty }
    public mutating func takeDirectives() -> [Directive] { directives.take() }
    /// Takes back the array from `takeDirectives`, to reuse its memory.
    public mutating func reuse(_ taken: consuming [Directive]) { directives.reuse(taken) }

    // MARK: Calls

    /// - Parameter accounts: the node's map of membership groups.
    public mutating func begin(
        _ request: AccountCall.Request, for purpose: Purpose, _ accounts: PartitionMap,
        at now: Instant
    ) {
        shares.follow(accounts)
        if shares.all.count == 1, case .lookUp(let query) = request {
            return lookUp(query, in: shares.all[0].group, for: purpose, at: now)
        }
        // Refuse an oversized command at once. With several groups, the call would first send
        // queries about the users that the command names.
        if shares.all.count > 1, case .decide(let command) = request,
            command.encoded().count > Limits.commandBytesMaximum
        {
            return directives.append(.answer(Self.tooLong, for: purpose))
        }
        lastCall += 1
        var call = Running(
            call: AccountCall(request), purpose: purpose, deadline: now + timeout)
        advance(&call, as: RequestID(lastCall), with: [], isFirst: true, at: now)
    }

    private mutating func lookUp(
        _ query: MembershipQuery, in group: ReplicaGroupID, for purpose: Purpose, at now: Instant
    ) {
        lastCall += 1
        let id = RequestID(lastCall)
        let sending = Sending(
            payload: query.encoded(), place: (group, nil), kind: .query, repetition: .harmless)
        directives.append(.send(sending, for: AccountStepID(call: id, place: 0)))
        lookups[id] = Lookup(query: query, group: group, purpose: purpose, deadline: now + timeout)
    }

    /// The purpose of the call to which `step` belongs; nil if that call has ended.
    public mutating func purpose(of step: AccountStepID) -> Purpose? {
        lookups[step.call]?.purpose ?? running[step.call]?.purpose
    }

    /// The answer to a command that is too long for the log. Only a text or a list beyond its limit
    /// makes a command that long.
    private static var tooLong: ClusterResponse { .membership(.refused(.limitReached)) }

    /// - Precondition: `open` is not in `running`.
    private mutating func advance(
        _ open: inout Running, as id: RequestID, with outcomes: [AccountCall.Outcome],
        isFirst: Bool = false, at now: Instant
    ) {
        open.steps.removeAll(keepingCapacity: true)
        switch open.call.advance(outcomes, among: shares.all) {
        case .finish(let outcome): return end(id, with: ClusterResponse(outcome), for: open.purpose)
        case _ where open.deadline <= now: return expire(open, as: id)
        case .pause(let duration):
            timers.set(id, atNanoseconds: min(now + duration, open.deadline).nanoseconds)
        case .send(let steps):
            guard !steps.isEmpty else { return advance(&open, as: id, with: [], at: now) }
            for step in steps {
                var sending = Self.sending(step.request, to: (step.group, step.partition))
                sending.continuesChange = !isFirst && open.call.mayHaveHappened
                if sending.kind == .decision, sending.payload.count > Limits.commandBytesMaximum {
                    let response = open.mayHaveChanged ? .failed(.timeout) : Self.tooLong
                    return end(id, with: response, for: open.purpose)
                }
                directives.append(
                    .send(sending, for: AccountStepID(call: id, place: open.steps.count)))
                open.steps.append(Step(group: step.group, kind: sending.kind))
            }
            open.missingCount = steps.count
            if !isFirst { timers.set(id, atNanoseconds: open.deadline.nanoseconds) }
        }
        running[id] = open
    }

    private static func sending(
        _ request: AccountCall.Request, to place: (ReplicaGroupID, PartitionID?)
    ) -> Sending {
        func sending(_ command: MembershipCommand, as kind: RoutedRequest.Kind) -> Sending {
            Sending(
                payload: command.encoded(), place: place, kind: kind,
                repetition: command.isRepeatable ? .harmless : .harmful)
        }
        return switch request {
        case .decide(let command): sending(command, as: .decision)
        case .record(let command): sending(command, as: .command)
        case .lookUp(let query):
            Sending(payload: query.encoded(), place: place, kind: .query, repetition: .harmless)
        }
    }

    private mutating func end(_ id: RequestID, with response: ClusterResponse, for purpose: Purpose)
    {
        if !timers.isEmpty { _ = timers.cancel(id) }
        directives.append(.answer(response, for: purpose))
    }

    private mutating func expire(_ open: Running, as id: RequestID) {
        end(id, with: .failed(open.mayHaveChanged ? .timeout : .noQuorum), for: open.purpose)
    }

    // MARK: Steps

    public mutating func received(
        _ response: ClusterResponse, for step: AccountStepID, _ accounts: PartitionMap,
        at now: Instant
    ) {
        shares.follow(accounts)
        if let lookup = lookups.removeValue(forKey: step.call) {
            if shares.all.count == 1, case .found = response {
                return directives.append(.answer(response, for: lookup.purpose))
            }
            running[step.call] = Running(
                call: AccountCall(.lookUp(lookup.query)), purpose: lookup.purpose,
                deadline: lookup.deadline, steps: [Step(group: lookup.group, kind: .query)],
                missingCount: 1)
        }
        guard var open = running.removeValue(forKey: step.call) else { return }
        guard let outcome = outcome(of: open.steps[step.place], from: response) else {
            // Failures other than `timeout` and `undecodable` tell the caller that nothing has
            // changed. So if a step may have changed something, the call reports a timeout instead.
            var failure = GatewayFailure.timeout
            if case .failed(let reason) = response,
                reason == .undecodable || !open.call.mayHaveHappened
            {
                // `groupEnded` would promise the caller that this node knows the successors of the
                // split group, and it does not know them yet.
                failure = reason == .groupEnded ? .noQuorum : reason
            }
            return end(step.call, with: .failed(failure), for: open.purpose)
        }
        open.steps[step.place].outcome = outcome
        open.missingCount -= 1
        if open.missingCount > 0 {
            running[step.call] = open
        } else {
            // A key path into a generic type would be built at run time, for each call.
            let outcomes = open.steps.compactMap { $0.outcome }
            advance(&open, as: step.call, with: outcomes, at: now)
        }
    }

    /// Nil if the step has failed.
    private func outcome(of step: Step, from response: ClusterResponse) -> AccountCall.Outcome? {
        switch response {
        case .membership(let reply): .reply(reply)
        case .found(let answer): .answer(answer)
        // The group has been split. Let the call try again only if the node's map already has the
        // successors. Otherwise the attempts would never end.
        case .failed(.groupEnded) where !shares.serves(step.group): .ended
        case .failed, .message, .page, .list, .treeIndex: nil
        }
    }

    // MARK: Time

    public var nextDeadline: Instant? {
        timers.earliestNanoseconds.map(Instant.init(nanoseconds:))
    }

    public mutating func timeDidAdvance(to now: Instant, _ accounts: PartitionMap) {
        while let id = timers.popDue(atNanoseconds: now.nanoseconds) {
            guard var open = running.removeValue(forKey: id) else { continue }
            if open.deadline <= now {
                expire(open, as: id)
            } else {
                shares.follow(accounts)
                advance(&open, as: id, with: [], at: now)
            }
        }
    }
}

extension ClusterResponse {
    fileprivate init(_ outcome: AccountCall.Outcome) {
        switch outcome {
        case .reply(let reply): self = .membership(reply)
        case .answer(let answer): self = .found(answer)
        case .ended: self = .failed(.timeout)
        }
    }
}
