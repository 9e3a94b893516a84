import Base
import Peering
import Settings
import Testing

/// Some nodes and the wires between them.
struct Pair {
    static let served: ClosedRange<ClusterFormat> = .oldestServed ... .newest

    private let ids: [NodeID]
    var nodes: [NodeID: PeeringInstance] = [:]
    /// Which connection at the other end a connection is joined to.
    var wires: [End: End] = [:]
    var now = Moment(monotonic: Instant(nanoseconds: 0), wall: WallTime(milliseconds: 1_000))
    var lastAccepted: UInt64 = 1
    var learnt: [String] = []
    var failedGreetings: Set<String> = []
    var calls: [PeerCallEvent] = []
    /// Nodes whose process is gone.
    var dead: Set<NodeID> = []
    /// Nodes whose process is dying: it still takes connections, and answers nothing.
    var dying: Set<NodeID> = []
    /// Nodes to which the network drops everything without an answer.
    var silent: Set<NodeID> = []
    /// Dials that wait for an answer.
    var unanswered: [End] = []
    /// Whether the first two nodes reach each other.
    var isBroken = false
    var sent: [Bytes] = []
    /// Ends from which nothing arrives any more, not even that they were closed.
    var stuck: Set<End> = []
    /// Ways on which a connection sticks at its first large frame.
    var narrow: Set<Way> = []
    /// How long bytes take on these ways.
    var lags: [Way: Duration] = [:]
    /// What lags, in the order in which it was sent.
    private var underWay: [(to: End, bytes: Bytes, due: Instant)] = []
    /// The network puts this id into each challenge.
    var forgedID: ClusterID?

    struct Way: Hashable {
        var from: NodeID
        var to: NodeID
    }

    struct End: Hashable {
        var node: NodeID
        var connection: ConnectionID
    }

    init(
        secrets: [Bytes] = ["secret", "secret"], clusters: [UInt64] = [1, 1],
        formats: [ClosedRange<ClusterFormat>] = [Pair.served, Pair.served]
    ) {
        ids = [NodeID(1), NodeID(2)]
        for (offset, node) in ids.enumerated() {
            start(
                node, life: 100, secret: secrets[offset], cluster: clusters[offset],
                formats: formats[offset])
        }
    }

    /// Three nodes, of which the first two cannot reach each other.
    static func broken() -> Pair { Pair(ids: [NodeID(1), NodeID(2), NodeID(3)]) }

    /// Three nodes that reach each other.
    static func three() -> Pair {
        var three = broken()
        three.isBroken = false
        return three
    }

    private init(ids: [NodeID]) {
        self.ids = ids
        isBroken = true
        for node in ids { start(node, life: 100, secret: "secret", cluster: 1) }
    }

    private mutating func start(
        _ node: NodeID, life: UInt64, secret: Bytes, cluster: UInt64,
        formats: ClosedRange<ClusterFormat> = Pair.served
    ) {
        nodes[node] = PeeringInstance(
            identity: PeeringIdentity(
                cluster: cluster, node: node, incarnation: Incarnation(life), secret: secret,
                formats: formats),
            peers: ids, settings: PeeringSettings(),
            random: SeededRandom(seed: life + UInt64(node.rawValue)), at: now.monotonic)
    }

    /// The process dies, and another is there before anybody notices.
    mutating func replace(_ node: NodeID) {
        start(node, life: 101, secret: "secret", cluster: 1)
        let ends = wires.keys.filter { $0.node == node }
        for end in ends.sorted(by: { $0.connection < $1.connection }) { cut(end) }
    }

    mutating func advance(_ duration: Duration) {
        now = Moment(monotonic: now.monotonic + duration, wall: now.wall)
        while let index = underWay.firstIndex(where: { $0.due <= now.monotonic }) {
            let (end, bytes, _) = underWay.remove(at: index)
            guard wires[end] != nil else { continue }
            run(end.node) { $0.received(end.connection, bytes, at: $1, into: &$2) }
        }
        for node in ids where !dead.contains(node) {
            run(node) { $0.timeDidAdvance(to: $1, into: &$2) }
        }
    }

    /// Lets time pass in small steps.
    mutating func pass(seconds: Int) {
        for _ in 0..<seconds * 20 { advance(.milliseconds(50)) }
    }

