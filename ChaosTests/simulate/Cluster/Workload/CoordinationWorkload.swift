import Base
import FaultTesting
import ZooKeeperWire

/// The ZooKeeper clients of a run: they connect, keep their sessions alive, move to other nodes and
/// sleep for longer than the session timeout.
struct CoordinationWorkload: Sendable {
    var clients: [CoordinationClient]
    var counts = CoordinationCounters()
    var locks: LocksHaveOneHolder
    var deadlines: AnswersArriveInTime
    var busySessions: BusySessionsLive
    private let meanInterval: Int64
    private let sessionTimeoutsMilliseconds: [Int32]

    static let dialTimeout = 1_500 * Nanoseconds.millisecond
    static let greetingTimeout = 3 * Nanoseconds.second

    init(plan: FaultPlan, chance: Chance) {
        meanInterval = plan.operationIntervalMilliseconds * Nanoseconds.millisecond
        // With regions, the timeout is eight times the slowest read, as the manual asks.
        sessionTimeoutsMilliseconds = plan.hasRegions ? [6_000] : [600, 1_000, 2_000, 4_000]
        locks = LocksHaveOneHolder(clients: plan.coordinationClients)
        deadlines = AnswersArriveInTime(clients: plan.coordinationClients)
        busySessions = BusySessionsLive(clients: plan.coordinationClients)
        clients = (0..<plan.coordinationClients).map { index in
            CoordinationClient(
                index: index, place: plan.clients + index,
                random: chance.stream(.coordination, member: index + 1))
        }
    }

    /// Whether all requests have responses.
    var isIdle: Bool { clients.allSatisfy(\.isIdle) }

    /// Describes the clients that still wait, for the report of a run that does not complete.
    var unfinished: String {
        clients.filter { !$0.isIdle }.map { client in
            "zkclient\(client.index + 1): \(client.stage), \(client.sent.count) requests sent,"
                + " \(client.queuedRequests.count) queued; "
        }.joined()
    }

    mutating func begin(_ cluster: inout SimulatedCluster) {
        for index in clients.indices {
            let delay = clients[index].random.within(1...1_000 as ClosedRange<Int64>)
            let time = cluster.now.advanced(by: delay * Nanoseconds.millisecond)
            clients[index].stage = .away(until: time)
            wake(index, at: time, &cluster)
        }
    }

    /// Stops new operations and wakes all sleeping clients.
    mutating func finishOperations(_ cluster: inout SimulatedCluster) {
        for index in clients.indices {
            clients[index].isFinishing = true
            clients[index].sleepsUntil = cluster.now
            wake(index, at: cluster.now.advanced(by: 1), &cluster)
        }
    }

    /// Lets every client close its session.
    mutating func leave(_ cluster: inout SimulatedCluster) {
        for index in clients.indices {
            clients[index].isLeaving = true
            wake(index, at: cluster.now.advanced(by: 1), &cluster)
        }
    }

    mutating func wake(_ client: Int, at time: WorldTime, _ cluster: inout SimulatedCluster) {
        if let wakesAt = clients[client].wakesAt, wakesAt <= time, wakesAt >= cluster.now {
            return
        }
        clients[client].wakesAt = time
        cluster.events.schedule(.coordinationClient(client), at: time)
    }

    /// Called when the client's next action is due.
    mutating func run(_ client: Int, _ cluster: inout SimulatedCluster) {
        guard clients[client].wakesAt == cluster.now else { return }
        clients[client].wakesAt = nil
        if clients[client].sleepsUntil > cluster.now {
            return wake(client, at: clients[client].sleepsUntil, &cluster)
        }
        readUnread(client, &cluster)
        let now = cluster.now
        switch clients[client].stage {
        case .away(let until): if until <= now { dial(client, &cluster) }
        case .dialling(let until), .greeting(let until):
            if until <= now { disconnect(client, &cluster) }
        case .open: keepOpen(client, &cluster)
        case .gone: return
        }
        scheduleWake(client, &cluster)
    }

    private mutating func keepOpen(_ client: Int, _ cluster: inout SimulatedCluster) {
        let now = cluster.now
        let timeout = clients[client].timeout
        if clients[client].lastReceivedAt.advanced(by: timeout / 3 * 2) <= now {
            return disconnect(client, &cluster)
        }
        if clients[client].lastSentAt.advanced(by: timeout / 3) <= now {
            write(.ping, as: .ping, client, &cluster)
        }
        sendQueuedRequests(client, &cluster)
        guard !clients[client].isFinishing, clients[client].nextOperation <= now else { return }
        let pause = 1 + clients[client].random.delay(around: meanInterval)
        clients[client].nextOperation = now.advanced(by: pause)
        // The client stays idle for `LeaderReaders`, whose read would wait behind other requests.
        let endpoint: Endpoint = clients[client].endpoint(of: .session, clients[client].connection)
        if cluster.isSuspended(behind: endpoint) { return }
        if readSlowly(client, &cluster) { return }
        if cluster.plan.hasIdleLocks { return pollLock(client, &cluster) }
        beginOperation(client, &cluster)
    }

