import Replication
import Settings
import Testing
import Base

@Suite("Routing requests to leaders")
struct RouterTests {
    fileprivate static let group = ReplicaGroupID(5)
    private static let nodes = [NodeID(1), NodeID(2), NodeID(3)]
    private static let start = Instant(nanoseconds: 0)

    /// A router on n1 that knows no leader.
    private static func router() -> RequestRouter<UInt64> {
        var groups: SortedMap<ReplicaGroupID, [NodeID]> = SortedMap()
        groups[group] = nodes
        return RequestRouter(
            own: NodeID(1), groups: groups, numberedFrom: 0, settings: RouterSettings())
    }

    /// The same, with n2 as the leader.
    private static func routerWithLeader() -> RequestRouter<UInt64> {
        var router = router()
        router.leaderChanged(of: group, to: NodeID(2), at: start)
        return router
    }

    private static func request(_ number: UInt64, stream: UInt64 = 0) -> RoutedRequest {
        RoutedRequest(
            request: RequestID(number), group: group, stream: stream, kind: .command,
            payload: Bytes("c\(number)"))
    }

    @Test("a request goes to the known leader")
    func knownLeader() {
        var router = Self.routerWithLeader()
        router.submit(1, .harmless, at: Self.start)
        #expect(router.lines() == ["r1 stream 2 to n2"])
    }

