import AdminWire
import Base
import ClusterNode
import HTTPWire
import NodeRoster
import Placement
import Settings
import TestSupport
import Testing

@Suite("Nodes that join")
struct JoinTests {
    private func running() throws -> Cluster {
        var cluster = try Cluster()
        for node in 0..<3 {
            cluster.kill(node)
            cluster.nodes[node].files = SortedMap()
            for other in 0..<3 {
                cluster.nodes[node].plan.nodes[other].peerAddress = "node\(other + 1):7000"
            }
        }
        for node in 0..<3 { try cluster.start(node) }
        let hasLeaders = cluster.waitForLeaders()
        #expect(hasLeaders)
        cluster.pass(.seconds(1))
        return cluster
    }

    /// Starts a fourth process, whose file names only itself and the second node.
    private func join(
        _ cluster: inout Cluster, as id: UInt16 = 4, _ change: (inout NodePlan) -> Void = { _ in }
    ) throws {
        var plan = Cluster.plans(1, shards: 4)[0]
        plan.node = NodeID(id)
        plan.nodes = [NodeDescription(id: plan.node, clientURL: "", peerAddress: "new:7000")]
        plan.seeds = ["nobody:7000", "node2:7000"]
        change(&plan)
        cluster.nodes.append(Cluster.Node(plan: plan))
        try cluster.start(3)
    }

    private func refusal(in cluster: inout Cluster) -> String? {
        _ = cluster.run { $0.nodes[3].halt != nil }
        return cluster.nodes[3].halt
    }

    @Test("a new node registers, and needs no seeds after a restart")
    func joins() throws {
        var cluster = try running()
        try join(&cluster)
        let serves = cluster.run { $0.serves(3) }
        #expect(serves)
        #expect(cluster.nodes[3].instance?.registeredNodes?.count == 4)
        cluster.kill(3)
        cluster.nodes[3].plan.seeds = ["nobody:7000"]
        try cluster.start(3)
        let servesAgain = cluster.run { $0.serves(3) }
        #expect(servesAgain)
    }

    /// A node with a wiped disk has links to the nodes of its file. If a node that joined later
    /// leads the coordination group, these links do not help, and only the node list names that
    /// node.
    @Test("a fenced node without a roster asks for it, although all its links are open")
    func fencedNodeAsksForRoster() {
        let start = Instant(nanoseconds: 0)
        var keeper = RosterKeeper(
            Cluster.plans(2, shards: 1)[0], incarnation: Incarnation(1), saved: Roster(),
            clusterID: .unknown, at: start)
        var standing = RosterKeeper.Standing(isRegistered: false)
        standing.links.insert(NodeID(2))
        keeper.callIfNeeded(standing, at: start + .seconds(1))
        let directives = keeper.takeDirectives()
        #expect(directives == [.call(.node(NodeID(2)))])
    }

    @Test("a node with a wiped disk finds a leader that its file does not name", .needsOptimizer)
    func wipedNodeFindsJoinedLeader() throws {
        var cluster: Cluster = try running()
        try join(&cluster)
        let hasJoined: Bool = cluster.run { $0.serves(3) }
        #expect(hasJoined)
        cluster.pass(.seconds(2))
        #expect(try cluster.change(GroupNumbers.coordination, .promote, 4) == "done")
        #expect(try cluster.change(GroupNumbers.coordination, .transfer, 4) == "done")
        cluster.kill(1)
        cluster.nodes[1].files = SortedMap()
        try cluster.start(1)
        let serves: Bool = cluster.run { $0.serves(1) }
        #expect(serves)
        #expect(cluster.leader(of: GroupNumbers.coordination) == 3)
    }

    @Test("a node whose seeds are away begins no cluster")
    func waits() throws {
        var cluster = try running()
        try join(&cluster) { $0.seeds = ["nobody:7000"] }
        cluster.pass(.seconds(5))
        #expect(cluster.nodes[3].instance?.consensus(of: GroupNumbers.coordination) == nil)
        #expect(cluster.nodes[3].halt == nil)
    }

    private func add(_ host: String, _ cluster: inout Cluster) throws -> String {
        let addition = NodeAddition(host: host, zone: "", peerPort: 7000, adminPort: 9000)
        let response = try cluster.ask(AdminRoutes.addNode(addition), at: 0)
        guard response.status == 200 else { return try AdminError.decode(response.body).code }
        let added = try NodeAdded.decode(response.body)
        return "\(added.node) \(added.outcome)"
    }

