import Base
import Raft
import Testing

/// Leaders with a stalled disk.
@Suite struct StalledDiskTests {
    @Test("a leader with a stalled disk stops its heartbeats, then steps down")
    func stalledDisk() {
        var bench = Bench.leader()
        bench.confirm()
        bench.expire()
        bench.hasFastDisk = false
        bench.propose("never written")
        for node: UInt16 in [2, 3] { bench.receive(matched(1, 2), from: node) }
        let begun = bench.now
        var beats = 0
        while bench.now - begun < .milliseconds(500) {
            bench.clear()
            bench.expire()
            let round = bench.lastRound
            if round > 0 { beats += 1 }
            bench.receive(heartbeatResponse(1, round: round), from: 2)
        }
        #expect(beats >= 2 && beats <= 3)
        #expect(bench.instance.isLeader)
        bench.wait(110)
        #expect(
            bench.observations.contains(
                .becameFollower(of: nil, term: t(1), because: .diskStalled)))
    }

    @Test("a leader whose disk stalls is replaced by another voter")
    func stalledLeaderStepsDown() {
        var bench = Bench.settledLeader(configuration([1, 2, 3]))
        bench.hasFastDisk = false
        bench.propose("a")
        for node: UInt16 in [2, 3] { bench.receive(matched(1, 2), from: node) }
        for _ in 0..<5 { bench.exchangeHeartbeats() }
        bench.clear()
        bench.expire()
        #expect(bench.sent == [])
        bench.receive(heartbeatResponse(1, round: 1), from: 2)
        for _ in 0..<10 where bench.instance.isLeader { bench.expire() }
        #expect(
            bench.observations.contains(
                .becameFollower(of: nil, term: t(1), because: .diskStalled)))
        var cluster = RaftCluster(3)
        cluster.elect(0)
        cluster.peers[0].isDiskHeld = true
        cluster.propose(0, ["a"])
        cluster.advance(.seconds(2))
        #expect(cluster.leaders.count == 1)
        #expect(cluster.leaders != [0])
        #expect(cluster.ledger.violations == [])
    }
}
