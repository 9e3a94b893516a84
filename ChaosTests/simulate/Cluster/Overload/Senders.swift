import Base
import FaultTesting
import Placement

/// Makes the workload's clients send at a steady rate, and during an overload much faster. After
/// the faults the steady load goes on until `GoodputReturns` can judge.
///
/// The clients resend each message until it is acknowledged, as `ClientCore` does. They wait 5 s
/// for an answer, so the nodes are set to give up a request after 4 s.
///
/// An overload waits until the steady load has run for 2 s and no request is older than 2 s, so the
/// cluster has carried that load before.
struct Senders: Caller {
    /// Messages a second, of all clients together.
    private static let steadyRate: Int64 = LimitedShell.entriesPerSecond / 10
    private static let overloadRate: Int64 = 3 * LimitedShell.entriesPerSecond
    /// During an overload, a client with this many unacknowledged messages sends no new one. That
    /// bounds the backlog, so that a sound cluster can work it off in the time that
    /// `GoodputReturns` allows.
    private static let backlogMaximum: Int = 200
    /// The seed chooses one of these delays, and each sync then takes that much longer. More could
    /// cause an election without any load.
    private static let syncMilliseconds: [Int64] = [0, 0, 30, 80]

    var world: Simulation
    var random: SeededRandom
    private var nextSend: WorldTime = .start
    private var firstBegan: WorldTime?
    /// When the present overload ends; nil between overloads.
    private var overloadEnds: WorldTime?

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 70)
        self.world = world
    }

    mutating func run() throws(Violation) {
        world.isHeld = true
        slowDisks(byMilliseconds: random.choice(of: Self.syncMilliseconds))
        while world.phase == .faults {
            if let overloadEnds, overloadEnds <= world.now { endOverload() }
            if overloadEnds == nil, let order = cluster.overload.order, carriesLoad { begin(order) }
            guard sendNext() else { return }
        }
        if overloadEnds != nil { endOverload() }
        if let firstBegan { awaitGoodput(after: firstBegan) }
        if cluster.overload.order?.isStep == true {
            throw Violation(
                "StepsTakeEffect",
                "an overload never began, because the cluster did not carry the steady load before"
                    + " the end of the faults; raise \"faultSeconds\"")
        }
        slowDisks(byMilliseconds: 0)
        world.workload.limitSessions(to: Array(cluster.nodes.indices), in: world.cluster)
        // A message may wait for the work of the leader, and for that of the reader's node.
        world.workload.history.pushDelayMaximum += 2 * LimitedShell.workMaximum
        world.isHeld = false
    }

    private mutating func slowDisks(byMilliseconds delay: Int64) {
        world.recordLine("overload: each sync takes \(delay) ms more")
        for node in cluster.nodes.indices {
            cluster.nodes[node].slowSync = delay * Nanoseconds.millisecond
        }
    }

    /// Waits until the next message is due, and sends it. Returns false if the run cannot go on.
    private mutating func sendNext() -> Bool {
        let rate: Int64 = overloadEnds == nil ? Self.steadyRate : Self.overloadRate
        nextSend = nextSend.advanced(by: random.within(1...2 * Nanoseconds.second / rate))
        pass(nanoseconds: nextSend.nanoseconds - world.now.nanoseconds)
        guard nextSend <= world.now else { return false }
        let client: Int = random.below(world.plan.clients)
        if overloadEnds == nil || world.workload.waitingSendsCount(of: client) < Self.backlogMaximum
        {
            world.workload.sendToDirectChat(client, &world.cluster)
        }
        return true
    }

    // MARK: Overloads

    /// Whether the steady load has run for 2 s, and none of it waits longer than 2 s.
    private var carriesLoad: Bool {
        let oldest: WorldTime = world.workload.oldestRequest?.since ?? world.now
        return world.workload.history.sends.count >= 2 * Self.steadyRate
            && world.now < oldest.advanced(by: 2 * Nanoseconds.second)
    }

    private mutating func begin(_ order: OverloadLedger.Order) {
        let nodes: [Int] = order.nodes ?? drawNodes()
        world.recordLine("overload: begins at \(nodes.map(NodeID.init(index:)))")
        if firstBegan == nil { (firstBegan, cluster.overload.disturbances) = (world.now, []) }
        cluster.overload.order = nil
        overloadEnds = world.now.advanced(by: order.nanoseconds)
        world.workload.limitSessions(to: nodes, in: world.cluster)
        disconnectClients()
    }

    /// The nodes to overload: the leader, all nodes, all but the leader, or most often those
    /// without a replica. The last case is the hardest, because these nodes never become the
    /// leader, which could refuse their clients' messages itself.
    private mutating func drawNodes() -> [Int] {
        let group: ReplicaGroupID = GroupNumbers.messages(of: ShardID(0))
        let all: [Int] = Array(cluster.nodes.indices)
        let leaders: [Int] = all.filter { cluster.leads($0, group) }
        let others: [Int] = all.filter { !leaders.contains($0) }
        let voters: [NodeID] = cluster.voters(of: group) ?? []
        let gateways: [Int] = all.filter { !voters.contains(NodeID(index: $0)) }
        return random.choice(of: [leaders, all, others, gateways, gateways].filter { !$0.isEmpty })
    }

    /// Returns to the steady rate. The clients stay at their nodes, and go on retrying.
    private mutating func endOverload() {
        world.recordLine("overload: ends")
        overloadEnds = nil
        if random.chance(0.5) { disconnectClients() }
    }

    /// Breaks all clients' connections. They reconnect at once, and resend all unacknowledged
    /// messages.
    private mutating func disconnectClients() {
        for number in cluster.network.openConnections()
        where cluster.network.connections[number].port == .chat {
            cluster.breakConnection(number)
        }
    }

    // MARK: Checks

    /// Keeps up the steady load until `GoodputReturns` can judge. It treats all faults of the run
    /// as one overload, which ends now.
    private mutating func awaitGoodput(after began: WorldTime) {
        var overload: FaultLog.Fault = FaultLog.Fault(
            PlanStep(.overload, atMilliseconds: 0), isPlanned: true, began: began)
        (overload.ended, overload.tookEffect) = (world.now, true)
        while GoodputReturns.needsLoad(record(of: overload), at: world.now) {
            for _ in 0..<Self.steadyRate { guard sendNext() else { return } }
        }
        guard let finding = GoodputReturns.finding(in: record(of: overload)) else { return }
        world.recordLine("\(finding.checker) saw \(finding.lookedAt)")
        cluster.tally.count(finding.checker, finding.count)
        cluster.violations +=
            finding.violations + finding.doubts.map { Violation(finding.checker, $0) }
        if world.plan.hasOnlyOverloads {
            cluster.tally.count("LoadDeposesNoLeader")
            cluster.tally.count("LoadFencesNoNode")
            let disturbances: [Violation] = cluster.overload.disturbances
            cluster.violations += disturbances
        }
        if !world.hasViolations { cluster.count(.overloadsSurvived) }
    }

    private func record(of overload: FaultLog.Fault) -> RunRecord {
        var log: FaultLog = FaultLog()
        log.faults = [overload]
        return RunRecord(plan: world.plan, history: world.workload.history, log: log)
    }
}
