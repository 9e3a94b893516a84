import Base
import Raft
import Settings
import Testing

/// Time-outs that follow the measured delays, and the vote leases that must not.
@Suite struct DelayTests {
    private func delays(sync: Int = 0, roundTrip: Int = 0) -> RaftDelays {
        var delays = RaftDelays()
        delays.quorum = .init(sync: .milliseconds(sync), roundTrip: .milliseconds(roundTrip))
        delays.slowest = delays.quorum
        return delays
    }

    /// A leader whose first entry is committed and that has just begun a round.
    private func leader(_ delays: RaftDelays) -> Bench {
        var bench = Bench.leader()
        bench.instance.setDelays(delays)
        for node: UInt16 in [2, 3] { bench.receive(matched(1, 1), from: node) }
        bench.expire()
        return bench
    }

    private func pass(_ milliseconds: Int, _ bench: inout Bench) {
        for _ in 0..<milliseconds / 50 { bench.wait(50) }
    }

    @Test("a candidate waits for a vote that takes two slow syncs", arguments: [0, 2_000])
    func slowVote(sync: Int) {
        var bench = Bench()
        bench.expire()
        bench.receive(preVote(1), from: 2)
        bench.instance.setDelays(delays(sync: sync))
        pass(3_950, &bench)
        bench.receive(vote(1), from: 2)
        #expect(bench.instance.isLeader == (sync > 0))
    }