    @Test("after a refusal the rest of the stream waits, and all requests go out again in order")
    func refusedInOrder() {
        var router = Self.routerWithLeader()
        for number in 1...3 as ClosedRange<UInt64> {
            router.submit(number, .harmful, at: Self.start)
        }
        _ = router.lines()
        let hint = RequestResult.notLeader(leader: NodeID(3))
        for number in [1, 2] as [UInt64] {
            router.received(hint, for: number, from: 2, at: Self.start)
            #expect(!router.hasDirectives, "sent again before the stream was answered")
        }
        router.received(hint, for: 3, from: 2, at: Self.start)
        #expect(
            router.lines() == ["r1 stream 4 to n3", "r2 stream 4 to n3", "r3 stream 4 to n3"])
    }

    /// A deadline that is due and changes nothing would keep the node's loop busy until the last
    /// answer of the stream arrives.
    @Test("a leader that becomes known during a broken stream leaves no deadline that is due")
    func leaderDuringBrokenStream() throws {
        var router = Self.routerWithLeader()
        for number: UInt64 in [1, 2] { router.submit(number, .harmless, at: Self.start) }
        _ = router.lines()
        router.received(.notLeader(leader: nil), for: 1, from: 2, at: Self.start)
        router.leaderChanged(of: Self.group, to: NodeID(2), at: Self.start)
        router.timeDidAdvance(to: Self.start)
        #expect(!router.hasDirectives)
        let deadline: Instant = try #require(router.nextDeadline)
        #expect(deadline > Self.start)
        router.received(.done("yes"), for: 2, from: 2, at: Self.start)
        #expect(router.lines().last == "r1 stream 4 to n2")
    }

    @Test("the request that fills a window is not deferred")
    func fullWindow() {
        var router = Self.routerWithLeader()
        let handling = RequestHandling(.harmless, from: .user, isDeferrable: true)
        for number: UInt64 in 1...1_000 {
            router.submit(
                "q", to: (Self.group, nil), as: .query, handling, for: number, at: Self.start)
        }
        var flags: [Bool] = []
        for case .send(let request, _) in router.takeDirectives() {
            flags.append(request.isDeferrable)
        }
        #expect(flags.count > 1 && flags.firstIndex(of: false) == flags.count - 1)
    }

    /// The leader may be the router's own node, which refuses within the same turn. Without a
    /// delay, that turn would never end.
    @Test("an overloaded leader is asked again after a delay")
    func overloaded() {
        var router = Self.routerWithLeader()
        router.submit(1, .harmful, at: Self.start)
        _ = router.lines()
        router.received(.overloaded, for: 1, from: 2, at: Self.start)
        #expect(!router.hasDirectives)
        let later = Self.start + RouterSettings().retryInterval
        #expect(router.nextDeadline == later)
        router.timeDidAdvance(to: later)
        #expect(router.lines() == ["r1 stream 4 to n2"])
    }

    @Test("when the leader is lost, harmless requests are repeated and harmful ones are unknown")
    func lostLeader() {
        var router = Self.routerWithLeader()
        router.submit(1, .harmful, at: Self.start)
        router.submit(2, .harmless, at: Self.start)
        _ = router.lines()
        router.peerLost(NodeID(2), at: Self.start)
        #expect(router.lines() == ["r1 unknown"])
        router.leaderChanged(of: Self.group, to: NodeID(3), at: Self.start)
        let found = router.lines()
        #expect(found.count == 1)
        #expect(found.first?.hasPrefix("r2") == true && found.first?.hasSuffix("n3") == true)
    }

    @Test("a request that no node accepted in time did not happen; one in doubt is unknown")
    func expiry() {
        var router = Self.router()
        router.submit(1, .harmless, at: Self.start)
        router.received(.notLeader(leader: nil), for: 1, from: 1, at: Self.start)
        _ = router.lines()
        let late = Self.start + .seconds(11)
        router.timeDidAdvance(to: late)
        #expect(router.lines() == ["r1 notLeader(leader: nil)"])
        #expect(router.waitingCount == 0)
        router.leaderChanged(of: Self.group, to: NodeID(2), at: late)
        router.submit(2, .harmless, at: late)
        _ = router.lines()
        router.timeDidAdvance(to: late + .seconds(11))
        #expect(router.lines() == ["r2 unknown"])
    }

    @Test("while no leader is known, the router tries all voters in turn")
    func searching() {
        var router = Self.router()
        var tried: [NodeID] = []
        var now = Self.start
        router.submit(1, .harmless, at: now)
        for _ in 0..<12 {
            for case .send(let request, let node) in router.takeDirectives() {
                tried.append(node)
                router.received(
                    .notLeader(leader: nil), for: request.request, to: request.group, from: node,
                    at: now)
                #expect(!router.hasDirectives)
            }
            now = now + .milliseconds(250)
            router.timeDidAdvance(to: now)
        }
        #expect(Set(tried) == Set(Self.nodes))
    }

    @Test("a node that refused a request refuses the rest of its stream until the next connection")
    func refusedStream() {
        var router = Self.router()
        let first = Self.request(1, stream: 4)
        let next = Self.request(2, stream: 5)
        let answers = [
            router.accept(first, from: NodeID(2), isLeader: true),
            router.accept(first, from: NodeID(2), isLeader: false),
            router.accept(first, from: NodeID(2), isLeader: true),
            router.accept(first, from: NodeID(3), isLeader: true),
            router.accept(next, from: NodeID(2), isLeader: true),
        ]
        #expect(answers == [true, false, false, true, true])
        router.peerConnected(NodeID(2))
        let isAccepted = router.accept(first, from: NodeID(2), isLeader: true)
        #expect(isAccepted)
    }

    @Test("if the replica has no room for an accepted request, later ones do not overtake it")
    func refusedByReplica() {
        var router = Self.router()
        let sender = NodeID(2)
        let first = router.accept(Self.request(1, stream: 4), from: sender, isLeader: true)
        let requester = Requester(node: sender, request: RequestID(1))
        router.reply(.overloaded, to: requester, in: Self.group, at: Self.start)
        let second = router.accept(Self.request(2, stream: 4), from: sender, isLeader: true)
        let again = router.accept(Self.request(1, stream: 6), from: sender, isLeader: true)
        #expect([first, second, again] == [true, false, true])
    }

    @Test("a result goes to the node that asked, and ends the request if that is this node")
    func replies() {
        var router = Self.routerWithLeader()
        router.submit(1, .harmless, at: Self.start)
        _ = router.lines()
        let own = Requester(node: NodeID(1), request: RequestID(1))
        router.reply(.done("yes"), to: own, in: Self.group, at: Self.start)
        let other = Requester(node: NodeID(3), request: RequestID(9))
        router.reply(.overloaded, to: other, in: Self.group, at: Self.start)
        #expect(router.lines() == ["r1 done(\(Bytes("yes")))", "reply overloaded to n3 r9"])
    }

    @Test("the leader is the one that this node's replica follows, else the one heard of last")
    func leader() {
        var router = Self.routerWithLeader()
        #expect(router.leader(of: Self.group) == NodeID(2))
        router.replicaFollows(NodeID(3), in: Self.group)
        #expect(router.leader(of: Self.group) == NodeID(3))
        router.replicaFollows(nil, in: Self.group)
        #expect(router.leader(of: Self.group) == NodeID(2))
    }

    @Test("requests and results keep their bytes, and truncated ones are rejected")
    func codec() throws {
        var request = Self.request(7)
        for isDeferrable in [true, false] {
            request.isDeferrable = isDeferrable
            #expect(try RoutedRequest(group: Self.group, decoding: request.encoded()) == request)
        }
        let results: [RequestResult] = [
            .done("answer"), .notLeader(leader: NodeID(2)), .notLeader(leader: nil), .overloaded,
            .lost, .unknown,
        ]
        for result in results {
            let encoded = result.encoded(for: RequestID(9))
            let decoded = try RequestResult.decode(encoded)
            #expect(decoded.request == RequestID(9) && decoded.result == result)
            for end in 0..<encoded.count {
                #expect(throws: DecodeFailure.self) {
                    try RequestResult.decode(encoded.slice(0..<end))
                }
            }
        }
    }

    @Test("whichever of many requests are answered, the others go out again in order")
    func manyInOrder() {
        var router = Self.routerWithLeader()
        for number in 1...500 as ClosedRange<UInt64> {
            router.submit(number, .harmless, at: Self.start)
        }
        // From the front, and every third of the rest.
        for number in 1...500 as ClosedRange<UInt64> where number < 300 || number % 3 == 0 {
            router.received(.done("ok"), for: number, from: 2, at: Self.start)
        }
        _ = router.lines()
        let left = (300...500).filter { $0 % 3 != 0 }
        #expect(router.waitingCount == left.count)
        router.peerLost(NodeID(2), at: Self.start)
        router.leaderChanged(of: Self.group, to: NodeID(3), at: Self.start)
        let again = router.lines().filter { $0.hasSuffix("to n3") }
        #expect(
            again.compactMap { $0.split(separator: " ").first.map(String.init) }
                == left.map { "r\($0)" })
        router.submit(501, .harmless, at: Self.start)
        #expect(router.lines().count == 1)
    }
}

extension RequestRouter<UInt64> {
    /// A command for the tests' group. The router numbers requests as the tests do.
    fileprivate mutating func submit(_ number: UInt64, _ repetition: Repetition, at now: Instant) {
        submit(
            Bytes("c\(number)"), to: (RouterTests.group, nil), as: .command,
            RequestHandling(repetition, from: .user), for: number, at: now)
    }

    fileprivate mutating func received(
        _ result: RequestResult, for number: UInt64, from node: UInt16, at now: Instant
    ) {
        received(
            result, for: RequestID(number), to: RouterTests.group, from: NodeID(node), at: now)
    }

    /// What the router wants, short enough to compare.
    fileprivate mutating func lines() -> [String] {
        takeDirectives().map { directive in
            switch directive {
            case .send(let request, let node):
                "\(request.request) stream \(request.stream) to \(node)"
            case .reply(let result, let requester, _):
                "reply \(result) to \(requester.node) \(requester.request)"
            case .finished(let number, let result, _): "r\(number) \(result)"
            case .handedOver(let group, _): "\(group) handed over"
            }
        }
    }
}
