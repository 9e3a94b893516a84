import Admin
import AdminWire
import Base
import ClusterNode
import HTTPWire
import Placement
import Settings
import TestSupport
import Testing

@Suite("Operators' orders of growth")
struct OrderTests {
    private static let group = ReplicaGroupID(100)

    private func cluster(_ nodes: Int) throws -> Cluster {
        try Cluster(nodes, shards: 1, replicas: 3) { $0.controller.balanceDelay = .seconds(3_600) }
    }

    private func roster(_ cluster: inout Cluster) throws -> RosterStatus {
        try RosterStatus.decode(try cluster.ask(AdminRoutes.progress(), at: 0).body)
    }

    /// The code of the refusal; nil if the order was taken.
    private func give<Answer>(_ call: AdminCall<Answer>, _ cluster: inout Cluster) throws -> String?
    {
        let response = try cluster.ask(call, at: 0)
        return response.status == 200 ? nil : try AdminError.decode(response.body).code
    }

    private func change(_ node: UInt16, _ action: NodeChange.Action) -> AdminCall<RosterNode> {
        AdminRoutes.changeNode(NodeID(node), NodeChange(action))
    }

    private func move(_ from: NodeID, _ to: NodeID) -> AdminCall<ReplicaMoved> {
        AdminRoutes.moveReplica(Self.group, ReplicaMove(from: from, to: to))
    }

    private func replicas(_ count: Int64) -> AdminCall<SettingsStatus> {
        AdminRoutes.changeSetting(SettingsStatus.Setting(key: "replicas", value: count))
    }

