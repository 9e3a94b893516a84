import Base
import ClusterNode
import CoordinationService
import FaultTesting
import Gateway
import HistoryStorage
import LogStorage
import Peering
import Raft
import Settings

/// A cluster on one thread: the nodes' real code in a simulated environment.
///
/// This type does for each node what the shell of `chatnode` does. It passes events to the node,
/// and performs the node's directives on virtual disks and a virtual network. A turn is one
/// iteration of a node's event loop. Nodes are known by their index, so node 0 is `n1`.
///
/// Only `events` decides what happens next, so equal seeds give equal runs.
///
/// Only the seeds' host name has several addresses, so no run tries the shell's choice among those
/// of a peer.
public struct SimulatedCluster: Sendable {
    var plans: [NodePlan]
    /// The configurations that name the late nodes too. `grow` gives each node its own.
    var nextPlans: [NodePlan] = []
    public var now = WorldTime.start
    var events = EventQueue<WorldEvent>()
    var nodes: [SimulatedNode]
    var network: VirtualNetwork
    var transcript: Transcript
    var violations: [Violation] = []
    var tally: Tally = Tally()
    var comparisons: FrequentComparisons = FrequentComparisons()
    var planClock: PlanClock
    /// The buffer for a turn's directives, kept to save allocations.
    private var directives: [NodeDirective] = []
    var deliveries: [Delivery] = []
    /// Deliveries for clients. The workload takes them.
    var clientDeliveries: [Delivery] = []
    /// Deliveries for ZooKeeper clients, whose indices follow those of the chat clients.
    var coordinationDeliveries: [Delivery] = []
    let plan: FaultPlan
    var coordination: CoordinationChecker
    /// The ZooKeeper clients that the nemesis `slowReader` has chosen, until they begin to read
    /// slowly. Never iterate over this set, because its order differs between runs.
    var slowReaders: Set<Int> = []
    var ring: RingChecker
    var raft: RaftChecker
    var replies = RepliesAreUnambiguous()
    /// Whether something was committed since the last durability check.
    var hasNewCommits = false
    var diskRandom: SeededRandom
    /// Average duration of a sync in nanoseconds, without faults.
    let syncMean: Int64
    var processRandom: SeededRandom
    private let chance: Chance
    var triggeredFaults: [TriggeredFault] = []
    var configurations = SortedMap<ReplicaGroupID, CommittedConfiguration>()
    /// The number of connections that `connectDirectly` has opened.
    var operatorsCount: UInt64 = 0
    /// The requests that bypass the network, and whose responses somebody waits for.
    var directCalls = SortedMap<ConnectionID, DirectCall>()
    var revoked = RevokedTokens()
    var lag: LagLedger = LagLedger()
    var overload: OverloadLedger = OverloadLedger()
    var thefts = TheftLedger()
    var losses = LossLedger()
    var app: SimulatedApp
    var senderSocket: SenderSocket?
    var phones = PhoneLedger()
    var noChangesBefore = WorldTime.start
    /// No fault begins before then.
    var quietUntil = WorldTime.start
    var forbidsFaults: Bool { now < quietUntil }
    var badDay: BadDay?
    /// Whether the first two nodes cannot reach each other.
    var hasBrokenLink: Bool
    /// The link that the nemesis `holdLink` has held last.
    var heldLink: HeldLink?
    /// The new leader that the nemesis must isolate.
    var leaderToIsolate: Int?
    /// Common offset of all wall clocks.
    public var wallOffsetMilliseconds: Int64 = 0
    var second: SecondProcess?
    var runs = RunLedger()
    var growth: GrowthLedger
    var aim: CrashAim
    var addresses: AddressBook
    var safety = SafetyLedger()
    var slow: SlowLedger
    /// The faults of `slowDiskReads`, and what was seen during them.
    var slowReadLog: FaultLog = FaultLog()
    var bucket: SimulatedBucket
    var bucketWatch = BucketWatch()
    var hook = SimulatedHook()
    var receivers: SimulatedReceivers
    /// For each time at which a privacy scene connected, the commit indexes of the membership
    /// groups. The earliest comes first.
    var accountCommits: [(at: WorldTime, indexes: SortedMap<ReplicaGroupID, LogIndex>)] = []
    /// Whether the cluster may have gone back in time, which ends the checks of Raft.
    var isRestored = false
    /// Whether the operator is founding a cluster. Until the coordination group has a leader, each
    /// new process gets the order, as if `cluster init` were repeated after each interruption.
    var isFounding = true

