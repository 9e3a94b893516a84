import AdminWire
import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire
import Placement
import Raft

/// A part of a run that reads from top to bottom: each of its calls runs the simulation until the
/// answer is there.
protocol Caller {
    var simulation: Simulation { get set }
    var random: SeededRandom { get set }
    /// The nanoseconds after which a call goes to another node.
    var answerTimeout: Int64 { get }

    mutating func run() throws(Violation)
    /// The node for the next attempt.
    mutating func chooseNode() -> Int
}

/// A user who is logged in.
struct Person {
    static let password = Bytes("one password for all")

    let name: String
    var session: SessionAnswer

    var user: UserID { session.user }
}

extension Caller {
    var cluster: SimulatedCluster {
        _read { yield simulation.cluster }
        _modify { yield &simulation.cluster }
    }

    var answerTimeout: Int64 { Workload.answerTimeout }

    mutating func chooseNode() -> Int { random.below(cluster.nodes.count) }

    /// Prefers nodes that serve, since each failed attempt leaves something uncertain.
    mutating func chooseServingNode() -> Int {
        let serving = cluster.nodes.indices.filter { node in
            cluster.nodes[node].status == .running
                && cluster.nodes[node].process.readFirst { $0.acceptsClients } == true
        }
        return serving.isEmpty ? random.below(cluster.nodes.count) : random.choice(of: serving)
    }

    /// Returns false if the run is stuck or has failed. After a loss of data its checkers are void.
    mutating func step() -> Bool {
        (cluster.isRestored || !simulation.hasViolations) && simulation.step()
    }

    mutating func pass(seconds: Int64) { pass(nanoseconds: seconds * Nanoseconds.second) }

    mutating func pass(nanoseconds: Int64) {
        let end = cluster.now.advanced(by: nanoseconds)
        while cluster.now < end, step() {}
    }

    // MARK: Calls

    /// Sends each request to its node, and then waits for all responses.
    ///
    /// - Parameter spacing: the nanoseconds between two requests.
    mutating func attempt(
        _ requests: [(request: Request, node: Int)], spacing: Int64 = 0
    ) -> [HTTPResponse?] {
        var calls: [(connection: ConnectionID?, node: Int, process: UInt32)] = []
        for (request, node) in requests {
            calls.append((begin(request, at: node), node, cluster.nodes[node].processNumber))
            pass(nanoseconds: spacing)
        }
        let timeout = cluster.now.advanced(by: answerTimeout)
        for case (let connection?, let node, let process) in calls {
            while cluster.directCalls[connection]?.response == nil, cluster.now < timeout,
                cluster.isCurrentProcess(node, process), step()
            {}
        }
        return calls.map { call in
            call.connection.flatMap { cluster.directCalls.removeValue(forKey: $0)?.response }
        }
    }

    /// Sends a request whose response nobody reads.
    mutating func send(_ request: Request) {
        guard let connection = begin(request, at: chooseNode()) else { return }
        cluster.directCalls[connection] = nil
    }

    private mutating func begin(_ request: Request, at node: Int) -> ConnectionID? {
        cluster.beginDirectCall(request.encoded(), isAdmin: request.isAdmin, to: node)
    }

    /// Tries one node after the other until one gives a definite answer.
    ///
    /// - Returns: also whether an earlier attempt may still take effect.
    mutating func callUntilAnswered(
        _ request: Request
    ) throws(Violation) -> (response: HTTPResponse, isUncertain: Bool) {
        let calm = WorldTime(nanoseconds: cluster.plan.faultSeconds * Nanoseconds.second)
        let deadline = max(cluster.now, calm).advanced(by: 40 * Nanoseconds.second)
        var isUncertain = false
        while cluster.now < deadline {
            let node = chooseNode()
            guard cluster.nodes[node].isUp else {
                if cluster.nodes.contains(where: \.isUp) || step() { continue }
                break
            }
            if let response = attempt([(request, node)])[0], response.isDefinite {
                cluster.transcript.note(
                    cluster.now, "n\(node + 1) answers \(request.route) -> \(response.status)")
                return (response, isUncertain)
            }
            isUncertain = true
            let retryAt = cluster.now.advanced(by: 300 * Nanoseconds.millisecond)
            pass(nanoseconds: 300 * Nanoseconds.millisecond)
            if cluster.now < retryAt { break }
        }
        throw Violation("WorkCompletes", "\(request.route) gets no answer:" + cluster.unfinished)
    }

