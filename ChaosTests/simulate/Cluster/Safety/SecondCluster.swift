import AdminWire
import Base
import ClusterNode
import FaultTesting
import Placement
import Raft
import Settings

/// The end of a run in which further nodes have joined a cluster that several initial nodes
/// founded. All initial nodes return with empty disks, and start a second cluster before the others
/// reach them.
///
/// - *OlderClusterWins*: the second cluster stops serving and says why. The others keep running.
/// - *AcceptedIsNeverLost*: the operator can go on with the data of either cluster.
struct SecondCluster: Caller {
    var world: Simulation
    var random: SeededRandom

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 9)
        self.world = world
    }

    private var initial: [Int] { Array(cluster.nodes.indices.dropLast(cluster.plan.lateNodes)) }
    private var joined: [Int] { Array(cluster.nodes.indices.suffix(cluster.plan.lateNodes)) }

    mutating func run() throws(Violation) {
        try rest()
        guard cluster.nodes.indices.allSatisfy(cluster.isInCluster) else { return }
        let keepsake = try writeKeepsake()
        cluster.isRestored = true
        stop(initial + joined)
        let disks = initial.map { cluster.nodes[$0].disk }
        let seeds = initial.map { cluster.plans[$0].own.peerAddress }
        for node in joined { cluster.plans[node].seeds = seeds }
        replaceDisks(of: initial)
        try returnDuringBootstrap()
        stop(initial + joined)
        replaceDisks(of: initial)
        try returnLate()

        stop(initial + joined)
        for (node, disk) in zip(initial, disks) { cluster.nodes[node].disk = disk }
        try startAll()
        try expect(keepsake)
    }

    /// The joined nodes return when the first node has created the coordination group, and that
    /// group's other voters are still empty.
    private mutating func returnDuringBootstrap() throws(Violation) {
        let deadline = cluster.now.advanced(by: 15 * Nanoseconds.second)
        while !hasBootstrapped {
            guard cluster.now < deadline, step() else {
                throw Violation("WorkCompletes", "n1 creates no group:" + cluster.unfinished)
            }
        }
        cluster.network.changeLinks { from, to, link in link.isBlocked = from == 0 || to == 0 }
        for node in joined { start(node, after: 1) }
        pass(seconds: 12)
        cluster.network.changeLinks { _, _, link in link.isBlocked = false }
        // A majority is enough here. Once it has stopped serving, a slower node never learns how
        // old its new cluster is.
        try awaitStandingAside(needsAll: false)
        cluster.count(.bootstrapsInterrupted)
    }

    private var hasBootstrapped: Bool {
        cluster.nodes[0].process.first?.consensus(of: GroupNumbers.coordination)?.isPassive == false
    }

    private mutating func returnLate() throws(Violation) {
        pass(seconds: 12)
        let keepsake = try writeKeepsake()
        let nonce = cluster.survey().reports.first?.node.clusterID?.nonce
        if random.chance(0.5) { restart(initial) }
        for node in joined { start(node, after: 1) }
        try awaitStandingAside()
        stop(joined)
        restart(initial)
        try awaitStandingAside()
        for node in initial { cluster.plans[node].keptLog = nonce }
        // The others already have a majority when the first node returns.
        restart(Array(initial.dropFirst()))
        pass(seconds: 3)
        restart([0])
        cluster.tally.count("NodesJoinOrEnd")
        try wait(seconds: 30) {
            $0.cluster.nodes[0].process.first?.isReadyForClients == true
                ? nil : Violation("NodesJoinOrEnd", "n1 does not return with --keep-log")
        }
        try expect(keepsake)
        cluster.count(.newClustersKept)
    }

    private mutating func restart(_ nodes: [Int]) {
        stop(nodes)
        for node in nodes { start(node, after: 1) }
        pass(seconds: 5)
    }

    /// Waits until the initial nodes have stopped serving and report why.
    ///
    /// - Parameter needsAll: if false, the reports of a majority of the coordination group are
    ///   enough. No initial node may serve even then.
    private mutating func awaitStandingAside(needsAll: Bool = true) throws(Violation) {
        let tree: GroupPlan? = cluster.plans[0].groups.first { $0.id == GroupNumbers.coordination }
        let nodes: [NodeID] =
            needsAll ? initial.map(NodeID.init(index:)) : tree?.voters ?? []
        let neededCount: Int = needsAll ? nodes.count : nodes.count / 2 + 1
        cluster.tally.count("OlderClusterWins")
        try wait(seconds: 30) { caller in
            if let node = caller.joined.first(where: { caller.cluster.nodes[$0].refusal != nil }) {
                return Violation("OlderClusterWins", "n\(node + 1) has the data, and has ended")
            }
            let standing = Standing(of: &caller.cluster)
            let asideCount: Int = nodes.count { standing.has(.replicaDamaged, on: $0) }
            let noneServes: Bool = caller.initial.allSatisfy {
                caller.cluster.nodes[$0].process.first?.isReadyForClients == false
            }
            return asideCount >= neededCount && noneServes
                ? nil : Violation("OlderClusterWins", standing.summary)
        }
    }
}