    /// A node that takes more idle turns than this in a tenth of a second is in a busy loop.
    private static let idleTurnsMaximum = 2_000

    init(plans: [NodePlan], plan: FaultPlan, chance: Chance, detail: Transcript.Detail) {
        self.plans = plans
        self.plan = plan
        planClock = PlanClock(faultSeconds: plan.faultSeconds)
        hasBrokenLink = plan.hasBrokenLink
        growth = GrowthLedger(founded: plans[0].groups)
        app = SimulatedApp(chance)
        bucket = SimulatedBucket(chance)
        slow = SlowLedger(random: chance.stream(.nemesis, member: 40))
        aim = CrashAim(random: chance.stream(.nemesis, member: 3))
        addresses = AddressBook(plans, random: chance.stream(.nemesis, member: 10))
        ring = RingChecker(nodes: plans.count)
        coordination = CoordinationChecker(
            nodes: plans.count, isEnabled: plan.coordinationClients > 0,
            settings: plans[0].settings)
        self.chance = chance
        var clockRandom = chance.stream(.clock)
        diskRandom = chance.stream(.disk)
        let syncMean =
            diskRandom.choice(of: [200, 500, 2_000, 8_000]) * Nanoseconds.microsecond
        self.syncMean = syncMean
        nodes = plans.indices.map { index in
            let offset = clockRandom.within(1...1_000 as ClosedRange<Int64>) * Nanoseconds.second
            let drift = clockRandom.within(-100...100 as ClosedRange<Int64>)
            return SimulatedNode(
                index: index,
                clock: VirtualClock(
                    monotonicOffset: offset, driftPartsPerMillion: drift,
                    wallOffsetMilliseconds: clockRandom.within(-20...20 as ClosedRange<Int64>)),
                syncMean: syncMean)
        }
        if plan.wrongClockMinutes != 0 {
            nodes[0].clock.setWall(offsetMilliseconds: plan.wrongClockMinutes * 60_000)
        }
        network = VirtualNetwork(
            nodes: plans.count, clients: plan.stageClient + min(plan.scenes, 1),
            condition: LinkCondition(),
            random: chance.stream(.network))
        processRandom = chance.stream(.process)
        receivers = SimulatedReceivers(plan: plan, chance: chance)
        transcript = Transcript(detail: detail)
        raft = RaftChecker(nodes: plans.count)
        breakFirstLink()
        guard plan.hasRegions else { return }
        let places = plan.places(chance)
        network.changePaths { from, to, path in path.distance = places[from].delay(to: places[to]) }
    }

    /// Blocks the link between the first two nodes, if the plan has a permanently broken link.
    mutating func breakFirstLink() {
        guard hasBrokenLink else { return }
        network[from: .node(0), to: .node(1)].isBlocked = true
        network[from: .node(1), to: .node(0)].isBlocked = true
    }

    mutating func count(_ met: CheckedCase) { tally.count(met) }

    /// The earliest time at which the phase of faults can end. A fault that must be over before
    /// healing begins may last until then.
    var earliestEndOfFaults: WorldTime { planClock.earliestEnd(at: now) }

    func planHasReached(_ nanoseconds: Int64) -> Bool {
        planClock.ended != nil || planClock.elapsed(at: now).map { $0 >= nanoseconds } == true
    }

    // MARK: Events

