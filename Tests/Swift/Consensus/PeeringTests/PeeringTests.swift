import Peering
import Settings
import Testing
import Base

@Suite("Links between nodes")
struct PeeringTests {
    @Test("a greeting that is replayed leaves the link alone")
    func replayedGreeting() {
        var pair = Pair()
        pair.advance(.milliseconds(1))
        let (hello, proof, other) = (pair.sent[0], pair.sent[4], ConnectionID(99))
        pair.learnt = []
        pair.run(NodeID(2)) {
            $0.accepted(other, at: $1)
            $0.received(other, hello, at: $1, into: &$2)
            $0.received(other, proof, at: $1, into: &$2)
        }
        pair.advance(.seconds(2))
        #expect(pair.learnt == ["n2 rejects: \(PeerRejection.wrongSecret(NodeID(1)))"])
    }

    @Test("two nodes with one secret open both channels")
    func opens() {
        var pair = Pair()
        pair.advance(.milliseconds(1))
        for channel in ["consensus", "bulk"] {
            #expect(pair.learnt.contains("n1 opened n2 \(channel)"))
            #expect(pair.learnt.contains("n2 opened n1 \(channel)"))
        }
        pair.run(NodeID(2)) {
            let section = PeerSection(kind: .consensus, group: ReplicaGroupID(1), body: "hello")
            let isSent = $0.send([section], to: NodeID(1), over: .consensus, at: $1, into: &$2)
            #expect(isSent)
        }
        #expect(pair.learnt.last == "n1 from n2: [Peering.PeerSection.Kind.consensus]")
    }

    @Test(
        "two nodes agree on the newest format that both read",
        arguments: [(7, 7, 7), (7, 8, 7), (8, 7, 7), (8, 8, 8), (9, 8, 8)]
            as [(UInt8, UInt8, UInt8)])
    func agreesOnFormat(first: UInt8, second: UInt8, common: UInt8) {
        var pair = Pair(
            formats: [.first...ClusterFormat(first), .oldestServed...ClusterFormat(second)])
        pair.advance(.milliseconds(1))
        #expect(pair.nodes[NodeID(1)]?.format(of: NodeID(2)) == ClusterFormat(common))
        #expect(pair.nodes[NodeID(2)]?.format(of: NodeID(1)) == ClusterFormat(common))
    }

    @Test(
        "a peer that does not read the format in force is turned away by name", arguments: [1, 2])
    func requiresFormat(older: UInt16) {
        let old = ClusterFormat.first...ClusterFormat.oldestServed
        let all = Pair.served
        var pair = Pair(formats: older == 1 ? [old, all] : [all, old])
        pair.advance(.milliseconds(1))
        let newer = NodeID(3 - older)
        pair.run(newer) { $0.require(.newest, at: $1, into: &$2) }
        #expect(pair.learnt.contains { $0.hasPrefix("\(newer) rejects: noCommonFormat(n\(older)") })
        pair.learnt = []
        pair.advance(.seconds(10))
        #expect(pair.learnt.contains { $0.contains("rejects: noCommonFormat") })
        #expect(pair.nodes[newer]?.format(of: NodeID(older)) == nil)
    }

    @Test("another secret, or another cluster, is turned away by name")
    func rejects() {
        var secrets = Pair(secrets: ["secret", "other"])
        secrets.advance(.milliseconds(1))
        #expect(secrets.learnt.contains("n1 rejects: wrongSecret(n2)"))
        #expect((secrets.nodes[NodeID(1)]?.dropped[.wrongSecret] ?? 0) > 0)
        #expect(!secrets.learnt.contains { $0.contains("opened") })
        var clusters = Pair(clusters: [1, 2])
        clusters.advance(.milliseconds(1))
        #expect(clusters.learnt.contains("n2 rejects: otherCluster(1)"))
        #expect((clusters.nodes[NodeID(2)]?.dropped[.otherCluster] ?? 0) > 0)
        #expect(!clusters.learnt.contains { $0.contains("opened") })
    }

