import AdminWire
import Base
import ClusterNode
import Controller
import HTTPWire
import Placement
import Settings
import TestSupport
import Testing

@Suite("Changes of the number of voters")
struct VoterCountTests {
    enum Trouble: CaseIterable { case full, hanging }

    private static let group = ReplicaGroupID(100)

    private func setReplicas(_ count: Int64, in cluster: inout Cluster) throws {
        let setting = SettingsStatus.Setting(key: "replicas", value: count)
        #expect(try cluster.ask(AdminRoutes.changeSetting(setting), at: 0).status == 200)
    }

    @Test(
        "no change makes a bad disk necessary, not even in an idle group", .needsOptimizer,
        arguments: Trouble.allCases)
    func badDisk(trouble: Trouble) throws {
        var cluster = try Cluster(3, shards: 2)
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        let idle = ReplicaGroupID(cluster.group(of: chat) == Self.group ? 101 : 100)
        cluster.pass(.seconds(3))
        switch trouble {
        case .full: cluster.tell(1, .diskMeasured(DiskSpace(freeBytes: 0, totalBytes: 1 << 30)))
        case .hanging: cluster.hang(.log, on: 1)
        }
        for number in 1...40 as ClosedRange<UInt64> {
            _ = try cluster.post(
                number, String(repeating: "x", count: 3_000), to: chat, by: anna, at: 0)
            cluster.pass(.milliseconds(200))
        }
        #expect(try cluster.change(idle, .demote, 3) == "quorum_at_risk")

        try setReplicas(2, in: &cluster)
        cluster.pass(.seconds(12))
        for group in [GroupNumbers.membership, Self.group, ReplicaGroupID(101)] {
            #expect(try cluster.voters(of: group) == [1, 3])
        }
        _ = try cluster.post(99, "after", to: chat, by: anna, at: 0)
    }

    @Test("the write that changes replicas ends operators' orders, and a repeat does not")
    func ordersEnd() throws {
        var cluster = try Cluster(3, shards: 1)
        cluster.pass(.seconds(3))
        let follower = try cluster.follower(of: Self.group)
        #expect(try cluster.change(Self.group, .demote, UInt16(follower + 1)) == "done")
        cluster.pass(.seconds(2))
        try setReplicas(3, in: &cluster)
        #expect(cluster.nodes[0].instance?.assignment(of: Self.group)?.orderedEpoch != nil)
        try setReplicas(2, in: &cluster)
        #expect(cluster.nodes[0].instance?.assignment(of: Self.group)?.orderedEpoch == nil)
        let isByController = cluster.nodes.contains {
            $0.observations.contains(.controllerChanges(.orderExpired(Self.group)))
        }
        #expect(!isByController)
    }

    @Test("g0 lacks no voters while a fifth node is drained", .needsOptimizer)
    func drainedFifthNode() throws {
        var cluster = try Cluster(5, shards: 1, replicas: 3)
        let drain = AdminRoutes.changeNode(NodeID(5), NodeChange(.drain))
        #expect(try cluster.ask(drain, at: 0).status == 200)
        cluster.pass(.seconds(8))
        #expect(try cluster.voters(of: GroupNumbers.coordination).count == 3)
        let overview = try Overview.decode(try cluster.ask(AdminRoutes.overview(), at: 0).body)
        let codes = Diagnosis.problems(in: overview.survey).map(\.code)
        #expect(!codes.contains("voters_missing"))
    }
}