    /// Handles an event for a node or the network.
    mutating func handle(_ event: WorldEvent) {
        switch event {
        case .network(let event):
            network.handle(event, at: now, into: &events, deliveries: &deliveries)
            dispatchDeliveries()
        case .turn(let node, let processNumber): turn(node, processNumber)
        case .disk(let node, let processNumber, let lane): diskDone(node, processNumber, lane)
        case .work(let node, let processNumber, let id, let result):
            guard nodes[node].processNumber == processNumber else { return }
            notify(node, .workCompleted(id, result))
        case .history(let node, let processNumber, let id, let step):
            guard isCurrentProcess(node, processNumber) else { return }
            if let end = endOfHanging(step, on: node) { return events.schedule(event, at: end) }
            if let fault = slowReadFault(on: node) {
                return readSlowly(step, as: id, on: node, during: fault)
            }
            var worker = HistoryWorker(settings: plans[node].settings.history)
            notify(node, .workCompleted(id, .history(worker.run(step, on: nodes[node].disk))))
        case .progress(let node, let processNumber, let progress):
            if isCurrentProcess(node, processNumber) { notify(node, .diskProgressed(progress)) }
        case .start(let node): start(node)
        case .grow(let node): grow(node)
        case .powerLoss(let node): end(node, by: .powerLoss)
        case .secondTurn: takeSecondTurn()
        case .client, .coordinationClient, .nemesis, .step, .faultEnds, .badDayEnds, .sweep:
            unreachable("the cluster does not handle \(event)")
        }
    }

    /// Whether the process that an event is meant for is still running.
    func isCurrentProcess(_ node: Int, _ processNumber: UInt32) -> Bool {
        nodes[node].processNumber == processNumber && nodes[node].isUp
    }

    mutating func notify(_ node: Int, _ event: NodeEvent) {
        guard nodes[node].isUp else { return }
        nodes[node].inbox.append(event)
        guard nodes[node].status == .running else { return }
        let soon = now.advanced(by: processRandom.delay(around: 20 * Nanoseconds.microsecond))
        scheduleTurn(node, at: soon)
    }

    mutating func scheduleTurn(_ node: Int, at time: WorldTime) {
        if let turnAt = nodes[node].turnAt, turnAt <= time { return }
        nodes[node].turnAt = time
        events.schedule(.turn(node: node, processNumber: nodes[node].processNumber), at: time)
    }

    /// Passes deliveries of the network to the processes.
    mutating func dispatchDeliveries() {
        guard !deliveries.isEmpty else { return }
        let batch = deliveries
        deliveries.removeAll(keepingCapacity: true)
        for delivery in batch {
            switch delivery.endpoint.place {
            case secondPlace: deliverToSecond(delivery)
            case .client(let client):
                if client < plan.clients || client == plan.stageClient {
                    clientDeliveries.append(delivery)
                } else {
                    coordinationDeliveries.append(delivery)
                }
            case .node(let node):
                guard isCurrentProcess(node, delivery.endpoint.processNumber) else { continue }
                inspect(delivery, on: node)
                if heldLink != nil { countHeldMessages(in: delivery, on: node) }
                guard let event = event(of: delivery, port: delivery.port) else { continue }
                receive(event, from: delivery.port, on: node)
            }
        }
    }

    func event(of delivery: Delivery, port: VirtualPort) -> NodeEvent? {
        let connection = delivery.endpoint.connection
        switch (port, delivery.what) {
        case (.chat, .accepted):
            let host = network.otherPlace(than: delivery.endpoint).map { "\($0)" } ?? "nobody"
            return .clientConnected(connection, .chat(from: ClientAddress(host: host)))
        case (.admin, .accepted): return .clientConnected(connection, .admin)
        case (.admin, _): return event(of: delivery, port: .chat)
        case (.coordination, .accepted):
            let place = network.otherPlace(than: delivery.endpoint)
            return .coordinationClientConnected(
                connection, address: Bytes("\(place.map { "\($0)" } ?? "nobody"):2181"))
        case (.chat, .received(let bytes)), (.coordination, .received(let bytes)):
            return .clientReceived(connection, bytes)
        case (.chat, .closed), (.coordination, .closed): return .clientClosed(connection)
        case (.chat, .backlog(let bytes)), (.coordination, .backlog(let bytes)):
            return .clientBacklog(connection, bytes: bytes)
        case (.chat, .connected), (.chat, .failed), (.coordination, .connected),
            (.coordination, .failed):
            return nil
        case (.peer, .accepted): return .peerAccepted(connection)
        case (.peer, .connected): return .peerDialled(connection)
        case (.peer, .failed(let refused)): return .peerDialFailed(connection, wasRefused: refused)
        case (.peer, .received(let bytes)): return .peerReceived(connection, bytes)
        case (.peer, .closed): return .peerClosed(connection)
        case (.peer, .backlog): return nil
        }
    }

