import Base
import Raft
import Replication
import Testing

@Suite("Halted replicas")
struct HaltTests {
    /// Three restarted replicas with the commands a, b and c, halted at b.
    private func halted() throws -> (ReplicaCluster, LogIndex) {
        var cluster = try ReplicaCluster(3)
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        let index: LogIndex = cluster.members[0].replica.raft.lastIndex.next
        cluster.carryOut(["b", "c"], at: 0)
        for member in 0..<3 {
            try cluster.restart(member)
            cluster.tell(member, .haltOrdered(at: index, in: .first))
        }
        return (cluster, index)
    }

    @Test("apply nothing, and go on with their whole log after a restart")
    func keepsLog() throws {
        var cluster = try halted().0
        // One running replica gets no vote from the others.
        try cluster.restart(2)
        cluster.pass(.seconds(5))
        for member in 0..<3 { #expect(cluster.texts(member).isEmpty) }
        try cluster.restart(1)
        cluster.pass(.seconds(5))
        #expect(cluster.texts(1) == ["a", "b", "c"])
        #expect(cluster.texts(0).isEmpty)
    }

    @Test("are recovered without the entries from the index on, and cannot be halted there again")
    func dropsEntries() throws {
        let (start, index) = try halted()
        var cluster = start
        cluster.tell(0, .recoveryOrdered(in: Era.first.next(on: NodeID(1))))
        cluster.settle()
        #expect(cluster.texts(0) == ["a"])
        try cluster.restart(0)
        cluster.tell(0, .haltOrdered(at: index, in: .first))
        cluster.pass(.seconds(5))
        #expect(cluster.texts(0) == ["a"])
    }

    @Test("are halted at a reused index only by an order that names the new era")
    func reusedIndex() throws {
        var cluster = try ReplicaCluster(3)
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        // The replica lags: its log ends well before the entry.
        let index: LogIndex = cluster.members[0].replica.raft.lastIndex.advanced(by: 9)
        let era: Era = Era.first.next(on: NodeID(1))
        try cluster.restart(0)
        cluster.tell(0, .haltOrdered(at: index, in: .first))
        #expect(cluster.members[0].replica.raft.haltIndex == index)
        cluster.tell(0, .recoveryOrdered(in: era))
        cluster.settle()
        try cluster.restart(0)
        cluster.tell(0, .haltOrdered(at: index, in: .first))
        #expect(cluster.members[0].replica.raft.haltIndex == nil)
        cluster.tell(0, .haltOrdered(at: index, in: era))
        #expect(cluster.members[0].replica.raft.haltIndex == index)
    }
}
