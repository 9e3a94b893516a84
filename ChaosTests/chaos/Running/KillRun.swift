import AdminWire
import Base
import HTTPWire
import Placement
import SystemIO

/// One run of `chaos kills`: removes leaders one after the other, and kills all nodes at the end.
struct KillRun {
    private let plan: KillPlan
    private let cluster: ClusterRun
    private var kills: [AcknowledgementGaps.Kill] = []
    /// The killed node that stays away, and until when.
    private var absent: (node: NodeProcess, until: Instant)?
    /// Consecutive rejected transfers.
    private var rejectionsCount = 0

    private static let stopTimeout = Duration.seconds(30)
    /// Consecutive rejections before the run fails, with a pause after each.
    private static let rejectionsMaximum = 100

    init(_ plan: KillPlan, _ files: ClusterFiles, chatnode: String) throws(ChaosFailure) {
        self.plan = plan
        let load = LoadPlan(
            connectionsCount: plan.connectionsCount, sendsPerSecond: plan.sendsPerSecond,
            sendsCount: plan.killsCount == nil ? plan.sendsCount : nil,
            largestChatMembersCount: plan.connectionsCount, seed: plan.seed)
        cluster = try ClusterRun(load, files, chatnode: chatnode)
    }

    mutating func run() throws(ChaosFailure) -> KillReport {
        try cluster.startNodes()
        try cluster.createUsers()
        try cluster.createChats()
        try cluster.connectDevices()
        try sendEverything()
        try killAll()
        try cluster.check()
        return report
    }

    private var report: KillReport {
        let acknowledgements = cluster.acknowledgements
        let end = acknowledgements.last?.at ?? Instant(nanoseconds: 0)
        var report = KillReport(
            cluster.outcome, gaps: AcknowledgementGaps(acknowledgements, kills, end: end))
        report.killsCount = kills.count
        report.way = plan.way
        report.silences = cluster.silences.longest
        return report
    }

    // MARK: Sending while leaders are killed

    private mutating func sendEverything() throws(ChaosFailure) {
        cluster.beginSending()
        let start = SystemClock.instant()
        var nextKill = start + plan.firstKill
        var nextLogAt = start + .seconds(5)
        while cluster.isSending || cluster.hasUnanswered {
            try cluster.turns.turn(until: min(nextKill, nextLogAt, absent?.until ?? nextLogAt))
            let now = SystemClock.instant()
            if let absent {
                nextKill = max(nextKill, absent.until + plan.killInterval)
                if now >= absent.until || !cluster.isSending { try takeBack(absent.node, at: now) }
            }
            if cluster.isSending, !wantsMore(at: now) { cluster.endSending() }
            if now >= nextKill, cluster.isSending, kills.count < plan.killsCount ?? .max {
                nextKill =
                    try removeLeader() ? nextKill + plan.killInterval : now + .milliseconds(50)
            } else if now >= nextKill {
                nextKill = now + plan.killInterval
            }
            if now >= nextLogAt {
                nextLogAt = now + .seconds(5)
                logProgress()
            }
            try cluster.expectAnswers()
        }
        if let absent { try takeBack(absent.node, at: SystemClock.instant()) }
        logProgress()
    }

    private mutating func takeBack(_ node: NodeProcess, at now: Instant) throws(ChaosFailure) {
        absent = nil
        cluster.silences.nodeReturned(at: now)
        try node.start()
        cluster.log("\(node.id) is started again")
    }

    private func logProgress() {
        let (answered, sent) = (cluster.answeredCount, cluster.messages.count)
        cluster.log("\(answered) of \(sent) acknowledged, \(kills.count) kills")
    }

    private func wantsMore(at now: Instant) -> Bool {
        guard let killsCount = plan.killsCount else {
            return cluster.messages.count < plan.sendsCount
        }
        guard kills.count >= killsCount, let last = kills.last else { return true }
        return now < last.at + plan.absence + plan.killInterval
    }

    /// Kills, stops or replaces the leader of a random group, as planned.
    ///
    /// - Returns: false while the cluster has not recovered from the previous kill. A second node
    ///   that is down would only show that a quorum is needed.
    private mutating func removeLeader() throws(ChaosFailure) -> Bool {
        guard let leaders = try cluster.leaders() else { return false }
        let files = cluster.files
        // The membership group acknowledges no messages, so its transfer would show no gap.
        let groups = plan.way == .transfer ? files.partitions.messageGroups : files.groups
        let group = groups[cluster.random.below(groups.count)]
        guard let victim = cluster.nodes.first(where: { $0.id == leaders[group] }) else {
            return false
        }
        var lost: [ReplicaGroupID] = []
        for (group, leader) in leaders where leader == victim.id { lost.append(group) }
        let at = SystemClock.instant()
        switch plan.way {
        case .kill:
            try victim.kill()
            if plan.absence > .zero {
                absent = (victim, until: at + plan.absence)
                cluster.silences.nodeLeft()
            } else {
                try victim.start()
            }
        case .stop:
            try cluster.stop(victim, within: Self.stopTimeout)
            try victim.start()
        case .transfer:
            guard try transferLeadership(group, from: victim) else { return false }
            lost = [group]
        }
        kills.append(AcknowledgementGaps.Kill(at: at, groups: lost))
        let names = lost.map(\.description).joined(separator: " ")
        cluster.log(
            "\(plan.way.past) \(victim.id), which led \(names)")
        return true
    }

    /// Asks the leader of `group` to transfer leadership to a random node.
    ///
    /// - Returns: false if the leader rejects the transfer.
    private mutating func transferLeadership(
        _ group: ReplicaGroupID, from leader: NodeProcess
    ) throws(ChaosFailure) -> Bool {
        let others = cluster.nodes.filter { $0.id != leader.id }
        guard !others.isEmpty else { throw .answered("there is no node to transfer leadership to") }
        let successor = others[cluster.random.below(others.count)].id
        let request = NodeRequest(
            AdminRoutes.changeGroup(group, GroupChange(.transfer, successor)),
            to: leader.files.admins,
            token: cluster.files.adminToken)
        let answer = try cluster.turns.askOnce([request], within: .seconds(10))[0]
        if answer?.status == 200 {
            rejectionsCount = 0
            return true
        }
        rejectionsCount += 1
        let reason = answer.map { "\($0.status) \($0.body.text ?? "")" } ?? "no answer"
        guard rejectionsCount < Self.rejectionsMaximum else {
            let what = "\(leader.id) does not transfer \(group) to \(successor)"
            throw .answered("\(what): \(reason)")
        }
        return false
    }

    /// Kills all nodes at once and starts them again.
    private func killAll() throws(ChaosFailure) {
        for node in cluster.nodes { try node.kill() }
        for node in cluster.nodes { try node.start() }
        cluster.log("killed all nodes at once")
        let start = SystemClock.instant()
        try cluster.waitForLeaders()
        let duration = (SystemClock.instant() - start).nanoseconds / 1_000_000
        cluster.log("every group has a leader again after \(duration) ms")
    }
}
