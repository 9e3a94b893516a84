import AdminWire
import Base
import ClusterNode
import FaultTesting
import LogStorage
import Placement
import Raft
import Settings

/// The end of a run with `wipeGroup`: most or all voters of a group lose their disks, or get older
/// ones. `checkStatusIfDue` and `checkLeftLog` go on judging meanwhile. A witness is a node that
/// remembers a longer log than a rolled-back disk has.
///
/// - *NothingBeginsAnew*: the group has no leader until the operator acts.
/// - *OperatorIsTold*: the problems name the lost group, or the nodes that hold their logs back.
/// - Each remedy that the problems offer leads to a whole cluster, with the promised data.
struct LostDisks: Caller {
    private enum Kind {
        case wipeGroup
        case wipeMajority
        /// A majority is rolled back, and the operator recovers the groups from the witness.
        case witnessIsRight
        /// The same, but the operator gives up the witness, with `--keep-log`.
        case witnessIsWrong
        /// One node has set its log aside, and then that log is the last one.
        case logIsPutBack
    }

    /// Longer than `checkStatusIfDue` waits after the last start before it demands a problem.
    private static let outageSeconds: Int64 = 15

    var world: Simulation
    var random: SeededRandom

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 7)
        self.world = world
    }

    /// The losses that this cluster allows. With three nodes, wiping all of a group's disks would
    /// leave no cluster at all. With more, every other node is a witness, and the operator cannot
    /// give them all up with `--keep-log`.
    private var kinds: [Kind] {
        let (plan, isSmall) = (cluster.plan, cluster.members.count <= 3)
        return (isSmall ? [] : [.wipeGroup, .wipeGroup])
            + (plan.has(.wipe) || isSmall ? [.wipeMajority] : [])
            + (plan.has(.rollBack) ? [.witnessIsRight] : [])
            + (plan.has(.rollBack) && isSmall ? [.witnessIsWrong, .logIsPutBack] : [])
    }

    mutating func run() throws(Violation) {
        cluster.listMembersInFiles()
        try rest()
        let (kind, keepsake) = (random.choice(of: kinds), try writeKeepsake())
        // Waits until all voters have the messages, and all nodes have heard how far the logs
        // reach.
        pass(seconds: 2)
        let (group, voters) = try chooseGroup()
        cluster.isRestored = true
        cluster.transcript.record(
            cluster.now, "disks are lost: \(kind) of \(group) on \(voters.map(NodeID.init(index:)))"
        )
        let majority = Array(voters.dropFirst())
        switch kind {
        case .wipeGroup: return try wipeAll(voters, of: group)
        case .wipeMajority:
            replaceDisks(of: majority)
            try expectOutage(of: group)
            try recoverGroups()
            cluster.count(.majoritiesWiped)
        case .witnessIsRight:
            let later = try rollBack(majority, in: group)
            try expectHeldLogs(of: majority, in: group, witness: voters[0])
            try recoverGroups()
            try expect(later)
            cluster.count(.witnessesBelieved)
        case .witnessIsWrong:
            _ = try rollBack(majority, in: group)
            try expectHeldLogs(of: majority, in: group, witness: voters[0])
            try keepLogs(of: majority, against: voters[0], keepsake)
        case .logIsPutBack: try putBackLog(of: voters[0], in: group, losing: majority)
        }
        try rest()
        try expect(keepsake)
    }

    /// Chooses the group to lose. It prefers a group without whose voters the coordination group
    /// keeps its majority. These voters then learn from the cluster's tables what they have lost.
    private mutating func chooseGroup() throws(Violation) -> (ReplicaGroupID, [Int]) {
        let tree = cluster.voters(of: GroupNumbers.coordination) ?? []
        let groups = random.shuffled(cluster.growth.servingGroups).compactMap { group in
            cluster.voters(of: group).map { (id: group, voters: $0) }
        }
        let apart = groups.first { 2 * $0.voters.count(where: tree.contains) < tree.count }
        guard let group = random.chance(0.8) ? apart ?? groups.first : groups.first else {
            throw Violation("WorkCompletes", "no group has a leader:" + cluster.unfinished)
        }
        return (group.id, random.shuffled(group.voters).map(\.index))
    }

    private mutating func expectOutage(of group: ReplicaGroupID) throws(Violation) {
        pass(seconds: Self.outageSeconds)
        cluster.tally.count("NothingBeginsAnew")
        guard let leader = cluster.nodes.indices.first(where: { cluster.leads($0, group) }) else {
            return
        }
        throw Violation("NothingBeginsAnew", "n\(leader + 1) leads \(group):" + cluster.unfinished)
    }

    /// Wipes the disks of all voters. In most runs they also get a configuration that names only
    /// seeds, as new machines often do. Only the cluster's tables then name the group.
    private mutating func wipeAll(_ voters: [Int], of group: ReplicaGroupID) throws(Violation) {
        if random.chance(0.6) {
            for node in voters {
                cluster.plans[node] = ClusterBlueprint.joining(cluster.plans[node], cluster.plan)
            }
        }
        replaceDisks(of: voters)
        try expectOutage(of: group)
        let standing = Standing(of: &cluster)
        cluster.tally.count("OperatorIsTold")
        guard standing.has(.groupLost), standing.tellsOfOutage(of: group) else {
            throw Violation("OperatorIsTold", "\(group) is lost: \(standing.summary)")
        }
        let hasNoReplica = voters.allSatisfy {
            cluster.nodes[$0].process.first?.groups.contains(group) == false
        }
        cluster.count(hasNoReplica ? .groupsWithoutReplica : .groupsWiped)
    }

    // MARK: Older disks

    /// Gives the nodes older disks, which lack something that the group has committed. Returns the
    /// account and the messages that were written last.
    private mutating func rollBack(_ nodes: [Int], in group: ReplicaGroupID) throws(Violation)
        -> Keepsake
    {
        let images = nodes.map { cluster.nodes[$0].disk }
        let commit: LogIndex? = commitIndex(of: group)
        var later = try writeKeepsake()
        for _ in 0..<50 where commitIndex(of: group) == commit { later = try writeKeepsake() }
        guard commitIndex(of: group) != commit else {
            throw Violation("WorkCompletes", "no new account or chat lies in \(group)")
        }
        pass(seconds: 2)
        stop(nodes)
        for (node, image) in zip(nodes, images) {
            (cluster.nodes[node].disk, cluster.nodes[node].verdict) = (image, nil)
            start(
                node, after: random.within(1...500 as ClosedRange<Int64>) * Nanoseconds.millisecond)
        }
        return later
    }

    /// Reads the commit index from the replicas, because `RaftChecker` has stopped in this ending.
    private func commitIndex(of group: ReplicaGroupID) -> LogIndex? {
        cluster.nodes.compactMap { $0.process.first?.consensus(of: group)?.commitIndex }.max()
    }

    /// Checks that the rolled-back nodes do not use their logs, and report that. It must also hold
    /// after a restart in which the witness is away.
    private mutating func expectHeldLogs(
        of nodes: [Int], in group: ReplicaGroupID, witness: Int
    ) throws(Violation) {
        try expectOutage(of: group)
        let standing = Standing(of: &cluster)
        cluster.tally.count("OperatorIsTold", nodes.count)
        for node in nodes where !standing.has(.replicaDamaged, on: NodeID(index: node)) {
            throw Violation(
                "OperatorIsTold", "n\(node + 1) holds its log back: \(standing.summary)")
        }
        guard random.chance(0.5) else { return }
        stop(nodes + [witness])
        for node in nodes { start(node, after: 1) }
        pass(seconds: 4)
        cluster.tally.count("MajorityKeepsLogs", nodes.count)
        for node in nodes where cluster.nodes[node].process.first?.takesPart != false {
            throw Violation("MajorityKeepsLogs", "n\(node + 1) uses its log without the witness")
        }
        start(witness, after: 1)
        pass(seconds: 3)
    }

    /// Restarts the nodes with `--keep-log`. The option stays in their command lines, so a further
    /// restart repeats it.
    private mutating func keepLogs(
        of nodes: [Int], against witness: Int, _ keepsake: Keepsake
    ) throws(Violation) {
        stop(nodes + [witness])
        for node in nodes {
            cluster.plans[node].keptLog = cluster.nodes[node].verdict
            start(node, after: 1)
        }
        try expect(keepsake)
        cluster.end(nodes[0], by: .powerLoss)
        let later = try writeKeepsake()
        if random.chance(0.5) {
            start(witness, after: 1)
            pass(seconds: 8)
            cluster.tally.count("OneHistory")
            if let violation = cluster.secondHistory { throw violation }
            try expect(later)
        }
        replaceDisks(of: [witness])
        try expect(later)
        cluster.count(.logsKept)
    }

    private mutating func putBackLog(
        of node: Int, in group: ReplicaGroupID, losing others: [Int]
    ) throws(Violation) {
        _ = try rollBack([node], in: group)
        // Waits until the node has set its log aside and ended. It must not start again as it is,
        // because it would get new replicas and then remove the old log's files.
        let deadline = cluster.now.advanced(by: 15 * Nanoseconds.second)
        while cluster.nodes[node].verdict == nil || cluster.nodes[node].isUp {
            guard cluster.now < deadline, step() else {
                throw Violation("WorkCompletes", "n\(node + 1) keeps its log:" + cluster.unfinished)
            }
        }
        stop(others + [node])
        cluster.plans[node].keptLog = cluster.nodes[node].verdict
        cluster.safety.leftReplicas = SortedMap()
        if random.chance(0.5) { cluster.nodes[node].killAfterDirectives = random.below(12) }
        start(node, after: 1)
        pass(seconds: 8)
        replaceDisks(of: others)
        pass(seconds: 3)
        try recoverGroups()
        cluster.count(.logsPutBack)
    }

    // MARK: Recovery

    /// Recovers each group without a leader from its newest replica on a node that takes part.
    private mutating func recoverGroups() throws(Violation) {
        for _ in 0..<10 {
            let led = Standing(of: &cluster).configurations
            let stopped = cluster.growth.groups.map(\.id).filter { led[$0] == nil }
            guard let first = stopped.first else { return }
            // The coordination group comes first, because the other recoveries need it.
            for group in first == GroupNumbers.coordination ? [first] : stopped { recover(group) }
            pass(seconds: 4)
        }
        throw Violation("WorkCompletes", "groups cannot be recovered:" + cluster.unfinished)
    }

    private mutating func recover(_ group: ReplicaGroupID) {
        let replicas = cluster.nodes.compactMap {
            $0.process.first.flatMap { $0.takesPart ? $0.consensus(of: group) : nil }
        }
        guard let newest = replicas.max(by: { $0.lastIndex < $1.lastIndex }) else { return }
        let node = newest.identity.member.node
        cluster.transcript.record(cluster.now, "operator recovers \(group) on \(node)")
        guard group == GroupNumbers.coordination else {
            var change = GroupChange(.recover, node)
            change.nodesWithout = newest.configuration.voters.filter { voter in
                let other = cluster.nodes[voter.node.index].process.first?.consensus(of: group)
                return other?.identity.member != voter
            }.map(\.node)
            return cluster.sendAdminRequest(AdminRoutes.changeGroup(group, change), to: node.index)
        }
        cluster.plans[node.index].lostCoordinationTerm = newest.term
        stop([node.index])
        start(node.index, after: 1)
        // The node first gives its peers two election timeouts, which a nemesis may have raised.
        let timeout: Duration = cluster.plans[node.index].settings.replica.raft
            .electionTimeoutMaximum
        pass(nanoseconds: max(Nanoseconds.second, 2 * timeout.nanoseconds))
        cluster.plans[node.index].lostCoordinationTerm = nil
    }
}
