import AdminWire
import Base
import ClusterNode
import Peering
import Raft
import Settings
import Testing

@Suite struct DelayTableTests {
    private let voters = [NodeID(1), NodeID(2), NodeID(3)]

    /// The table of n1. `trips` are the milliseconds of n1-n2, n1-n3 and n2-n3.
    private func table(
        syncs: [Int] = [0, 0, 0], trips: [Int] = [0, 0, 0], heard: [Int] = [0, 1, 2]
    ) -> DelayTable {
        var nodes = SortedMap<NodeID, NodeDelays?>()
        for index in heard {
            var delays = NodeDelays()
            delays.sync = .milliseconds(syncs[index])
            for other in voters.indices where other != index {
                if heard.contains(other) {
                    delays.roundTrips[voters[other]] = .milliseconds(trips[index + other - 1])
                } else {
                    delays.unmeasured.append(voters[other])
                }
            }
            nodes[voters[index]] = .some(delays)
        }
        return DelayTable(own: voters[0], nodes: nodes)
    }

    private func slowNodes(_ table: DelayTable) -> [UInt16] {
        voters.filter { table.isSlow($0, among: voters) }.map(\.rawValue)
    }

    @Test("a voter is slow only if a majority without it is much faster")
    func comparison() {
        #expect(slowNodes(table(syncs: [0, 300, 0])) == [2])
        #expect(slowNodes(table(trips: [250, 250, 0])) == [1])
        #expect(slowNodes(table(syncs: [900, 500, 500])) == [])
        #expect(slowNodes(table(syncs: [900, 900, 0])) == [])
        #expect(slowNodes(table(syncs: [900, 0, 0], heard: [0, 1])) == [])
        #expect(slowNodes(table(trips: [70, 150, 220])) == [])
        #expect(slowNodes(table(trips: [900, 0, 0])) == [])
    }

    @Test("both ends of one slow link leave the coordination group to a third voter")
    func pair() {
        func slow(in group: ReplicaGroupID, trips: [Int]) -> [UInt16] {
            voters.filter { table(trips: trips).isSlow($0, in: group, among: voters) }.map(
                \.rawValue)
        }
        #expect(slow(in: ReplicaGroupID(0), trips: [3_000, 0, 0]) == [1, 2])
        #expect(slow(in: ReplicaGroupID(0), trips: [3_000, 3_000, 0]) == [1])
        #expect(slow(in: ReplicaGroupID(100), trips: [3_000, 0, 0]) == [])
    }

    @Test("a peer that reports nothing counts as fast, and no leader steps down for it")
    func earlierVersion() {
        var (nodes, own) = (SortedMap<NodeID, NodeDelays?>(), NodeDelays())
        own.sync = .seconds(1)
        for node in voters { nodes[node] = .some(node == voters[0] ? own : nil) }
        let table = DelayTable(own: voters[0], nodes: nodes)
        let delays = table.raftDelays(of: ReplicaGroupID(0), voters: voters, RaftSettings())
        #expect(delays.quorum.sync == .zero && delays.roundMaximum == nil)
    }

    @Test("a slow voter lengthens elections only when the majority needs it")
    func quorum() {
        #expect(table(syncs: [0, 1_500, 0]).quorumDelay(of: voters).sync == .zero)
        #expect(
            table(syncs: [0, 1_500, 0], heard: [0, 1]).quorumDelay(of: voters).sync
                == .milliseconds(1_500))
    }

    @Test("a distant zone is reported only when it has become much slower")
    func distance() {
        let places = voters.map { NodeDescription(id: $0, clientURL: "", host: "h", zone: "\($0)") }
        var watch = DelayWatch(own: voters[0])
        for _ in 0..<4 { watch.update(table(trips: [70, 220, 150])) }
        #expect(watch.linkSymptoms(places: places).isEmpty)
        for _ in 0..<3 { watch.update(table(trips: [70, 720, 650])) }
        #expect(watch.linkSymptoms(places: places).isEmpty)
        watch.update(table(trips: [70, 720, 650]))
        #expect(watch.linkSymptoms(places: places).map(\.node) == [voters[2]])
        #expect(
            watch.linkSymptoms(places: places).map(\.detail) == ["round trips to n1 take 720 ms"])
    }

    @Test(
        "a delay in spells is reported, also between them, and a single spell only while it lasts")
    func reportedSpells() {
        var watch = DelayWatch(own: voters[0])
        func pass(slow: Int, fast: Int) {
            for _ in 0..<slow { watch.update(table(syncs: [2_500, 0, 0], trips: [400, 0, 400])) }
            for _ in 0..<fast { watch.update(table()) }
        }
        pass(slow: 8, fast: 2)
        #expect(watch.diskSymptom == nil && watch.linkSymptoms(places: []).isEmpty)
        pass(slow: 2, fast: 2)
        #expect(watch.diskSymptom?.milliseconds == 2_500 && watch.diskSymptom?.isCritical == false)
        #expect(watch.linkSymptoms(places: []).map(\.node) == [voters[1]])
        pass(slow: 0, fast: 14)
        #expect(watch.diskSymptom == nil && watch.linkSymptoms(places: []).isEmpty)
    }

    /// Suppose that round trips take a second for three seconds in every six. If time-outs shrank
    /// in between, each slow spell would depose a leader.
    @Test("time-outs allow for a long round trip for ten more seconds")
    func peaks() {
        var watch = DelayWatch(own: voters[0])
        watch.update(table(trips: [900, 900, 900]))
        for _ in 0..<9 { watch.update(table()) }
        for _ in 0..<9 { watch.update(table(), isCorrection: true) }
        let delays = watch.raftDelays(of: ReplicaGroupID(0), voters: voters, RaftSettings())
        #expect(delays.roundMaximum == .milliseconds(2_400))
        watch.update(table())
        #expect(watch.table.quorumDelay(of: voters).roundTrip == .milliseconds(900))
        watch.update(table())
        #expect(watch.table.quorumDelay(of: voters).roundTrip == .zero)
    }

    @Test("a node that is slow whenever it leads gets its groups back ever more rarely")
    func relapses() {
        var (verdict, changes) = (SlowVerdict(), [Int]())
        for second in 1...160 {
            let before = verdict.isSlow
            verdict.record(wasSlow: !before, at: Instant(nanoseconds: 0) + .seconds(second))
            if verdict.isSlow != before { changes.append(second) }
        }
        #expect(changes == [5, 25, 30, 70, 75, 155, 160])
    }

    @Test("short spells add up if they are frequent", arguments: [3, 10])
    func spells(period: Int) {
        var verdict = SlowVerdict()
        for second in 1...60 {
            verdict.record(
                wasSlow: second % period == 0, at: Instant(nanoseconds: 0) + .seconds(second))
        }
        #expect(verdict.isSlow == (period == 3))
    }

    @Test("a sync counts while it runs, and an idle slow disk is probed until it is fast")
    func syncs() {
        let start = Instant(nanoseconds: 0)
        var timer = SyncTimer()
        timer.batchBegan(at: start)
        #expect(timer.read(at: start + .seconds(1)) == .seconds(1))
        timer.batchEnded(at: start + .seconds(2))
        #expect(timer.read(at: start + .seconds(9)) == .seconds(2))
        #expect(timer.wantsProbe(at: start + .seconds(9)))
        timer.batchBegan(at: start + .seconds(9))
        timer.batchEnded(at: start + .milliseconds(9_005))
        #expect(timer.read(at: start + .seconds(20)) == .zero)
        #expect(!timer.wantsProbe(at: start + .seconds(20)))
    }
}
