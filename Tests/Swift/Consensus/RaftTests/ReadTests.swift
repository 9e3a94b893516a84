import Raft
import Settings
import Testing
import Base

/// ReadIndex (thesis §6.4).
@Suite struct ReadTests {
    /// A leader whose first entry is committed.
    private func leader(voters: Int = 3) -> Bench {
        var bench = Bench.leader(voters: voters)
        for node in bench.others { bench.receive(matched(1, 1), from: node.rawValue) }
        bench.clear()
        return bench
    }

    @Test("a read is answered when a quorum confirmed a round that began after it arrived")
    func confirmed() {
        var bench = leader()
        bench.read(7)
        #expect(bench.sent(to: 2) == [heartbeat(1, commit: 1, round: 1)])
        #expect(bench.ready == [])
        bench.receive(heartbeatResponse(1, round: 1), from: 3)
        #expect(bench.directives.contains(.readReady([RequestID(7)], at: i(1))))
    }

    @Test(
        "more than 16 learners get only the heartbeats that their time-out needs",
        arguments: [(16, 400, 6), (17, 400, 2), (17, 150, 6)])
    func manyLearners(count: Int, timeout: Int, heartbeats: Int) {
        var settings = RaftSettings()
        settings.electionTimeoutMinimum = .milliseconds(timeout)
        let group = RaftConfiguration(
            voters: [m(1), m(2), m(3)], learners: (0..<count).map { m(UInt16(4 + $0)) })
        var bench = Bench.leader(configuration: group, settings: settings)
        for node: UInt16 in [2, 4] { bench.receive(matched(1, 1), from: node) }
        bench.expire()
        bench.clear()
        for read: UInt64 in 1...6 {
            bench.expire()
            bench.read(read)
            bench.receive(heartbeatResponse(1, round: 2 * read + 1), from: 2)
        }
        #expect(bench.ready.count == 6)
        #expect(bench.sent(to: 2).count == 12)
        #expect(bench.sent(to: 4).count == heartbeats)

        bench.propose(Bytes("entry"))
        #expect(bench.appends(to: 4).count == 1)
        for node: UInt16 in [4, 2] { bench.receive(matched(1, 2), from: node) }
        #expect(bench.sent(to: 4).last == heartbeat(1, commit: 2, round: 0))
    }

    /// A leader of three whose round 1 was confirmed first by n3, and then by n2.
    private func leaderWithPromptThird() -> Bench {
        var bench = leader()
        bench.exchangeHeartbeats([3, 2])
        bench.clear()
        return bench
    }

    @Test("a read asks only the follower that confirmed the last round first")
    func asksPromptFollower() {
        var bench = leaderWithPromptThird()
        bench.read(7)
        #expect(bench.sent(to: 3) == [heartbeat(1, commit: 1, round: 2)])
        #expect(bench.ready == [])
        bench.receive(heartbeatResponse(1, round: 2), from: 3)
        #expect(bench.ready == [RequestID(7)])
        let nextHeartbeat: Instant = bench.now + .milliseconds(50)
        #expect(bench.instance.nextDeadline == nextHeartbeat)
        #expect(bench.sent(to: 2) == [])

        bench.exchangeHeartbeats([2, 3])
        bench.clear()
        bench.read(8)
        #expect(bench.sent.map(\.to) == [n(2)])
    }

    @Test("a follower that falls silent delays one read by 5 ms, and no later one")
    func promptFollowerFallsSilent() {
        var bench = leaderWithPromptThird()
        let due: Instant = bench.now + .milliseconds(5)
        bench.read(7)
        bench.clear()
        bench.expire()
        #expect(bench.now == due)
        #expect(bench.sent(to: 2) == [heartbeat(1, commit: 1, round: 2)])
        #expect(bench.sent(to: 3) == [])
        #expect(bench.ready == [])
        bench.receive(heartbeatResponse(1, round: 2), from: 2)
        #expect(bench.ready == [RequestID(7)])

        bench.clear()
        bench.read(8)
        #expect(bench.sent(to: 2) == [heartbeat(1, commit: 1, round: 3)])
    }

