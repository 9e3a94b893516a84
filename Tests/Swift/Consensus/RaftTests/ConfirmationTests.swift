import Base
import Raft
import Testing

@Suite("A confirmation in a query")
struct ConfirmationTests {
    /// A leader of term 2 whose first entry is committed.
    private func leader(of configuration: RaftConfiguration) -> Bench {
        var bench = Bench.leader(term: 2, configuration: configuration)
        for node in bench.others { bench.receive(matched(2, 1), from: node.rawValue) }
        return bench
    }

    private func voters(_ count: UInt16) -> RaftConfiguration {
        RaftConfiguration(voters: (1...count).map { m($0) }, learners: [m(9)])
    }

    private func index(
        at bench: Bench, from follower: RaftMember, to leader: RaftMember = m(1), term: UInt64 = 2
    ) -> LogIndex? {
        bench.instance.readIndex(
            confirmedBy: LeaderConfirmation(follower: follower, leader: leader, term: t(term)))
    }

    /// A follower of n2 in term 2.
    private func follower() -> Bench {
        var bench = Bench(term: 1)
        bench.receive(heartbeat(2), from: 2)
        return bench
    }

    private func confirmation(of node: UInt16, by bench: Bench) -> LeaderConfirmation? {
        var instance = bench.instance
        return instance.confirmation(of: n(node))
    }

    @Test("counts if the follower and the leader are a quorum", arguments: [2, 3, 4, 5])
    func quorum(count: Int) {
        let bench = leader(of: voters(UInt16(count)))
        let expected: LogIndex? = count <= 3 ? i(1) : nil
        #expect(index(at: bench, from: m(2)) == expected)
    }

    @Test("does not count from a learner, a stranger, a wiped node or the leader itself")
    func onlyOtherVoters() {
        let bench = leader(of: voters(3))
        for sender in [m(9), m(8), m(2, 77), m(1)] {
            #expect(index(at: bench, from: sender) == nil, "\(sender)")
        }
    }

    @Test("does not count for another term or another leader")
    func onlyOwnLeadership() {
        let bench = leader(of: voters(3))
        #expect(index(at: bench, from: m(2), term: 1) == nil)
        #expect(index(at: bench, from: m(2), term: 3) == nil)
        #expect(index(at: bench, from: m(2), to: m(3)) == nil)
        #expect(index(at: bench, from: m(2), to: m(1, 77)) == nil)
    }

    @Test("does not count before an entry of the term is committed, or after the leadership")
    func onlyWhileCommitIsKnown() {
        var bench = Bench.leader(term: 2)
        #expect(index(at: bench, from: m(2)) == nil)
        bench.receive(matched(2, 1), from: 3)
        #expect(index(at: bench, from: m(2)) == i(1))
        bench.receive(heartbeat(3), from: 3)
        #expect(index(at: bench, from: m(2)) == nil)
        #expect(index(at: bench, from: m(2), term: 3) == nil)
    }

    @Test("needs both majorities of a joint configuration")
    func joint() {
        var bench = Bench.settledLeader(
            RaftConfiguration(voters: [m(1), m(2), m(3)], learners: [m(4)]))
        bench.step { _ = $0.change(.setVoters([n(1), n(2), n(4)]), at: $1, into: &$2) }
        #expect(bench.instance.configuration.isJoint)
        #expect(index(at: bench, from: m(2), term: 1) == i(1))
        #expect(index(at: bench, from: m(3), term: 1) == nil)
        #expect(index(at: bench, from: m(4), term: 1) == nil)
    }

    @Test("names the leader that the replica follows now, and goes to no other node")
    func namesPresentLeader() {
        var bench = follower()
        let first = bench.instance.confirmation(of: n(2))
        #expect(first == LeaderConfirmation(follower: m(1), leader: m(2), term: t(2)))
        #expect(confirmation(of: 3, by: bench) == nil)
        bench.receive(heartbeat(3), from: 3)
        #expect(confirmation(of: 2, by: bench) == nil)
        #expect(confirmation(of: 3, by: bench)?.term == t(3))
    }

    @Test("is not given to a second leader of the term, whose heartbeats get no response either")
    func secondLeader() {
        var bench = follower()
        bench.clear()
        bench.receive(heartbeat(2), from: 3)
        #expect(bench.sent(to: 3) == [])
        #expect(confirmation(of: 3, by: bench) == nil)
    }

    @Test("is not given by a replica that knows no leader")
    func noLeader() {
        #expect(confirmation(of: 2, by: Bench(term: 2)) == nil)
        var bench = follower()
        bench.expire()
        #expect(confirmation(of: 2, by: bench) == nil)
    }

    @Test("is not given by a replica that knows of a recovery", arguments: [false, true])
    func superseded(isPassive: Bool) {
        var bench = isPassive ? Bench(configuration: RaftConfiguration.empty) : Bench(term: 1)
        bench.receive(heartbeat(2), from: 2)
        #expect(confirmation(of: 2, by: bench) != nil)
        bench.step { $0.groupDidRecover(in: Era.first.next(on: n(3)), at: $1, into: &$2) }
        #expect(confirmation(of: 2, by: bench) == nil)
    }

    @Test("is not given by a replica that a recovered group has removed")
    func removed() {
        var bench = follower()
        bench.receive(heartbeat(Term(firstOf: Era.first.next(on: n(3))).rawValue), from: 3)
        #expect(confirmation(of: 2, by: bench) == nil)
    }
}
