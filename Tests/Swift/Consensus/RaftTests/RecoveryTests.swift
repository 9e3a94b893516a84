import Base
import Raft
import Testing

/// Recovery of a group that lost its majority for good.
@Suite struct RecoveryTests {
    private func recovered() -> RaftCluster {
        var cluster = RaftCluster(3)
        cluster.elect(0)
        cluster.propose(0, ["a"])
        cluster.advance(.milliseconds(200))
        for place in 0..<2 { cluster.crash(place) }
        cluster.advance(.seconds(2))
        #expect(cluster.leaders == [])
        cluster.step(2) { $0.recover(in: $0.era.next(on: n(3)), at: $1, into: &$2) }
        cluster.advance(.seconds(1))
        return cluster
    }

    @Test("one replica goes on as the only voter, with its whole log")
    func alone() {
        var cluster = recovered()
        #expect(cluster.leaders == [2])
        #expect(cluster.instance(2).configuration.voters == [m(3)])
        #expect(cluster.instance(2).era == Era(1 << 16 | 3))
        let before = cluster.ledger.applied.count
        cluster.propose(2, ["b"])
        cluster.advance(.milliseconds(100))
        #expect(cluster.ledger.applied.count == before + 1)
    }

    @Test("a replica of the earlier era is removed by the first answer, also if it leads")
    func earlierEra() {
        var cluster = recovered()
        // The two others meet first, and one of them leads the old configuration.
        for place in 0..<2 { cluster.cutBothWays(place, 2) }
        for place in 0..<2 { cluster.start(place) }
        cluster.advance(.seconds(3))
        #expect(cluster.leaders.count == 2)
        let term = cluster.instance(2).term
        cluster.heal()
        cluster.advance(.seconds(2))
        #expect(cluster.leaders == [2])
        #expect(cluster.instance(2).term == term)
        #expect(cluster.peers[0].isRemoved && cluster.peers[1].isRemoved)
    }

    @Test("a replica that knows of the recovery neither votes nor leads")
    func superseded() {
        var cluster = recovered()
        let era = cluster.instance(2).era
        cluster.crash(2)
        for place in 0..<2 {
            cluster.start(place)
            cluster.step(place) { $0.groupDidRecover(in: era, at: $1, into: &$2) }
        }
        cluster.advance(.seconds(5))
        #expect(cluster.leaders == [])
        #expect(cluster.instance(0).isSuperseded)
        cluster.start(2)
        cluster.advance(.seconds(2))
        #expect(cluster.leaders == [2])
        #expect(cluster.peers[0].isRemoved && cluster.peers[1].isRemoved)
    }

    @Test("two recoveries at the same time end in one history")
    func twoAtOnce() {
        var cluster = RaftCluster(3)
        cluster.elect(0)
        cluster.advance(.milliseconds(200))
        cluster.crash(0)
        cluster.cutBothWays(1, 2)
        for place in 1..<3 {
            let node = n(UInt16(place + 1))
            cluster.step(place) { $0.recover(in: $0.era.next(on: node), at: $1, into: &$2) }
        }
        cluster.advance(.seconds(1))
        #expect(cluster.leaders.count == 2)
        cluster.heal()
        // A node that leads says so when another leader asks it for a replica.
        let term = cluster.instance(1).term
        cluster.step(2) {
            $0.receive(
                .announcement(.init(term: term)), from: m(2), to: .none, at: $1, into: &$2)
        }
        cluster.advance(.seconds(2))
        #expect(cluster.leaders == [2])
        #expect(cluster.peers[1].isRemoved)
    }

    @Test("a replica that may not lead votes and follows, and leads when it may")
    func notAllowed() {
        var cluster = RaftCluster(3)
        for place in 0..<3 { cluster.step(place) { $0.setMayLead(false, at: $1, into: &$2) } }
        cluster.advance(.seconds(3))
        #expect(cluster.leaders == [])
        cluster.step(1) { $0.setMayLead(true, at: $1, into: &$2) }
        cluster.advance(.seconds(2))
        #expect(cluster.leaders == [1])
        cluster.step(0) { $0.setMayLead(true, at: $1, into: &$2) }
        cluster.step(1) { $0.setMayLead(false, at: $1, into: &$2) }
        cluster.advance(.seconds(3))
        #expect(cluster.leaders == [0])
    }
}
