import Raft
import Settings
import Testing
import Base

/// Pre-vote and check-quorum.
@Suite struct PreVoteTests {
    @Test("a pre-vote changes no term and writes nothing, on either side")
    func changesNothing() {
        var bench = Bench(term: 3)
        bench.expire()
        #expect(bench.instance.hardState == HardState(term: t(3), vote: nil))
        #expect(bench.writes == [])
        #expect(bench.sent(to: 2) == [preVoteRequest(4)])
        var asked = Bench(term: 3)
        asked.wait(450)
        asked.clear()
        asked.receive(preVoteRequest(4), from: 2)
        #expect(asked.sent(to: 2) == [preVote(4)])
        #expect(asked.writes == [])
        #expect(asked.instance.hardState == HardState(term: t(3), vote: nil))
    }

    @Test("pre-votes and votes are refused while the leader was heard from recently")
    func voteLease() {
        var bench = Bench(term: 3)
        bench.wait(500)
        bench.receive(heartbeat(3), from: 2)
        bench.clear()
        bench.now = bench.now + .milliseconds(399)
        bench.receive(preVoteRequest(4), from: 3)
        bench.receive(voteRequest(4), from: 3)
        #expect(bench.sent(to: 3) == [preVote(3, granted: false)])
        #expect(bench.instance.term == t(3))
        bench.now = bench.now + .milliseconds(1)
        bench.receive(preVoteRequest(4), from: 3)
        bench.receive(voteRequest(4), from: 3)
        #expect(bench.sent(to: 3).suffix(2) == [preVote(4), vote(4)])
    }

    @Test("a restarted voter refuses votes until its forgotten vote lease is over")
    func voteLeaseAfterRestart() {
        var bench = Bench(term: 3)
        bench.now = ms(1_399)
        bench.receive(preVoteRequest(4), from: 2)
        #expect(bench.sent(to: 2) == [preVote(3, granted: false)])
        bench.now = ms(1_400)
        bench.receive(preVoteRequest(4), from: 2)
        #expect(bench.sent(to: 2).last == preVote(4))
    }

    @Test("a leader that hears a quorum refuses; one that does not, votes")
    func leaderWithQuorumRefuses() {
        var bench = Bench.leader()
        bench.receive(voteRequest(2, last: (9, 1)), from: 2)
        #expect(bench.instance.role == .leader)
        #expect(bench.sent == [])
        bench.now = bench.now + .milliseconds(401)
        bench.receive(voteRequest(2, last: (9, 1)), from: 2)
        #expect(bench.instance.role == .follower)
        #expect(bench.sent(to: 2) == [vote(2)])
    }

    @Test("pre-candidates grant each other their pre-votes")
    func preCandidatesAgree() {
        var bench = Bench(term: 3)
        bench.receive(heartbeat(3), from: 2)
        bench.expire()
        bench.clear()
        bench.receive(preVoteRequest(4), from: 3)
        #expect(bench.sent(to: 3) == [preVote(4)])
        #expect(bench.instance.role == .preCandidate)
    }

    @Test("a node that was cut off returns without causing an election")
    func partitionedNodeReturns() {
        var cluster = RaftCluster(3)
        cluster.elect(0)
        cluster.cutOff(2)
        cluster.advance(.seconds(5))
        #expect(cluster.instance(2).role == .preCandidate)
        #expect(cluster.instance(2).term == t(1))
        cluster.heal()
        cluster.advance(.seconds(1))
        #expect(cluster.leader == 0)
        #expect(cluster.instance(0).term == t(1))
        #expect(cluster.instance(2).leader == n(1))
    }

    @Test("a pre-candidate with a stale log is refused for ever")
    func staleLog() {
        var cluster = RaftCluster(3)
        cluster.elect(0)
        cluster.cutOff(2)
        cluster.propose(0, ["a"])
        cluster.settle()
        cluster.crash(0)
        cluster.heal()
        cluster.now = cluster.now + .milliseconds(500)
        cluster.elect(2)
        #expect(cluster.instance(2).role == .preCandidate)
        #expect(cluster.instance(1).term == t(1))
        cluster.advance(.seconds(2))
        #expect(cluster.leader == 1)
    }

    @Test("a pre-candidate with an old term learns the current one and retries")
    func learnsTerm() {
        var bench = Bench(term: 2)
        bench.expire()
        bench.receive(preVote(6, granted: false), from: 2)
        #expect(bench.instance.role == .follower)
        #expect(bench.instance.term == t(6))
        #expect((bench.instance.nextDeadline ?? ms(0)) <= bench.now + .milliseconds(150))
        bench.clear()
        bench.expire()
        #expect(bench.sent(to: 2) == [preVoteRequest(7)])
    }