    @Test("refused orders change nothing", .needsOptimizer)
    func refuses() throws {
        var cluster = try cluster(3)
        #expect(try give(change(3, .remove), &cluster) == "too_few_nodes")
        #expect(try give(change(9, .drain), &cluster) == "not_found")
        #expect(try give(replicas(4), &cluster) == "too_few_nodes")
        #expect(try give(replicas(0), &cluster) == "invalid_field")
        #expect(try give(move(NodeID(1), NodeID(2)), &cluster) == "is_voter")
        #expect(
            try give(AdminRoutes.splitGroup(ReplicaGroupID(0)), &cluster) == "coordination_group")
        // The group needs all its first voters to begin.
        cluster.pass(.seconds(3))
        cluster.kill(2)
        let code = try give(AdminRoutes.splitGroup(Self.group), &cluster)
        #expect(code == "lagging")
        let roster = try roster(&cluster)
        #expect(roster.nodes.map(\.state) == [.active, .active, .active])
        #expect(roster.groups.map(\.group.rawValue) == [0, 1, 100])
        #expect(roster.replicas == 3)
    }

    @Test("the last node that serves clients is not drained, and a repeat changes nothing")
    func keepsOneNode() throws {
        var cluster = try cluster(3)
        for node: UInt16 in [2, 3, 3] { #expect(try give(change(node, .drain), &cluster) == nil) }
        #expect(try give(change(1, .drain), &cluster) == "last_node")
        for result in [AuditedChange.Result.begun, .unchanged] {
            let audit = AuditedChange(.node(NodeID(3), action: "drain"), result)
            #expect(cluster.nodes[0].observations.contains(.audit(audit)))
        }
        #expect(try give(change(2, .undrain), &cluster) == nil)
        #expect(try give(change(1, .drain), &cluster) == nil)
    }

    @Test("a replica moves, and the node that it has left is removed for good", .needsOptimizer)
    func movesAndRemoves() throws {
        var cluster = try cluster(4)
        let voters = try #require(try roster(&cluster)[Self.group]?.assigned)
        let from = try #require(voters.last)
        let to = try #require((1...4).map { NodeID($0) }.first { !voters.contains($0) })
        #expect(try give(move(to, to), &cluster) == "unknown_member")
        for _ in 0..<2 { #expect(try give(move(from, to), &cluster) == nil) }
        cluster.pass(.seconds(10))
        #expect(try roster(&cluster)[Self.group]?.voters == (voters.dropLast() + [to]).sorted())
        #expect(cluster.nodes[0].instance?.assignment(of: Self.group)?.orderedEpoch != nil)
        cluster.kill(Int(from.rawValue) - 1)
        #expect(try give(change(from.rawValue, .remove), &cluster) == nil)
        cluster.pass(.seconds(40))
        #expect(try roster(&cluster)[from]?.state == .gone)
        #expect(try give(change(from.rawValue, .remove), &cluster) == nil)
        #expect(try give(change(from.rawValue, .undrain), &cluster) == "node_gone")
        #expect(try give(move(to, from), &cluster) == "node_gone")
    }

    @Test("accounts are split twice, and operators see the groups that serve", .needsOptimizer)
    func splitsAccounts() throws {
        var cluster = try cluster(3)
        for name in ["anna", "bert", "carl"] { _ = try cluster.register(name) }
        for number: UInt32 in [1, 100_001] {
            #expect(try give(AdminRoutes.splitGroup(ReplicaGroupID(number)), &cluster) == nil)
            cluster.pass(.seconds(5))
        }
        let report = try StatusReport.decode(try cluster.ask(AdminRoutes.status(), at: 0).body)
        let groups = report.groups.filter { $0.kind == .membership }
        #expect(report.node.state == .ready)
        #expect(groups.map(\.group.rawValue) == [100_000, 100_002, 100_003])
        #expect(groups.map(\.partitions) == [0..<512, 512..<768, 768..<1_024])
        #expect(groups.compactMap(\.accounts).reduce(0, +) == 3)
        let again = try cluster.ask(AdminRoutes.splitGroup(GroupNumbers.membership), at: 1)
        #expect(try GroupSplit.decode(again.body).begun == groups.map(\.group))
    }

    @Test("a group whose history outgrows the limit splits, once both halves have chats")
    func splitsBySize() throws {
        var cluster = try Cluster(3, shards: 1, replicas: 3) {
            $0.replica.sealBytes = 2_000
            $0.controller.splitHistoryBytes = 1
            $0.controller.balanceDelay = .seconds(1)
        }
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        cluster.pass(.seconds(3))
        #expect(try roster(&cluster).groups.map(\.group.rawValue) == [0, 1, 100])
        let texts = (1...4).map { String(repeating: "\($0)", count: 900) }
        for (number, text) in zip(UInt64(1)..., texts) {
            _ = try cluster.post(number, text, to: chat, by: anna, at: 0)
        }
        cluster.pass(.seconds(10))
        #expect(try roster(&cluster).groups.map(\.group.rawValue) == [0, 1, 100])
        for number in UInt64(5)...11 {
            let other = try cluster.createGroup(anna, [], at: 0)
            _ = try cluster.post(number, texts[0], to: other, by: anna, at: 0)
        }
        let isRetired = cluster.run(atMost: .seconds(20)) {
            $0.replica(of: Self.group, at: 0) == nil
        }
        #expect(isRetired)
        #expect(try cluster.texts(of: chat, by: anna, at: 1) == texts)
    }

    @Test(
        "a split is repeated without harm, and a successor is split right after it", .needsOptimizer
    )
    func splitsOnce() throws {
        var cluster = try cluster(3)
        for _ in 0..<2 { #expect(try give(AdminRoutes.splitGroup(Self.group), &cluster) == nil) }
        #expect(try give(AdminRoutes.splitGroup(ReplicaGroupID(2_001)), &cluster) == nil)
        cluster.pass(.seconds(10))
        let shares = try roster(&cluster).groups.filter { $0.kind == .messages }
            .compactMap(\.partitions)
        #expect(shares == [0..<512, 512..<768, 768..<1_024])
        let again = try cluster.ask(AdminRoutes.splitGroup(Self.group), at: 1)
        let begun = [2_000, 2_002, 2_003].map { ReplicaGroupID($0) }
        #expect(
            try GroupSplit.decode(again.body)
                == GroupSplit(ended: [Self.group], begun: begun, outcome: .unchanged))
    }
}