    @Test("a voter yields to a rival, but only once in a term")
    func yieldsOnce() {
        var bench = Bench()
        bench.instance.setDelays(delays(sync: 1_000))
        for step in 1...30 {
            bench.receive(preVoteRequest(1), from: 2)
            pass(100, &bench)
            if step < 20 { #expect(bench.instance.role == .follower) }
        }
        bench.receive(preVote(1), from: 3)
        #expect(bench.instance.role == .candidate)
    }

    @Test(
        "of two pre-candidates, the lower id goes on unless its log is shorter", arguments: [0, 1])
    func rivals(rivalsEntries: UInt64) {
        var bench = Bench(term: 1)
        bench.instance.setDelays(delays(roundTrip: 1_000))
        bench.expire()
        bench.receive(preVoteRequest(2, last: (rivalsEntries, rivalsEntries)), from: 2)
        bench.receive(preVote(2), from: 2)
        #expect(bench.instance.role == (rivalsEntries == 0 ? .candidate : .preCandidate))
    }

    @Test("a vote lease keeps its length, whatever the delays are")
    func voteLeaseStays() {
        var voter = Bench()
        voter.instance.setDelays(delays(sync: 2_000, roundTrip: 1_000))
        voter.receive(heartbeat(1), from: 2)
        voter.wait(399)
        voter.receive(voteRequest(2), from: 3)
        #expect(voter.sent(to: 3) == [])
        voter.wait(1)
        voter.receive(voteRequest(2), from: 3)
        #expect(voter.sent(to: 3) == [vote(2)])
    }

    @Test("check-quorum allows for two round trips")
    func checkQuorum() {
        var bench = leader(delays(roundTrip: 1_000))
        pass(2_450, &bench)
        #expect(bench.instance.isLeader)
        pass(200, &bench)
        #expect(!bench.instance.isLeader)
    }

    @Test("a leader whose disk is the last of equally slow ones stays")
    func equallySlowDisks() {
        var bench = leader(RaftDelays())
        bench.hasFastDisk = false
        bench.propose("slow")
        for beat in 1...40 {
            bench.clear()
            bench.expire()
            #expect(bench.lastRound > 0)
            bench.receive(heartbeatResponse(1, round: bench.lastRound), from: 2)
            for node: UInt16 in [2, 3] where beat == 20 { bench.receive(matched(1, 2), from: node) }
        }
        #expect(bench.instance.isLeader)
    }

    /// Whether a learner that is always a second behind may become a voter.
    private func promotesLearner(_ delays: RaftDelays) -> Bool {
        var bench = Bench.leader(configuration: configuration([1, 2, 3], learners: [4]))
        bench.instance.setDelays(delays)
        for last: UInt64 in 2...80 {
            bench.propose("load")
            bench.receive(matched(1, last), from: 2)
            bench.receive(matched(1, max(last, 21) - 20), from: 4)
            bench.wait(50)
        }
        bench.step { _ = $0.change(.promote(n(4)), at: $1, into: &$2) }
        return bench.instance.configuration.isVoter(m(4))
    }

    @Test("a learner need not be faster than the voters' disks", arguments: [0, 1_000])
    func slowLearner(sync: Int) { #expect(promotesLearner(delays(sync: sync)) == (sync > 0)) }

    @Test("a late leader stays until the others have an entry of its term")
    func lateLeaderOfEmptyFollowers() {
        var (bench, limited) = (Bench.leader(), RaftDelays())
        limited.roundMaximum = .milliseconds(600)
        bench.instance.setDelays(limited)
        for _ in 0..<20 {
            bench.wait(50)
            for node: UInt16 in [2, 3] { bench.receive(heartbeatResponse(1, round: 0), from: node) }
        }
        #expect(bench.instance.isLeader)
    }

    @Test("a late leader steps down only if the others can elect", arguments: [[2], [2, 3]])
    func lateLeader(responding: [UInt16]) {
        var limited = RaftDelays()
        limited.roundMaximum = .milliseconds(600)
        var bench = leader(limited)
        let old = bench.lastRound
        for _ in 0..<16 {
            for node in responding { bench.receive(heartbeatResponse(1, round: old), from: node) }
            bench.wait(50)
        }
        #expect(bench.instance.isLeader == (responding.count == 1))
    }

    /// Lets both followers answer only old rounds until the leader steps down.
    private func timeUntilDeposed(_ bench: inout Bench) -> Duration {
        var limited = RaftDelays()
        limited.roundMaximum = .milliseconds(600)
        bench.instance.setDelays(limited)
        for node: UInt16 in [2, 3] { bench.receive(matched(1, 1), from: node) }
        let began = bench.now
        for _ in 0..<200 where bench.instance.isLeader {
            for node: UInt16 in [2, 3] { bench.receive(heartbeatResponse(1, round: 0), from: node) }
            bench.wait(50)
        }
        return bench.now - began
    }

    private func campaignsLast(isSilent: Bool) -> Bool {
        var bench = Bench.leader()
        if !isSilent { _ = timeUntilDeposed(&bench) }
        while bench.instance.isLeader { bench.wait(50) }
        let deposedAt = bench.now
        bench.expire()
        return bench.instance.role == .preCandidate
            && bench.now - deposedAt > RaftSettings().electionTimeoutMaximum
    }

    /// A leader that loses many packets steps down. If it campaigned before the others, it could
    /// win again, and the group would keep its bad leader.
    @Test("a leader that has stepped down for its links campaigns last", arguments: [false, true])
    func deposedLeader(isSilent: Bool) { #expect(campaignsLast(isSilent: isSilent)) }

    private func tenureAfterElectionOfOneSecond() -> Duration {
        var bench = Bench()
        bench.instance.setDelays(delays(roundTrip: 1_000))
        bench.expire()
        bench.receive(preVote(1), from: 2)
        pass(1_000, &bench)
        bench.receive(vote(1), from: 2)
        return timeUntilDeposed(&bench)
    }

    @Test("the winner of a slow election stays until new reports can have arrived")
    func slowElection() {
        #expect((.seconds(5) ... .milliseconds(5_100)).contains(tenureAfterElectionOfOneSecond()))
    }

    @Test("a transfer waits for a target with a slow disk", arguments: [0, 1_000])
    func slowTransfer(sync: Int) {
        var bench = leader(delays(sync: sync))
        bench.step { _ = $0.transferLeadership(to: n(2), at: $1, into: &$2) }
        for _ in 0..<20 {
            bench.wait(50)
            bench.receive(matched(1, 1), from: 3)
        }
        let last = bench.instance.lastIndex
        bench.propose("after a second")
        #expect((bench.instance.lastIndex == last) == (sync > 0))
    }
}
