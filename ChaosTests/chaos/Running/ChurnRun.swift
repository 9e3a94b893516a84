import AdminWire
import Base
import ClientCore
import HTTPWire
import SystemIO

/// One run of `chaos ring`: a node leaves a cluster that serves clients, and joins again.
///
/// It reads the hash ring from every node every 50 ms, so that it misses no ring epoch.
///
/// A client of a stopping node connects to any other node, and from there to its home node once
/// that is known, so most clients move twice. With a slow pace, some are sent to a home node that
/// has begun to stop meanwhile. It rejects them, and they wait up to half a second before they try
/// another node.
struct ChurnRun {
    private let plan: ChurnPlan
    private let cluster: ClusterRun
    private var changes: [ChurnReport.Change] = []
    private var violations: [LoadViolation] = []
    /// The rings since the start of the current change, each epoch once.
    private var rings: [RingReading] = []

    private static let largestChatMembersCount = 50
    private static let timeout = Duration.seconds(120)
    private static let stopTimeout = Duration.seconds(90)
    private static let pollInterval = Duration.milliseconds(50)

    init(_ plan: ChurnPlan, _ files: ClusterFiles, chatnode: String) throws(ChaosFailure) {
        self.plan = plan
        let load = LoadPlan(
            connectionsCount: plan.connectionsCount, sendsPerSecond: plan.sendsPerSecond,
            largestChatMembersCount: min(plan.connectionsCount, Self.largestChatMembersCount),
            seed: plan.seed)
        cluster = try ClusterRun(load, files, chatnode: chatnode)
    }

    mutating func run() throws(ChaosFailure) -> ChurnReport {
        try cluster.startNodes()
        let nodes = cluster.nodes
        try waitUntilSettled(nodes)
        try cluster.createUsers()
        try cluster.createChats()
        try cluster.connectDevices()
        try waitUntilHome()
        cluster.beginSending()
        try cluster.turns.pause(plan.calm)

        // A separate random generator, because the number of draws from the cluster's one depends
        // on timing.
        var random = SeededRandom(seed: plan.seed)
        let node = nodes[random.below(nodes.count)]
        try leave(node)
        try join(node)

        cluster.endSending()
        while cluster.hasUnanswered {
            try cluster.turns.pause(.milliseconds(20))
            try cluster.expectAnswers()
        }
        try cluster.check()
        return report
    }

    private mutating func leave(_ node: NodeProcess) throws(ChaosFailure) {
        cluster.log("stopping \(node.id)")
        let others = cluster.nodes.filter { $0.id != node.id }
        try begin(with: others)
        let start = SystemClock.instant()
        try node.stop()
        let settledAt = try waitUntilSettled(others)
        while try !node.hasStopped() {
            try cluster.turns.pause(.milliseconds(5))
            guard SystemClock.instant() - start < Self.stopTimeout else {
                throw .timedOut("\(node.id) ends within \(Self.stopTimeout) after SIGTERM")
            }
        }
        violations += RingCheck.leave(of: node.id, rings)
        try finish("leave", node, from: start, settledAt)
    }

    private mutating func join(_ node: NodeProcess) throws(ChaosFailure) {
        cluster.log("starting \(node.id) again")
        try begin(with: cluster.nodes.filter { $0.id != node.id })
        let start = SystemClock.instant()
        try node.start()
        let settledAt = try waitUntilSettled(cluster.nodes)
        violations += RingCheck.join(of: node.id, rings)
        try finish("join", node, from: start, settledAt)
    }

    private mutating func begin(with nodes: [NodeProcess]) throws(ChaosFailure) {
        rings = []
        try pollRings(of: nodes)
    }

    /// Waits until every device is at its home node, and records the change since `start`.
    private mutating func finish(
        _ name: String, _ node: NodeProcess, from start: Instant, _ settledAt: Instant
    ) throws(ChaosFailure) {
        let homeAt = try waitUntilHome()
        try cluster.turns.pause(plan.calm)
        var change = ChurnReport.Change(
            name, of: node.id, rings, from: start, to: SystemClock.instant())
        change.settledAt = settledAt
        change.homeAt = homeAt
        let reconnections = cluster.reconnections.filter { $0.at >= start }
        change.pace = PaceCheck(reconnections)
        change.sentHome = reconnections.count { $0.cause == .ring }
        change.sentAway = reconnections.count { $0.cause == .stop }
        change.lost = reconnections.count { $0.cause == .lost }
        change.absences = cluster.absences.filter { $0.from >= start }.map(\.duration)
        violations += change.pace.violations(
            perSecond: plan.departuresPerSecond, admissionsPerSecond: plan.admissionsPerSecond)
        changes.append(change)
    }

