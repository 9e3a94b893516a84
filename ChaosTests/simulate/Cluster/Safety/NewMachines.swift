import AdminWire
import Base
import ClusterNode
import FaultTesting
import HTTPWire

/// The end of a run with `newMachines`: a tool that sees only `/readyz?replicas=whole` gives each
/// node an empty disk, as soon as the node before it passes. Then all nodes start again at once.
///
/// - *ProbePasses*: each node passes in the end. If a node passes before it has its data, the next
///   replacement takes a group's majority, and a later node never passes.
/// - *AcceptedIsNeverLost*: the messages from before each replacement are there.
struct NewMachines: Caller {
    var world: Simulation
    var random: SeededRandom

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 10)
        self.world = world
    }

    mutating func run() throws(Violation) {
        cluster.listMembersInFiles()
        try rest()
        let nodes = random.shuffled(cluster.members)
        var keepsakes = [try writeKeepsake()]
        for node in nodes {
            stop([node])
            // In a long absence the node falls behind, and the controller gives its groups away.
            if random.chance(0.3) {
                keepsakes.append(try writeKeepsake())
                pass(seconds: random.within(0...12 as ClosedRange<Int64>))
            }
            replaceDisks(of: [node])
            try awaitProbe(of: node)
            cluster.count(.machinesReplaced)
        }
        stop(nodes)
        for node in nodes { start(node, after: 1) }
        for node in nodes { try awaitProbe(of: node) }
        try rest()
        for keepsake in keepsakes { try expect(keepsake) }
    }

    private mutating func awaitProbe(of node: Int) throws(Violation) {
        let probe = Request(AdminRoutes.readiness(ReadinessQuery(wholeReplicas: true)))
        var hasServed = false
        cluster.tally.count("ProbePasses")
        try wait(seconds: cluster.plan.healSeconds) { tool in
            if tool.attempt([(probe, node)])[0]?.status == 200 { return nil }
            hasServed =
                hasServed || tool.cluster.nodes[node].process.first?.isReadyForClients == true
            return Violation("ProbePasses", "n\(node + 1) does not pass the probe")
        }
        if hasServed { cluster.count(.servedBeforeWhole) }
    }
}
