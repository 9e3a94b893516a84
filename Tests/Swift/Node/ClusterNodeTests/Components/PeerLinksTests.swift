import Base
import ClusterNode
import Peering
import Settings
import Testing

@Suite("Connections to peers")
struct PeerLinksTests {
    @Test("a section that no frame can hold is lost, and the connection goes on")
    func tooLarge() {
        var pair = Pair(frameBytesMaximum: 16 << 20)
        pair.connect()
        let sizes = [1, PeerSection.encodedBytesMaximum - 9, PeerSection.encodedBytesMaximum, 1]
        for count in sizes {
            let body = Bytes([UInt8](repeating: 0, count: count))
            pair.links[0].send(
                PeerSection(kind: .reply, group: Self.group, body: body), to: NodeID(2), over: .bulk
            )
        }
        pair.links[0].flush(durableFrame: 0, at: Self.now)
        pair.settle()
        #expect(pair.received[1] == [1, 1, 1])
        #expect(pair.links[0].isOpen(NodeID(2), .bulk))
    }

    private static let group = ReplicaGroupID(100)
    private static let now = Moment(
        monotonic: Instant(nanoseconds: 0), wall: WallTime(milliseconds: 1_700_000_000_000))

    /// n1 and n2, and the frames between them.
    private struct Pair {
        var links: [PeerLinks]
        /// The other end of each connection.
        var ends: [ConnectionID: ConnectionID] = [:]
        var lastConnection: UInt64 = 1
        /// How many sections each node received, by frame.
        var received: [[Int]] = [[], []]

        /// - Parameter clusterSize: decides the deferral. The further nodes are never dialled.
        init(frameBytesMaximum: Int = 1 << 20, clusterSize: UInt16 = 2) {
            let all: [NodeID] = (1...clusterSize).map { NodeID($0) }
            let nodes = [NodeID(1), NodeID(2)]
            links = nodes.map { node in
                let identity = PeeringIdentity(
                    cluster: 1, node: node, incarnation: Incarnation(1), secret: "secret")
                return PeerLinks(
                    PeeringInstance(
                        identity: identity, peers: nodes, settings: PeeringSettings(),
                        random: SeededRandom(seed: UInt64(node.rawValue)), at: now.monotonic),
                    own: node, nodes: all, frameBytesMaximum: frameBytesMaximum)
            }
        }

        mutating func connect() {
            // The first node dials.
            links[0].timeDidAdvance(to: now)
            settle()
        }

        mutating func settle() {
            while let node = links.firstIndex(where: \.hasDirectives) {
                for directive in links[node].takeDirectives() { perform(directive, of: node) }
            }
        }

        private mutating func perform(_ directive: PeeringDirective, of node: Int) {
            switch directive {
            case .dial(let connection, _, _):
                lastConnection += 2
                let other = ConnectionID(lastConnection)
                ends[connection] = other
                ends[other] = connection
                links[1 - node].handle(.peerAccepted(other), at: now)
                links[node].handle(.peerDialled(connection), at: now)
            case .send(let connection, let frame):
                guard let other = ends[connection] else { return }
                links[1 - node].handle(.peerReceived(other, frame), at: now)
            case .received(_, _, let sections, _): received[node].append(sections.count)
            case .close, .opened, .lost, .refused, .replaced, .observe, .call, .greetingFailed,
                .identified, .metOtherCluster:
                break
            }
        }

        mutating func send(_ count: Int, bytes: Int) {
            let body = Bytes([UInt8](repeating: 7, count: bytes))
            for _ in 0..<count {
                links[0].send(
                    PeerSection(kind: .consensus, group: group, body: body), to: NodeID(2),
                    over: .consensus)
            }
            links[0].flush(durableFrame: 0, at: now)
            settle()
        }
    }

    @Test("the sections of a turn leave in one frame, and each turn starts with none")
    func oneFrame() {
        var pair = Pair()
        pair.connect()
        #expect(pair.links[0].isOpen(NodeID(2), .consensus))
        pair.send(3, bytes: 10)
        pair.send(2, bytes: 10)
        pair.send(0, bytes: 0)
        #expect(pair.received[1] == [3, 2])
    }

    @Test("deferrable sections leave at once on an idle link, and else with the next frame")
    func deferral() {
        var pair = Pair(clusterSize: 6)
        pair.connect()
        func send(isDeferrable: Bool, after microseconds: Int) {
            let section = PeerSection(
                kind: .reply, group: Self.group, body: "x", isDeferrable: isDeferrable)
            pair.links[0].send(section, to: NodeID(2), over: .bulk)
            flush(after: microseconds)
        }
        func flush(after microseconds: Int) {
            let time = Self.now.monotonic + .microseconds(microseconds)
            pair.links[0].flush(durableFrame: 0, at: Moment(monotonic: time, wall: Self.now.wall))
            pair.settle()
        }
        send(isDeferrable: true, after: 0)
        send(isDeferrable: true, after: 1)
        send(isDeferrable: true, after: 2)
        #expect(pair.received[1] == [1])
        send(isDeferrable: false, after: 10)
        send(isDeferrable: true, after: 11)
        // Six nodes defer for 4.5 ms.
        #expect(pair.links[0].nextDeadline == Self.now.monotonic + .microseconds(4_510))
        flush(after: 4_509)
        #expect(pair.received[1] == [1, 3])
        flush(after: 4_510)
        #expect(pair.received[1] == [1, 3, 1])
    }

    @Test("a cluster of five nodes defers no section")
    func smallCluster() {
        var pair = Pair(clusterSize: 5)
        pair.connect()
        let section = PeerSection(kind: .reply, group: Self.group, body: "x", isDeferrable: true)
        for _ in 0..<3 {
            pair.links[0].send(section, to: NodeID(2), over: .bulk)
            pair.links[0].flush(durableFrame: 0, at: Self.now)
            pair.settle()
        }
        #expect(pair.received[1] == [1, 1, 1])
    }

    @Test("sections that would make a frame too large are spread over several")
    func splitsFrames() {
        var pair = Pair(frameBytesMaximum: 1_000)
        pair.connect()
        pair.send(5, bytes: 400)
        #expect(pair.received[1] == [2, 2, 1])
    }

    @Test("without a connection a section is lost, also for the time after")
    func withoutConnection() {
        var pair = Pair()
        pair.send(1, bytes: 10)
        pair.connect()
        pair.send(0, bytes: 0)
        #expect(pair.received[1] == [])
    }
}
