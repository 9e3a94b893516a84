import Coordination
import CoordinationService
import Base
import ZooKeeperWire

/// Runs a random history and checks the service's invariants. Clients pipeline requests, lose their
/// connections and move to other nodes. Nodes lag, old leaders do not know that they are deposed,
/// and intruders try passwords.
struct RandomHistory {
    private static let paths: [ZnodePath] = ["/a", "/b", "/c"]
    private static let timeoutMilliseconds: Int32 = 6_000

    private(set) var ensemble: Ensemble
    private var random: SeededRandom
    private var clients: [HistoryClient]
    private var intruders: Set<ConnectionID> = []
    private var latestZxidShown = Zxid.zero
    /// A deposed leader that is not informed yet, and until when.
    private var uninformed: (node: Int, until: Int64)?
    private var seenLog = 0
    private var seenExpiries = 0
    private var number = 0
    private(set) var violations: [String] = []

    init(seed: UInt64, nodes: Int = 3, prepare: (inout CoordinationServiceInstance) -> Void) {
        random = SeededRandom(seed: seed)
        ensemble = Ensemble(nodes: nodes)
        for index in ensemble.nodes.indices { prepare(&ensemble.nodes[index].service) }
        clients = Array(repeating: HistoryClient(), count: 4)
    }

    mutating func run(steps: Int) throws {
        for _ in 0..<steps where violations.isEmpty {
            try step()
            try listen()
        }
        if violations.isEmpty { try finish() }
    }

    private mutating func step() throws {
        let node = random.below(ensemble.nodes.count)
        switch random.below(100) {
        case 0..<34: ask(random.below(clients.count))
        case 34..<50: ensemble.commit(1 + random.below(3), from: node)
        case 50..<66: ensemble.apply(1 + random.below(4), on: node)
        case 66..<76: ensemble.answerBarriers(on: node)
        case 76..<86: ensemble.endTurn(on: node)
        case 86..<92: passTime()
        case 92..<94: reconnect(random.below(clients.count))
        case 94..<96: connectWithWrongPassword(node)
        case 96: elect()
        default: if uninformed?.node != node { ensemble.inform(node) }
        }
    }

    // MARK: Clients

    private mutating func ask(_ index: Int) {
        guard let connection = clients[index].connection,
            !ensemble.clients[connection].isClosed
        else { return reconnect(index) }
        guard clients[index].response != nil else { return }
        let path = Self.paths[random.below(Self.paths.count)]
        number += 1
        let data = Bytes("\(number)")
        let read = ReadRequest(path: path, setsWatch: random.chance(0.5))
        switch random.below(12) {
        case 0..<2: send(.create(CreateRequest(path: path, data: data, mode: .persistent)), index)
        case 2..<5: send(.setData(SetDataRequest(path: path, data: data)), index)
        case 5: send(.delete(DeleteRequest(path: path)), index)
        case 6..<8: send(.getData(read), index)
        case 8..<10: send(.exists(read), index)
        case 10: send(.sync(path), index)
        default:
            let own = ZnodePath(Bytes("/e\(number)"))
            send(.create(CreateRequest(path: own, data: nil, mode: .ephemeral)), index)
        }
    }

    private mutating func send(_ request: ZooKeeperRequest, _ index: Int) {
        guard let connection = clients[index].connection else { return }
        recordActivity(index)
        let xid = ensemble.send(request, from: connection)
        if request != .ping {
            clients[index].sent.append(
                HistoryClient.Sent(
                    xid: xid, request: request,
                    floor: request.isAnsweredFromTheTree ? latestZxidShown : .zero)
            )
        }
    }

    private mutating func recordActivity(_ index: Int) {
        guard let connection = clients[index].connection else { return }
        let node = ensemble.clients[connection].node
        guard ensemble.nodes[node].knownLeader == ensemble.leader else { return }
        // A session whose timeout had passed may expire, unless the log has attached it meanwhile.
        let silence = (ensemble.nanoseconds - clients[index].lastReceivedAt) / 1_000_000
        guard silence < Self.timeoutMilliseconds || ensemble.clients[connection].isOpen else {
            return
        }
        clients[index].lastReceivedAt = ensemble.nanoseconds
    }

    private mutating func reconnect(_ index: Int) {
        if let old = clients[index].connection { ensemble.cut(old) }
        let connection = ensemble.dial(random.below(ensemble.nodes.count))
        clients[index].connection = connection
        clients[index].sent = []
        ensemble.handshake(
            ConnectRequest(
                lastZxidSeen: clients[index].lastZxid,
                timeoutMilliseconds: Self.timeoutMilliseconds,
                session: clients[index].response?.session ?? .none,
                password: clients[index].response?.password ?? ConnectResponse.noPassword),
            from: connection)
        recordActivity(index)
        if clients[index].response != nil { send(clients[index].setWatches, index) }
    }

