import AdminWire
import Base
import ClusterNode
import FaultTesting
import Settings

/// The end of a run whose first node begins alone: that node returns with an empty disk, and with
/// a file that still names only itself.
///
/// - *NodesJoinOrEnd*: it joins the cluster that it has founded. If it is cut off at first, it
///   founds a second one. It must then stand aside, and say so.
struct EmptyFounder: Caller {
    var simulation: Simulation
    var random: SeededRandom

    init(_ simulation: consuming Simulation) {
        random = Chance(seed: simulation.seed).stream(.nemesis, member: 9)
        self.simulation = simulation
    }

    mutating func run() throws(Violation) {
        try rest()
        guard cluster.isInCluster(0) else { return }
        let keepsake = try writeKeepsake()
        cluster.isRestored = true
        if random.chance(0.4) { try foundSecondCluster() }
        // The process may be back before the others have noticed its end.
        stop([0])
        pass(seconds: random.choice(of: [0, 0, 6]))
        replaceDisks(of: [0])
        try wait(seconds: cluster.plan.healSeconds) { part in
            part.cluster.nodes[0].process.first?.registeredNodes?.count ?? 0 > 1
                ? nil : Violation("NodesJoinOrEnd", "n1 does not find its cluster")
        }
        try rest()
        try expect(keepsake)
        cluster.count(.foundersReturned)
    }

    private mutating func foundSecondCluster() throws(Violation) {
        cluster.network.changeLinks { from, to, link in link.isBlocked = from == 0 || to == 0 }
        replaceDisks(of: [0])
        pass(seconds: 4)
        cluster.network.changeLinks { _, _, link in link.isBlocked = false }
        try wait(seconds: 15) { part in
            let standing = Standing(of: &part.cluster)
            return standing.has(.replicaDamaged, on: NodeID(index: 0))
                && part.cluster.nodes[0].process.first?.isReadyForClients == false
                ? nil : Violation("NodesJoinOrEnd", "n1 does not stand aside: \(standing.summary)")
        }
        cluster.count(.foundersStoodAside)
    }
}
