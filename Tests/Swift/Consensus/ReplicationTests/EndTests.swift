import Base
import Raft
import Replication
import Testing

@Suite("The end of a group without history")
struct EndTests {
    private static let parent = GroupShare(ReplicaCluster.group, partitions: .allPartitions)
    private static let halves = [
        GroupShare(ReplicaGroupID(100_000), partitions: 0..<512),
        GroupShare(ReplicaGroupID(100_001), partitions: 512..<1_024),
    ]

    @Test("a command waits behind the end, so it never gets into the log")
    func commandsWait() throws {
        var cluster = try ReplicaCluster(3)
        let rules = MachineRules(
            version: MachineRules.newestVersion(in: .third), revision: 1, shardsCount: 4,
            limits: MachineLimits())
        for index in 0..<3 { cluster.tell(index, .rulesWanted(rules)) }
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        cluster.endTurn(0)
        cluster.pass(.milliseconds(100))
        let clock = GroupClock(time: cluster.members[0].clock, majority: nil)
        cluster.tell(0, .endWanted(Self.parent, successors: Self.halves, clock: clock))
        let late = cluster.propose("b", at: 0)
        cluster.endTurn(0)
        cluster.pass(.milliseconds(100))
        #expect(cluster.takeReplies(0)[late] == [.ended(successors: Self.halves)])
        let end = try #require(cluster.members[0].replica.end)
        #expect(cluster.members[0].replica.raft.lastIndex == end.index)
        for index in 1..<3 {
            #expect(cluster.texts(index) == ["a"])
            let made = cluster.takeSaid(index).map(\.word).filter { $0.hasPrefix("make") }
            #expect(made == Self.halves.map { "make(\($0.group))" })
        }
    }
}
