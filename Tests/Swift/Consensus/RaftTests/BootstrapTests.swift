import Raft
import Testing
import Base

/// Bootstrap: a group is created once.
@Suite struct BootstrapTests {
    @Test(
        "the first initial voter probes the others, creates the group and leads it",
        arguments: [1, 2, 3, 5])
    func bootstraps(count: Int) {
        var cluster = RaftCluster(count, needsBootstrap: true)
        cluster.advance(.seconds(1))
        #expect(cluster.leader == 0)
        for place in 0..<count {
            #expect(
                cluster.instance(place).configuration.voters
                    == (1...UInt16(count)).map { m($0) })
        }
        #expect(cluster.ledger.violations == [])
    }

    @Test("no group is created while an initial voter is silent")
    func waits() {
        var cluster = RaftCluster(3, needsBootstrap: true)
        cluster.crash(2)
        cluster.advance(.seconds(5))
        #expect(cluster.leader == nil)
        #expect(cluster.peers.allSatisfy { $0.instance?.lastIndex ?? .zero == .zero })
        cluster.start(2)
        cluster.advance(.seconds(2))
        #expect(cluster.leader == 0)
    }

    @Test(
        "no group is created after the permission was withdrawn, or went to another node",
        arguments: [[], [NodeID(2), NodeID(1), NodeID(3)]])
    func withdrawn(initialVoters: [NodeID]) {
        var cluster = RaftCluster(3, needsBootstrap: true)
        cluster.crash(2)
        cluster.advance(.seconds(1))
        let now = cluster.now
        cluster.peers[0].instance?.allowBootstrap(by: initialVoters, at: now)
        cluster.start(2)
        cluster.advance(.seconds(3))
        #expect(cluster.leader == nil)
    }

    /// The controller may replace a voter that died before its group was created. The first voter
    /// must then stop waiting for the dead voter's answer.
    @Test("a later list of initial voters replaces the earlier one")
    func replaced() {
        var cluster = RaftCluster(3, needsBootstrap: true)
        cluster.crash(2)
        cluster.advance(.seconds(1))
        let now = cluster.now
        cluster.peers[0].instance?.allowBootstrap(by: [NodeID(1), NodeID(2)], at: now)
        cluster.advance(.seconds(3))
        #expect(cluster.leader == 0)
        #expect(cluster.instance(0).configuration.voters == [m(1), m(2)])
    }

    @Test("an initial voter with a wiped disk creates no second group but joins the first again")
    func wiped() {
        var cluster = RaftCluster(3, needsBootstrap: true)
        cluster.bootstrapsAgain = true
        cluster.advance(.seconds(1))
        cluster.propose(0, ["a"])
        cluster.advance(.milliseconds(200))
        cluster.wipe(0)
        cluster.advance(.seconds(6))
        #expect(cluster.leader != nil)
        let configuration = cluster.instance(cluster.leader ?? 1).configuration
        #expect(configuration.voters == [cluster.peers[0].member, m(2), m(3)])
        #expect(cluster.instance(0).configuration == configuration)
        #expect(cluster.ledger.violations == [])
    }

    @Test("a crash at any moment of the beginning leaves no group or the one")
    func crashes() {
        for steps in 0..<60 {
            var cluster = RaftCluster(3, needsBootstrap: true)
            cluster.fire(0)
            for _ in 0..<steps {
                if !cluster.wire.isEmpty {
                    cluster.deliver(at: 0)
                } else if let place = cluster.peers.indices.first(where: {
                    !cluster.peers[$0].operations.isEmpty
                }) {
                    cluster.sync(place)
                }
            }
            for place in 0..<3 { cluster.crash(place) }
            for place in 0..<3 { cluster.start(place) }
            cluster.advance(.seconds(5))
            #expect(cluster.leader != nil, "after \(steps) steps")
            #expect(cluster.ledger.violations == [])
        }
    }

    @Test("a replica with data of the group reports it")
    func answers() {
        for bench in [Bench(), Bench(term: 1, configuration: .empty)] {
            var bench = bench
            bench.receive(.bootstrapProbe, from: m(2), to: 0)
            #expect(bench.sent(to: 2) == [.bootstrapProbeResponse(.init(hasGroupData: true))])
        }
        var empty = Bench(configuration: .empty)
        empty.receive(.bootstrapProbe, from: m(2), to: 0)
        #expect(empty.sent(to: 2) == [.bootstrapProbeResponse(.init(hasGroupData: false))])
    }
}
