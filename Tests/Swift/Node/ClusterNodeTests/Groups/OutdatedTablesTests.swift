import AdminWire
import Base
import ClusterNode
import Controller
import HTTPWire
import LogStorage
import Placement
import Raft
import Settings
import TestSupport
import Testing
import ZooKeeperWire

@Suite("Changes of voters that overlap, or that the tables do not have yet")
struct OutdatedTablesTests {
    private static let group = ReplicaGroupID(100)
    private static let tree = GroupNumbers.coordination
    private static let move = AdminRoutes.moveReplica(
        group, ReplicaMove(from: NodeID(3), to: NodeID(4)))

    /// The first three nodes coordinate, and have all groups unless `change` says otherwise.
    private func cluster(
        _ count: Int, _ change: (inout NodePlan) -> Void = { _ in }
    ) throws -> Cluster {
        var plans = Cluster.plans(count, shards: 1, replicas: 3) {
            $0.controller.balanceDelay = .seconds(3_600)
        }
        for plan in plans.indices {
            for node in 3..<count { plans[plan].nodes[node].roles = [.storage, .gateway] }
            change(&plans[plan])
        }
        var cluster = try Cluster(plans: plans)
        for node in 0..<count {
            cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        let isLed = cluster.waitForLeaders()
        try #require(isLed)
        cluster.pass(.seconds(3))
        return cluster
    }

    private func give<Answer>(_ call: AdminCall<Answer>, _ cluster: inout Cluster) throws {
        let response = try cluster.ask(call, at: 1)
        try #require(response.status == 200, "\(response.body.text ?? "")")
    }

    private func roster(_ cluster: inout Cluster) throws -> RosterStatus {
        try RosterStatus.decode(try cluster.ask(AdminRoutes.progress(), at: 1).body)
    }

    private func isReportedLost(_ cluster: inout Cluster) throws -> Bool {
        let overview = try Overview.decode(try cluster.ask(AdminRoutes.overview(), at: 1).body)
        return Diagnosis.problems(in: overview.survey).contains { $0.code == "group_lost" }
    }

    // MARK: A move that has ended unreported

    /// The group's only replica has moved from n3 to n4, which died before it could report that.
    private func afterUnreportedMove() throws -> Cluster {
        var cluster = try cluster(4) {
            $0.replicasCount = 1
            $0.groups[2] = GroupPlan(
                id: Self.group, kind: .messages, shard: ShardID(0), voters: [NodeID(3)])
        }
        try give(Self.move, &cluster)
        let hasMoved = cluster.run { $0.replica(of: Self.group, at: 2) == nil }
        try #require(hasMoved)
        cluster.kill(3)
        try #require(try roster(&cluster)[Self.group]?.voters == [NodeID(3)])
        return cluster
    }

    @Test(
        "the target of a move that was taken back stays until the group's leader has let it go",
        .needsOptimizer, arguments: [false, true])
    func targetStays(isCancelled: Bool) throws {
        var cluster = try afterUnreportedMove()
        #expect(try !isReportedLost(&cluster))
        if isCancelled { try give(AdminRoutes.cancelMove(Self.group), &cluster) }
        cluster.pass(.seconds(20))
        try #require(try roster(&cluster)[Self.group]?.assigned == [NodeID(3)])
        #expect(try !isReportedLost(&cluster))
        try give(AdminRoutes.changeNode(NodeID(4), NodeChange(.remove)), &cluster)
        cluster.pass(.seconds(5))
        let row = try #require(try roster(&cluster)[NodeID(4)])
        #expect(row.replicas == [Self.group])
        #expect(row.waitsFor.contains { $0.hasPrefix("it may still vote in g100") })
        try #require(row.state == .leaving)

        try cluster.start(3)
        cluster.pass(.seconds(15))
        #expect(try roster(&cluster)[NodeID(4)]?.state == .gone)
        #expect(try cluster.voters(of: Self.group) == [3])
    }

    @Test("an operator who accepts the loss ends that wait", .needsOptimizer)
    func lossAccepted() throws {
        var cluster = try afterUnreportedMove()
        let removal = NodeChange(.remove, acceptsLoss: true)
        try give(AdminRoutes.changeNode(NodeID(4), removal), &cluster)
        cluster.pass(.seconds(20))
        let row = try #require(try roster(&cluster)[NodeID(4)])
        #expect(row.state == .gone && row.replicas.isEmpty)
        #expect(try isReportedLost(&cluster))
    }

    @Test("a node keeps a log that it has set aside while it may still vote", .needsOptimizer)
    func keepsLeftLog() throws {
        var cluster = try cluster(4)
        cluster.heldGroups = [Self.group]
        try give(Self.move, &cluster)
        cluster.pass(.seconds(3))
        try give(AdminRoutes.cancelMove(Self.group), &cluster)
        let name = try #require(FileName("left-wal-0000000000000001"))
        cluster.kill(3)
        cluster.nodes[3].files[name] = Bytes("entries")
        try cluster.start(3)
        cluster.pass(.seconds(5))
        #expect(cluster.serves(3) && cluster.nodes[3].files[name] != nil)
        let split = try cluster.ask(AdminRoutes.splitGroup(Self.group), at: 1)
        #expect(try AdminError.decode(split.body).code == "change_running")
        cluster.heldGroups = []
        let isRemoved = cluster.run { $0.nodes[3].files[name] == nil }
        #expect(isRemoved)
    }

    // MARK: Operators' changes

    @Test("a move goes on beside a new learner, and other changes wait for it", .needsOptimizer)
    func changesDuringMove() throws {
        var cluster = try cluster(5)
        cluster.withheldGroups[3] = Self.group
        try give(Self.move, &cluster)
        cluster.pass(.seconds(2))
        #expect(try cluster.change(Self.group, .addLearner, 5) == "done")
        cluster.pass(.seconds(2))
        #expect(try cluster.change(Self.group, .promote, 5) == "change_running")
        #expect(try cluster.change(Self.group, .remove, 4) == "change_running")
        cluster.withheldGroups = [:]
        cluster.pass(.seconds(8))
        #expect(try cluster.voters(of: Self.group) == [1, 2, 4])
        #expect(try cluster.configuration(of: Self.group).learners.map(\.node) == [NodeID(5)])
    }

    /// The group grows to five voters, but both new nodes die as learners. The controller then
    /// drops one of them, and the leader changes while the group still waits for the other.
    ///
    /// - Parameter hasNewLeader: whether the leader also changes just before the drop, so that it
    ///   has had no time to see the target in the assignment.
    @Test(
        "a target that fewer replicas make needless does not stay a learner", .needsOptimizer,
        arguments: [false, true])
    func needlessTarget(hasNewLeader: Bool) throws {
        var cluster = try cluster(5) { $0.settings.controller.leaderGrace = .seconds(120) }
        cluster.withheldGroups = [3: Self.group, 4: Self.group]
        let five = SettingsStatus.Setting(key: "replicas", value: 5)
        try give(AdminRoutes.changeSetting(five), &cluster)
        var dead: [Int] = []
        for count in 1...2 {
            let hasLearner = cluster.run {
                $0.nodes[0].instance?.consensus(of: Self.group)?.configuration.learners.count
                    == count
            }
            try #require(hasLearner)
            cluster.pass(.seconds(2))
            for learner in try cluster.configuration(of: Self.group).learners {
                let node = Int(learner.node.rawValue) - 1
                if dead.contains(node) { continue }
                cluster.kill(node)
                dead.append(node)
            }
        }
        func changeLeader() throws {
            let successor: UInt16 = cluster.leader(of: Self.group) == 1 ? 3 : 2
            #expect(try cluster.change(Self.group, .transfer, successor) == "done")
        }
        if hasNewLeader { try changeLeader() }
        let four = SettingsStatus.Setting(key: "replicas", value: 4)
        try give(AdminRoutes.changeSetting(four), &cluster)
        let isDropped = cluster.run {
            $0.nodes[0].instance?.assignment(of: Self.group)?.voters.count == 4
        }
        try #require(isDropped)
        cluster.pass(.seconds(3))
        try changeLeader()

        cluster.withheldGroups = [:]
        for node in dead { try cluster.start(node) }
        cluster.pass(.seconds(15))
        #expect(try cluster.voters(of: Self.group).count == 4)
        #expect(try cluster.configuration(of: Self.group).learners == [])
    }

    @Test("a leader that an operator demotes stays a learner", .needsOptimizer)
    func demotedLeader() throws {
        var cluster = try cluster(3)
        let leader = UInt16(try #require(cluster.leader(of: Self.group)) + 1)
        #expect(try cluster.change(Self.group, .demote, leader) == "done")
        cluster.pass(.seconds(10))
        #expect(try cluster.configuration(of: Self.group).learners.map(\.node) == [NodeID(leader)])
    }

    @Test("a new leader whose tree lags does not undo the last change", .needsOptimizer)
    func laggingLeader() throws {
        var cluster = try cluster(4)
        #expect(try cluster.change(Self.group, .addLearner, 4) == "done")
        cluster.pass(.seconds(2))
        cluster.withheldGroups[3] = Self.tree
        #expect(try cluster.change(Self.group, .promote, 4) == "done")
        #expect(try cluster.change(Self.group, .transfer, 4) == "done")
        cluster.pass(.milliseconds(2_500))
        try #require(cluster.nodes[3].instance?.assignment(of: Self.group)?.voters.count == 3)
        #expect(try cluster.voters(of: Self.group) == [1, 2, 3, 4])
    }

    /// n1 leads the group, and is asked to promote n4 while the tree takes no writes.
    private func promotionWithoutTree() throws -> (cluster: Cluster, answer: String) {
        var cluster = try cluster(4)
        #expect(try cluster.change(Self.group, .addLearner, 4) == "done")
        cluster.pass(.seconds(2))
        cluster.heldGroups = [Self.tree]
        cluster.pass(.seconds(2))
        let answer = try cluster.change(Self.group, .promote, 4, at: 0)
        return (cluster, answer)
    }

    @Test("a crash of the leader does not undo a change that was answered as done", .needsOptimizer)
    func crashAfterChange() throws {
        var (cluster, answer) = try promotionWithoutTree()
        cluster.kill(0)
        cluster.heldGroups = []
        cluster.pass(.seconds(15))
        #expect(
            try cluster.voters(of: Self.group) == (answer == "done" ? [1, 2, 3, 4] : [1, 2, 3]))
    }

    @Test("a former leader does not overwrite a newer assignment", .needsOptimizer)
    func formerLeaderReturns() throws {
        var cluster = try promotionWithoutTree().cluster
        cluster.cutOff(0)
        cluster.heldGroups = []
        cluster.pass(.seconds(15))
        let move = ReplicaMove(from: NodeID(1), to: NodeID(4))
        try give(AdminRoutes.moveReplica(Self.group, move), &cluster)
        cluster.pass(.seconds(8))
        try #require(try cluster.voters(of: Self.group) == [2, 3, 4])
        cluster.nodes[0].isCutOff = false
        cluster.pass(.seconds(15))
        #expect(cluster.serves(0))
        #expect(try roster(&cluster)[Self.group]?.assigned.map(\.rawValue) == [2, 3, 4])
    }

    // MARK: The recovery of a parent

    @Test("a parent's recovery passes only to the successor that still needs it", .needsOptimizer)
    func recoveredParent() throws {
        let (free, late) = (ReplicaGroupID(2_000), ReplicaGroupID(2_001))
        var cluster = try cluster(5) {
            $0.groups[2] = GroupPlan(
                id: Self.group, kind: .messages, shard: ShardID(0),
                voters: [3, 4, 5].map { NodeID($0) })
        }
        cluster.heldGroups = [late]
        try give(AdminRoutes.splitGroup(Self.group), &cluster)
        for (from, to) in [(4, 1), (5, 2)] as [(UInt16, UInt16)] {
            cluster.pass(.seconds(5))
            let move = ReplicaMove(from: NodeID(from), to: NodeID(to))
            try give(AdminRoutes.moveReplica(free, move), &cluster)
        }
        cluster.pass(.seconds(8))
        try #require(try cluster.voters(of: free) == [1, 2, 3])
        for node in 3...4 { cluster.kill(node) }
        cluster.pass(.seconds(10))
        cluster.heldGroups = []
        #expect(try cluster.change(Self.group, .recover, 3, at: 2) == "done")
        let isRetired = cluster.run { $0.replica(of: Self.group, at: 2) == nil }
        try #require(isRetired)
        cluster.pass(.seconds(2))
        #expect(cluster.nodes[2].instance?.consensus(of: free)?.era == .first)
        let statuses = try [free, late].map {
            let request = ZnodeRequest(.data, of: "/rookery/groups/\($0.digits)/recovered")
            return try cluster.ask(AdminRoutes.znode(request), at: 1).status
        }
        #expect(statuses == [404, 200])
    }

    // MARK: The end of an upgrade

    @Test("an upgrade is not finished from registrations that have changed", .needsOptimizer)
    func downgradeBeforeFinish() throws {
        let next = ClusterFormat(ClusterFormat.newest.rawValue + 1)
        var cluster = try cluster(4)
        for node in 0..<4 { try cluster.install(.first...next, at: node) }
        cluster.pass(.seconds(15))
        // n4 does not learn that a follower goes back to the earlier program.
        cluster.withheldGroups[3] = Self.tree
        try cluster.install(ClusterFormat.supported, at: cluster.leader(of: Self.tree) == 2 ? 1 : 2)
        cluster.pass(.seconds(2))
        let socket = try cluster.begin(AdminRoutes.finishUpgrade(UpgradeOrder()).request, at: 3)
        cluster.settle()
        cluster.withheldGroups = [:]
        cluster.pass(.seconds(3))
        #expect(try cluster.answer(on: socket)?.status == 503)
        #expect(cluster.formats.allSatisfy { $0 == .newest })
    }
}
