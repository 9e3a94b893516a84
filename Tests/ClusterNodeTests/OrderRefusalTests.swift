import AdminWire
import Base
import ClusterNode
import HTTPWire
import LogStorage
import Placement
import Settings
import Testing

@Suite("Obstacles to operators' orders, and their reports")
struct OrderRefusalTests {
    private static let group = ReplicaGroupID(100)
    private static let halves: Set = [ReplicaGroupID(2_000), ReplicaGroupID(2_001)]
    private static let split = AdminRoutes.splitGroup(group)
    private static let move = AdminRoutes.moveReplica(
        group, ReplicaMove(from: NodeID(3), to: NodeID(4)))

    /// The first three nodes store all groups.
    private func cluster(
        _ count: Int, _ change: (Int, inout NodePlan) -> Void = { _, _ in }
    ) throws -> Cluster {
        var cluster = try Cluster(count, shards: 1, replicas: min(count, 3)) {
            $0.controller.balanceDelay = .seconds(3_600)
        }
        for node in 0..<count {
            cluster.kill(node)
            cluster.nodes[node].files = SortedMap()
            change(node, &cluster.nodes[node].plan)
        }
        for node in 0..<count {
            try cluster.start(node)
            cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        cluster.pass(.seconds(3))
        return cluster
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

    private func problems(_ code: String, _ cluster: inout Cluster) throws -> [Problem] {
        let overview = try Overview.decode(try cluster.ask(AdminRoutes.overview(), at: 0).body)
        return Diagnosis.problems(in: overview.survey).filter { $0.code == code }
    }

    @Test("a cluster of format 2 takes no orders")
    func oldFormat() throws {
        var cluster = try cluster(1) { $1.formats = .first ... .rules }
        #expect(try give(Self.split, &cluster) == "old_format")
        #expect(try give(change(1, .drain), &cluster) == "old_format")
    }

    @Test("a node that drains, or whose disk is low, gets no replica")
    func unfitNodes() throws {
        var cluster = try cluster(4)
        #expect(try give(change(4, .drain), &cluster) == nil)
        #expect(try give(Self.move, &cluster) == "node_unfit")
        #expect(try give(change(4, .undrain), &cluster) == nil)
        let low = DiskSpace(freeBytes: 1 << 20, totalBytes: 1 << 40)
        cluster.tell(3, .diskMeasured(low))
        #expect(try give(Self.move, &cluster) == "disk_low")
        cluster.tell(2, .diskMeasured(low))
        #expect(try give(Self.split, &cluster) == "disk_low")
        #expect(try cluster.voters(of: Self.group) == [1, 2, 3])
    }

    @Test("a group is split down to one partition, and no further")
    func onePartition() throws {
        var cluster = try cluster(1)
        var group = Self.group
        for round: UInt32 in 0..<10 {
            #expect(try give(AdminRoutes.splitGroup(group), &cluster) == nil)
            let isRetired = cluster.run { [group] in $0.replica(of: group, at: 0) == nil }
            try #require(isRetired)
            group = ReplicaGroupID(2_000 + 2 * round)
        }
        #expect(try give(AdminRoutes.splitGroup(group), &cluster) == "one_partition")
    }

    @Test("a split that stands still keeps its voters, and is a problem until it goes on")
    func stuckSplit() throws {
        var cluster = try cluster(4)
        cluster.heldGroups = Self.halves
        #expect(try give(Self.split, &cluster) == nil)
        #expect(try give(Self.move, &cluster) == "change_running")
        cluster.pass(.seconds(3))
        #expect(try problems("change_stuck", &cluster).map(\.isPending) == [true])
        cluster.pass(.seconds(62))
        let stuck = try #require(try problems("change_stuck", &cluster).first)
        #expect(!stuck.isPending && stuck.severity == "critical")
        #expect(stuck.what.hasPrefix("the split of g100 is stuck"))
        cluster.heldGroups = []
        let isRetired = cluster.run(atMost: .seconds(30)) {
            $0.replica(of: Self.group, at: 0) == nil
        }
        #expect(isRetired)
        cluster.pass(.seconds(2))
        #expect(try problems("change_stuck", &cluster).isEmpty)
    }

    @Test("a node whose file has other hooks than most is named once")
    func otherFiles() throws {
        var cluster = try cluster(3)
        #expect(try problems("files_differ", &cluster).isEmpty)
        let address = try #require(HookAddress("http://app"))
        cluster.kill(2)
        cluster.nodes[2].plan.settings.hooks = [
            HookSettings(name: "app", address: address, events: ["message"])
        ]
        try cluster.start(2)
        let serves = cluster.run { $0.serves(2) }
        #expect(serves)
        cluster.pass(.seconds(2))
        // Nodes compare the registrations when they take a sample.
        for node in 0..<2 {
            let moment = cluster.moment(node)
            cluster.nodes[node].instance?.sample(logged: [], at: moment)
        }
        #expect(
            try problems("files_differ", &cluster).map(\.what)
                == ["hooks in the file of n3 differs from that of n1"])
    }
}