    @Test("an address keeps its id until the node is gone, also without a quorum", .needsOptimizer)
    func givesIDs() throws {
        var cluster = try running()
        #expect(try add("new", &cluster) == "n4 done")
        #expect(try add("NEW", &cluster) == "n4 unchanged")
        // A node that has not started is no substitute for one that has.
        let remove = { AdminRoutes.changeNode(NodeID($0), NodeChange(.remove)) }
        #expect(try cluster.ask(remove(3), at: 0).status == 409)
        #expect(try cluster.ask(remove(4), at: 0).status == 200)
        cluster.pass(.seconds(3))
        #expect(try add("new", &cluster) == "n5 done")
        cluster.pass(.seconds(2))
        for node in 0..<3 { cluster.kill(node) }
        try cluster.start(0)
        #expect(try add("new", &cluster) == "n5 unchanged")
        #expect(try add("node2", &cluster) == "n2 unchanged")
        #expect(try add("other", &cluster) == "not_ready")
    }

    @Test("a node with a given id is checked like any new one", arguments: [true, false])
    func joinsWithGivenID(hasRightKeys: Bool) throws {
        var cluster = try running()
        #expect(try add("new", &cluster) == "n4 done")
        try join(&cluster) { if !hasRightKeys { $0.secrets.tokens = "another key for tokens" } }
        _ = cluster.run { $0.serves(3) || $0.nodes[3].halt != nil }
        #expect(cluster.serves(3) == hasRightKeys)
        #expect((cluster.nodes[3].halt == nil) == hasRightKeys)
    }

    @Test("a node with other keys of tokens is refused")
    func otherFiles() throws {
        var cluster = try running()
        try join(&cluster) { $0.secrets.tokens = "another key that signs tokens" }
        #expect(refusal(in: &cluster) == "\(NodeRefusal.otherFiles(["the secret tokens"]))")
    }

    @Test("a node with the id of a living one is refused")
    func alive() throws {
        var cluster = try running()
        try join(&cluster, as: 3)
        #expect(refusal(in: &cluster) == "\(NodeRefusal.alive(NodeID(3), at: "node3:7000"))")
    }

    @Test("a node whose program does not read the cluster's format is refused")
    func oldProgram() throws {
        var cluster = try running()
        try join(&cluster) { $0.formats = .first ... .oldestServed }
        #expect(refusal(in: &cluster) == "\(NodeRefusal.otherFormat(.newest))")
    }

    @Test("a member that has lost its disk founds no cluster, although its file names only itself")
    func wipedMember() throws {
        var cluster = try running()
        let id = try cluster.clusterID(at: 0)
        cluster.kill(0)
        cluster.pass(.seconds(5))
        cluster.nodes[0].files = SortedMap()
        cluster.nodes[0].plan = Cluster.plans(1, shards: 2)[0]
        cluster.nodes[0].plan.nodes[0].peerAddress = "node1:7000"
        try cluster.start(0)
        let serves = cluster.run { $0.serves(0) }
        #expect(serves && cluster.nodes[0].instance?.registeredNodes?.count == 3)
        #expect(try cluster.clusterID(at: 0) == id)
    }

    @Test(
        "a disk of an earlier cluster stays out, and its node outlasts seeds that began anew",
        .needsOptimizer,
        arguments: [false, true])
    func otherNonce(hasSeeds: Bool) throws {
        var cluster = try running()
        let (files, oldID) = (cluster.nodes[2].files, try cluster.clusterID(at: 2))
        for node in 0..<3 { cluster.kill(node) }
        cluster.isFounding = true
        for node in 0..<3 {
            cluster.nodes[node].files = SortedMap()
            try cluster.start(node)
        }
        cluster.waitForFormat(.newest)
        cluster.pass(.seconds(2))
        let id = try cluster.clusterID(at: 0)
        try #require(!id.fits(oldID))
        cluster.kill(2)
        cluster.nodes[2].files = files
        if hasSeeds { cluster.nodes[2].plan.seeds = ["node1:7000", "node3:7000"] }
        try cluster.start(2)
        cluster.pass(.seconds(8))
        #expect(cluster.nodes[2].halt == nil)
        #expect(cluster.nodes.map(\.wantsRestart) == [false, false, false])
        #expect((0..<3).map(cluster.serves) == [true, true, false])
        let sighting = OtherClusters.Sighting(address: "node3:7000", id: oldID, ownID: id)
        #expect(cluster.nodes[0].observations.contains(.roster(.otherCluster(sighting))))
    }
}