    private var report: ChurnReport {
        let acknowledgements = cluster.acknowledgements
        let end = acknowledgements.last?.at ?? Instant(nanoseconds: 0)
        let moments = changes.map { AcknowledgementGaps.Kill(at: $0.beganAt, groups: []) }
        let gaps = AcknowledgementGaps(acknowledgements, moments, end: end).ofAll
        var outcome = cluster.outcome
        outcome.violations = violations + outcome.violations
        var report = ChurnReport(outcome, changes)
        for (index, gap) in gaps.enumerated() { report.changes[index].gap = gap }
        report.departuresPerSecond = plan.departuresPerSecond
        return report
    }

    // MARK: Waiting

    /// Waits until all of `nodes` return the same ring with equal shares.
    @discardableResult
    private mutating func waitUntilSettled(
        _ nodes: [NodeProcess]
    ) throws(ChaosFailure) -> Instant {
        let end = SystemClock.instant() + Self.timeout
        while true {
            let readings = try pollRings(of: nodes)
            let now = SystemClock.instant()
            let isWhole = readings.count == nodes.count
            if isWhole, RingCheck.isSettled(readings, over: nodes.map(\.id)) { return now }
            guard now < end else { throw .timedOut("a settled ring over \(nodes.count) nodes") }
            try cluster.turns.pause(Self.pollInterval)
        }
    }

    /// Reads the rings of `nodes`. Nodes that do not answer are left out.
    @discardableResult
    private mutating func pollRings(of nodes: [NodeProcess]) throws(ChaosFailure) -> [RingReading] {
        let readings = try cluster.rings(of: nodes)
        for reading in readings.sorted(by: { $0.epoch < $1.epoch })
        where rings.last.map({ $0.epoch < reading.epoch }) ?? true {
            rings.append(reading)
        }
        return readings
    }

    /// Waits until every device is connected to its user's home node.
    @discardableResult
    private func waitUntilHome() throws(ChaosFailure) -> Instant {
        guard let ring = rings.last else { unreachable("no ring was read") }
        let start = SystemClock.instant()
        func awayCount() -> Int {
            cluster.devices.count { device in
                !device.client.isConnected || device.node != ring.owner(of: device.user)
            }
        }
        var nextLogAt = start + .seconds(5)
        var away = awayCount()
        while away > 0 {
            try cluster.turns.pause(Self.pollInterval)
            try cluster.expectAnswers()
            away = awayCount()
            let now = SystemClock.instant()
            guard now - start < Self.timeout else {
                throw .timedOut("\(away) devices reach their home nodes within \(Self.timeout)")
            }
            guard now >= nextLogAt else { continue }
            nextLogAt = now + .seconds(5)
            cluster.log("\(away) devices are not at their home nodes yet")
        }
        return SystemClock.instant()
    }
}

extension ClusterRun {
    /// The rings of `nodes`. Nodes that do not answer in time are left out.
    fileprivate func rings(of nodes: [NodeProcess]) throws(ChaosFailure) -> [RingReading] {
        let requests = nodes.map {
            NodeRequest(
                AdminRoutes.ring(RingQuery(arcs: true)), to: $0.files.admins,
                token: files.adminToken)
        }
        var readings: [RingReading] = []
        for answer in try turns.askOnce(requests, within: .seconds(1)) {
            guard let answer, answer.status == 200 else { continue }
            do throws(AdminFailure) {
                guard let reading = RingReading(try RingStatus.decode(answer.body)) else {
                    throw AdminFailure.invalidField("runs", expected: "all arcs")
                }
                readings.append(reading)
            } catch {
                throw .answered("malformed ring: \(error)")
            }
        }
        return readings
    }
}
