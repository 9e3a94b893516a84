import Base
public import ChatWire
import ClientCore
import Configuration
import HTTPWire

/// The chat clients of a run, their operations and their history.
public struct Workload: Sendable {
    public struct Timeout: Sendable {
        public let at: WorldTime
        public let route: APIRoute
        public let isDownload: Bool
    }

    var clients: [SimulatedClient]
    public var history = History()
    /// The registered user of each client.
    var users: [UserID?]
    /// Whom each message mentions. Retries need the same users, although more have registered.
    var mentions: [ClientMessageID: [UserID]] = [:]
    private let meanInterval: Int64
    private let sendInterval: Int64
    let memberPercent: Int
    let amendPercent: Int
    let filePercent: Int
    let peoplePercent: Int
    let groupPercent: Int
    let keyPercent: Int
    let readsWholeChats: Bool
    var groups: [ModeratedGroup] = []
    var isCreatingGroup = false
    /// The chats that are certainly not among `groups`. Only for lookups: its order is random.
    var plainChats: Set<ChatID> = []
    var keys: [WorkloadKey] = []
    /// Two indexes of the history, which is too long to search for each operation. Both are only
    /// for lookups: their order is random.
    var accepted: [ChatID: AcceptedMessages] = [:]
    var fileOfSend: [Int: Int] = [:]
    /// The files that have an id, ascending.
    var createdFiles: [Int] = []
    /// How many operations each chat has had, if chats stay short. Only for lookups: its order is
    /// random.
    var operationsCounts: [ChatID: Int] = [:]
    /// The client that never connects, in a plan with a hook.
    let awayClient: Int?
    /// Whether the final phase has begun, in which the faults are over, the nodes' clocks are
    /// correct, and each client writes once more.
    var writesOnceMore = false
    /// Whether no wall clock jumps in this run. Nodes use the time to recognise retries.
    let hasSteadyClocks: Bool
    /// Whether one node's clock is wrong for the whole run, and no clock jumps. Clients must not
    /// notice the wrong clock.
    public let hasOneWrongClock: Bool
    /// The last attempt that timed out.
    public internal(set) var lastTimeout: Timeout?
    /// Errors that the service should not have returned.
    public var violations: [Violation] = []

    /// Time after which a request is retried at another node.
    public static let answerTimeout = 6 * Nanoseconds.second
    /// Replaces `answerTimeout` in plans with slow disks and links that allow such pauses, since
    /// creating a chat takes several syncs.
    private static let slowAnswerSeconds: Int64 = 20
    let attemptTimeout: Int64

