import Base
import Peering
import Testing

private let (n1, n2, n3) = (NodeID(1), NodeID(2), NodeID(3))

extension Pair {
    fileprivate func end(of node: NodeID, to peer: NodeID, _ channel: PeerChannel) throws -> End {
        End(node: node, connection: try #require(nodes[node]?.connection(to: peer, channel)))
    }

    fileprivate func status(of peer: NodeID, at node: NodeID) throws -> PeerLinkStatus {
        try #require(nodes[node]?.statuses.first { $0.peer == peer })
    }

    fileprivate var losses: [String] { learnt.filter { $0.contains(" lost ") } }
}

@Suite("Links that carry nothing, or only small packets")
struct StuckLinkTests {
    @Test(
        "a channel that sticks in one direction or both is dialled anew, and the other one stays",
        arguments: PeerChannel.allCases, [[1], [2], [1, 2]] as [[UInt16]])
    func dialsAnew(channel: PeerChannel, senders: [UInt16]) throws {
        var pair = Pair()
        pair.pass(seconds: 2)
        let old = try pair.end(of: n1, to: n2, channel)
        for sender in senders {
            pair.stuck.insert(try pair.end(of: NodeID(sender), to: NodeID(3 - sender), channel))
        }
        pair.pass(seconds: 4)
        #expect(pair.losses == [])
        pair.pass(seconds: 3)
        #expect(try pair.end(of: n1, to: n2, channel) != old)
        #expect(pair.losses.sorted() == ["n1 lost n2 \(channel)", "n2 lost n1 \(channel)"])
        #expect(try pair.status(of: n2, at: n1).condition == .works)
    }

    @Test(
        "idle links stay open, and their keep-alives reach nobody above",
        arguments: [ClusterFormat.oldestServed, .newest])
    func idle(format: ClusterFormat) {
        var pair = Pair(formats: [.first...format, Pair.served])
        pair.pass(seconds: 1)
        pair.learnt = []
        pair.pass(seconds: 40)
        #expect(pair.learnt == [])
    }

    @Test("a link stays open while a frame arrives byte by byte")
    func slow() throws {
        var pair = Pair()
        pair.pass(seconds: 1)
        pair.stuck = [try pair.end(of: n1, to: n2, .bulk)]
        let section = PeerSection(kind: .snapshot, group: ReplicaGroupID(1), body: "slow")
        pair.run(n1) { _ = $0.send([section], to: n2, over: .bulk, at: $1, into: &$2) }
        let frame = try #require(pair.sent.last)
        let connection = try pair.end(of: n2, to: n1, .bulk).connection
        for offset in 0..<frame.count {
            pair.pass(seconds: 4)
            let byte = frame.slice(offset..<offset + 1)
            pair.run(n2) { $0.received(connection, byte, at: $1, into: &$2) }
        }
        #expect(pair.losses == [])
        #expect(pair.learnt.last == "n2 from n1: [Peering.PeerSection.Kind.snapshot]")
    }

    @Test("a node does not take its own pause for the silence of its peers")
    func paused() {
        var pair = Pair()
        pair.pass(seconds: 1)
        for _ in 0..<3 { pair.advance(.seconds(600)) }
        #expect(pair.losses == [])
    }

    @Test("neither side opens a link that loses large packets in one direction", arguments: [1, 2])
    func neverOpens(sender: UInt16) throws {
        var pair = Pair()
        let start = pair.now.monotonic
        pair.narrow = [Pair.Way(from: NodeID(sender), to: NodeID(3 - sender))]
        pair.pass(seconds: 20)
        #expect(pair.learnt == [])
        let status = try pair.status(of: n2, at: n1)
        #expect(status.condition == .losesLargeFrames)
        #expect(status.since == start)
        #expect(!status.isReached)
        pair.narrow = []
        pair.pass(seconds: 4)
        #expect(try pair.status(of: n2, at: n1).condition == .works)
        #expect(try pair.status(of: n1, at: n2).since > start + .seconds(20))
    }

