import AdminWire
import Base
import HTTPWire
import SystemIO

/// One run of `chaos rolling`: under load, it restarts all nodes one by one, changes a limit, adds
/// a node and removes another.
///
/// The plan `changing_nodes` cannot replace `rolling`. Its operator moves a node's replicas before
/// the node stops, whereas `rolling` stops the node first and checks that the controller replaces
/// them. A plan also has at most 1,000 steady clients at a fixed rate, so it cannot follow
/// `--connections` and `--rate`.
struct RollingRun {
    private let cluster: ClusterRun
    /// The node that joins while the others serve.
    private let newcomer: NodeProcess
    private var steps: [(step: String, duration: Duration)] = []

    private static let stopTimeout = Duration.seconds(30)
    private static let moveTimeout = Duration.seconds(120)
    private static let calm = Duration.seconds(1)
    private static let limit = SettingsStatus.Setting(key: "chats.textScalarsMaximum", value: 3_000)

    init(_ plan: RollingPlan, _ files: ClusterFiles, chatnode: String) throws(ChaosFailure) {
        let load = LoadPlan(
            connectionsCount: plan.connectionsCount, sendsPerSecond: plan.sendsPerSecond,
            largestChatMembersCount: plan.connectionsCount, seed: plan.seed)
        cluster = try ClusterRun(load, files, chatnode: chatnode)
        newcomer = cluster.nodes.removeLast()
        try files.configure(cluster.nodes.map(\.id))
    }

    mutating func run() throws(ChaosFailure) -> (LoadReport, text: String) {
        try cluster.startNodes()
        try cluster.createUsers()
        try cluster.createChats()
        try cluster.connectDevices()
        cluster.beginSending()
        try cluster.turns.pause(Self.calm)

        let leaver = cluster.nodes[0]
        try cluster.files.configure((cluster.nodes + [newcomer]).map(\.id))
        try restart(leaver)
        try changeLimit()
        for node in cluster.nodes.dropFirst() { try restart(node) }
        try add()
        try remove(leaver)
        for node in cluster.nodes { try restart(node) }

        cluster.endSending()
        while cluster.hasUnanswered {
            try cluster.turns.pause(.milliseconds(20))
            try cluster.expectAnswers()
        }
        try cluster.check()
        let report = cluster.outcome
        let rows = steps.map { ($0.step, TextTable.text($0.duration)) }
        return (report, TextTable.text(report.rows + rows + report.latencyRows))
    }

    // MARK: Steps

    private mutating func restart(_ node: NodeProcess) throws(ChaosFailure) {
        let start = SystemClock.instant()
        try cluster.stop(node, within: Self.stopTimeout)
        try node.start()
        try cluster.waitForLeaders()
        try finish("restarted \(node.id)", since: start)
    }

    private mutating func changeLimit() throws(ChaosFailure) {
        let start = SystemClock.instant()
        try order(AdminRoutes.changeSetting(Self.limit), "change a limit")
        try finish("changed \(Self.limit.key)", since: start)
    }

    private mutating func add() throws(ChaosFailure) {
        let start = SystemClock.instant()
        try newcomer.start()
        cluster.nodes.append(newcomer)
        try cluster.waitForLeaders()
        try finish("added \(newcomer.id)", since: start)
    }

    /// Stops the node for good, and takes it out of the configuration when no group needs it.
    private mutating func remove(_ node: NodeProcess) throws(ChaosFailure) {
        let start = SystemClock.instant()
        try cluster.stop(node, within: Self.stopTimeout)
        cluster.nodes.removeAll { $0.id == node.id }
        try wait(for: "other nodes take over the votes of \(node.id)") {
            $0.node != node.id || $0.standing == .learner
        }
        // Every node in the node list is a learner of the coordination group, until it is removed.
        try order(AdminRoutes.changeNode(node.id, NodeChange(.remove)), "remove \(node.id)")
        try wait(for: "no group names \(node.id)") { $0.node != node.id }
        try cluster.files.configure(cluster.nodes.map(\.id))
        try finish("removed \(node.id)", since: start)
    }

    private func order<Answer>(_ call: AdminCall<Answer>, _ what: String) throws(ChaosFailure) {
        let request = NodeRequest(
            call, to: cluster.nodes[0].files.admins, token: cluster.files.adminToken)
        for answer in try cluster.turns.ask([request], what) where answer.status != 200 {
            throw .answered("\(what): \(answer.status) \(answer.body.text ?? "")")
        }
    }

    /// Waits until the condition holds for all replicas of all groups, as far as the leaders know.
    private func wait(for what: String, _ condition: (GroupMember) -> Bool) throws(ChaosFailure) {
        let end = SystemClock.instant() + Self.moveTimeout
        while try replicas()?.allSatisfy(condition) != true {
            guard SystemClock.instant() < end else { throw .timedOut(what) }
            try cluster.turns.pause(.milliseconds(100))
        }
    }

    /// Nil if a node does not answer, or a group has no leader.
    private func replicas() throws(ChaosFailure) -> [GroupMember]? {
        guard try cluster.leaders() != nil else { return nil }
        let reports = try cluster.statuses().compactMap(\.self)
        guard reports.count == cluster.nodes.count else { return nil }
        return reports.flatMap(\.groups).filter { $0.role == .leader }.flatMap(\.members)
    }

    private mutating func finish(
        _ step: String, since start: Instant
    ) throws(ChaosFailure) {
        let duration = SystemClock.instant() - start
        cluster.log("\(step) after \(duration.nanoseconds / 1_000_000) ms")
        steps.append((step, duration))
        try cluster.turns.pause(Self.calm)
        try cluster.expectAnswers()
    }
}
