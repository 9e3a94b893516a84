import Base
import Replication
import Settings
import Testing

@Suite("The windows of a route")
struct WindowTests {
    private static let group = ReplicaGroupID(100)
    private static let leader = NodeID(2)

    /// Among 256 nodes, a window begins with four places. Requests are numbered from 1.
    private var router = RequestRouter<UInt64>(
        own: NodeID(1), nodes: (1...256).map { NodeID($0) }, groups: SortedMap(), numberedFrom: 0,
        settings: RouterSettings())
    private var now = Instant(nanoseconds: 0)
    private var lastRequest: UInt64 = 0
    private var sent: [UInt64] = []
    private var results: [UInt64: RequestResult] = [:]

    init() {
        router.votersChanged(of: Self.group, to: [Self.leader, NodeID(3)])
        router.leaderChanged(of: Self.group, to: Self.leader, at: now)
    }

    private mutating func submit(
        _ count: Int, _ kind: RoutedRequest.Kind = .command,
        _ handling: RequestHandling = RequestHandling(.harmless, from: .user), bytes: Int = 1
    ) {
        let payload = Bytes([UInt8](repeating: 0, count: bytes))
        for _ in 0..<count {
            lastRequest += 1
            router.submit(
                payload, to: (Self.group, nil), as: kind, handling, for: lastRequest, at: now)
        }
        collect()
    }

    private mutating func answer(
        _ requests: some Sequence<UInt64>, _ result: RequestResult = .done("")
    ) {
        for request in requests {
            router.received(
                result, for: RequestID(request), to: Self.group, from: Self.leader, at: now)
        }
        collect()
    }

    /// Goes from deadline to deadline, as a node does.
    private mutating func pass(_ duration: Duration) {
        let end = now + duration
        while let deadline = router.nextDeadline, deadline <= end {
            now = max(now, deadline)
            router.timeDidAdvance(to: now)
            guard router.nextDeadline.map({ $0 > now }) != false else {
                Issue.record("the deadline \(deadline) stays due")
                break
            }
        }
        now = end
        collect()
    }

    private mutating func collect() {
        for directive in router.takeDirectives() {
            if case .send(let request, _) = directive { sent.append(request.request.rawValue) }
            if case .finished(let request, let result, _) = directive {
                #expect(results.updateValue(result, forKey: request) == nil)
            }
        }
    }

    /// The requests that were sent since the last call.
    private mutating func takeSent() -> [UInt64] {
        collect()
        return exchange(&sent, with: [])
    }

    @Test("quick answers widen the window, and a pause narrows it again")
    mutating func grows() {
        submit(16)
        #expect(takeSent() == [1, 2, 3, 4])
        answer(1...4)
        #expect(takeSent() == Array(5...16))
        answer(5...16)
        pass(.seconds(1))
        submit(16)
        #expect(takeSent() == [17, 18, 19, 20])
    }

    @Test("a request beyond the window's bytes is sent alone")
    mutating func bytes() {
        submit(3, bytes: 100_000)
        #expect(takeSent() == [1])
        pass(.milliseconds(900))
        answer([1])
        #expect(takeSent() == [2])
    }

    @Test("the router tells since when commands wait for a known leader's window")
    mutating func queuedSince() {
        submit(4)
        submit(8, .query)
        #expect(router.commandsQueuedSince == nil)
        pass(.milliseconds(10))
        let start = now
        submit(1)
        pass(.milliseconds(10))
        submit(20)
        #expect(router.commandsQueuedSince == start)
        answer(1...4)
        #expect(router.commandsQueuedSince == now)
        router.leaderChanged(of: Self.group, to: nil, at: now)
        #expect(router.commandsQueuedSince == nil)
        pass(.milliseconds(10))
        router.leaderChanged(of: Self.group, to: NodeID(3), at: now)
        #expect(router.commandsQueuedSince == now)
    }

    @Test("a queue counts only if half of the routes with commands have one")
    mutating func queuedInMostRoutes() {
        let handling = RequestHandling(.harmless, from: .user)
        submit(5)
        for other in [101, 102].map({ ReplicaGroupID($0) }) {
            #expect(router.commandsQueuedSince == now)
            router.votersChanged(of: other, to: [Self.leader])
            router.leaderChanged(of: other, to: Self.leader, at: now)
            router.submit("", to: (other, nil), as: .command, handling, for: 0, at: now)
        }
        #expect(router.commandsQueuedSince == nil)
    }

    @Test("what waits for half of the time-out is refused, and never sent")
    mutating func refused() {
        submit(20)
        pass(.milliseconds(4_999))
        #expect(results.isEmpty)
        // Each second of silence has let one more pass.
        #expect(takeSent() == Array(1...8))
        pass(.milliseconds(1))
        #expect(results.keys.sorted() == Array(9...20) && Set(results.values) == [.overloaded])
        answer(1...8)
        #expect(takeSent() == [] && router.waitingCount == 0 && router.nextDeadline == nil)
    }

