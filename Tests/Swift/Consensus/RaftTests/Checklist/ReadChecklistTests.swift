import Raft
import Testing
import Base

/// Known mistakes in reads that no other suite tests by itself.
@Suite struct ReadChecklistTests {
    @Test("two reads with the same id are both answered")
    func duplicateName() {
        var bench = Bench.leader()
        bench.receive(matched(1, 1), from: 2)
        bench.read(7)
        bench.read(7)
        bench.receive(heartbeatResponse(1, round: 2), from: 2)
        bench.receive(heartbeatResponse(1, round: 2), from: 3)
        #expect(bench.ready == [RequestID(7), RequestID(7)])
    }

    @Test("a read that waits while another becomes leader is refused, never answered by the old")
    func leaderChangeMeanwhile() {
        var cluster = RaftCluster(3)
        cluster.elect(0)
        cluster.cutOff(0)
        cluster.read(0, RequestID(1))
        cluster.now = cluster.now + .milliseconds(900)
        cluster.elect(1)
        cluster.propose(1, ["a"])
        cluster.settle()
        cluster.heal()
        cluster.advance(.milliseconds(500))
        #expect(cluster.peers[0].ready == [])
        #expect(cluster.peers[0].refused == [RequestID(1)])
        #expect(cluster.ledger.violations == [])
    }

    @Test("responses to a leader's previous process confirm nothing after its restart")
    func restartVoidsConfirmations() {
        var cluster = RaftCluster(3)
        cluster.elect(0)
        cluster.read(0, RequestID(1))
        // The followers' responses stay in flight.
        cluster.settle { $0.link.to == n(1) }
        #expect(!cluster.wire.isEmpty)
        cluster.crash(0)
        cluster.start(0)
        cluster.read(0, RequestID(2))
        cluster.settle()
        #expect(cluster.peers[0].ready == [])
        #expect(cluster.peers[0].refused == [RequestID(2)])
    }

    @Test("a leader that was suspended while another was elected answers no read")
    func pausedLeader() {
        var cluster = RaftCluster(3)
        cluster.elect(0)
        // n1 is suspended: it gets no messages and does not read its clock.
        cluster.cutOff(0)
        cluster.now = cluster.now + .milliseconds(900)
        cluster.elect(1)
        cluster.propose(1, ["new"])
        cluster.settle()
        cluster.heal()
        cluster.read(0, RequestID(1))
        #expect(cluster.peers[0].ready == [])
        cluster.advance(.milliseconds(300))
        #expect(cluster.peers[0].ready == [])
        #expect(cluster.peers[0].refused == [RequestID(1)])
        #expect(cluster.ledger.violations == [])
    }

    @Test("while joint, both majorities must confirm a read", arguments: [[2, 3], [4, 5]])
    func needsBothMajorities(first: [UInt16]) {
        var bench = Bench.settledLeader(configuration([1, 2, 3], learners: [4, 5]))
        bench.change(.setVoters([n(1), n(4), n(5)]))
        #expect(bench.instance.configuration.isJoint)
        bench.read(7)
        bench.exchangeHeartbeats(first)
        #expect(bench.ready == [])
        bench.exchangeHeartbeats()
        #expect(bench.ready == [RequestID(7)])
    }

    @Test("learners and unknown replicas confirm no read")
    func learnersConfirmNothing() {
        var bench = Bench.settledLeader(configuration([1, 2, 3], learners: [4, 5]))
        bench.read(7)
        bench.exchangeHeartbeats([4, 5])
        bench.receive(heartbeatResponse(1, round: bench.lastRound), from: m(2, 77))
        #expect(bench.ready == [])
        bench.receive(heartbeatResponse(1, round: bench.lastRound), from: 2)
        #expect(bench.ready == [RequestID(7)])
    }
}
