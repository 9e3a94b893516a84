import AdminWire
import Base
import ClusterNode
import FaultTesting
import HTTPWire
import NodeRoster
import Placement
import Settings

/// The end of a run with `otherLife`: one node, the stranger, has the cluster's name and secrets,
/// but its cluster id has another nonce. It is either a restored copy, or was forgotten when the
/// others were restored. `checkClustersStayApart` watches the links meanwhile.
///
/// - *LivesStayApart*: the stranger never gets into the node list and never serves, and no node
///   gives up its log.
/// - *OperatorIsTold*: the problems have `other_cluster`.
/// - *NodesJoinOrEnd*: a stranger with seeds ends, and says why. With an empty disk it joins.
struct OtherLife: Caller {
    /// Only the stranger's own configuration has this host. If the node list has it, the cluster
    /// has accepted the stranger.
    private static let strangeHost = "elsewhere"

    var world: Simulation
    var random: SeededRandom

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 8)
        self.world = world
    }

    mutating func run() throws(Violation) {
        cluster.listMembersInFiles()
        try rest()
        cluster.isRestored = true
        let order = random.shuffled(cluster.members)
        let (stranger, members) = (order[0], Array(order.dropFirst()))
        guard random.chance(0.8) else { return try upgrade(members, without: stranger) }
        let keepsake = try writeKeepsake()
        var rewind = Rewind(world)
        let backup = try rewind.backUp()
        world = rewind.world
        // Writes more, so that the old disks are ahead of the restored ones.
        _ = try writeKeepsake()
        let isForgotten = random.chance(0.6)
        let restored = isForgotten ? members : [stranger]
        cluster.transcript.record(cluster.now, "\(restored.map(NodeID.init(index:))) are restored")
        stop(restored + [stranger])
        if random.chance(0.4) { swapAddresses(stranger, members[0]) }
        for node in restored { cluster.nodes[node].disk = try backup.disk(of: cluster.plans[node]) }
        let file = cluster.plans[stranger]
        try meet(stranger, members)
        try expect(keepsake)
        cluster.count(isForgotten ? .forgottenNodes : .restoredCopies)

        stop([stranger])
        (cluster.plans[stranger], cluster.nodes[stranger].status) = (file, .down)
        cluster.nodes[stranger].isOfOtherCluster = false
        replaceDisks(of: [stranger])
        try rest()
        try expect(keepsake)
    }

    private mutating func swapAddresses(_ one: Int, _ other: Int) {
        var (first, second) = (cluster.plans[one].own, cluster.plans[other].own)
        swap(&first.peerAddress, &second.peerAddress)
        cluster.relocate(first)
        cluster.relocate(second)
    }

    private mutating func meet(_ stranger: Int, _ members: [Int]) throws(Violation) {
        let (id, hasSeeds) = (NodeID(index: stranger), random.chance(0.3))
        if let own = cluster.plans[stranger].nodes.firstIndex(where: { $0.id == id }) {
            cluster.plans[stranger].nodes[own].host = Self.strangeHost
        }
        if hasSeeds {
            cluster.plans[stranger] = ClusterBlueprint.joining(
                cluster.plans[stranger], cluster.plan)
            // A node ends only if all its seeds answer, so none may be a dead address.
            cluster.plans[stranger].seeds = members.sorted().map {
                cluster.plans[$0].own.peerAddress
            }
        }
        cluster.nodes[stranger].isOfOtherCluster = true
        for node in cluster.members {
            cluster.nodes[node].verdict = nil
            start(
                node, after: random.within(1...300 as ClosedRange<Int64>) * Nanoseconds.millisecond)
        }
        pass(seconds: 12)
        if hasSeeds, cluster.nodes[stranger].isUp {
            // Starts the stranger again, because some seeds may not have been running at its first
            // start.
            cluster.end(stranger, by: .kill)
            pass(seconds: 8)
        }
        let standing = Standing(of: &cluster)
        cluster.tally.count("LivesStayApart")
        guard cluster.currentTables()?.records[id]?.host != Self.strangeHost,
            cluster.nodes[stranger].process.first?.isReadyForClients != true,
            cluster.members.allSatisfy({ cluster.nodes[$0].verdict == nil })
        else { throw Violation("LivesStayApart", "\(id) has an effect:" + cluster.unfinished) }
        cluster.tally.count("OperatorIsTold")
        guard standing.has(.otherCluster) else {
            throw Violation("OperatorIsTold", "\(id) is of another cluster: \(standing.summary)")
        }
        guard hasSeeds else { return }
        cluster.tally.count("NodesJoinOrEnd")
        guard case .otherClusterID = cluster.nodes[stranger].refusal else {
            throw Violation("NodesJoinOrEnd", "\(id) does not end:" + cluster.unfinished)
        }
        cluster.count(.strangersEnded)
    }

    /// A cluster is upgraded while one node is dead. It keeps its id, and takes that node back.
    private mutating func upgrade(_ members: [Int], without dead: Int) throws(Violation) {
        cluster.transcript.record(cluster.now, "a new cluster is upgraded without n\(dead + 1)")
        stop(cluster.members)
        for node in cluster.members { cluster.plans[node].formats = .first ... .oldestServed }
        cluster.isFounding = true
        replaceDisks(of: cluster.members)
        try settle()
        let keepsake = try writeKeepsake()
        let oldID = cluster.survey().reports.first?.node.clusterID
        stop(cluster.members)
        for node in cluster.members { cluster.plans[node].formats = ClusterFormat.supported }
        for node in members { start(node, after: 1) }
        let order = Request(AdminRoutes.finishUpgrade(UpgradeOrder(without: [NodeID(index: dead)])))
        // The registrations of the old processes name the old format until their sessions end.
        try wait(seconds: 30) { caller in
            let response = caller.attempt([(order, members[0])])[0]
            return response?.status == 200
                ? nil : Violation("WorkCompletes", "upgrade finish: \(response?.body.text ?? "")")
        }
        pass(seconds: random.choice(of: [0, 3]))
        start(dead, after: 1)
        try rest()
        try expect(keepsake)
        let ids = cluster.survey().reports.map(\.node.clusterID)
        cluster.tally.count("NodesJoinOrEnd")
        guard ids[0]?.nonce != nil, ids.allSatisfy({ $0 == oldID }) else {
            throw Violation("NodesJoinOrEnd", "the nodes have the ids \(ids)")
        }
        cluster.count(.upgradesWithoutNode)
    }
}
