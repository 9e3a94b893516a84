import AdminWire
import Base
import ClusterNode
import FaultTesting
import Placement
import Raft
import Settings

/// The end of a run in which further nodes have joined a cluster that several initial nodes
/// founded. All initial nodes return with empty disks while the others are down, and an operator
/// founds a second cluster on them.
///
/// - *NothingBeginsAnew*: empty nodes found no cluster without the order, and a restart forgets it.
/// - *WorkCompletes*: an interrupted order can be repeated.
/// - *LivesStayApart*: the second cluster never gets the id of the first, whose nodes keep running.
/// - *NodesJoinOrEnd*: without an order, the empty nodes follow the first cluster when it calls.
/// - *AcceptedIsNeverLost*: the first cluster goes on when its disks are back.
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
        let oldID: ClusterID? = cluster.survey().reports.first?.node.clusterID
        cluster.isRestored = true
        stop(initial + joined)
        let disks = cluster.nodes.map(\.disk)
        let seeds = initial.map { cluster.plans[$0].own.peerAddress }
        for node in joined { cluster.plans[node].seeds = seeds }
        replaceDisks(of: initial)
        try expectNoCluster("without an order")
        try interruptOrder()
        try returnDuringFounding(from: oldID)

        stop(initial + joined)
        replaceDisks(of: initial)
        try expectNoCluster("without an order")
        for node in joined { start(node, after: 1) }
        cluster.tally.count("NodesJoinOrEnd")
        try wait(seconds: 30) { caller in
            caller.initialNodes(with: oldID).count == caller.initial.count
                ? nil : Violation("NodesJoinOrEnd", "an empty node does not follow its cluster")
        }

        stop(initial + joined)
        for (node, disk) in disks.enumerated() { cluster.nodes[node].disk = disk }
        try startAll()
        try expect(keepsake)
    }

    private mutating func expectNoCluster(_ circumstance: String) throws(Violation) {
        pass(seconds: 8)
        cluster.tally.count("NothingBeginsAnew")
        guard let node = initial.first(where: { cluster.nodes[$0].hasCoordination }) else { return }
        throw Violation("NothingBeginsAnew", "n\(node + 1) is in a new cluster \(circumstance)")
    }

    /// The first node gets the order while the others are down, and restarts before they are back.
    private mutating func interruptOrder() throws(Violation) {
        let tree: GroupPlan? = cluster.plans[0].groups.first { $0.id == GroupNumbers.coordination }
        // A sole voter waits for nobody.
        guard let tree, tree.voters.count > 1 else { return }
        stop(Array(initial.dropFirst()))
        cluster.sendAdminRequest(AdminRoutes.foundCluster(), to: 0)
        pass(seconds: 1)
        stop([0])
        for node in initial { start(node, after: 1) }
        try expectNoCluster("by an order to an earlier process")
        cluster.count(.ordersRepeated)
    }

    /// The joined nodes return when the first node has created the coordination group, and that
    /// group's other voters are still empty.
    private mutating func returnDuringFounding(from oldID: ClusterID?) throws(Violation) {
        for node in initial.dropFirst() {
            cluster.sendAdminRequest(AdminRoutes.foundCluster(), to: node)
        }
        pass(seconds: 1)
        cluster.sendAdminRequest(AdminRoutes.foundCluster(), to: 0)
        let deadline = cluster.now.advanced(by: 15 * Nanoseconds.second)
        while !cluster.nodes[0].hasCoordination {
            guard cluster.now < deadline, step() else {
                throw Violation("WorkCompletes", "n1 creates no group:" + cluster.unfinished)
            }
        }
        cluster.network.changeLinks { from, to, link in link.isBlocked = from == 0 || to == 0 }
        for node in joined { start(node, after: 1) }
        pass(seconds: 12)
        cluster.network.changeLinks { _, _, link in link.isBlocked = false }
        cluster.tally.count("LivesStayApart")
        if let node = initialNodes(with: oldID).first {
            throw Violation("LivesStayApart", "\(node) has the id of the older cluster")
        }
        try wait(seconds: 30) { caller in
            let allServe: Bool = caller.initial.allSatisfy {
                caller.cluster.nodes[$0].process.first?.isReadyForClients == true
            }
            return allServe
                ? nil : Violation("WorkCompletes", "the repeated order founds no cluster")
        }
        if let node = joined.first(where: { cluster.nodes[$0].refusal != nil }) {
            throw Violation("LivesStayApart", "n\(node + 1) has the data, and has ended")
        }
        cluster.count(.bootstrapsInterrupted)
    }

    private mutating func initialNodes(with id: ClusterID?) -> [NodeID] {
        let indices: [Int] = initial
        return cluster.survey().reports.map(\.node)
            .filter { indices.contains($0.node.index) && $0.clusterID == id }.map(\.node)
    }
}