    /// Breaks a connection at an arbitrary byte of its streams.
    mutating func breakConnection(_ number: Int) {
        network.breakConnection(number, at: now, into: &events, deliveries: &deliveries)
        dispatchDeliveries()
    }

    // MARK: Turns

    private mutating func turn(_ node: Int, _ processNumber: UInt32) {
        guard nodes[node].processNumber == processNumber, nodes[node].turnAt == now else { return }
        nodes[node].turnAt = nil
        guard nodes[node].status == .running else { return }
        guard nodes[node].busyUntil <= now else {
            return scheduleTurn(node, at: nodes[node].busyUntil)
        }
        if nodes[node].turnGap > 0 { nodes[node].busyUntil = now.advanced(by: nodes[node].turnGap) }
        nodes[node].readSockets(at: now)
        checkIdleTurns(node)
        if nodes[node].nextMeasurement <= now { measureDisk(node) }
        let moment = nodes[node].clock.moment(at: now)
        var output = directives
        directives = []
        var inbox: [NodeEvent] = []
        swap(&inbox, &nodes[node].inbox)
        transcript.mix(UInt64(bitPattern: now.nanoseconds), UInt64(node << 32 | inbox.count))
        BadDayChecks.recordSpace(of: node, &self)
        if nodes[node].shell == nil {
            nodes[node].takeTurn(inbox, at: moment, into: &output)
        } else {
            takeLimitedTurn(node, inbox, at: moment, into: &output)
        }
        observe(node)
        if plan.hasPush {
            receivers.recordTurn(of: caller(node), at: now, clockLead: clockLead(of: node))
        }
        inbox.removeAll(keepingCapacity: true)
        if nodes[node].inbox.isEmpty { nodes[node].inbox = inbox }
        perform(output, node)
        checkBrokenDisk(node)
        crashIfAimed(node, after: output)
        output.removeAll(keepingCapacity: true)
        directives = output
        awaitDeadline(node)
        awaitRead(node)
    }

    private mutating func awaitDeadline(_ node: Int) {
        guard let deadline = nodes[node].nextDeadline else { return }
        let time = nodes[node].clock.worldTime(
            reaching: deadline, notBefore: now.advanced(by: 10 * Nanoseconds.microsecond))
        scheduleTurn(node, at: time)
    }

    /// Reports a node that takes turn after turn without any event, since a real node in such a
    /// busy loop would occupy a processor.
    private mutating func checkIdleTurns(_ node: Int) {
        guard nodes[node].inbox.isEmpty else {
            nodes[node].idleTurns = 0
            return
        }
        if nodes[node].idleTurns == 0 { nodes[node].idleSince = now }
        comparisons.idleTurns += 1
        nodes[node].idleTurns += 1
        guard nodes[node].idleTurns > Self.idleTurnsMaximum else { return }
        let span = now.nanoseconds - nodes[node].idleSince.nanoseconds
        if span < Int64(Self.idleTurnsMaximum) * 50 * Nanoseconds.microsecond {
            violations.append(
                Violation(
                    "NodeRests",
                    "n\(node + 1) took \(nodes[node].idleTurns) idle turns up to"
                        + " \(nodes[node].clock.monotonic(at: now)): "
                        + (nodes[node].process.first?.deadlines ?? "")))
        }
        nodes[node].idleTurns = 0
    }

    mutating func perform(_ directives: [NodeDirective], _ node: Int) {
        let processNumber = nodes[node].processNumber
        for directive in directives {
            perform(directive, node)
            // A directive may have ended the process.
            guard nodes[node].processNumber == processNumber, nodes[node].isUp else { break }
        }
        dispatchDeliveries()
    }

