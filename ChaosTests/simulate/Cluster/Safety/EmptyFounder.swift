import AdminWire
import Base
import ClusterNode
import FaultTesting
import Settings

/// The end of a run whose first node begins alone: that node returns with an empty disk, and with a
/// configuration that still names only itself.
///
/// - *NodesJoinOrEnd*: it joins the cluster that it has founded. If it is cut off at first, it
///   founds a second one. It must then stop serving ("stand aside"), and report why.
struct EmptyFounder: Caller {
    private static let returnsMaximum = 3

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
        if random.chance(0.4) { try foundSecondCluster() }
        // In most runs the process is back before the other nodes have noticed its end.
        stop([0])
        pass(seconds: random.choice(of: [0, 0, 6]))
        try returnEmpty()
        try rest()
        try expect(keepsake)
        cluster.count(.foundersReturned)
    }

    private mutating func foundSecondCluster() throws(Violation) {
        cluster.network.changeLinks { from, to, link in link.isBlocked = from == 0 || to == 0 }
        replaceDisks(of: [0])
        pass(seconds: 4)
        cluster.network.changeLinks { _, _, link in link.isBlocked = false }
        cluster.tally.count("NodesJoinOrEnd")
        try wait(seconds: 15) { caller in
            guard !caller.standsAside() else { return nil }
            let summary = Standing(of: &caller.cluster).summary
            return Violation("NodesJoinOrEnd", "n1 does not stand aside: \(summary)")
        }
        cluster.count(.foundersStoodAside)
    }

    /// Starts n1 with an empty disk until it joins its old cluster.
    ///
    /// That can take several attempts. A node of the cluster calls its seeds one at a time, so a
    /// silent seed can delay its call to n1 until n1 has founded a second cluster. The operator
    /// then wipes n1 again, and the nodes that have joined it.
    private mutating func returnEmpty() throws(Violation) {
        let notFound = Violation("NodesJoinOrEnd", "n1 does not find its cluster")
        for _ in 0..<Self.returnsMaximum {
            let strays = cluster.nodes.indices.filter {
                !cluster.isInCluster($0) && cluster.nodes[$0].status == .running
            }
            stop(strays)
            replaceDisks(of: [0] + strays)
            cluster.tally.count("NodesJoinOrEnd")
            try wait(seconds: cluster.plan.healSeconds) { caller in
                caller.hasJoined || caller.standsAside() ? nil : notFound
            }
            if hasJoined { return }
        }
        throw notFound
    }

    private var hasJoined: Bool {
        let registered = cluster.nodes[0].process.first?.registeredNodes ?? []
        return registered.contains { $0.index != 0 && cluster.isInCluster($0.index) }
    }

    private mutating func standsAside() -> Bool {
        Standing(of: &cluster).has(.replicaDamaged, on: NodeID(index: 0))
            && cluster.nodes[0].process.first?.isReadyForClients == false
    }
}