    @Test("when a process dies, the survivor learns at once that nobody listens")
    func probes() throws {
        for survivor in [NodeID(1), NodeID(2)] {
            var pair = Pair()
            pair.advance(.milliseconds(1))
            let peer = survivor == NodeID(1) ? NodeID(2) : NodeID(1)
            pair.dead = [peer]
            let connection = try #require(
                pair.nodes[peer]?.connection(to: survivor, .consensus))
            pair.cut(Pair.End(node: peer, connection: connection))
            pair.advance(.milliseconds(1))
            #expect(pair.learnt.contains("\(survivor) lost \(peer) consensus"))
            #expect(pair.learnt.contains("\(survivor) refused by \(peer)"))
        }
    }

    @Test("a peer that starts again is dialled at once, however long it was down")
    func returningPeer() {
        for downSteps in stride(from: 400, to: 500, by: 10) {
            var pair = Pair()
            pair.advance(.milliseconds(1))
            pair.dead = [NodeID(2)]
            pair.replace(NodeID(2))
            for _ in 0..<downSteps { pair.advance(.milliseconds(10)) }
            (pair.dead, pair.learnt) = ([], [])
            for _ in 0..<4 { pair.advance(.milliseconds(10)) }
            #expect(pair.learnt.contains("n1 opened n2 consensus"))
            #expect(pair.learnt.contains("n1 opened n2 bulk"))
        }
    }

    @Test("a dial that a dying process took does not hide that nobody listens any more")
    func lastGasp() throws {
        for survivor in [NodeID(1), NodeID(2)] {
            var pair = Pair()
            pair.advance(.milliseconds(1))
            let peer = survivor == NodeID(1) ? NodeID(2) : NodeID(1)
            pair.dying = [peer]
            for channel in PeerChannel.allCases {
                let connection = try #require(
                    pair.nodes[peer]?.connection(to: survivor, channel))
                pair.cut(Pair.End(node: peer, connection: connection))
            }
            pair.run(survivor) { $0.timeDidAdvance(to: $1, into: &$2) }
            #expect(!pair.learnt.contains("\(survivor) refused by \(peer)"))
            pair.dying = []
            pair.dead = [peer]
            pair.advance(.milliseconds(100))
            #expect(pair.learnt.filter { $0 == "\(survivor) refused by \(peer)" }.count >= 1)
        }
    }

    @Test("a dial gets more time after a long outage, because the link may only be slow")
    func longOutage() throws {
        var pair = Pair()
        pair.silent = [NodeID(1), NodeID(2)]
        for _ in 0..<100 { pair.advance(.milliseconds(100)) }
        let earlier = pair.unanswered
        for _ in 0..<100 where pair.unanswered.allSatisfy(earlier.contains) {
            pair.advance(.milliseconds(100))
        }
        let dial = try #require(pair.unanswered.first { !earlier.contains($0) })
        pair.advance(.milliseconds(1_500))
        #expect(pair.unanswered.contains(dial))
    }

    @Test("a dial that nobody answers ends after a second, and others follow")
    func silence() {
        for dialler in [NodeID(1), NodeID(2)] {
            var pair = Pair()
            pair.silent = [NodeID(1), NodeID(2)]
            pair.run(dialler) { $0.timeDidAdvance(to: $1, into: &$2) }
            let first = pair.unanswered
            #expect(!first.isEmpty)
            #expect(pair.nodes[dialler]?.nextDeadline == pair.now.monotonic + .seconds(1))
            pair.advance(.seconds(1))
            #expect(!pair.unanswered.contains(where: first.contains))
            pair.advance(.milliseconds(100))
            #expect(pair.unanswered.contains { $0.node == dialler })
            pair.silent = []
            pair.advance(.seconds(1))
            pair.advance(.seconds(1))
            #expect(pair.learnt.contains("n1 opened n2 consensus"))
        }
    }

    @Test("a process that took another's place is told from a link that broke")
    func replacement() throws {
        for survivor in [NodeID(1), NodeID(2)] {
            var pair = Pair()
            pair.advance(.milliseconds(1))
            let peer = survivor == NodeID(1) ? NodeID(2) : NodeID(1)
            let connection = try #require(
                pair.nodes[NodeID(2)]?.connection(to: NodeID(1), .consensus))
            pair.cut(Pair.End(node: NodeID(2), connection: connection))
            pair.advance(.seconds(1))
            let news = "\(survivor) finds another \(peer)"
            #expect(!pair.learnt.contains(news))
            pair.replace(peer)
            pair.advance(.seconds(1))
            #expect(!pair.learnt.contains("\(survivor) refused by \(peer)"))
            #expect(pair.learnt.filter { $0 == news }.count == 1)
        }
    }

    @Test("a link that broke opens again by itself")
    func reopens() throws {
        var pair = Pair()
        pair.advance(.milliseconds(1))
        let connection = try #require(pair.nodes[NodeID(2)]?.connection(to: NodeID(1), .bulk))
        pair.cut(Pair.End(node: NodeID(2), connection: connection))
        pair.advance(.milliseconds(1))
        #expect(pair.nodes[NodeID(1)]?.isOpen(NodeID(2), .bulk) == true)
        #expect(pair.nodes[NodeID(2)]?.isOpen(NodeID(1), .bulk) == true)
    }

    @Test("frames of another life of the sender are dropped and counted")
    func staleIncarnation() throws {
        var pair = Pair()
        pair.advance(.milliseconds(1))
        let before = pair.learnt.count
        let connection = try #require(
            pair.nodes[NodeID(2)]?.connection(to: NodeID(1), .consensus))
        let stale = PeerFrame(
            format: .newest, kind: .sections, sender: Incarnation(99), receiver: Incarnation(100),
            durableFrame: 1,
            wall: WallTime(milliseconds: 0),
            payload: PeerSection.encode([
                PeerSection(kind: .consensus, group: ReplicaGroupID(1), body: "old vote")
            ]))
        pair.run(NodeID(2)) { $0.received(connection, stale.encoded(), at: $1, into: &$2) }
        #expect(pair.learnt.count == before)
        #expect(pair.nodes[NodeID(2)]?.dropped[.otherIncarnation] == 1)
        #expect(pair.nodes[NodeID(2)]?.dropped.total == 1)
    }

    @Test("a frame of another protocol version is dropped and counted, and its link opens anew")
    func otherVersion() throws {
        var pair = Pair()
        pair.advance(.milliseconds(1))
        let connection = try #require(
            pair.nodes[NodeID(2)]?.connection(to: NodeID(1), .consensus))
        var frame = PeerFrame(
            kind: .sections, sender: Incarnation(1), receiver: Incarnation(2), durableFrame: 1,
            wall: WallTime(milliseconds: 0), payload: PeerSection.encode([])
        ).encoded().array
        frame[4] = ClusterFormat.newest.rawValue + 1
        pair.run(NodeID(2)) { $0.received(connection, Bytes(frame), at: $1, into: &$2) }
        #expect(pair.nodes[NodeID(2)]?.dropped[.otherVersion] == 1)
        pair.advance(.milliseconds(1))
        #expect(pair.nodes[NodeID(2)]?.isOpen(NodeID(1), .consensus) == true)
    }

    /// Another process of node 1, such as one with a copy of its data directory.
    private func secondProcess(at now: Moment) -> PeeringInstance {
        PeeringInstance(
            identity: PeeringIdentity(
                cluster: 1, node: NodeID(1), incarnation: Incarnation(200), secret: "secret"),
            peers: [NodeID(1), NodeID(2)], settings: PeeringSettings(),
            random: SeededRandom(seed: 7), at: now.monotonic)
    }

    /// Begins a handshake with node 2.
    private func greetAgain(_ pair: inout Pair, over connection: ConnectionID) throws
        -> (process: PeeringInstance, dialled: ConnectionID)
    {
        var second = secondProcess(at: pair.now)
        var directives: [PeeringDirective] = []
        second.timeDidAdvance(to: pair.now, into: &directives)
        guard case .dial(let dialled, NodeID(2), .consensus)? = directives.first else {
            throw Missing(what: "a dial")
        }
        directives = []
        second.dialled(dialled, at: pair.now, into: &directives)
        guard case .send(_, let hello)? = directives.first else { throw Missing(what: "a hello") }
        pair.nodes[NodeID(2)]?.accepted(connection, at: pair.now)
        pair.run(NodeID(2)) { $0.received(connection, hello, at: $1, into: &$2) }
        return (second, dialled)
    }

    private struct Missing: Error { var what: String }

    @Test("a second process of a node is turned away while the first one lives, and learns why")
    func secondProcess() throws {
        var pair = Pair()
        pair.advance(.milliseconds(1))
        pair.run(NodeID(2)) { $0.confirm(NodeID(1), at: $1, into: &$2) }
        let connection = ConnectionID(9_001)
        var (second, dialled) = try greetAgain(&pair, over: connection)
        #expect(!pair.learnt.contains("n2 lost n1 consensus"))
        // Whatever the first process says shows that it lives.
        var frames: [PeeringDirective] = []
        let isSent = pair.nodes[NodeID(1)]?.send(
            [], to: NodeID(2), over: .consensus, at: pair.now, into: &frames)
        #expect(isSent == true)
        guard case .send(_, let frame)? = frames.first else { throw Missing(what: "a frame") }
        let first = try #require(pair.nodes[NodeID(2)]?.connection(to: NodeID(1), .consensus))
        var directives: [PeeringDirective] = []
        pair.nodes[NodeID(2)]?.received(first, frame, at: pair.now, into: &directives)
        guard case .send(connection, let refusal)? = directives.first else {
            throw Missing(what: "a refusal")
        }
        #expect(pair.nodes[NodeID(2)]?.dropped[.secondProcess] == 1)
        #expect(pair.nodes[NodeID(2)]?.isOpen(NodeID(1), .consensus) == true)

        directives = []
        second.received(dialled, refusal, at: pair.now, into: &directives)
        let reasons = directives.compactMap { directive in
            if case .observe(.rejected(_, let reason)) = directive { reason } else { nil }
        }
        #expect(reasons == [.alreadyRunning(by: NodeID(2), running: Incarnation(100))])
    }

    @Test("both channels belong to one process")
    func oneProcess() throws {
        var pair = Pair()
        pair.advance(.milliseconds(1))
        var first = try #require(pair.nodes[NodeID(2)])
        var second = secondProcess(at: pair.now)
        var directives: [PeeringDirective] = []
        second.timeDidAdvance(to: pair.now, into: &directives)
        guard case .dial(let dialled, _, .bulk)? = directives.last else {
            throw Missing(what: "a dial")
        }
        directives = []
        second.dialled(dialled, at: pair.now, into: &directives)
        // Nothing was said of processes yet, so the second one gets the bulk channel.
        let accepted = ConnectionID(9_001)
        first.accepted(accepted, at: pair.now)
        for _ in 0..<3 {
            var answers: [PeeringDirective] = []
            for case .send(_, let bytes) in directives {
                first.received(accepted, bytes, at: pair.now, into: &answers)
            }
            directives = []
            for case .send(accepted, let bytes) in answers {
                second.received(dialled, bytes, at: pair.now, into: &directives)
            }
        }
        #expect(first.connection(to: NodeID(1), .bulk) == accepted)
        first.confirm(NodeID(1), at: pair.now, into: &directives)
        #expect(first.dropped[.secondProcess] == 1)
        #expect(!first.isOpen(NodeID(1), .bulk))
        #expect(first.isOpen(NodeID(1), .consensus))
    }

    @Test("a second process takes the place of one that says nothing any more")
    func silentProcess() throws {
        var pair = Pair()
        pair.advance(.milliseconds(1))
        pair.run(NodeID(2)) { $0.confirm(NodeID(1), at: $1, into: &$2) }
        let connection = ConnectionID(9_001)
        var (second, dialled) = try greetAgain(&pair, over: connection)
        pair.dead = [NodeID(1)]
        pair.sent = []
        pair.advance(.milliseconds(1_400))
        let keepAlives = [PeerFrame.Kind.sections, .pong].map(\.rawValue)
        #expect(pair.sent.allSatisfy { keepAlives.contains($0[5]) })
        pair.advance(.milliseconds(200))
        // It has its challenge now, and takes the place with its proof.
        #expect(!pair.learnt.contains("n2 lost n1 consensus"))
        for _ in ["ping", "proof"] {
            var directives: [PeeringDirective] = []
            second.received(dialled, try #require(pair.sent.last), at: pair.now, into: &directives)
            for case .send(_, let frame) in directives {
                pair.run(NodeID(2)) { $0.received(connection, frame, at: $1, into: &$2) }
            }
        }
        #expect(pair.learnt.contains("n2 lost n1 consensus"))
        #expect(pair.nodes[NodeID(2)]?.dropped[.secondProcess] == 0)
    }

    @Test("a node that has just started believes its peers about which process came first")
    func reportedProcess() throws {
        var pair = Pair()
        pair.advance(.milliseconds(1))
        var running = SortedMap<NodeID, Incarnation>()
        running[NodeID(1)] = Incarnation(100)
        pair.run(NodeID(2)) { $0.trust(running, at: $1, into: &$2) }
        #expect(pair.nodes[NodeID(2)]?.isOpen(NodeID(1), .consensus) == true)
        _ = try greetAgain(&pair, over: ConnectionID(9_001))
        #expect(
            pair.learnt.last == "n2 rejects: secondProcess(n1, running: i100)")
        running[NodeID(1)] = Incarnation(300)
        pair.run(NodeID(2)) { $0.trust(running, at: $1, into: &$2) }
        #expect(pair.nodes[NodeID(2)]?.isOpen(NodeID(1), .consensus) == false)
    }

    @Test("a newcomer's noise closes his connection and nothing else", arguments: 0..<50)
    func noise(seed: UInt64) {
        var pair = Pair()
        pair.advance(.milliseconds(1))
        var random = SeededRandom(seed: seed)
        let newcomer = ConnectionID(9_001)
        pair.nodes[NodeID(2)]?.accepted(newcomer, at: pair.now)
        let bytes = Bytes((0..<200).map { _ in UInt8(truncatingIfNeeded: random.next()) })
        pair.run(NodeID(2)) { $0.received(newcomer, bytes, at: $1, into: &$2) }
        #expect(pair.learnt.last?.hasPrefix("n2 rejects: frame") == true)
        #expect(pair.nodes[NodeID(1)]?.isOpen(NodeID(2), .bulk) == true)
    }

    @Test("nodes that cannot reach each other connect through a third one, until they can")
    func takesDetour() throws {
        var three = Pair.broken()
        three.advance(.milliseconds(1))
        #expect(!three.learnt.contains("n1 opened n2 consensus"))
        // The direct dial ends after a second.
        for _ in 0..<30 { three.advance(.milliseconds(50)) }
        #expect(three.learnt.contains("n1 opened n2 consensus"))
        #expect(three.learnt.contains("n2 opened n1 bulk"))
        let section = PeerSection(kind: .request, group: ReplicaGroupID(1), body: "hello")
        three.run(NodeID(2)) {
            let isSent = $0.send([section], to: NodeID(1), over: .bulk, at: $1, into: &$2)
            #expect(isSent)
        }
        #expect(three.learnt.last == "n1 from n2: [Peering.PeerSection.Kind.request]")

        three.isBroken = false
        three.learnt = []
        for _ in 0..<120 { three.advance(.milliseconds(50)) }
        #expect(three.learnt.count { $0 == "n1 opened n2 bulk" } == 1)
        let direct = try #require(three.nodes[NodeID(1)]?.connection(to: NodeID(2), .bulk))
        #expect(three.wires[Pair.End(node: NodeID(1), connection: direct)]?.node == NodeID(2))
    }

    @Test("a detour that its helper closes returns without a wait for the direct path")
    func renewsDetour() throws {
        var three = Pair.broken()
        for _ in 0..<30 { three.advance(.milliseconds(50)) }
        let old = try #require(three.nodes[NodeID(1)]?.connection(to: NodeID(2), .bulk))
        let passed = try #require(three.wires[Pair.End(node: NodeID(1), connection: old)])
        three.cut(passed)
        three.run(passed.node) { $0.closed(passed.connection, at: $1, into: &$2) }
        three.advance(.milliseconds(1))
        let new = try #require(three.nodes[NodeID(1)]?.connection(to: NodeID(2), .bulk))
        #expect(new != old)
    }

    @Test("a backlog is listed until it is sent or its connection closes")
    func listsBacklogs() throws {
        var three = Pair.broken()
        for _ in 0..<30 { three.advance(.milliseconds(50)) }
        var node = try #require(three.nodes[NodeID(1)])
        let bulk = try #require(node.connection(to: NodeID(3), .bulk))
        var directives: [PeeringDirective] = []
        for bytes in [5, 0, 7] {
            node.backlogChanged(bulk, to: bytes, into: &directives)
            #expect(node.bulkBacklogs[NodeID(3)] == (bytes > 0 ? bytes : nil))
        }
        three.nodes[NodeID(1)] = node
        three.run(NodeID(1)) { node, moment, directives in
            node.closed(bulk, at: moment, into: &directives)
        }
        #expect(three.nodes[NodeID(1)]?.bulkBacklogs.isEmpty == true)
        #expect(three.nodes[NodeID(1)]?.peer(over: bulk) == nil)
    }

    @Test("a detour ends when too many bytes wait for one of its sides")
    func limitsDetour() throws {
        var three = Pair.broken()
        for _ in 0..<30 { three.advance(.milliseconds(50)) }
        let bulk = try #require(three.nodes[NodeID(1)]?.connection(to: NodeID(2), .bulk))
        let passed = try #require(three.wires[Pair.End(node: NodeID(1), connection: bulk)])
        #expect(passed.node == NodeID(3))
        for (bytes, isOpen) in [(64 << 20, true), ((64 << 20) + 1, false)] {
            three.run(passed.node) {
                $0.backlogChanged(passed.connection, to: bytes, into: &$2)
            }
            #expect(three.nodes[NodeID(1)]?.isOpen(NodeID(2), .bulk) == isOpen)
            #expect(three.nodes[NodeID(2)]?.isOpen(NodeID(1), .bulk) == isOpen)
        }
    }

    @Test("unauthenticated peers cannot connect through a node")
    func refusesUnannouncedDetour() {
        var three = Pair.broken()
        three.advance(.milliseconds(1))
        let hello = PeerHello(
            cluster: 1, dialer: NodeID(1), acceptor: NodeID(2), channel: .bulk,
            formats: ClusterFormat.supported, nonce: PeerNonce(high: 1, low: 2))
        let frame = PeerFrame(
            kind: .hello, sender: Incarnation(100), receiver: Incarnation(0),
            wall: WallTime(milliseconds: 0), payload: hello.encoded())
        three.run(NodeID(3)) {
            $0.accepted(ConnectionID(99), at: $1)
            $0.received(ConnectionID(99), frame.encoded(), at: $1, into: &$2)
        }
        #expect(three.learnt.last == "n3 rejects: wrongAddressee(n2)")
    }
}
