import AdminWire
import Base
import ClusterNode
import FaultTesting
import Settings

/// The end of a run whose first node begins alone: that node returns with an empty disk, and with a
/// configuration that still names only itself.
///
/// - *NothingBeginsAnew*: it founds no cluster, even if it is cut off at first.
/// - *NodesJoinOrEnd*: it joins the cluster that it has founded.
struct EmptyFounder: Caller {
    var world: Simulation
    var random: SeededRandom

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 9)
        self.world = world
    }

    mutating func run() throws(Violation) {
        try rest()
        guard cluster.isInCluster(0) else { return }
        let keepsake = try writeKeepsake()
        cluster.isRestored = true
        if random.chance(0.4) {
            try returnCutOff()
        } else {
            // In most runs the process is back before the other nodes have noticed its end.
            stop([0])
            pass(seconds: random.choice(of: [0, 0, 6]))
            replaceDisks(of: [0])
        }
        cluster.tally.count("NodesJoinOrEnd")
        try wait(seconds: cluster.plan.healSeconds) { caller in
            caller.hasJoined ? nil : Violation("NodesJoinOrEnd", "n1 does not find its cluster")
        }
        try rest()
        try expect(keepsake)
        cluster.count(.foundersReturned)
    }

    private mutating func returnCutOff() throws(Violation) {
        cluster.network.changeLinks { from, to, link in link.isBlocked = from == 0 || to == 0 }
        replaceDisks(of: [0])
        pass(seconds: 8)
        cluster.tally.count("NothingBeginsAnew")
        guard !cluster.nodes[0].hasCoordination else {
            throw Violation("NothingBeginsAnew", "n1 has founded a cluster without an order")
        }
        cluster.network.changeLinks { _, _, link in link.isBlocked = false }
        cluster.count(.foundersWaited)
    }

    private var hasJoined: Bool {
        let registered = cluster.nodes[0].process.first?.registeredNodes ?? []
        return registered.contains { $0.index != 0 && cluster.isInCluster($0.index) }
    }
}