    private mutating func perform(_ directive: NodeDirective, _ node: Int) {
        switch directive {
        case .sendToClient(let connection, let bytes):
            receiveForDirectCall(bytes, over: connection)
            receiveForTheftSocket(bytes, over: connection)
            receiveForSenderSocket(bytes, over: connection)
            receiveForLaptop(bytes, over: connection)
            receiveForZooKeeperCall(bytes, over: connection)
            send(bytes, node, connection)
        case .sendToPeer(let connection, let bytes):
            send(bytes, node, connection)
            inspect(bytes, from: node, over: connection)
        case .closeClient(let connection), .closePeer(let connection):
            phones.laptops[connection] = nil
            nodes[node].shell?.discard(connection)
            network.close(endpoint(node, connection), at: now, into: &events)
        case .pauseClient(let connection):
            network.setReading(endpoint(node, connection), false)
        case .resumeClient(let connection):
            network.setReading(endpoint(node, connection), true)
        case .dial(let connection, let peer, let channel):
            dial(peer, channel, from: node, connection)
        case .dialSeed(let connection, let seed, let index):
            dial(seed: seed, index: index, from: node, connection)
        case .locatePeers(let located): nodes[node].locatedPeers = located
        // Only the seeds' host name has several addresses, so a peer has no next one.
        case .tryNextAddress: break
        case .refuse(let refusal): turnedAway(node, refusal)
        case .storage(let lane, let list): enqueue(list, lane, node)
        case .work(let id, .history(let step)):
            // The worker reads the disk later, when the history file may be gone already.
            events.schedule(
                .history(node: node, processNumber: nodes[node].processNumber, id, step),
                at: now.advanced(by: processRandom.delay(around: 2 * Nanoseconds.millisecond)))
        case .work(let id, let request):
            let (result, end) = work(on: request, for: node)
            events.schedule(
                .work(node: node, processNumber: nodes[node].processNumber, id, result), at: end)
        case .observe(let observation): record(observation, of: node)
        case .halt(let reason): halted(node, reason)
        case .restart: restart(node)
        case .finished: end(node, by: .exit)
        }
    }

    private mutating func record(_ observation: Observation, of node: Int) {
        transcript.record(now, "n\(node + 1) \(observation)")
        if case .raft(let group, .becameLeader) = observation {
            safety.ledAt[group] = now
            recordNewLeader(node)
        }
        if case .logHeldBack(let verdict) = observation { nodes[node].verdict = verdict.number }
        if case .rolledBack(_, let verdict) = observation {
            nodes[node].verdict = verdict.number
            checkLeftLog(of: node)
        }
        overload.record(observation, of: NodeID(index: node), at: now)
        if case .tornTailCut = observation { count(.tornLogs) }
        if case .fenced = observation { slow.fencedAt[node] = now }
        if case .peering(.lost) = observation { badDay?.lastLostLink = now }
        if case .raft(_, .diverged) = observation {
            violations.append(Violation("CommittedStays", "n\(node + 1) \(observation)"))
        }
        if case .replicaRemoved(let group, let replica) = observation {
            checkRemoval(of: replica, in: group, on: node)
        }
    }

    private mutating func send(_ bytes: Bytes, _ node: Int, _ connection: ConnectionID) {
        transcript.mix(XXH64.hash(bytes), connection.rawValue)
        network.send(
            bytes, from: endpoint(node, connection), at: now, into: &events,
            deliveries: &deliveries)
    }

    func endpoint(_ node: Int, _ connection: ConnectionID) -> Endpoint {
        Endpoint(
            place: .node(node), processNumber: nodes[node].processNumber, connection: connection)
    }

    /// After a failed sync a process must end and send nothing, since the state of its disk is
    /// unknown.
    private mutating func checkBrokenDisk(_ node: Int) {
        guard nodes[node].isDiskBroken, nodes[node].isUp, !nodes[node].hasQueuedDiskFailure else {
            return
        }
        violations.append(
            Violation("FailedSyncEndsProcess", "n\(node + 1) continues after a failed sync"))
    }

    private mutating func halted(_ node: Int, _ reason: String) {
        transcript.record(now, "n\(node + 1) halts: \(reason)")
        tally.count("NodesEndForAReason")
        if nodes[node].isDiskBroken { tally.count("FailedSyncEndsProcess") }
        if !nodes[node].isDiskBroken {
            violations.append(
                Violation("NodesEndForAReason", "n\(node + 1) halts without cause: \(reason)"))
        }
        end(node, by: .exit)
    }
}