    /// Sends the queued requests. A client that leaves closes its session after all other
    /// responses.
    mutating func sendQueuedRequests(_ client: Int, _ cluster: inout SimulatedCluster) {
        let queuedRequests = clients[client].queuedRequests
        clients[client].queuedRequests = []
        for request in queuedRequests { send(request, client, &cluster) }
        if clients[client].isLeaving, clients[client].sent.isEmpty {
            releaseLock(client)
            endSlowRead(client)
            send(.closeSession, client, &cluster)
        }
    }

    func scheduleTimes(_ client: CoordinationClient) -> WorldTime? {
        switch client.stage {
        case .away(let until), .dialling(let until), .greeting(let until): return until
        case .gone: return nil
        case .open:
            let silence = client.lastReceivedAt.advanced(by: client.timeout / 3 * 2)
            let next = min(silence, client.lastSentAt.advanced(by: client.timeout / 3))
            return client.isFinishing ? next : min(next, client.nextOperation)
        }
    }

    mutating func scheduleWake(_ client: Int, _ cluster: inout SimulatedCluster) {
        guard let time = scheduleTimes(clients[client]) else { return }
        let soonest = cluster.now.advanced(by: 10 * Nanoseconds.microsecond)
        wake(client, at: max(time, soonest), &cluster)
    }

    // MARK: Connections

    private mutating func dial(_ client: Int, _ cluster: inout SimulatedCluster) {
        let node = clients[client].random.below(cluster.nodes.count)
        let connection = clients[client].nextConnection()
        clients[client].connection = connection
        clients[client].decoder = ZooKeeperReplyDecoder()
        clients[client].stage = .dialling(until: cluster.now.advanced(by: Self.dialTimeout))
        cluster.network.dial(
            from: clients[client].endpoint(of: .session, connection), to: node,
            port: .coordination, at: cluster.now, into: &cluster.events)
    }

    /// Sends the session's id and password.
    func greet(_ client: Int, _ cluster: inout SimulatedCluster) {
        let state = clients[client]
        var writer = ByteWriter(reserving: 64)
        writer.write(
            connect: ConnectRequest(
                lastZxidSeen: state.order.lastZxid,
                timeoutMilliseconds: state.session?.timeoutMilliseconds
                    ?? sessionTimeoutsMilliseconds[state.index % sessionTimeoutsMilliseconds.count],
                session: state.session?.session ?? .none,
                password: state.session?.password ?? ConnectResponse.noPassword))
        cluster.sendFromClient(
            writer.take(), state.endpoint(of: .session, state.connection))
    }

    /// Closes the connection. Outstanding requests get no response.
    mutating func disconnect(_ client: Int, _ cluster: inout SimulatedCluster) {
        cluster.network.close(
            clients[client].endpoint(of: .session, clients[client].connection), at: cluster.now,
            into: &cluster.events)
        connectionLost(client, &cluster)
    }

    /// Handles the loss of the connection.
    mutating func connectionLost(_ client: Int, _ cluster: inout SimulatedCluster) {
        locks.endTrust(of: client)
        clients[client].sent = FirstInFirstOut()
        let pause = clients[client].random.within(1...300 as ClosedRange<Int64>)
        clients[client].stage = .away(
            until: cluster.now.advanced(by: pause * Nanoseconds.millisecond))
        scheduleWake(client, &cluster)
    }

    // MARK: Sending

    /// Sends a request after all earlier ones.
    mutating func send(
        _ request: ZooKeeperRequest, _ client: Int, _ cluster: inout SimulatedCluster
    ) {
        let isLocal = request.operation == .setWatches
        let xid = isLocal ? Xid.setWatches : clients[client].nextXid()
        clients[client].sent.append(
            PendingCoordinationRequest(
                xid: xid, request: request,
                floor: isLocal ? .zero : cluster.coordination.highestReported))
        write(request, as: xid, client, &cluster)
    }

    private mutating func write(
        _ request: ZooKeeperRequest, as xid: Xid, _ client: Int,
        _ cluster: inout SimulatedCluster
    ) {
        clients[client].lastSentAt = cluster.now
        var writer = ByteWriter(reserving: 128)
        writer.write(request: RequestFrame(request, xid: xid))
        cluster.sendFromClient(
            writer.take(), clients[client].endpoint(of: .session, clients[client].connection))
    }
}