    public init(plan: FaultPlan, nemeses: [NemesisKind], chance: Chance) {
        hasSteadyClocks = !(nemeses + plan.steps.map(\.kind)).contains {
            $0 == .wallJump || $0 == .weekPasses || $0 == .clocksAhead || $0 == .oneClockAhead
        }
        hasOneWrongClock = hasSteadyClocks && plan.wrongClockMinutes != 0
        history.hasEarlierNodes = (nemeses + plan.steps.map(\.kind)).contains(.upgrade)
        history.mayHaveRetention = plan.hasCorrespondents
        if let own = plan.settings.first(where: { $0.key.name == "recentMessagesCount" }) {
            history.recentMessagesCount = Int(own.value)
        }
        meanInterval = plan.operationIntervalMilliseconds * Nanoseconds.millisecond
        sendInterval = plan.sendIntervalMilliseconds * Nanoseconds.millisecond
        let isPatient = plan.hasWideRanges && plan.pauseSecondsMaximum > Self.slowAnswerSeconds
        attemptTimeout =
            isPatient ? Self.slowAnswerSeconds * Nanoseconds.second : Self.answerTimeout
        memberPercent = plan.memberPercent
        amendPercent = plan.amendPercent
        filePercent = plan.filePercent
        peoplePercent = plan.peoplePercent
        groupPercent = plan.groupPercent
        keyPercent = plan.keyPercent
        readsWholeChats = plan.readsWholeChats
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
    public var hasCaughtUp: Bool { clients.allSatisfy { $0.session?.isCaughtUp ?? true } }

    /// Names an accepted message that a member's device has not shown yet. It looks at direct
    /// chats, whose members never change.
    public var unshownMessage: String? {
        for direct in history.directs {
            guard let last = accepted[direct.chat]?.highest else { continue }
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
    public var unfinished: String {
        clients.filter { !$0.isIdle }.map { client in
            let request = client.attempt.map { "\($0.request.route), attempt \($0.attemptsCount)" }
            return "client\(client.index + 1) waits for \(request ?? "nothing"),"
                + " \(client.waitingSends.count) sends; "
        }.joined()
    }

    /// The request or message that has waited longest for its answer.
    public var oldestRequest: (since: WorldTime, what: String)? {
        let waiting = clients.flatMap { client -> [(since: WorldTime, what: String)] in
            let name = "client\(client.index + 1) waits for"
            let request = client.attempt.map { ($0.invoked, "\(name) \($0.request.route)") }
            let send = client.waitingSends.values.min().map {
                (history.sends[$0].invoked, "\(name) a message to \(history.sends[$0].chat)")
            }
            return [request, send].compactMap(\.self)
        }
        return waiting.min { $0.since < $1.since }
    }

    /// The clients whose session began before `time` and still lasts.
    public func clients(connectedBefore time: WorldTime) -> [Int] {
        clients.filter { $0.session?.isStopped == false && $0.received?.welcomedAt ?? time < time }
            .map(\.index)
    }

    /// Moves the wall clocks of all clients, so that they match the world's. Call it before
    /// `begin`.
    public mutating func moveClocks(byMilliseconds offset: Int64) {
        for index in clients.indices {
            let skew = clients[index].clock.wallOffsetMilliseconds
            clients[index].clock.setWall(offsetMilliseconds: skew + offset)
        }
    }

    /// Adds the edits, deletions, reactions, pins and files that the cluster has acknowledged.
    public func countWork(in tally: inout Tally) {
        tally.count(.amendments, history.amendments.count { $0.answeredAt != nil })
        tally.count(
            .uploads, history.files.compactMap(\.send).count { history.sends[$0].acceptedAt != nil }
        )
    }

    /// Whether all clients have registered and logged in.
    public var hasAllUsers: Bool { !users.contains(nil) }

    /// Whether all requests have responses.
    public var isIdle: Bool { clients.allSatisfy(\.isIdle) }

    public mutating func begin(_ world: inout some ClientWorld) {
        for index in clients.indices {
            clients[index].nextOperation = world.now.advanced(
                by: clients[index].random.within(0...1_000 as ClosedRange<Int64>)
                    * Nanoseconds.millisecond)
            wake(index, at: clients[index].nextOperation, &world)
        }
    }

    /// Clients go on with new operations.
    public mutating func beginAgain(_ world: inout some ClientWorld) {
        for index in clients.indices { clients[index].isFinishing = false }
        begin(&world)
    }

    /// Adds what the sessions have received to the history.
    public mutating func finishSessions() {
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

    /// Whether `MessagesArriveInTime` would miss a message if the run ended now.
    public var awaitsPush: Bool {
        var ended = self
        var violations: [Violation] = []
        ended.finishSessions()
        _ = MessagesArriveInTime.check(ended.history, into: &violations)
        return !violations.isEmpty
    }

    /// Stops new operations.
    public mutating func finishOperations() {
        for index in clients.indices where !clients[index].isFinishing {
            clients[index].isFinishing = true
            // A message accepts a chat request, but a fault may have kept the account from
            // recording that. Reading the chat list repairs it.
            guard peoplePercent > 0, clients[index].user != nil else { continue }
            clients[index].queuedRequests.append(.readCounts(limit: Page.limitMaximum))
        }
    }

    mutating func wake(_ client: Int, at time: WorldTime, _ world: inout some ClientWorld) {
        if let wakesAt = clients[client].wakesAt, wakesAt <= time { return }
        clients[client].wakesAt = time
        world.wake(client, at: time)
    }

    /// Called when the client's next action is due.
    public mutating func run(_ client: Int, _ world: inout some ClientWorld) {
        guard let due = clients[client].wakesAt, due <= world.now else { return }
        clients[client].wakesAt = nil
        runSession(client, &world)
        runRequests(client, &world)
        if world.now >= clients[client].nextOperation, !clients[client].isFinishing {
            let pause = 1 + clients[client].random.delay(around: meanInterval)
            clients[client].nextOperation = world.now.advanced(by: pause)
            beginOperation(client, &world)
            runRequests(client, &world)
        }
        if sendInterval > 0, world.now >= clients[client].nextSend, !clients[client].isFinishing {
            let pause: Int64 = 1 + clients[client].random.delay(around: sendInterval)
            clients[client].nextSend = world.now.advanced(by: pause)
            sendFurtherMessage(client, &world)
            runRequests(client, &world)
        }
        scheduleWake(client, &world)
    }

    mutating func scheduleWake(_ client: Int, _ world: inout some ClientWorld) {
        let soonest = world.now.advanced(by: 10 * Nanoseconds.microsecond)
        if !clients[client].isFinishing {
            wake(client, at: max(soonest, clients[client].nextOperation), &world)
            if sendInterval > 0 { wake(client, at: max(soonest, clients[client].nextSend), &world) }
        }
        if let attempt = clients[client].attempt {
            wake(client, at: max(soonest, attempt.nextTime), &world)
        }
        if let deadline = clients[client].session?.nextDeadline {
            let time = clients[client].clock.worldTime(reaching: deadline, notBefore: soonest)
            wake(client, at: time, &world)
        }
    }

    /// Called for each event of a client's connection.
    public mutating func take(_ delivery: ClientDelivery, _ world: inout some ClientWorld) {
        let client = delivery.connection.client
        switch delivery.connection.channel {
        case .session: deliverToSession(delivery, client, &world)
        case .request: deliverToRequest(delivery, client, &world)
        }
        scheduleWake(client, &world)
    }
}

extension RequestAttempt {
    var nextTime: WorldTime {
        if case .waiting(let until) = state { until } else { deadline }
    }
}
