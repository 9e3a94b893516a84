import Base
import Raft
import Settings

/// The three queues (lanes) of the requests to one group. They are sent in this order.
enum LaneKind: Int, CaseIterable, Sendable {
    /// The node's own requests. Their callers limit their number, so they need no `RequestWindow`.
    case own
    case queries
    case commands

    init(_ kind: RoutedRequest.Kind, from origin: RequestHandling.Origin) {
        switch (origin, kind) {
        case (.node, _): self = .own
        case (.user, .query): self = .queries
        case (.user, .command), (.user, .decision): self = .commands
        }
    }
}

/// The requests of one lane to one group, and the window that limits how many of them are sent and
/// not answered yet.
struct RouteLane<Purpose: Sendable>: Sendable {
    private let kind: LaneKind
    var waiting = WaitingRequests<Purpose>()
    var window: RequestWindow?

    init(_ kind: LaneKind, timeout: Duration) {
        self.kind = kind
        // A request is overtaken when a later one is answered first. The log takes commands in
        // order, so an overtaken command only waits for another group or node. It no longer loads
        // the leader, and frees its place in the window at once. An overtaken query still waits for
        // the leader's disk, so it keeps its place until the time-out.
        window =
            switch kind {
            case .own: nil
            case .queries: RequestWindow(timeout: timeout, freeingOvertakenAfter: timeout)
            case .commands: RequestWindow(timeout: timeout, freeingOvertakenAfter: .zero)
            }
    }

    /// Tells the window how long an answer takes without any queue. A request takes a round trip to
    /// the leader, and one from there to its quorum. A command also waits for the running sync, and
    /// then for its own.
    mutating func expect(_ quorum: RaftDelays.Delay) {
        window?.expect(quorum.roundTrip * 2 + (kind == .commands ? quorum.sync * 2 : .zero))
    }

    /// Marks the first queued request as sent and returns it; nil if there is none, or if the
    /// window is full.
    ///
    /// - Parameter stream: numbers the series of requests that the leader must take in order.
    /// - Parameter routesCount: an estimate of how many routes, from any node to any group, load
    ///   the leader's node. Each gets a share of a fixed allowance.
    @inline(__always) mutating func sendNext(
        to group: ReplicaGroupID, in stream: UInt64, among routesCount: Int, at now: Instant
    ) -> RoutedRequest? {
        guard waiting.hasQueued, window?.hasRoom(among: routesCount) != false,
            var sent = waiting.sendNextQueued(to: group, in: stream)
        else { return nil }
        window?.take(for: sent.request, bytes: sent.payload.count, at: now)
        // A deferrable request may be held back briefly, to share a batch. The request that fills
        // the window must not be, or the queued requests would wait that long too. Sending it at
        // once also sends the earlier ones that are held back.
        if sent.isDeferrable, window?.hasRoom(among: routesCount) == false {
            sent.isDeferrable = false
        }
        return sent
    }

    /// The first queued request, if it has waited too long for the window.
    @inline(__always) mutating func overdue(leaderSince: Instant, at now: Instant) -> RequestID? {
        guard let first = waiting.nextQueued, first.submittedAt < now,
            let refusalTime = refusalTime(leaderSince: leaderSince), refusalTime <= now
        else { return nil }
        return first.request
    }

    /// When the first queued request is refused as `overloaded`. That is after half of its caller's
    /// time-out, or earlier if its answer would come too late. An answer is expected to take a
    /// quarter longer than the recent ones. But each request may wait for at least a twentieth of
    /// the time-out. Time without a leader is no sign of overload, so it does not count.
    private func refusalTime(leaderSince: Instant) -> Instant? {
        guard let first = waiting.nextQueued, let delay = window?.delayNanoseconds else {
            return nil
        }
        let timeout = first.wantedUntil.nanoseconds - first.submittedAt.nanoseconds
        let start = max(first.submittedAt, leaderSince).nanoseconds
        let lastChance = first.wantedUntil.nanoseconds - delay - delay / 4
        return Instant(nanoseconds: min(start + timeout / 2, max(lastChance, start + timeout / 20)))
    }

    /// - Parameter leaderSince: since when a leader has been known. With nil, no request is refused
    ///   for waiting too long.
    @inline(__always) mutating func nextDeadline(leaderSince: Instant?) -> Instant? {
        waiting.hasQueued ? nextDeadlineOfQueue(leaderSince: leaderSince) : waiting.nextDeadline
    }

    @inline(never) private mutating func nextDeadlineOfQueue(leaderSince: Instant?) -> Instant? {
        let refusal = leaderSince.flatMap { refusalTime(leaderSince: $0) }
        return Instant.earliest(waiting.nextDeadline, refusal, window?.nextProbe)
    }
}
