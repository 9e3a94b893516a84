import Raft
import Testing
import Base

/// Configuration changes.
@Suite struct ConfigurationChangeTests {
    /// A cluster whose first node leads and has committed in its term.
    private func led(_ count: Int, spares: Int = 0) -> RaftCluster {
        var cluster = RaftCluster(count, spares: spares)
        cluster.elect(0)
        cluster.advance(.milliseconds(100))
        #expect(cluster.leader == 0)
        return cluster
    }

    private func voters(_ cluster: RaftCluster, at place: Int = 0) -> [NodeID] {
        cluster.instance(place).configuration.voters.map(\.node)
    }

    private func isAccepted(_ outcome: ConfigurationChangeOutcome) -> Bool {
        if case .accepted = outcome { true } else { false }
    }

    @Test("a learner gets the log and is not counted")
    func learner() {
        var cluster = led(2, spares: 1)
        #expect(isAccepted(cluster.change(0, .addLearner(m(3)))))
        cluster.advance(.milliseconds(200))
        #expect(cluster.instance(2).configuration.learners == [m(3)])
        #expect(cluster.instance(2).commitIndex == cluster.instance(0).commitIndex)
        cluster.cutOff(1)
        cluster.propose(0, ["alone"])
        cluster.settle()
        #expect(cluster.instance(0).commitIndex < cluster.instance(0).lastIndex)
        #expect(cluster.ledger.violations == [])
    }