    mutating func run(
        _ node: NodeID,
        _ body: (inout PeeringInstance, Moment, inout [PeeringDirective]) -> Void
    ) {
        guard var instance = nodes[node] else { return }
        var directives: [PeeringDirective] = []
        body(&instance, now, &directives)
        nodes[node] = instance
        for directive in directives { carryOut(directive, of: node) }
    }

    private mutating func carryOut(_ directive: PeeringDirective, of node: NodeID) {
        switch directive {
        case .dial(let connection, let peer, _): dial(connection, from: node, to: peer)
        case .send(let connection, let bytes):
            sent.append(bytes)
            let end = End(node: node, connection: connection)
            guard let other = wires[end] else { return }
            if bytes.count > 1_400, narrow.contains(Way(from: node, to: other.node)) {
                stuck.insert(end)
            }
            guard !stuck.contains(end) else { return }
            let arriving = forged(bytes)
            // No bytes overtake earlier ones of their connection.
            let earlier = underWay.last { $0.to == other }?.due ?? now.monotonic
            let due = max(earlier, now.monotonic + (lags[Way(from: node, to: other.node)] ?? .zero))
            guard due == now.monotonic, !underWay.contains(where: { $0.to == other }) else {
                return underWay.append((other, arriving, due))
            }
            run(other.node) { $0.received(other.connection, arriving, at: $1, into: &$2) }
        case .close(let connection):
            cut(End(node: node, connection: connection))
            unanswered.removeAll { $0 == End(node: node, connection: connection) }
        case .opened(let peer, let channel): learnt.append("\(node) opened \(peer) \(channel)")
        case .lost(let peer, let channel): learnt.append("\(node) lost \(peer) \(channel)")
        case .replaced(let peer): learnt.append("\(node) finds another \(peer)")
        case .refused(let peer): learnt.append("\(node) refused by \(peer)")
        case .received(let peer, _, let sections, _):
            learnt.append("\(node) from \(peer): \(sections.map(\.kind))")
        case .greetingFailed(let peer, let channel):
            failedGreetings.insert("\(node) to \(peer) \(channel)")
        case .identified(let id): learnt.append("\(node) is of \(id)")
        case .metOtherCluster(let peer, let id): learnt.append("\(node) meets \(peer) of \(id)")
        case .call(let event): calls.append(event)
        case .observe(.rejected(_, let reason)): learnt.append("\(node) rejects: \(reason)")
        case .observe: break
        }
    }

    private func forged(_ bytes: Bytes) -> Bytes {
        guard let forgedID else { return bytes }
        var decoder = PeerFrameDecoder()
        decoder.append(bytes)
        do {
            guard var frame = try decoder.next(), frame.kind == .challenge else { return bytes }
            var proof = try PeerProof(decoding: frame.payload)
            proof.clusterID = forgedID
            frame.payload = proof.encoded()
            return frame.encoded()
        } catch {
            Issue.record(error)
            return bytes
        }
    }

    mutating func dial(_ connection: ConnectionID, from node: NodeID, to peer: NodeID) {
        guard !dead.contains(peer) else {
            run(node) { $0.dialFailed(connection, wasRefused: true, at: $1, into: &$2) }
            return
        }
        let isCut = isBroken && ids.firstIndex(of: node) != 2 && ids.firstIndex(of: peer) != 2
        guard !silent.contains(peer), !isCut else {
            return unanswered.append(End(node: node, connection: connection))
        }
        guard !dying.contains(peer) else {
            run(node) { $0.dialled(connection, at: $1, into: &$2) }
            run(node) { $0.closed(connection, at: $1, into: &$2) }
            return
        }
        lastAccepted += 2
        let accepted = ConnectionID(lastAccepted)
        wires[End(node: node, connection: connection)] = End(node: peer, connection: accepted)
        wires[End(node: peer, connection: accepted)] = End(node: node, connection: connection)
        nodes[peer]?.accepted(accepted, at: now)
        run(node) { $0.dialled(connection, at: $1, into: &$2) }
    }

    /// The connection breaks at both ends; the end that asked for it hears nothing.
    mutating func cut(_ end: End) {
        guard let other = wires.removeValue(forKey: end) else { return }
        wires.removeValue(forKey: other)
        guard !stuck.contains(end) else { return }
        run(other.node) { $0.closed(other.connection, at: $1, into: &$2) }
    }
}
