import AdminWire
import Base
import ClusterNode
import FaultTesting
import HTTPWire
import HistoryStorage
import LogStorage
import Placement
import Settings

/// The end of a run with `lastCopies`. One voter, the keeper, stops. Some of its files are damaged
/// or deleted on all other nodes. The group's voters change, and then the keeper returns.
///
/// - *LostFileCostsItself*: meanwhile the group gets new voters, and its nodes pass the probe
///   `/readyz?replicas=whole`.
/// - *LastCopyStays*: see `checkRemoval`. Also, the keeper's removal from the cluster waits.
/// - *LastCopyReturns*: in the end each replica has all its files, and other nodes have none.
struct LastCopies: Caller {
    private enum Change: CaseIterable {
        case fewerReplicas
        case keeperReplaced
        case keeperRemoved
        /// The keeper stays a voter, but returns without its log. It gets a new replica.
        case logLost
    }

    private static let waitSeconds: Int64 = 60

    var world: Simulation
    var random: SeededRandom

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 23)
        self.world = world
    }

    mutating func run() throws(Violation) {
        guard cluster.allowsEnding(needing: 4) else { return }
        let keepsake = try writeKeepsake()
        if random.chance(0.3) { try split() }
        try rest()
        let group = random.choice(of: messageGroups)
        guard let voters = cluster.voters(of: group)?.map(\.index) else {
            throw Violation("WorkCompletes", "\(group) has no leader")
        }
        let (keeper, change) = (random.choice(of: voters), random.choice(of: Change.allCases))
        let others = voters.filter { $0 != keeper }
        cluster.transcript.record(cluster.now, "n\(keeper + 1) keeps files of \(group): \(change)")
        let files = chooseFiles(of: group, on: keeper)
        guard !files.isEmpty else { return }
        stop([keeper])
        for file in files { harm(file, except: keeper) }
        if change == .logLost {
            loseLog(of: keeper)
        } else {
            try drop(keeper, from: group, by: change, beside: others)
        }
        // A restart makes the nodes forget the damage that they have found.
        if random.chance(0.5) { restart(others) }
        start(keeper, after: 1)
        if change != .logLost, random.chance(0.5) {
            pass(nanoseconds: Int64(random.below(3_000)) * Nanoseconds.millisecond)
            let victim = random.choice(of: voters)
            if cluster.nodes[victim].isUp { cluster.end(victim, by: .powerLoss) }
        }
        try awaitRepair()
        if change == .keeperRemoved {
            cluster.tally.count("ChangesEnd")
            try wait(seconds: Self.waitSeconds) {
                $0.cluster.growth.state(of: keeper) == .gone
                    ? nil : Violation("ChangesEnd", "n\(keeper + 1) is still leaving")
            }
        }
        try expect(keepsake)
        cluster.count(.lastCopiesReturned)
    }

    private var messageGroups: [ReplicaGroupID] {
        cluster.growth.servingGroups.filter(GroupNumbers.storesMessages)
    }

    private mutating func split() throws(Violation) {
        try rest()
        _ = try decode(try call(Request(AdminRoutes.splitGroup(messageGroups[0])))) { $0 }
        try wait(seconds: Self.waitSeconds) {
            $0.messageGroups.count == 2 ? nil : Violation("ChangesEnd", "the split does not end")
        }
        pass(seconds: 8)
    }

    // MARK: Damage

    private mutating func chooseFiles(of group: ReplicaGroupID, on keeper: Int) -> [FileName] {
        guard let process = cluster.nodes[keeper].process.first else { return [] }
        let runs = random.shuffled(process.runs(of: group).map(\.name.file))
        let parts = random.shuffled(process.parts(of: group).map(\.file))
        return Array(runs.prefix(1 + random.below(3)) + parts.prefix(random.below(3)))
    }

    private mutating func harm(_ file: FileName, except keeper: Int) {
        cluster.runs.rareFiles[file] = cluster.hash(of: file, on: keeper)
        for node in cluster.nodes.indices
        where node != keeper && cluster.nodes[node].disk.byteCount(of: file) > 0 {
            let flips = random.chance(0.7)
            cluster.transcript.record(
                cluster.now, "n\(node + 1): \(file) is \(flips ? "damaged" : "lost")")
            if flips {
                world.cluster.nodes[node].disk.flipBit(in: file, random: &random)
            } else {
                cluster.nodes[node].disk.perform(.remove(file))
            }
        }
    }

    private mutating func loseLog(of node: Int) {
        var disk = cluster.nodes[node].disk
        for file in disk.fileNames() where !RunName.isHistory(file) { disk.perform(.remove(file)) }
        disk.perform(.synchronizeDirectory)
        replaceDisks(of: [node])
        cluster.nodes[node].disk = disk
    }

    private mutating func restart(_ nodes: [Int]) {
        stop(nodes)
        for node in nodes { start(node, after: 1) }
    }

    private mutating func scrub(_ nodes: [Int]) {
        for node in nodes { cluster.sendAdminRequest(AdminRoutes.scrub(), to: node) }
    }

    // MARK: Without the keeper

    private mutating func drop(
        _ keeper: Int, from group: ReplicaGroupID, by change: Change, beside others: [Int]
    ) throws(Violation) {
        let id = NodeID(index: keeper)
        let isNoticed = change == .keeperRemoved || random.chance(0.4)
        if isNoticed { try expectProbes(of: others) }
        switch change {
        case .fewerReplicas:
            // Waits until the keeper is known to be away, so that the controller drops that voter.
            try wait(seconds: Self.waitSeconds) {
                $0.cluster.nodes[others[0]].process.first?.registeredNodes?.contains(id) == false
                    ? nil : Violation("ChangesEnd", "\(id) stays registered")
            }
            let setting = SettingsStatus.Setting(key: SettingsStatus.replicasKey, value: 2)
            _ = try decode(try call(Request(AdminRoutes.changeSetting(setting)))) { $0 }
        case .keeperRemoved:
            let order = AdminRoutes.changeNode(id, NodeChange(.remove))
            _ = try decode(try call(Request(order))) { $0 }
        case .keeperReplaced, .logLost: break
        }
        let grace: Duration = cluster.plans[keeper].settings.controller.replicaGrace
        cluster.tally.count("LostFileCostsItself")
        try wait(seconds: grace.components.seconds + Self.waitSeconds) {
            $0.cluster.voters(of: group)?.contains(id) == false
                ? nil : Violation("LostFileCostsItself", "\(group) still has \(id)")
        }
        guard change == .keeperRemoved else { return }
        pass(seconds: 6)
        cluster.tally.count("LastCopyStays")
        try expectNoLastCopyIsGone()
    }

    /// Checks that the nodes pass the probe although they lack files. They must do so before the
    /// controller replaces the absent voter.
    private mutating func expectProbes(of nodes: [Int]) throws(Violation) {
        restart(nodes)
        pass(seconds: 1)
        scrub(nodes)
        pass(seconds: 1)
        let probe = Request(AdminRoutes.readiness(ReadinessQuery(wholeReplicas: true)))
        cluster.tally.count("LostFileCostsItself")
        // The nodes first try to repair each file from each other, which takes many round trips.
        // With regions, this can take longer than `replicaGrace`, so the limit is 20 s there.
        try wait(seconds: cluster.plan.hasRegions ? 20 : 10) { caller in
            caller.attempt(nodes.map { (probe, $0) }).allSatisfy { $0?.status == 200 }
                ? nil : Violation("LostFileCostsItself", "a voter does not pass the probe")
        }
    }

    private func expectNoLastCopyIsGone() throws(Violation) {
        for node in cluster.nodes.indices where cluster.growth.state(of: node) == .gone {
            guard let file = cluster.lastCopy(on: node) else { continue }
            throw Violation("LastCopyStays", "n\(node + 1) is gone with the last \(file)")
        }
    }

    // MARK: With the keeper

    private mutating func awaitRepair() throws(Violation) {
        // Scrubs repeatedly, because a leader may not know of the damage yet when the keeper first
        // offers its files.
        var nextScrub = cluster.now.advanced(by: 6 * Nanoseconds.second)
        cluster.tally.count("LastCopyReturns")
        try wait(seconds: Self.waitSeconds) { caller in
            let nodes = caller.cluster.nodes.indices.filter {
                caller.cluster.growth.state(of: $0) != .gone
            }
            if nextScrub <= caller.cluster.now {
                nextScrub = caller.cluster.now.advanced(by: 6 * Nanoseconds.second)
                caller.scrub(nodes)
            }
            return nodes.compactMap(caller.flaw).first.map { Violation("LastCopyReturns", $0) }
        }
    }

    private func flaw(on node: Int) -> String? {
        guard let process = cluster.nodes[node].process.first else { return "n\(node + 1) is down" }
        let groups = messageGroups.filter {
            cluster.voters(of: $0)?.contains(NodeID(index: node)) != false
        }
        let needed = groups.flatMap {
            process.runs(of: $0).map(\.name.file) + process.parts(of: $0).map(\.file)
        }
        let intact = cluster.intactHistory(on: node)
        guard groups.allSatisfy({ process.missingFlushes(of: $0).isEmpty }),
            needed.allSatisfy(intact.contains)
        else { return "n\(node + 1) lacks files" }
        // Files that a larger fetched file includes may stay until the replica's next snapshot
        // covers the larger one.
        let read = needed.compactMap(RunName.init)
        func isWithinLargerRun(_ file: FileName) -> Bool {
            guard let run = RunName(file) else { return false }
            return read.contains {
                $0.group == run.group && $0.partitions == run.partitions
                    && $0.flushes != run.flushes
                    && $0.first <= run.first && run.last.number <= $0.last.number
            }
        }
        return cluster.history(on: node).first { !needed.contains($0) && !isWithinLargerRun($0) }
            .map { "n\(node + 1) keeps \($0)" }
    }
}