    @Test("only a caught up learner becomes a voter, through a joint phase that ends by itself")
    func promotion() {
        var cluster = led(3, spares: 1)
        cluster.change(0, .addLearner(m(4)))
        #expect(cluster.change(0, .promote(n(4))) == .refused(.changeRunning))
        cluster.settle()
        #expect(
            cluster.change(0, .promote(n(4)))
                == .refused(.lagging(n(4), entries: 0)))
        cluster.advance(.milliseconds(300))
        #expect(isAccepted(cluster.change(0, .promote(n(4)))))
        #expect(cluster.instance(0).configuration.isJoint)
        cluster.settle()
        for place in 0..<4 {
            #expect(!cluster.instance(place).configuration.isJoint)
            #expect(voters(cluster, at: place) == (1...4).map(n))
        }
        #expect(cluster.ledger.violations == [])
    }

    @Test(
        "voters change by one request, whatever the two sets share",
        arguments: [
            (3, 3, [4, 5, 6]), (3, 1, [2, 3, 4]), (5, 0, [1]), (5, 0, [3]),
            (1, 4, [1, 2, 3, 4, 5]),
            (4, 1, [1, 5]), (2, 1, [1, 3]),
        ] as [(Int, Int, [UInt16])])
    func sets(count: Int, spares: Int, wanted: [UInt16]) {
        var cluster = led(count, spares: spares)
        for spare in 0..<spares {
            cluster.change(0, .addLearner(cluster.peers[count + spare].member))
            cluster.advance(.milliseconds(100))
        }
        cluster.advance(.milliseconds(500))
        #expect(isAccepted(cluster.change(0, .setVoters(wanted.map(n)))))
        cluster.advance(.seconds(3))
        guard let leader = cluster.leader else {
            Issue.record("no leader")
            return
        }
        #expect(voters(cluster, at: leader) == wanted.map(n))
        #expect(!cluster.instance(leader).configuration.isJoint)
        #expect(wanted.map(n).contains(cluster.peers[leader].node))
        cluster.propose(leader, ["after"])
        cluster.settle()
        #expect(cluster.instance(leader).commitIndex == cluster.instance(leader).lastIndex)
        #expect(cluster.ledger.violations == [])
    }

    @Test("a change without effect is unchanged, and an invalid one is refused")
    func idempotent() {
        var cluster = led(3, spares: 1)
        #expect(cluster.change(0, .promote(n(1))) == .unchanged)
        #expect(cluster.change(0, .remove(n(9))) == .unchanged)
        #expect(cluster.change(0, .setVoters([n(3), n(1), n(2)])) == .unchanged)
        #expect(cluster.change(0, .promote(n(9))) == .refused(.unknownMember(n(9))))
        #expect(cluster.change(0, .demote(n(9))) == .refused(.unknownMember(n(9))))
        #expect(cluster.change(0, .setVoters([])) == .refused(.noVoters))
        #expect(
            cluster.change(0, .setVoters([n(1), n(7)])) == .refused(.unknownMember(n(7))))
        #expect(cluster.change(0, .addLearner(m(2))) == .refused(.notALearner(n(2))))
        #expect(cluster.change(0, .addLearner(m(4, 0))) == .refused(.unknownMember(n(4))))
        #expect(cluster.change(1, .remove(n(3))) == .refused(.notLeader(leader: n(1))))
        cluster.change(0, .addLearner(m(4)))
        cluster.settle()
        #expect(cluster.change(0, .addLearner(m(4))) == .unchanged)
        #expect(cluster.change(0, .demote(n(4))) == .unchanged)
    }

    @Test("a group of seven accepts no eighth voter")
    func tooMany() {
        var cluster = led(7, spares: 1)
        cluster.change(0, .addLearner(m(8)))
        cluster.advance(.milliseconds(500))
        #expect(cluster.change(0, .promote(n(8))) == .refused(.tooManyVoters))
    }

    @Test("no change before an entry of the leader's own term is committed")
    func beforeOwnTerm() {
        var bench = Bench.leader(term: 2, log: log(1))
        var outcome = ConfigurationChangeOutcome.unchanged
        bench.step { outcome = $0.change(.demote(n(3)), at: $1, into: &$2) }
        #expect(outcome == .refused(.nothingCommittedInTerm))
        bench.receive(matched(2, 2), from: 2)
        bench.step { outcome = $0.change(.demote(n(3)), at: $1, into: &$2) }
        #expect(isAccepted(outcome))
        bench.step { outcome = $0.change(.demote(n(2)), at: $1, into: &$2) }
        #expect(outcome == .refused(.changeRunning))
    }

    @Test("of two voters none is removed while the other is silent")
    func twoVoters() {
        var cluster = led(2)
        cluster.cutOff(1)
        cluster.now = cluster.now + .milliseconds(601)
        #expect(
            cluster.change(0, .remove(n(2))) == .refused(.quorumAtRisk(silent: [n(2)])))
    }

    @Test("while joint, entries commit with both majorities only")
    func bothMajorities() {
        var bench = Bench.leader(
            configuration: RaftConfiguration(
                voters: [m(1), m(4), m(5)], outgoing: [m(1), m(2), m(3)]))
        bench.receive(matched(1, 1), from: 2)
        #expect(bench.instance.commitIndex == i(0))
        bench.receive(matched(1, 1), from: 4)
        #expect(bench.instance.commitIndex == i(1))
    }

    @Test("a new leader ends the joint phase that it finds")
    func newLeaderLeaves() {
        var bench = Bench(
            term: 1,
            configuration: RaftConfiguration(
                voters: [m(1), m(2)], outgoing: [m(1), m(2), m(3)]))
        bench.becomeLeader()
        bench.receive(matched(2, 1), from: 2)
        #expect(bench.instance.configuration == RaftConfiguration(voters: [m(1), m(2)]))
        #expect(bench.instance.lastIndex == i(2))
    }

    @Test("a configuration that is truncated is in force no more")
    func truncation() {
        let joint = RaftConfiguration(voters: [m(1), m(2)], outgoing: [m(1), m(2), m(3)])
        let entry = LogEntry(
            index: i(2), term: t(1), kind: .configuration, payload: joint.encoded())
        var bench = Bench(term: 1, log: log(1) + [entry])
        #expect(bench.instance.configuration == joint)
        bench.receive(append(2, after: (1, 1), [2]), from: 3)
        #expect(
            bench.instance.configuration == RaftConfiguration(voters: [m(1), m(2), m(3)]))
        #expect(bench.instance.configurationIndex == i(0))
    }

    @Test("a snapshot brings its configuration in the place of all before it")
    func snapshot() {
        let new = RaftConfiguration(voters: [m(1), m(4)], learners: [m(2)])
        var bench = Bench(term: 1, log: log(1, 1))
        bench.step {
            _ = $0.installSnapshot(
                .init(index: i(9), term: t(1)), configuration: new, at: $1, into: &$2)
        }
        #expect(bench.instance.configuration == new)
        #expect(bench.instance.configuration(at: i(9)) == new)
    }

    @Test("a leader without its new majority for ten seconds reverts an uncommitted joint phase")
    func revert() {
        var cluster = led(3, spares: 3)
        for spare in 4...6 {
            cluster.change(0, .addLearner(m(UInt16(spare))))
            cluster.advance(.milliseconds(100))
        }
        cluster.advance(.milliseconds(500))
        for place in 3...5 { cluster.cutOff(place) }
        #expect(isAccepted(cluster.change(0, .setVoters([n(4), n(5), n(6)]))))
        cluster.advance(.seconds(9))
        #expect(cluster.instance(0).configuration.isJoint)
        #expect(cluster.leader == 0)
        cluster.advance(.seconds(2))
        #expect(voters(cluster) == [n(1), n(2), n(3)])
        #expect(cluster.instance(0).configuration.learners == [m(4), m(5), m(6)])
        cluster.propose(0, ["on"])
        cluster.settle()
        #expect(cluster.instance(0).commitIndex == cluster.instance(0).lastIndex)
        cluster.heal()
        cluster.advance(.seconds(1))
        #expect(cluster.ledger.violations == [])
    }

    @Test("a removed leader leads until that is committed, then transfers leadership")
    func removedLeader() {
        var cluster = led(3)
        let term = cluster.instance(0).term
        #expect(isAccepted(cluster.change(0, .remove(n(1)))))
        cluster.settle()
        #expect(cluster.leaders.allSatisfy { $0 != 0 })
        #expect(cluster.peers[0].isRemoved)
        // No time passed: the successor was told to campaign.
        #expect(cluster.leader != nil)
        #expect(cluster.instance(cluster.leader ?? 0).term == term.next)
        #expect(cluster.ledger.violations == [])
    }

    @Test("a removed voter that missed its removal causes no election and gets a notice")
    func missedRemoval() {
        var cluster = led(3)
        cluster.cutOff(2)
        #expect(isAccepted(cluster.change(0, .remove(n(3)))))
        cluster.advance(.seconds(2))
        let term = cluster.instance(0).term
        #expect(voters(cluster) == [n(1), n(2)])
        #expect(!cluster.peers[2].isRemoved)
        cluster.heal()
        cluster.advance(.seconds(2))
        #expect(cluster.peers[2].isRemoved)
        #expect(cluster.instance(0).term == term)
        #expect(cluster.instance(2).nextDeadline == nil)
    }

    @Test("a removed learner that missed its removal asks and gets a notice")
    func missedRemovalOfLearner() {
        var cluster = led(3, spares: 1)
        cluster.change(0, .addLearner(m(4)))
        cluster.advance(.milliseconds(200))
        cluster.cutOff(3)
        #expect(isAccepted(cluster.change(0, .remove(n(4)))))
        cluster.advance(.seconds(1))
        cluster.heal()
        cluster.advance(.seconds(3))
        #expect(cluster.peers[3].isRemoved)
    }

    @Test("a node with a wiped disk returns under another id and replaces its old voter")
    func replacement() {
        var cluster = led(3)
        cluster.propose(0, ["a", "b"])
        cluster.advance(.milliseconds(100))
        cluster.wipe(2)
        cluster.advance(.seconds(3))
        let configuration = cluster.instance(0).configuration
        #expect(configuration.voters == [m(1), m(2), cluster.peers[2].member])
        #expect(configuration.learners == [])
        #expect(!configuration.isJoint)
        #expect(cluster.instance(2).commitIndex == cluster.instance(0).commitIndex)
        #expect(cluster.ledger.violations == [])
    }

    /// A voter that returns with an empty disk gets a learner as its replacement. If a move removes
    /// the voter meanwhile, nothing else would ever remove that learner.
    @Test("a voter that is left out takes the learner along that was to replace it")
    func replacementOfLeavingVoter() {
        var bench = Bench.settledLeader(configuration([1, 2, 3]))
        for learner in [m(3, 99), m(4)] {
            #expect(isAccepted(bench.change(.addLearner(learner))))
            bench.confirm([2])
        }
        #expect(isAccepted(bench.change(.setVoters([n(1), n(2)]))))
        #expect(bench.instance.configuration.learners == [m(4)])
    }

    @Test("a disk that is wiped again and again ends as one voter")
    func replacedTwice() {
        var cluster = led(3)
        for pause in [100, 700, 900, 1_500] {
            cluster.wipe(1)
            cluster.advance(.milliseconds(pause))
        }
        cluster.advance(.seconds(5))
        let configuration = cluster.instance(0).configuration
        #expect(configuration.voters == [m(1), cluster.peers[1].member, m(3)])
        #expect(configuration.learners == [])
        #expect(cluster.ledger.violations == [])
    }

    @Test("a replica does not respond for the node's previous one")
    func previousReplica() {
        var bench = Bench(term: 1)
        bench.receive(voteRequest(2), from: m(2), to: 99)
        #expect(bench.sent(to: 2) == [.announcement(.init(term: t(1)))])
        #expect(bench.instance.hardState.vote == nil)
    }

    @Test("a replica without a configuration never campaigns, but votes")
    func passive() {
        var bench = Bench(configuration: .empty)
        #expect(bench.instance.nextDeadline == nil)
        bench.receive(voteRequest(2), from: 2)
        #expect(bench.sent(to: 2) == [vote(2)])
    }

    @Test("a response of another replica on the same node does not count")
    func otherReplicasVote() {
        var bench = Bench()
        bench.expire()
        bench.receive(preVote(1), from: m(2, 77))
        #expect(bench.instance.role == .preCandidate)
        bench.receive(preVote(1), from: m(2))
        #expect(bench.instance.role == .candidate)
    }

    @Test("only the voters count among 256 replicas, wherever they stand")
    func largestGroup() throws {
        let full = RaftConfiguration(
            voters: [m(1), m(200), m(256)],
            learners: (UInt16(2)...255).filter { $0 != 200 }.map { m($0) })
        #expect(try RaftConfiguration(decoding: full.encoded()) == full)
        var bench = Bench(configuration: full)
        bench.expire()
        bench.receive(preVote(1), from: 256)
        bench.receive(vote(1), from: 255)
        #expect(bench.instance.role != .leader)
        bench.receive(vote(1), from: 200)
        #expect(bench.instance.role == .leader)
        for node: UInt16 in [2, 129, 255] { bench.receive(matched(1, 1), from: node) }
        #expect(bench.instance.commitIndex == .zero)
        bench.receive(matched(1, 1), from: 256)
        #expect(bench.instance.commitIndex == i(1))
    }

    @Test(
        "a group reaches a 101st node only from format 5 on, and a 257th from format 7 on",
        arguments: [
            (UInt16(100), ClusterFormat.fourth, ClusterFormat.fifth), (256, .sixth, .seventh),
        ])
    func room(count: UInt16, earlier: ClusterFormat, later: ClusterFormat) {
        let group = RaftConfiguration(voters: [m(1)], learners: (2...count).map { m($0) })
        #expect(group.hasRoom(for: n(1), in: earlier))
        #expect(!group.hasRoom(for: n(count + 1), in: earlier))
        #expect(group.hasRoom(for: n(count + 1), in: later))
    }
}
