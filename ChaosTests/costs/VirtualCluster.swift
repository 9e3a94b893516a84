import Base
import ClusterNode
import Configuration
import CostProbes
import LogStorage
import Settings

/// Nodes on one thread and a virtual clock, without faults.
final class VirtualCluster {
    /// In each round, every node that has something to do gets one turn.
    private static let roundNanoseconds: Int64 = 10_000
    /// As in `chatnode`, a timer is this late unless an event wakes its node earlier.
    private static let timerSlackNanoseconds: Int64 = 2_000_000

    private(set) var nodes: [VirtualNode] = []
    /// The monotonic clock, in nanoseconds.
    private(set) var now: Int64 = 1_000_000_000
    /// The wall clock when `now` was 0, in milliseconds.
    var wallStart: Int64 = 1_800_000_000_000
    var reports: [Record] = []
    private(set) var plan: NodePlan?
    /// The id of the last connection that a node has accepted from a peer. Accepted connections
    /// have odd ids, and these lie above all that the script chooses for clients.
    private var lastAccepted: UInt64 = 1 << 32 + 1
    private var hasClientReport = false

    var moment: Moment {
        Moment(
            monotonic: Instant(nanoseconds: now),
            wall: WallTime(milliseconds: wallStart + now / 1_000_000))
    }

    func configure(_ file: Bytes) throws {
        let configuration = try ClusterConfiguration.read(file.array, file: "costs", folder: "/")
        plan = NodePlan(
            cluster: configuration.cluster, node: configuration.nodes[0].id,
            nodes: configuration.descriptions, groups: configuration.groups,
            ring: configuration.ring, partitions: configuration.partitions,
            secrets: NodeSecrets(cluster: "cluster", tokens: "tokens", admin: "admin"),
            settings: configuration.settings.node)
        plan?.hasFoundingOrder = true
        plan?.replicasCount = configuration.replicas
        nodes += configuration.nodes.dropFirst(nodes.count).map { VirtualNode(id: $0.id) }
    }

    func node(_ id: Int) throws(CostsFailure) -> VirtualNode {
        guard nodes.indices.contains(id - 1), nodes[id - 1].id.rawValue == id else {
            throw CostsFailure("there is no node \(id); ids must be 1, 2, 3 and so on")
        }
        return nodes[id - 1]
    }

    func start(_ node: VirtualNode) throws {
        guard var plan, node.process == nil else { throw CostsFailure("\(node.id) runs already") }
        plan.node = node.id
        node.wakeUp = now
        let files = node.disk.readForStart()
        node.process = try node.meter.togglingCollection {
            try NodeProcess(plan, files: files, meter: node.meter, at: moment)
        }
    }

    /// Ends the node's process, and returns the bytes of memory that this frees.
    @discardableResult
    func kill(_ node: VirtualNode) -> Int {
        for connection in node.links.keys.sorted() { node.close(connection) }
        let before = probes_heap_bytes()
        node.process = nil
        return before - probes_heap_bytes()
    }

    func run(microseconds: Int, awaitsClient: Bool) throws {
        let end = now + Int64(microseconds) * 1_000
        hasClientReport = false
        while now < end {
            var next = end
            for node in nodes {
                let wakeUp = node.poll(at: now)
                next = min(next, wakeUp)
                if wakeUp <= now { try turn(node) }
            }
            if next > now, awaitsClient, hasClientReport { return }
            now = min(end, max(next, now + Self.roundNanoseconds))
        }
    }

    /// Repeats turns that the node had in another process. No other node may run.
    func replay(_ trace: Bytes, on node: VirtualNode) throws {
        var reader = ByteReader(trace)
        while reader.left > 0 {
            guard let process = node.process else { throw CostsFailure("\(node.id) does not run") }
            let moment = try TurnTrace.readTurn(from: &reader, into: &process.inbox)
            now = moment.monotonic.nanoseconds
            wallStart = moment.wall.milliseconds - now / 1_000_000
            try turn(node)
        }
    }

    private func turn(_ node: VirtualNode) throws {
        guard let process = node.process else { return }
        node.trace?.add(process.inbox, at: moment)
        process.turn(at: moment)
        let slack = process.deadline <= now ? 0 : Self.timerSlackNanoseconds
        node.wakeUp = min(process.deadline, .max - slack) + slack
        for directive in process.directives { try carryOut(directive, of: node) }
        node.meter.togglingCollection { process.directives.removeAll(keepingCapacity: true) }
    }

    private func carryOut(_ directive: NodeDirective, of node: VirtualNode) throws {
        switch directive {
        case .sendToClient(let connection, let bytes): report("client", connection, bytes)
        case .closeClient(let connection): report("closed", connection, Bytes())
        // The loads wait for their answers, so they need no flow control.
        case .pauseClient, .resumeClient, .locatePeers, .tryNextAddress: break
        case .dial(let connection, let peer, _):
            try dial(connection, from: node, to: self.node(Int(peer.rawValue)))
        case .sendToPeer(let connection, let frame): node.send(frame, over: connection)
        case .closePeer(let connection): node.close(connection)
        case .storage(_, let steps):
            for step in steps {
                try node.disk.carryOut(step)
                if case .complete(let token) = step { node.complete(.storageCompleted(token)) }
            }
        case .work(let work, let request):
            if case .push = request { reports.append(Record(name: "push")) }
            let result = node.meter.togglingCollection {
                node.process?.countedWork(request, on: node.disk)
            }
            if let result { node.complete(.workCompleted(work, result)) }
        case .observe(let observation):
            let line = observation.logLine.json(from: node.id, at: moment.wall)
            reports.append(Record(name: "log", payload: Bytes(line)))
        case .finished: kill(node)
        case .halt, .refuse, .restart, .dialSeed:
            throw CostsFailure("\(node.id) cannot go on: \(directive)")
        }
    }

    private func report(_ name: String, _ connection: ConnectionID, _ bytes: Bytes) {
        // Copies the bytes, so that freeing the node's own buffer is counted as the node's work.
        let copy = bytes.withUnsafeBytes { Bytes([UInt8]($0)) }
        reports.append(Record(name: name, first: Int(connection.rawValue), payload: copy))
        hasClientReport = true
    }

    private func dial(_ connection: ConnectionID, from node: VirtualNode, to peer: VirtualNode) {
        guard peer.process != nil else {
            return node.tell(.peerDialFailed(connection, wasRefused: true))
        }
        lastAccepted += 2
        let accepted = ConnectionID(lastAccepted)
        node.links[connection] = (peer, accepted)
        peer.links[accepted] = (node, connection)
        peer.tell(.peerAccepted(accepted))
        node.tell(.peerDialled(connection))
    }
}
