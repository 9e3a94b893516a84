import AdminWire
import Base
import ClusterNode
import FaultTesting
import Raft
import Settings

/// What must hold while one node has a long fault, and clients go on.
///
/// - *MajorityServes*: no request waits for the end of the fault.
/// - *SickNodeStepsBack*: the node with the fault soon leads no group, and links stop breaking.
/// - *ReplicasCatchUp*: a node that was away gets all history although clients keep writing.
/// - *OperatorIsTold*: `problems` names the fault, and `--may-stop` keeps the sound nodes running.
///   `problems` accuses no sound node.
enum BadDayChecks {
    /// The longest that a request may take: the nodes' longest deadline, plus an election, plus one
    /// attempt that a client gives up.
    static let timeout = 27 * Nanoseconds.second

    /// Checks the rules during a bad day. Call it once a second.
    static func sweep(_ cluster: inout SimulatedCluster, _ workload: Workload) {
        for node in cluster.nodes.indices { checkInodes(of: node, &cluster) }
        guard var day = cluster.badDay else { return }
        let isWaiting =
            cluster.nodes[day.node].lanes.contains { $0.isBusy && $0.stalledUntil == day.ends }
            || cluster.network.hasStuckConnection(of: day.node)
        if isWaiting { day.firstWait = day.firstWait ?? cluster.now }
        if day.kind == .fallBehind, cluster.isSound, isNearItsLeaders(day.node, cluster) {
            day.hasCaughtUp = true
        }
        cluster.badDay = day
        let isDue: Bool = (day.firstWait ?? cluster.now).advanced(by: timeout) < cluster.now
        if isDue || day.kind == .readsHang { cluster.tally.count("SickNodeStepsBack") }
        if let what = failureToStepBack(day, cluster, workload) {
            let sick = "\(day.kind) on n\(day.node + 1)"
            cluster.violations.append(Violation("SickNodeStepsBack", "\(sick): \(what)"))
        }
        if day.began.advanced(by: timeout) < cluster.now { cluster.tally.count("MajorityServes") }
        guard let (since, what) = workload.oldestRequest,
            max(since, day.began).advanced(by: timeout) < cluster.now
        else { return }
        cluster.violations.append(
            Violation(
                "MajorityServes",
                "\(day.kind) on n\(day.node + 1) since \(day.began): \(what) since \(since);"
                    + cluster.unfinished))
    }

    private static func failureToStepBack(
        _ day: BadDay, _ cluster: SimulatedCluster, _ workload: Workload
    ) -> String? {
        // A follower whose reads hang must forward a download before the client gives up.
        if day.kind == .readsHang, !day.ledMessages, let last = workload.lastTimeout,
            last.isDownload, last.at > day.began
        {
            return "a download got no answer"
        }
        guard let due = day.firstWait?.advanced(by: timeout), due < cluster.now else { return nil }
        let isCutOff = day.kind == .largeFramesLost && day.peer == nil
        let hasStall = cluster.nodes[day.node].process.first?.diskStalls.isEmpty == false
        if isCutOff || hasStall, cluster.leaders.contains(day.node) { return "it leads a group" }
        if day.lastLostLink > due { return "links still break" }
        guard day.kind == .readsHang, let last = workload.lastTimeout, last.at > due else {
            return nil
        }
        return "\(last.route) got no answer"
    }

    private static func checkInodes(of node: Int, _ cluster: inout SimulatedCluster) {
        let machine = cluster.nodes[node]
        guard machine.status == .running, machine.inbox.isEmpty, machine.capacityFiles != nil,
            machine.startedAt.advanced(by: 2 * Nanoseconds.second) < cluster.now
        else { return }
        cluster.tally.count("OperatorIsTold")
        guard machine.process[0].spaceLevel == .ample else { return }
        cluster.violations.append(
            Violation("OperatorIsTold", "n\(node + 1) has no inodes, and calls its disk ample"))
    }

    /// Records the node's report of its space. Call it before each turn, because a node may refuse
    /// entries and then find space in the same turn.
    static func recordSpace(of node: Int, _ cluster: inout SimulatedCluster) {
        guard cluster.badDay?.kind == .filesRefused, cluster.badDay?.node == node else { return }
        let level = cluster.nodes[node].process.first?.spaceLevel
        cluster.badDay?.space.turnBegins(with: level)
    }

    /// Checks that the node reports a full disk. Call it when the node has told its leader that it
    /// has no space for entries.
    static func checkRefusal(of node: Int, _ cluster: inout SimulatedCluster) {
        guard let day = cluster.badDay, day.kind == .filesRefused, day.node == node else { return }
        cluster.tally.count("OperatorIsTold")
        let level = cluster.nodes[node].process.first?.spaceLevel
        guard !day.space.explainsRefusal(inTurnEndingWith: level) else { return }
        cluster.violations.append(
            Violation("OperatorIsTold", "n\(node + 1) refuses entries, and reports no full disk"))
    }