    @Test("further reads do not postpone the question to the other follower")
    func otherFollowerIsNotPostponed() {
        var bench = leaderWithPromptThird()
        bench.read(7)
        bench.wait(4)
        bench.read(8)
        #expect(bench.sent(to: 2) == [])
        bench.wait(1)
        #expect(bench.sent(to: 2) == [heartbeat(1, commit: 1, round: 3)])
        bench.receive(heartbeatResponse(1, round: 3), from: 2)
        #expect(bench.ready == [RequestID(7), RequestID(8)])
    }

    @Test("among five voters, a read asks the two fastest followers")
    func asksPromptQuorum() {
        var bench = leader(voters: 5)
        bench.exchangeHeartbeats([5, 3, 2, 4])
        bench.clear()
        bench.read(7)
        #expect(bench.sent.map(\.to) == [n(3), n(5)])
    }

    @Test("a majority is needed, each voter counting once")
    func quorumNeeded() {
        var bench = leader(voters: 5)
        bench.read(7)
        bench.receive(heartbeatResponse(1, round: 1), from: 2)
        bench.receive(heartbeatResponse(1, round: 1), from: 2)
        bench.receive(heartbeatResponse(1, round: 1), from: 9)
        #expect(bench.ready == [])
        bench.receive(heartbeatResponse(1, round: 1), from: 4)
        #expect(bench.ready == [RequestID(7)])
    }

    @Test("an answer to an earlier round confirms nothing for a later read")
    func staleConfirmation() {
        var bench = leader()
        bench.expire()
        bench.read(7)
        bench.receive(heartbeatResponse(1, round: 1), from: 2)
        #expect(bench.ready == [])
        bench.receive(heartbeatResponse(1, round: 2), from: 2)
        #expect(bench.ready == [RequestID(7)])
    }

    @Test("an acknowledged append confirms the round that it was sent in")
    func appendConfirms() {
        var bench = leader()
        bench.read(7)
        bench.propose("a")
        bench.receive(matched(1, 2, round: 1), from: 2)
        #expect(bench.directives.contains(.readReady([RequestID(7)], at: i(1))))
    }

    @Test("an answer to a round that was never begun is ignored")
    func futureRound() {
        var bench = leader()
        bench.read(7)
        bench.receive(heartbeatResponse(1, round: 99), from: 2)
        #expect(bench.ready == [])
    }

    @Test("reads wait until an entry of the leader's own term is committed")
    func waitsForOwnTerm() {
        var bench = Bench.leader(term: 4, log: log(1, 2))
        bench.read(7)
        bench.expire()
        bench.receive(heartbeatResponse(4, round: 1), from: 2)
        bench.receive(heartbeatResponse(4, round: 1), from: 3)
        #expect(bench.ready == [])
        bench.receive(matched(4, 3), from: 2)
        bench.receive(heartbeatResponse(4, round: 2), from: 2)
        #expect(bench.directives.contains(.readReady([RequestID(7)], at: i(3))))
    }

    @Test("a node that does not lead refuses at once")
    func notLeader() {
        var bench = Bench()
        bench.read(7)
        #expect(bench.directives == [.readRefused([RequestID(7)])])
    }

    @Test("a leader that steps down refuses all reads that wait, in order")
    func stepDownRefuses() {
        var bench = leader()
        for id: UInt64 in 1...8 { bench.read(id) }
        bench.receive(heartbeat(2), from: 2)
        #expect(bench.refused == (1...8).map { RequestID($0) })
        bench.receive(heartbeatResponse(2, round: 1), from: 3)
        #expect(bench.ready == [])
    }

    @Test("reads that arrive while rounds are in flight share the next one")
    func batches() {
        var bench = leader()
        for id: UInt64 in 1...50 { bench.read(id) }
        let rounds = bench.sent(to: 2).count
        #expect(rounds == 4)
        bench.receive(heartbeatResponse(1, round: 4), from: 2)
        #expect(bench.ready == (1...4).map { RequestID($0) })
        bench.receive(heartbeatResponse(1, round: 5), from: 2)
        #expect(bench.ready == (1...50).map { RequestID($0) })
        #expect(bench.sent(to: 2).count == 5)
    }

    @Test("lost rounds are made good by the next heartbeat")
    func lostRound() {
        var bench = leader()
        bench.read(7)
        bench.expire()
        bench.receive(heartbeatResponse(1, round: 2), from: 3)
        #expect(bench.ready == [RequestID(7)])
    }

