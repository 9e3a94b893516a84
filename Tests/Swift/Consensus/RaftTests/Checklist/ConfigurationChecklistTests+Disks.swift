import Base
import Raft
import Testing

// Changes of voters beside a voter that answers heartbeats, but stores nothing.
extension ConfigurationChecklistTests {
    /// n1 leads, and the disk of n2 hangs from now on.
    private func clusterWithHangingDisk() -> RaftCluster {
        var cluster = RaftCluster(3)
        cluster.elect(0)
        cluster.advance(.milliseconds(100))
        cluster.peers[1].isDiskHeld = true
        return cluster
    }

    @Test("a voter that has stopped storing entries is not made necessary, but may be removed")
    func laggingVoterIsNotNeeded() {
        var cluster = clusterWithHangingDisk()
        cluster.propose(0, ["a"])
        cluster.advance(.seconds(1))
        #expect(cluster.instance(0).laggingMembers(at: cluster.now) == [m(2)])
        let changes: [ConfigurationChange] = [
            .remove(n(3)), .demote(n(3)), .remove(n(1)), .setVoters([n(2)]),
        ]
        for change in changes {
            var copy = cluster
            #expect(copy.change(0, change) == .refused(.cannotStore([n(2)])))
        }
        #expect(cluster.carryOut(.remove(n(2))).kind == .accepted)
        #expect(cluster.configuration(0) == configuration([1, 3]))
        cluster.expectService()
    }

    @Test("a voter that always trails by a few entries counts as storing")
    func trailingVoterStores() {
        var bench = Bench.settledLeader(configuration([1, 2, 3]))
        for _ in 0..<20 {
            let before = bench.instance.lastIndex.rawValue
            bench.propose("x")
            bench.confirm([3])
            bench.receive(matched(1, before), from: 2)
            bench.exchangeHeartbeats()
        }
        #expect(bench.instance.laggingMembers(at: bench.now) == [])
        #expect(bench.change(.remove(n(3))).kind == .accepted)
    }

    @Test(
        "the caller names the full disks, and only a change for the worse is refused",
        arguments: [
            ([2], .remove(n(3)), false), ([1], .remove(n(3)), false), ([2], .remove(n(2)), true),
            ([2], .swap(voter: n(3), learner: n(4)), true), ([2, 4], .promote(n(4)), false),
            ([2, 4], .swap(voter: n(3), learner: n(4)), false), ([2, 3], .remove(n(1)), false),
            ([2, 3], .remove(n(3)), true), ([1, 2, 3], .swap(voter: n(3), learner: n(4)), true),
            ([1, 2, 3], .remove(n(4)), true),
        ] as [([UInt16], ConfigurationChange, Bool)])
    func fullDisks(full: [UInt16], change: ConfigurationChange, isAccepted: Bool) {
        var bench = Bench.settledLeader(configuration([1, 2, 3], learners: [4]))
        var outcome = ConfigurationChangeOutcome.unchanged
        bench.step { outcome = $0.change(change, unableToStore: full.map(n), at: $1, into: &$2) }
        #expect(outcome.kind == (isAccepted ? .accepted : .refused))
    }

    @Test(
        "a joint phase that a hanging disk holds up is reverted, also if the disk is the leader's",
        arguments: [0, 1])
    func jointBesideHangingDiskIsReverted(hanging: Int) throws {
        var cluster = clusterWithHangingDisk()
        for place in 0...1 { cluster.peers[place].isDiskHeld = place == hanging }
        // The group is idle, so nothing has shown yet that the disk hangs.
        #expect(cluster.change(0, .remove(n(3))).kind == .accepted)
        cluster.propose(0, ["a"])
        cluster.advance(.seconds(9))
        #expect(cluster.configuration(0).isJoint)
        cluster.advance(.seconds(4))
        let leader = try #require(cluster.leader)
        #expect(cluster.configuration(leader) == configuration([1, 2, 3]))
        #expect(cluster.ledger.applied.map(\.payload).contains("a"))
        #expect(cluster.change(leader, .remove(n(3))).kind == .refused)
        cluster.peers[hanging].isDiskHeld = false
        cluster.expectService()
    }

    @Test("a leader whose own disk hangs reverts its joint phase before it steps down")
    func stalledLeaderReverts() throws {
        var cluster = clusterWithHangingDisk()
        for place in 0...1 { cluster.peers[place].isDiskHeld = place == 0 }
        cluster.propose(0, ["a"])
        cluster.advance(.milliseconds(20))
        #expect(cluster.change(0, .remove(n(3))).kind == .accepted)
        cluster.advance(.seconds(5))
        let leader = try #require(cluster.leader)
        #expect(leader != 0 && cluster.configuration(leader) == configuration([1, 2, 3]))
    }

    /// The earlier leader may have committed the joint configuration and sent its end to n4. Then
    /// n4 and n5 can elect a leader of their own, beside the one that n1, n2 and n3 would keep.
    @Test("a later leader never reverts the joint phase that it has inherited")
    func inheritedJointIsNotReverted() {
        let joint = configuration([1, 4, 5], outgoing: [1, 2, 3])
        var bench = Bench.leader(term: 2, log: log(1) + [entry(joint, 2, 1)])
        bench.confirm([2, 3])
        let end = bench.now + .seconds(30)
        while bench.now < end { bench.exchangeHeartbeats([2, 3]) }
        #expect(bench.instance.isLeader)
        #expect(bench.instance.configuration == joint)
        bench.confirm([4])
        #expect(bench.instance.configuration == configuration([1, 4, 5]))
    }
}