    /// Connects a client that knows a session's id but not its password.
    private mutating func connectWithWrongPassword(_ node: Int) {
        guard let session = clients[random.below(clients.count)].response?.session else { return }
        let intruder = ensemble.dial(node)
        intruders.insert(ensemble.clients[intruder].connection)
        ensemble.handshake(
            ConnectRequest(
                timeoutMilliseconds: 4_000, session: session,
                password: Bytes([UInt8](repeating: 7, count: 16))),
            from: intruder)
    }

    // MARK: Time and leaders

    private mutating func passTime() {
        ensemble.moveClock(to: ensemble.nanoseconds + Int64(100 + random.below(400)) * 1_000_000)
        let moment = ensemble.moment
        for index in ensemble.nodes.indices {
            ensemble.on(index) { node, directives in
                node.service.timeDidAdvance(to: moment, machine: node.machine, into: &directives)
                node.service.endTurn(into: &directives)
            }
            ensemble.deliverTouches(from: index)
        }
        checkExpiries()
        for index in clients.indices where clients[index].response != nil {
            guard let connection = clients[index].connection,
                !ensemble.clients[connection].isClosed
            else { continue }
            send(.ping, index)
        }
    }

    /// Elects another leader. Some nodes are not informed yet, perhaps including the old leader.
    private mutating func elect() {
        for index in ensemble.nodes.indices where random.chance(0.5) {
            ensemble.loseProposals(from: index)
        }
        let old = ensemble.leader
        let leader = random.below(ensemble.nodes.count)
        if uninformed?.node == leader
            || uninformed.map({ $0.until < ensemble.nanoseconds }) ?? false
        {
            uninformed = nil
        }
        if let old, old != leader, uninformed == nil, random.chance(0.5) {
            uninformed = (old, ensemble.nanoseconds + 15_000_000_000)
        }
        let informed = ensemble.nodes.indices.filter {
            $0 == leader || $0 != uninformed?.node && random.chance(0.5)
        }
        ensemble.elect(leader, informing: informed)
    }

    // MARK: Checks

    private mutating func listen() throws {
        for index in clients.indices {
            guard let connection = clients[index].connection else { continue }
            let before = clients[index].response
            if let response = ensemble.clients[connection].response,
                before == nil || before != response
            {
                accept(response, index)
            }
            clients[index].receive(try ensemble.clients[connection].take())
            latestZxidShown = max(latestZxidShown, clients[index].lastZxid)
            violations += clients[index].violations.map { "client \(index): \($0)" }
        }
        try readLog()
        checkExpiries()
    }

    private mutating func accept(_ response: ConnectResponse, _ index: Int) {
        guard response.timeoutMilliseconds <= 0 else {
            clients[index].response = response
            return
        }
        let connection = clients[index].connection
        if let session = clients[index].response?.session,
            !ensemble.expired.contains(where: { $0.session == session })
        {
            violations.append("client \(index): \(session) reported as expired, but it is not")
        }
        clients[index] = HistoryClient()
        clients[index].connection = connection
        ensemble.clients[connection ?? 0].close()
    }

    private mutating func readLog() throws {
        for entry in ensemble.log[seenLog...] {
            guard
                case .attachSession(let session, _, let owner) =
                    try CoordinationCommand(decoding: entry.command)
            else { continue }
            if intruders.contains(owner.connection) {
                violations.append("an intruder attached \(session)")
            }
        }
        seenLog = ensemble.log.count
    }

    /// Checks that sessions were silent for their whole timeout when a leader proposed to expire
    /// them.
    private mutating func checkExpiries() {
        for session in ensemble.proposedExpiries[seenExpiries...] {
            for index in clients.indices where clients[index].response?.session == session {
                let silence = (ensemble.nanoseconds - clients[index].lastReceivedAt) / 1_000_000
                if silence < Int64(Self.timeoutMilliseconds) {
                    violations.append("client \(index) expired after \(silence) ms of silence")
                }
            }
        }
        seenExpiries = ensemble.proposedExpiries.count
    }

    /// Ends the history: every request must be answered, and ephemeral znodes must match their
    /// sessions.
    private mutating func finish() throws {
        ensemble.elect(0)
        for index in clients.indices { reconnect(index) }
        for _ in 0..<3 {
            ensemble.settle()
            try listen()
        }
        guard violations.isEmpty else { return }
        for index in clients.indices {
            guard let connection = clients[index].connection,
                !ensemble.clients[connection].isClosed
            else { continue }
            if !clients[index].sent.isEmpty {
                violations.append("client \(index): \(clients[index].sent.count) unanswered")
            }
        }
        let machine = ensemble.nodes[0].machine
        for client in clients {
            guard let session = client.response?.session, machine.session(session) != nil else {
                continue
            }
            let there = machine.ephemerals(of: session)
            for path in client.ephemerals where !there.contains(path) {
                violations.append("\(path) is deleted, but its session exists")
            }
        }
        for node in ensemble.nodes where node.machine.digest != machine.digest {
            violations.append("replicas differ")
        }
    }
}

extension ZooKeeperRequest {
    /// Whether its reply must be as new as all earlier replies.
    fileprivate var isAnsweredFromTheTree: Bool {
        switch self {
        case .setWatches: false
        default: true
        }
    }
}