    @Test("a node that loses one link finds all others that lose large packets", arguments: [0, 1])
    func findsOthers(direction: Int) throws {
        var three = Pair.three()
        three.pass(seconds: 1)
        three.narrow = Set(
            [n1, n2].map { direction == 0 ? Pair.Way(from: n3, to: $0) : .init(from: $0, to: n3) })
        three.stuck = [try three.end(of: n1, to: n3, .bulk)]
        three.pass(seconds: 25)
        for channel in PeerChannel.allCases {
            #expect(three.nodes[n3]?.isOpen(n1, channel) == false)
            #expect(three.nodes[n3]?.isOpen(n2, channel) == false)
        }
        #expect(!three.losses.contains { !$0.contains("n3") })
        #expect(try three.status(of: n3, at: n2).condition == .losesLargeFrames)
        #expect(try three.status(of: n2, at: n1).condition == .works)
    }

    @Test("a failed trial asks for the peer's next address")
    func failedTrial() throws {
        var three = Pair.three()
        three.narrow = [Pair.Way(from: n1, to: n2)]
        three.pass(seconds: 20)
        #expect(try three.status(of: n2, at: n1).helpers == [n3])
        three.failedGreetings = []
        three.pass(seconds: 20)
        #expect(three.failedGreetings == ["n1 to n2 consensus", "n1 to n2 bulk"])
    }

    @Test("a link keeps its detour until large packets pass directly", arguments: [1, 2])
    func keepsDetour(sender: UInt16) throws {
        var three = Pair.three()
        three.narrow = [Pair.Way(from: NodeID(sender), to: NodeID(3 - sender))]
        three.pass(seconds: 30)
        #expect(three.losses == [])
        #expect(try three.status(of: n2, at: n1).condition == .losesLargeFrames)
        for status in [try three.status(of: n2, at: n1), try three.status(of: n1, at: n2)] {
            #expect(status.isReached)
            #expect(status.helpers == [n3])
        }
        three.narrow = []
        three.pass(seconds: 8)
        for status in [try three.status(of: n2, at: n1), try three.status(of: n1, at: n2)] {
            #expect(status.condition == .works)
            #expect(status.helpers == [])
        }
    }

    @Test("the status names the reason of the last refused greeting")
    func refusals() throws {
        var secrets = Pair(secrets: ["secret", "other"])
        secrets.pass(seconds: 1)
        #expect(try secrets.status(of: n2, at: n1).refusal == .rejected(.wrongSecret(n2)))
        secrets.dead = [n2]
        secrets.pass(seconds: 2)
        #expect(try secrets.status(of: n2, at: n1).refusal == nil)

        var clusters = Pair(clusters: [1, 2])
        clusters.pass(seconds: 1)
        #expect(try clusters.status(of: n2, at: n1).refusal == .closedByPeer)
        #expect(try clusters.status(of: n1, at: n2).refusal == .rejected(.otherCluster(1)))
    }

    @Test("a key that TLS refuses counts as a wrong secret")
    func refusedKey() throws {
        var pair = Pair()
        pair.silent = [n2]
        pair.advance(.milliseconds(1))
        for end in pair.unanswered where end.node == n1 {
            pair.run(n1) {
                $0.dialled(end.connection, at: $1, into: &$2)
                $0.refusedKey(end.connection, at: $1, into: &$2)
                $0.closed(end.connection, at: $1, into: &$2)
            }
        }
        #expect(try pair.status(of: n2, at: n1).refusal == .rejected(.wrongSecret(n2)))
    }

    @Test("the status names a failed TLS handshake")
    func failedTLS() throws {
        var pair = Pair()
        pair.silent = [n2]
        pair.advance(.milliseconds(1))
        for end in pair.unanswered where end.node == n1 {
            pair.run(n1) {
                $0.dialled(end.connection, at: $1, into: &$2)
                $0.failedTLS(end.connection, reason: "expired", at: $1, into: &$2)
                $0.closed(end.connection, at: $1, into: &$2)
            }
        }
        let refusal = try pair.status(of: n2, at: n1).refusal
        #expect(refusal?.explanation == "the TLS handshake failed: expired")
    }
}