    /// Checks that the leader still has the log entries after a snapshot that the node has
    /// installed. Otherwise the node would need another snapshot, and might never catch up. Call it
    /// after each turn.
    static func checkInstalledSnapshots(on node: Int, _ cluster: inout SimulatedCluster) {
        guard cluster.badDay?.kind == .fallBehind, cluster.badDay?.node == node,
            cluster.plans[node].settings.replica.keptBytesMaximum >= 1 << 20
        else { return }
        for group in cluster.growth.groups.map(\.id) {
            guard let own = cluster.nodes[node].process[0].consensus(of: group) else { continue }
            let before = cluster.badDay?.lastIndexes[group] ?? own.lastIndex
            cluster.badDay?.lastIndexes[group] = own.lastIndex
            guard let installed = own.snapshotPosition?.index, installed > before,
                let leader = cluster.nodes.first(where: { cluster.leads($0.index, group) }),
                let first = leader.process[0].consensus(of: group)?.firstIndex
            else { continue }
            cluster.tally.count("ReplicasCatchUp")
            guard first > installed.next else { continue }
            cluster.violations.append(
                Violation(
                    "ReplicasCatchUp",
                    "n\(node + 1) has got \(group) at \(installed), but the log begins at \(first)")
            )
        }
    }

    /// Whether each replica is within five entries of its group's commit index. A replica that
    /// needs another snapshot is further behind.
    private static func isNearItsLeaders(_ node: Int, _ cluster: SimulatedCluster) -> Bool {
        guard let process = cluster.nodes[node].process.first else { return false }
        return process.groups.allSatisfy {
            process.applied(of: $0).distance(to: cluster.raft.commits[$0] ?? .zero) < 5
        }
    }

    static func checkEnd(_ cluster: inout SimulatedCluster) {
        guard let day = cluster.badDay else { return }
        let (sick, survey) = (cluster.plans[day.node].node, cluster.survey())
        let problems = Diagnosis.problems(in: survey)
        let told = problems.map { "\($0.code): \($0.what)" }
        func fail(_ rule: String, _ what: String) {
            cluster.violations.append(Violation(rule, "\(day.kind) on \(sick): \(what); \(told)"))
        }
        if day.kind == .fallBehind { cluster.tally.count("ReplicasCatchUp") }
        if day.kind == .fallBehind, !day.hasCaughtUp {
            fail("ReplicasCatchUp", "it is still behind:" + cluster.unfinished)
        }
        cluster.tally.count("OperatorIsTold")
        let stalled = problems.filter { $0.code == ProblemCode.diskStalled.rawValue }
        if stalled.contains(where: { $0.node != sick }) {
            fail("OperatorIsTold", "another node")
        }
        if day.kind == .filesRefused, !isNearItsLeaders(day.node, cluster),
            !problems.contains(where: { $0.code.hasPrefix(ProblemCode.diskFull.rawValue) })
        {
            fail("OperatorIsTold", "it takes no entries, and no problem names its disk")
        }
        guard let wait = day.firstWait, wait.advanced(by: timeout) < cluster.now,
            day.kind != .linksStick
        else { return }
        cluster.tally.count("OperatorIsTold")
        if day.kind == .largeFramesLost {
            let isTold = problems.contains { $0.what.contains("large packets are lost") }
            return isTold ? () : fail("OperatorIsTold", "no word of large packets")
        }
        if stalled.isEmpty { fail("OperatorIsTold", "no disk_stalled") }
        for other in survey.reports.map(\.node.node) where other != sick && cluster.nodes.count == 3
        {
            guard StopCheck(survey).obstacles(toStopping: [other]).isEmpty else { continue }
            fail("OperatorIsTold", "\(other) may be stopped")
        }
    }

    /// After all faults, names what `problems` or `--may-stop` still gets wrong.
    static func wrongReport(_ cluster: inout SimulatedCluster) -> String? {
        let survey = cluster.survey()
        let problems = Diagnosis.problems(in: survey)
        let isLinkTold = problems.contains { $0.code == ProblemCode.linkBroken.rawValue }
        if cluster.hasBrokenLink, [0, 1].allSatisfy(cluster.isInCluster) {
            if !isLinkTold { return "the broken link" }
            let detours: [NodeID] = cluster.members.dropFirst(2).map(NodeID.init(index:))
            let mayStop: Bool = StopCheck(survey).obstacles(toStopping: detours).isEmpty
            return mayStop ? "that n1 and n2 need one of \(detours)" : nil
        }
        let passing: [ProblemCode] = [
            .diskStalled, .historyUnreadable, .linkBroken, .diskFull, .linkSlow,
        ]
        return problems.first { passing.map(\.rawValue).contains($0.code) }
            .map { "the end of \($0.code) (\($0.what))" }
    }
}

extension SimulatedCluster {
    /// What `clusterctl status` would get from the nodes.
    mutating func survey() -> ClusterSurvey {
        let planned = growth.groups.map { PlannedGroup($0, replicasCount: 3) }
        var survey = ClusterSurvey(time: VirtualClock.wall(at: now), planned: planned)
        for node in nodes.indices where isInCluster(node) {
            guard nodes[node].status == .running else {
                survey.silent.append(plans[node].node)
                continue
            }
            let moment = nodes[node].clock.moment(at: now)
            nodes[node].process[0].beginMonitoring(pages: [], replicasCount: 3)
            survey.reports.append(nodes[node].process[0].report(at: moment))
        }
        return survey
    }
}