    @Test("a request is refused earlier if its caller waits less long")
    mutating func impatient() {
        var handling = RequestHandling(.harmless, from: .user)
        handling.callerTimeout = .milliseconds(800)
        submit(5, .query, handling)
        pass(.milliseconds(400))
        #expect(results == [5: .overloaded])
    }

    @Test("neither users' commands nor their queries hold up other requests")
    mutating func lanes() {
        submit(10)
        submit(10, .query)
        #expect(takeSent() == [1, 2, 3, 4, 11, 12, 13, 14])
        submit(100, .command, RequestHandling(.harmless, from: .node))
        #expect(takeSent() == Array(21...120))
    }

    @Test("users' requests do not use up the node's own limit, and its own are not refused")
    mutating func ownRequests() {
        submit(RouterSettings().waitingRequestsMaximum + 1)
        #expect(results == [lastRequest: .overloaded])
        answer(takeSent(), .overloaded)
        submit(1, .command, RequestHandling(.harmless, from: .node))
        let own = lastRequest
        for _ in 0..<300 {
            pass(.milliseconds(20))
            let stream = takeSent()
            #expect(stream.first == own)
            answer(stream, .overloaded)
        }
        #expect(results[own] == nil && router.waitingCount == 1)
    }

    @Test(
        "a request that has timed out keeps its place until its answer",
        arguments: [RoutedRequest.Kind.command, .query])
    mutating func timedOut(kind: RoutedRequest.Kind) {
        submit(4, kind)
        pass(.seconds(10))
        #expect(takeSent() == [1, 2, 3, 4] && results[4] == .unknown)
        submit(10, kind)
        #expect(takeSent() == [5], "only the probe after the silence")
        answer([1])
        #expect(takeSent() == [])
        answer([2])
        #expect(takeSent() == [6])
    }

    @Test(
        "lost answers cost their places only once", arguments: [RoutedRequest.Kind.command, .query])
    mutating func lost(kind: RoutedRequest.Kind) {
        submit(4, kind)
        pass(.seconds(10))
        _ = takeSent()
        submit(5, kind)
        #expect(takeSent() == [5])
        answer([5])
        #expect(takeSent() == [6, 7, 8, 9])
    }

    @Test("decisions that wait for another group leave the window when they are overtaken")
    mutating func heldDecisions() {
        submit(8, .decision)
        _ = takeSent()
        pass(.milliseconds(500))
        answer([4])
        #expect(takeSent() == [5, 6, 7, 8])
    }

    @Test("queries that wait for the leader's disk stay in the window")
    mutating func slowQueries() {
        submit(8, .query)
        _ = takeSent()
        pass(.milliseconds(500))
        answer([4])
        #expect(takeSent() == [5])
    }

    @Test("the time without a leader does not count, and the new one gets all requests in order")
    mutating func failover() {
        submit(3_000)
        router.peerLost(Self.leader, at: now)
        _ = takeSent()
        now = now + .seconds(7)
        router.leaderChanged(of: Self.group, to: Self.leader, at: now)
        var served: [UInt64] = []
        for _ in 0..<20 {
            let round = takeSent()
            pass(.milliseconds(20))
            answer(round)
            served += round
        }
        #expect(served == Array(1...3_000) && Set(results.values) == [.done("")])
    }

    @Test("a request that an earlier leader may have stored is not called overloaded")
    mutating func inDoubt() {
        submit(5)
        router.leaderChanged(of: Self.group, to: NodeID(3), at: now)
        router.leaderChanged(of: Self.group, to: Self.leader, at: now)
        _ = takeSent()
        answer(1...4, .overloaded)
        while now < Instant(nanoseconds: 0) + .seconds(5) {
            pass(.milliseconds(20))
            answer(takeSent(), .overloaded)
        }
        #expect(results == [1: .unknown, 2: .unknown, 3: .unknown, 4: .unknown, 5: .overloaded])
    }

    @Test("each refusal halves what the leader gets next, and the router keeps that leader")
    mutating func halves() {
        submit(20, bytes: 4_096)
        var counts: [Int] = []
        for _ in 0..<4 {
            let stream = takeSent()
            counts.append(stream.count)
            answer(stream.prefix(1), .overloaded)
            answer(stream.dropFirst(), .notLeader(leader: nil))
            pass(.milliseconds(20))
        }
        #expect(counts == [4, 2, 1, 1] && router.leader(of: Self.group) == Self.leader)
        answer(takeSent())
        #expect(takeSent() == Array(2...7))
    }
}
