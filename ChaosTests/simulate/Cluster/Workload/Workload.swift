import Base
import ChatWire
import ClientCore
import HTTPWire

/// The chat clients of a run, their operations and their history.
struct Workload: Sendable {
    var clients: [SimulatedClient]
    var history = History()
    /// The registered user of each client.
    var users: [UserID?]
    private let meanInterval: Int64
    let memberPercent: Int
    let amendPercent: Int
    let filePercent: Int
    let peoplePercent: Int
    /// The client that never connects, in a plan with a hook.
    let awayClient: Int?
    /// The faults are over, and nodes' clocks are right.
    var writesOnceMore = false
    /// No wall clock jumps in this run. Nodes tell repeats by time.
    let hasSteadyClocks: Bool
    /// The last attempt that a node has left without any answer.
    var lastTimeout: (at: WorldTime, request: ChatRequest)?
    /// Errors that the service should not have returned.
    var violations: [Violation] = []

    /// Time after which an attempt is repeated at another node.
    static let answerTimeout = 6 * Nanoseconds.second

    init(plan: SimulationPlan, nemeses: [NemesisKind], chance: Chance) {
        hasSteadyClocks = !nemeses.contains {
            $0 == .wallJump || $0 == .weekPasses || $0 == .clocksAhead
        }
        meanInterval = plan.operationIntervalMilliseconds * Nanoseconds.millisecond
        memberPercent = plan.memberPercent
        amendPercent = plan.amendPercent
        filePercent = plan.filePercent
        peoplePercent = plan.peoplePercent
        awayClient = plan.isLive ? plan.clients - 1 : nil
        users = Array(repeating: nil, count: plan.clients)
        clients = (0..<plan.clients).map { index in
            var random = chance.stream(.client, member: index)
            let skew = random.within(-50_000...50_000 as ClosedRange<Int64>)
            let clock = VirtualClock(
                monotonicOffset: random.within(1...1_000 as ClosedRange<Int64>) * 1_000_000_000,
                wallOffsetMilliseconds: skew)
            return SimulatedClient(index: index, clock: clock, random: random)
        }
    }

    /// Whether every live connection has shown all entries that it knows of.
    var hasCaughtUp: Bool { clients.allSatisfy { $0.session?.isCaughtUp ?? true } }

    /// Names an accepted message that a member's device has not shown yet. It looks at direct
    /// chats, whose members never change.
    var unshownMessage: String? {
        for direct in history.directs {
            let sends = history.sends.lazy.filter { $0.chat == direct.chat }
            guard let last = sends.compactMap(\.acceptedAt).max() else { continue }
            for client in clients where client.user == direct.by || client.user == direct.with {
                guard client.index != awayClient, client.shown[direct.chat] ?? .zero < last else {
                    continue
                }
                return "\(direct.chat):\(last) to client\(client.index + 1)"
            }
        }
        return nil
    }

    /// Describes the clients that still wait, for the report of a run that does not complete.
    var unfinished: String {
        clients.filter { !$0.isIdle }.map { client in
            let request = client.attempt.map { "\($0.request.route), attempt \($0.attemptsCount)" }
            return "client\(client.index + 1) waits for \(request ?? "nothing"),"
                + " \(client.waitingSends.count) sends; "
        }.joined()
    }

    /// Whether all requests have responses.
    var isIdle: Bool { clients.allSatisfy(\.isIdle) }

    mutating func begin(_ cluster: inout SimulatedCluster) {
        for index in clients.indices {
            clients[index].nextOperation = cluster.now.advanced(
                by: clients[index].random.within(0...1_000 as ClosedRange<Int64>)
                    * Nanoseconds.millisecond)
            wake(index, at: clients[index].nextOperation, &cluster)
        }
    }

    /// Clients go on with new operations.
    mutating func beginAgain(_ cluster: inout SimulatedCluster) {
        for index in clients.indices { clients[index].isFinishing = false }
        begin(&cluster)
    }

    /// Adds what the sessions have received to the history.
    mutating func finishSessions() {
        for client in clients {
            if let user = client.user, peoplePercent > 0 {
                history.ownData.append(
                    History.OwnData(
                        user: user, heard: client.versions, stored: client.storedVersions))
            }
            guard let received = client.received, let since = received.welcomedAt else { continue }
            history.connectedSince[client.index] = since
            history.arrivals += received.arrivals
        }
    }

    /// Stops new operations.
    mutating func finishOperations() {
        for index in clients.indices { clients[index].isFinishing = true }
    }

    mutating func wake(_ client: Int, at time: WorldTime, _ cluster: inout SimulatedCluster) {
        if let wakesAt = clients[client].wakesAt, wakesAt <= time { return }
        clients[client].wakesAt = time
        cluster.events.schedule(.client(client), at: time)
    }

    /// Called when the client's next action is due.
    mutating func run(_ client: Int, _ cluster: inout SimulatedCluster) {
        guard clients[client].wakesAt == cluster.now else { return }
        clients[client].wakesAt = nil
        runSession(client, &cluster)
        runRequests(client, &cluster)
        if cluster.now >= clients[client].nextOperation, !clients[client].isFinishing {
            let pause = 1 + clients[client].random.delay(around: meanInterval)
            clients[client].nextOperation = cluster.now.advanced(by: pause)
            beginOperation(client, &cluster)
            runRequests(client, &cluster)
        }
        scheduleWake(client, &cluster)
    }

    private mutating func scheduleWake(_ client: Int, _ cluster: inout SimulatedCluster) {
        let soonest = cluster.now.advanced(by: 10 * Nanoseconds.microsecond)
        if !clients[client].isFinishing {
            wake(client, at: max(soonest, clients[client].nextOperation), &cluster)
        }
        if let attempt = clients[client].attempt {
            wake(client, at: max(soonest, attempt.nextTime), &cluster)
        }
        if let deadline = clients[client].session?.nextDeadline {
            let time = clients[client].clock.worldTime(reaching: deadline, notBefore: soonest)
            wake(client, at: time, &cluster)
        }
    }

    /// Takes the network's deliveries for chat clients.
    mutating func takeDeliveries(_ cluster: inout SimulatedCluster) {
        while !cluster.clientDeliveries.isEmpty {
            let deliveries = cluster.clientDeliveries
            cluster.clientDeliveries.removeAll(keepingCapacity: true)
            for delivery in deliveries {
                guard case .client(let client) = delivery.endpoint.place else { continue }
                switch ClientChannel(rawValue: delivery.endpoint.processNumber) {
                case .session: deliverToSession(delivery, client, &cluster)
                case .request: deliverToRequest(delivery, client, &cluster)
                case nil: continue
                }
                scheduleWake(client, &cluster)
            }
        }
    }
}

/// The two kinds of connections of a client. Each kind numbers its connections separately, so the
/// raw value stands in the endpoint where nodes have their process number.
enum ClientChannel: UInt32, Sendable {
    case session = 1
    case request = 2

    func endpoint(_ client: Int, _ connection: ConnectionID) -> Endpoint {
        Endpoint(place: .client(client), processNumber: rawValue, connection: connection)
    }
}

extension RequestAttempt {
    var nextTime: WorldTime {
        if case .waiting(let until) = state { until } else { deadline }
    }
}