    @Test("the only voter of a group answers at once")
    func singleVoter() {
        var bench = Bench(voters: 1)
        bench.expire()
        bench.read(7)
        #expect(bench.ready == [RequestID(7)])
    }

    @Test("more reads than the bound are refused, and their places are free again afterwards")
    func bounded() {
        var settings = RaftSettings()
        settings.readsWaitingMaximum = 3
        var bench = Bench.leader(settings: settings)
        for id: UInt64 in 1...4 { bench.read(id) }
        #expect(bench.refused == [RequestID(4)])
        bench.receive(matched(1, 1), from: 2)
        bench.receive(heartbeatResponse(1, round: 1), from: 2)
        #expect(bench.ready == [RequestID(1), RequestID(2), RequestID(3)])
        bench.read(5)
        #expect(bench.refused == [RequestID(4)])
    }

    @Test("a read sees all writes that were acknowledged before it, even the last one")
    func seesWrites() {
        var bench = leader()
        bench.propose("a")
        bench.receive(matched(1, 2), from: 2)
        bench.read(7)
        bench.receive(heartbeatResponse(1, round: 1), from: 2)
        #expect(bench.directives.contains(.readReady([RequestID(7)], at: i(2))))
    }

    @Test("a deposed leader that does not know it yet answers no read")
    func deposed() {
        var cluster = RaftCluster(3)
        cluster.elect(0)
        cluster.cutOff(0)
        cluster.read(0, RequestID(1))
        cluster.advance(.seconds(3))
        #expect(cluster.peers[0].ready == [])
        #expect(cluster.peers[0].refused == [RequestID(1)])
        #expect(cluster.leaders.count == 1)
    }

    @Test("the index of a read covers entries that are committed and not applied yet")
    func readsWaitForApplying() {
        var settings = RaftSettings()
        settings.applyEntriesMaximum = 2
        var bench = Bench.leader(settings: settings)
        bench.receive(matched(1, 1), from: 2)
        bench.propose(Array(repeating: "x", count: 5))
        bench.receive(matched(1, 6), from: 2)
        bench.read(7)
        bench.receive(heartbeatResponse(1, round: bench.lastRound), from: 2)
        #expect(bench.instance.appliedIndex == i(3))
        #expect(bench.directives.contains(.readReady([RequestID(7)], at: i(6))))
    }

    @Test("a leader that refuses connections is replaced at once, and answers no read")
    func refusingLeader() {
        var cluster = RaftCluster(3)
        cluster.elect(0)
        cluster.advance(.milliseconds(500))
        cluster.cutOff(0)
        cluster.reportRefusal(of: 0)
        cluster.advance(.milliseconds(200))
        #expect(cluster.leaders.count == 2)
        cluster.propose(cluster.leader ?? 0, ["new"])
        cluster.settle()
        cluster.read(0, RequestID(1))
        cluster.advance(.seconds(1))
        #expect(cluster.peers[0].ready == [])
        #expect(cluster.peers[0].refused == [RequestID(1)])
        #expect(cluster.ledger.violations == [])
    }

    @Test(
        "a delayed response to a message of an earlier term confirms no round",
        arguments: [heartbeat(1, round: 1), append(1, after: (0, 0), round: 1)])
    func responseToEarlierTerm(message: RaftMessage) throws {
        var follower = Bench(term: 3)
        follower.receive(message, from: 2)
        let response = try #require(follower.sent(to: 2).first)

        var bench = Bench.leader(term: 3)
        bench.receive(matched(3, 1), from: 3)
        bench.read(7)
        #expect(bench.lastRound == 1)
        bench.receive(response, from: 2)
        #expect(bench.ready == [])
    }

    @Test("rounds for reads cause no empty appends while a write is in flight")
    func noEmptyAppends() {
        var bench = leader()
        bench.exchangeHeartbeats()
        bench.propose("a")
        bench.clear()
        for id: UInt64 in 1...10 {
            bench.read(id)
            bench.receive(heartbeatResponse(1, round: bench.lastRound), from: 2)
        }
        #expect(bench.ready.count == 10)
        #expect(bench.appends(to: 2) == [])
        // A lost append is still found.
        bench.exchangeHeartbeats()
        #expect(bench.appends(to: 2).map(\.entries) == [[]])
    }
}