    mutating func call(_ request: Request) throws(Violation) -> HTTPResponse {
        try callUntilAnswered(request).response
    }

    mutating func call(_ request: Request, as person: Person) throws(Violation) -> HTTPResponse {
        try call(request.with(person.session.token))
    }

    func decode<Answer>(
        _ response: HTTPResponse, _ read: (Bytes) throws(FrameFailure) -> Answer
    ) throws(Violation) -> Answer {
        let text = "\(response.status) \(response.body.text ?? "")"
        guard response.status < 300 else { throw Violation("NothingIsRefusedWrongly", text) }
        do throws(FrameFailure) {
            return try read(response.body)
        } catch {
            throw Violation("AnswersAreWellFormed", "\(text): \(error)")
        }
    }

    mutating func register(_ name: String) throws(Violation) -> Person {
        _ = try call(Request(.register, name: name))
        return try logIn(name)
    }

    mutating func logIn(_ name: String) throws(Violation) -> Person {
        let response = try call(Request(.openSession, name: name))
        return Person(name: name, session: try decode(response, SessionAnswer.init(decoding:)))
    }

    /// A new message.
    mutating func post(_ text: Bytes, to chat: ChatID) -> Request {
        let wall = VirtualClock.wall(at: cluster.now).milliseconds + cluster.wallOffsetMilliseconds
        let id = ClientMessageID(
            time: WallTime(milliseconds: wall), random: (random.next(), random.next()))
        return Request(.post(MessageDraft(clientID: id, text: text), to: chat, send: 0))
    }

    func membershipGroup(of user: UserID) -> ReplicaGroupID {
        cluster.growth.membershipGroup(of: PartitionID.inAccounts(user))
    }

    // MARK: Processes

    mutating func stop(_ nodes: [Int]) {
        for node in nodes {
            cluster.nodes[node].awayUntil = cluster.now.advanced(by: 3_600 * Nanoseconds.second)
            cluster.end(node, by: .kill)
        }
    }

    mutating func start(_ node: Int, after nanoseconds: Int64) {
        cluster.nodes[node].awayUntil = cluster.now
        cluster.scheduleStart(node, after: nanoseconds)
    }

    mutating func startAll() throws(Violation) {
        for node in cluster.nodes.indices { start(node, after: 1) }
        try settle()
        // The groups compare their chats.
        pass(seconds: 5)
    }

    /// Waits until all nodes are ready, and all groups have their leaders and voters.
    mutating func settle() throws(Violation) {
        for _ in 0..<120 {
            pass(nanoseconds: 500 * Nanoseconds.millisecond)
            let groups = cluster.survey().groups
            if cluster.isSound, groups.allSatisfy({ $0.leader != nil && $0.voters.count >= 3 }),
                cluster.unfinishedChange == nil
            {
                return
            }
        }
        throw Violation("WorkCompletes", "the cluster does not come back:" + cluster.unfinished)
    }
}

extension HTTPResponse {
    /// Whether the status tells what became of the request.
    var isDefinite: Bool { status < 500 && status != 429 }
}

extension SimulatedCluster {
    /// As the group's leader has them, ascending; nil without a leader or while they change.
    func voters(of group: ReplicaGroupID) -> [NodeID]? {
        guard let leader = nodes.first(where: { leads($0.index, group) }),
            let configuration = leader.process.first?.consensus(of: group)?.configuration,
            !configuration.isJoint
        else { return nil }
        return configuration.voters.map(\.node).sorted()
    }
}