    @Test("a leader that no quorum answers steps down; one that hears a quorum stays")
    func checkQuorum() {
        var silent = Bench.leader(voters: 5)
        var heardOnes = Bench.leader(voters: 5)
        for round in 1...20 {
            silent.wait(50)
            silent.receive(heartbeatResponse(1, round: 1), from: 2)
            heardOnes.wait(50)
            heardOnes.receive(heartbeatResponse(1, round: UInt64(round)), from: 2)
            heardOnes.receive(heartbeatResponse(1, round: UInt64(round)), from: 3)
        }
        #expect(silent.instance.role == .follower)
        #expect(
            silent.observations.last
                == .becameFollower(of: nil, term: t(1), because: .quorumSilent))
        #expect(heardOnes.instance.role == .leader)
    }

    @Test("responses of unknown replicas do not make a quorum")
    func nonVotersDoNotCount() {
        var bench = Bench.leader()
        for _ in 1...20 {
            bench.wait(50)
            bench.receive(heartbeatResponse(1, round: 1), from: 8)
            bench.receive(heartbeatResponse(1, round: 1), from: 9)
        }
        #expect(bench.instance.role == .follower)
    }

    @Test("a leader that was suspended reads its messages before it judges its followers")
    func overslept() {
        var bench = Bench.leader()
        bench.wait(5_000)
        #expect(bench.instance.role == .leader)
        bench.receive(heartbeatResponse(1, round: 1), from: 2)
        bench.wait(50)
        #expect(bench.instance.role == .leader)
        for _ in 1...20 { bench.wait(50) }
        #expect(bench.instance.role == .follower)
    }

    @Test("a leader that only sends, and one that only receives, is replaced", arguments: [0, 1])
    func oneWayLinks(direction: Int) {
        var cluster = RaftCluster(3)
        cluster.elect(0)
        for other in 1...2 {
            if direction == 0 {
                cluster.cut(from: other, to: 0)
            } else {
                cluster.cut(from: 0, to: other)
            }
        }
        cluster.advance(.seconds(4))
        let leaders = cluster.leaders
        #expect(leaders.count == 1)
        #expect(leaders != [0])
        cluster.propose(leaders[0], ["a"])
        cluster.settle()
        #expect(cluster.peers[leaders[0]].applied == cluster.instance(leaders[0]).lastIndex)
    }

    @Test("in a chain 1 - 2 - 3 there is a stable leader")
    func chain() {
        var cluster = RaftCluster(3)
        cluster.cutBothWays(0, 2)
        cluster.advance(.seconds(4))
        guard let leader = cluster.leader else {
            Issue.record("no leader")
            return
        }
        let term = cluster.instance(leader).term
        cluster.advance(.seconds(5))
        #expect(cluster.leader == leader)
        #expect(cluster.instance(leader).term == term)
    }

    @Test("in the five-node figure of full omission there is a stable leader")
    func fullOmission() {
        // Node 3 alone reaches all others; the others reach only it.
        var cluster = RaftCluster(5)
        cluster.elect(0)
        for one in 0..<5 {
            for other in 0..<5 where one != other && one != 2 && other != 2 {
                cluster.cut(from: one, to: other)
            }
        }
        cluster.advance(.seconds(6))
        #expect(cluster.leader == 2)
        let term = cluster.instance(2).term
        cluster.advance(.seconds(6))
        #expect(cluster.instance(2).role == .leader)
        #expect(cluster.instance(2).term == term)
    }

    @Test("a timeout that equals the vote lease to the nanosecond still leads to a leader")
    func equalTimeouts() {
        var settings = RaftSettings()
        settings.electionTimeoutMinimum = .milliseconds(400)
        settings.electionTimeoutMaximum = .nanoseconds(400_000_001)
        for seed in 1...20 {
            var cluster = RaftCluster(3, settings: settings, seed: UInt64(seed))
            cluster.elect(0)
            cluster.crash(0)
            cluster.advance(.seconds(5))
            #expect(cluster.leaders.count == 1, "seed \(seed)")
        }
    }

    @Test("without faults the leader stays for ever")
    func stability() {
        var cluster = RaftCluster(5)
        cluster.elect(3)
        cluster.advance(.seconds(20))
        #expect(cluster.leaders == [3])
        #expect(cluster.instance(3).term == t(1))
    }

    @Test("a vote lease outlives the term in which it was given")
    func voteLeaseOutlivesTerm() {
        var bench = Bench(term: 1)
        bench.wait(900)
        bench.receive(heartbeat(5), from: 2)
        // A delayed response with a higher term removes the leader, but not its vote lease.
        bench.receive(preVote(6, granted: false), from: 3)
        #expect(bench.instance.term == t(6))
        bench.clear()
        bench.receive(voteRequest(7), from: 3)
        #expect(bench.sent == [])
        bench.receive(voteRequest(7), from: 2)
        #expect(bench.sent(to: 2) == [vote(7)])
    }

    @Test("restarted voters elect nobody before their vote leases are over", arguments: 1...10)
    func supporterRestarts(seed: UInt64) {
        var cluster = RaftCluster(3, seed: seed)
        cluster.elect(0)
        cluster.advance(.milliseconds(500))
        cluster.cutOff(0)
        for place in 1...2 {
            cluster.crash(place)
            cluster.start(place)
        }
        let restart = cluster.now
        while !cluster.leaders.contains(where: { $0 != 0 }) {
            cluster.advance(.milliseconds(1))
        }
        #expect(cluster.now >= restart + .milliseconds(400))
        #expect(cluster.ledger.violations == [])
    }

    @Test("a restarted voter that may lead again withholds its own vote too", arguments: [1, 3])
    func ownVoteAfterRestart(voters: Int) {
        var bench = Bench(voters: voters, term: 1)
        let restart = bench.now
        for mayLead in [false, true] { bench.step { $0.setMayLead(mayLead, at: $1, into: &$2) } }
        bench.expire()
        #expect(bench.instance.role != .follower)
        // A sole voter has followed no other leader.
        #expect((bench.now >= restart + .milliseconds(400)) == (voters > 1))
    }
}
