import Base
import Raft
import Replication
import Testing

@Suite("Timelines in the log")
struct TimelineTests {
    private func led(through versions: [UInt32]) throws -> ReplicaCluster {
        var cluster = try ReplicaCluster(1)
        cluster.elect(0)
        for version in versions {
            cluster.tell(0, .rulesWanted(MachineRules(version: version, revision: 1)))
            cluster.settle()
        }
        return cluster
    }

    private func current(_ cluster: ReplicaCluster) -> Timeline? {
        cluster.members[0].replica.loggedRules?.timelines.current
    }

    @Test("an upgraded group without commands is not taken for a new one")
    func idleUpgrade() throws {
        #expect(current(try led(through: [1, 2]))?.cause == .upgrade)
    }

    @Test("the first command of a new or recovered group waits for its timeline")
    func commandsWait() throws {
        var cluster = try led(through: [2])
        for (text, cause) in [("a", Timeline.Cause.creation), ("b", .recovery)] {
            let last = cluster.members[0].replica.raft.lastIndex
            if cause == .recovery {
                cluster.tell(0, .recoveryOrdered(in: Era.first.next(on: NodeID(1))))
                cluster.settle()
            }
            cluster.carryOut([text], at: 0)
            #expect(!cluster.texts(0).contains(text))
            #expect(current(cluster)?.cause == cause)
            #expect(current(cluster)?.shared == (cause == .recovery ? last : .zero))
            cluster.endTurn(0)
            cluster.settle()
            #expect(cluster.texts(0).last == text)
        }
    }
}
