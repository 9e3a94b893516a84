import Base
import ChatWire
import ClientCore
import FaultTesting
import HTTPWire
import SystemIO

/// The nemesis `badClients`: connections to the run's nodes that break their protocols. It harms no
/// node, so the other clients must be served all the while.
final class BadClients: RunPart, SocketOwner {
    static let nemeses = [
        Nemesis(
            .badClients, .lasting(2_000...12_000), on: .all, keys: [.on, .value],
            """
            `value` connections (1 to 256, by default 24) send noise, changed bytes, half \
            requests, huge lengths or nothing, or never read. It harms no node
            """)
    ]
    private static let usualConnections: Int64 = 24
    /// All clients of a run have one address, and a node takes 60 ZooKeeper connections from it.
    private static let zooKeeperConnectionsMaximum = 12

    private struct Connection {
        let fault: Fault
        let kind: Misbehaviour
        let closesAt: WorldTime
        var isOpen = false
    }

    private struct Counts {
        var opened = 0
        var endedByNodes = 0
    }

    private unowned let run: PlanRun
    private var user: ExtraUser?
    private var connections: [UInt64: Connection] = [:]
    private var counts: [ObjectIdentifier: Counts] = [:]

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        plan.problems(withConnectionsOf: .badClients, maximum: 256)
    }

    init(_ run: PlanRun) { self.run = run }

    func start() throws(ChaosFailure) {
        guard run.plan.has(.badClients) else { return }
        let user = try ExtraUser.register(1, named: "bad", in: run)[0]
        let id = ClientMessageID(time: SystemClock.now().wall, random: (1, 1))
        let body = Bytes(#"{"client_id":"\#(id)","text":"\#(Misbehaviour.longText)"}"#)
        let call = HTTPCall(.postMessage(user.chat), body: body, token: user.token)
        let request = NodeRequest(call, to: run.files[run.members[0]].clients)
        let answer = try run.turns.ask([request], "write a long message")[0]
        guard answer.status < 300 else {
            throw .answered("write a long message: \(answer.status) \(answer.body.text ?? "")")
        }
        self.user = user
    }

    func begin(_ fault: Fault) -> Bool {
        fault.harmed = []
        fault.step.value = fault.step.value ?? Self.usualConnections
        counts[ObjectIdentifier(fault)] = Counts()
        return true
    }

    /// Opens one more connection for each fault that has too few.
    func advance() {
        guard let user, !counts.isEmpty else { return }
        close { $0.closesAt <= run.now }
        for fault in run.schedule.active where fault.kind == .badClients {
            let count = connections.values.count { $0.fault === fault }
            if count < fault.step.value ?? 0 { open(for: fault, as: user) }
        }
    }

    func end(_ fault: Fault) {
        close { $0.fault === fault }
        let seen = counts.removeValue(forKey: ObjectIdentifier(fault)) ?? Counts()
        fault.detail = "\(seen.opened) connections, of which nodes ended \(seen.endedByNodes)"
    }

    func handle(_ key: UInt64, _ event: SocketLoop.Event) {
        guard let connection = connections[key] else { return }
        let id = ObjectIdentifier(connection.fault)
        switch event {
        case .connected:
            connections[key]?.isOpen = true
            counts[id]?.opened += 1
        case .received:
            connection.fault.tookEffect = true
            // Stop reading only now, because the TLS handshake had to be read.
            if connection.kind.manner == .deaf { run.turns.sockets.loop.suspendReading(key) }
        case .closed:
            connections.removeValue(forKey: key)
            if connection.isOpen { counts[id]?.endedByNodes += 1 }
        }
    }

    private func open(for fault: Fault, as user: ExtraUser) {
        let zooKeeperCount = connections.values.count { $0.kind.speech == .zooKeeper }
        let mayUseZooKeeper =
            run.plan.coordinationClients > 0 && zooKeeperCount < Self.zooKeeperConnectionsMaximum
        let speeches = Misbehaviour.Speech.allCases.filter { mayUseZooKeeper || $0 != .zooKeeper }
        let kind = Misbehaviour(
            speech: fault.random.choice(of: speeches),
            manner: fault.random.choice(of: Misbehaviour.Manner.allCases))
        let node = run.files[fault.random.choice(of: fault.nodes)]
        let key = run.turns.sockets.open(kind.address(of: node), for: self)
        let bytes = kind.bytes(as: user, &fault.random)
        if !bytes.isEmpty { run.turns.sockets.send(bytes, over: key) }
        // Most connections are replaced soon. A few outlast the nodes' time limits of 5 and 10 s.
        let longest: Int64 = fault.random.chance(0.1) ? 20 : 2
        let lifetime = fault.random.within(0...longest * Nanoseconds.second)
        connections[key] = Connection(
            fault: fault, kind: kind, closesAt: run.now.advanced(by: lifetime))
    }

    private func close(where isDue: (Connection) -> Bool) {
        for key in connections.filter({ isDue($0.value) }).map(\.key) {
            connections.removeValue(forKey: key)
            run.turns.sockets.close(key)
            // A connection closes only after all its bytes are sent. The node may not take them
            // until its own answers are read.
            run.turns.sockets.loop.resumeReading(key)
        }
    }
}
