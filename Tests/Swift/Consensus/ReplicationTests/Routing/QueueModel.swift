import Base
import Raft
import Replication
import Settings
import Testing

/// A leader with a fixed service rate and a log, the routers of some gateways, and clients that
/// repeat each failed message as the protocol says.
///
///     client ──▶ router ──link──▶ processor ──▶ log ──link──▶ router ──▶ client
struct QueueModel {
    struct Setup {
        var gatewaysCount = 3
        var groupsCount = 1
        /// Requests a second.
        var capacity = 1_000
        var syncMilliseconds = 0
        var roundTripMilliseconds = 0
        var messageBytes = 150
        /// With `node`, requests have no window.
        var origin = RequestHandling.Origin.user
        /// What the nodes measure, if that is not the truth.
        var measured: RaftDelays.Delay?
    }

    /// What happened in one `run`.
    struct Tally {
        var acknowledged = [Int]()
        var refusedCount = 0
        var timedOutCount = 0
        /// From a message's last attempt to its acknowledgement.
        var longestMilliseconds = 0
        /// Requests that the leader had got and not answered.
        var backlogPeak = 0
        var logBytesPeak = 0
    }

    private struct Attempt {
        let gateway: Int
        let group: ReplicaGroupID
        var beganAt = 0
    }

    private struct Work {
        let gateway: Int
        let request: RoutedRequest
    }

    private static let leader = NodeID(1_000)
    private static let stepMilliseconds = 10
    private static let batchBytes = 4 << 20

    private let setup: Setup
    private let payload: Bytes
    private var random: SeededRandom
    private var routers: [RequestRouter<Attempt>]
    private var milliseconds = 0
    /// By the time at which they are due.
    private var repeats: [Int: [Attempt]] = [:]
    private var requests: [Int: [Work]] = [:]
    private var answers: [Int: [Work]] = [:]
    private var unread = ArraySlice<Work>()
    private var unwritten = ArraySlice<Work>()
    private var batch: (work: [Work], endsAt: Int) = ([], 0)
    private var lastServed: [[ReplicaGroupID: RequestID]]
    private var tally = Tally()
    /// Messages that have no acknowledgement yet.
    private(set) var openCount = 0

    init(_ setup: Setup, seed: UInt64 = 1) {
        self.setup = setup
        payload = Bytes([UInt8](repeating: 0, count: setup.messageBytes))
        random = SeededRandom(seed: seed)
        lastServed = Array(repeating: [:], count: setup.gatewaysCount)
        let nodes = (1...setup.gatewaysCount).map { NodeID(UInt16($0)) }
        routers = nodes.map { node in
            var router = RequestRouter<Attempt>(
                own: node, nodes: nodes, groups: SortedMap(), numberedFrom: 0,
                settings: RouterSettings())
            for number in 0..<setup.groupsCount {
                let group = ReplicaGroupID(numericCast(number))
                router.votersChanged(of: group, to: [Self.leader, NodeID(1_001), NodeID(1_002)])
                router.leaderChanged(of: group, to: Self.leader, at: Instant(nanoseconds: 0))
            }
            return router
        }
    }

    private var now: Instant { Instant(nanoseconds: Int64(milliseconds) * 1_000_000) }

    /// New messages, at `gateway` or at random ones.
    mutating func write(_ count: Int, at gateway: Int? = nil) {
        for _ in 0..<count {
            let group = ReplicaGroupID(numericCast(random.below(setup.groupsCount)))
            submit(Attempt(gateway: gateway ?? random.below(routers.count), group: group))
        }
        openCount += count
    }

    /// - Parameter rate: new messages in a second, a multiple of 100.
    mutating func run(seconds: Int, rate: Int = 0, at gateway: Int? = nil) -> Tally {
        tally = Tally(acknowledged: Array(repeating: 0, count: routers.count))
        for _ in 0..<seconds * 1_000 / Self.stepMilliseconds {
            write(rate * Self.stepMilliseconds / 1_000, at: gateway)
            for attempt in repeats.removeValue(forKey: milliseconds) ?? [] { submit(attempt) }
            for gateway in routers.indices { advance(gateway) }
            serve()
            milliseconds += Self.stepMilliseconds
        }
        return tally
    }

    private mutating func submit(_ attempt: Attempt) {
        var attempt = attempt
        attempt.beganAt = milliseconds
        routers[attempt.gateway].submit(
            payload, to: (attempt.group, nil), as: .command,
            RequestHandling(.harmless, from: setup.origin), for: attempt, at: now)
    }

    private mutating func advance(_ gateway: Int) {
        if milliseconds % 1_000 == 990 {
            // Half of the way leads to the leader, and half from there to its quorum.
            let truth = RaftDelays.Delay(
                sync: .milliseconds(setup.syncMilliseconds),
                roundTrip: .milliseconds(setup.roundTripMilliseconds / 2))
            routers[gateway].followDelays { [setup] _ in setup.measured ?? truth }
        }
        routers[gateway].timeDidAdvance(to: now)
        guard routers[gateway].hasDirectives else { return }
        for directive in routers[gateway].takeDirectives() {
            switch directive {
            case .send(let request, _):
                requests[milliseconds + setup.roundTripMilliseconds / 2, default: []]
                    .append(Work(gateway: gateway, request: request))
            case .finished(let attempt, let result, _): finish(attempt, result)
            case .reply, .handedOver: Issue.record("a gateway got \(directive)")
            }
        }
    }

    private mutating func finish(_ attempt: Attempt, _ result: RequestResult) {
        switch result {
        case .done:
            openCount -= 1
            tally.acknowledged[attempt.gateway] += 1
            let wait = milliseconds - attempt.beganAt
            tally.longestMilliseconds = max(tally.longestMilliseconds, wait)
        case .overloaded:
            tally.refusedCount += 1
            repeats[milliseconds + 1_000, default: []].append(attempt)
        default:
            tally.timedOutCount += 1
            repeats[milliseconds + 500, default: []].append(attempt)
        }
    }

    private mutating func serve() {
        unread += requests.removeValue(forKey: milliseconds) ?? []
        for _ in 0..<setup.capacity * Self.stepMilliseconds / 1_000 {
            guard let work = unread.popFirst() else { break }
            let last = lastServed[work.gateway].updateValue(
                work.request.request, forKey: work.request.group)
            if let last, last >= work.request.request { Issue.record("\(last) came too early") }
            unwritten.append(work)
        }
        if batch.endsAt <= milliseconds {
            answers[milliseconds + setup.roundTripMilliseconds / 2, default: []] += batch.work
            let work = Array(unwritten.prefix(Self.batchBytes / setup.messageBytes))
            unwritten = unwritten.dropFirst(work.count)
            batch = (work, work.isEmpty ? 0 : milliseconds + setup.syncMilliseconds)
        }
        tally.logBytesPeak = max(tally.logBytesPeak, unwritten.count * setup.messageBytes)
        tally.backlogPeak = max(tally.backlogPeak, unread.count + unwritten.count)
        for work in answers.removeValue(forKey: milliseconds) ?? [] {
            routers[work.gateway].received(
                .done(Bytes()), for: work.request.request, to: work.request.group,
                from: Self.leader, at: now)
        }
    }
}

extension QueueModel.Tally {
    var acknowledgedCount: Int { acknowledged.reduce(0, +) }
    var failedCount: Int { refusedCount + timedOutCount }
}
