import LogStorage
import Raft
import Replication
import Settings
import Testing
import Base

@Suite("Rules in the log")
struct RulesTests {
    private func limits(_ cluster: ReplicaCluster, _ index: Int) -> [Int] {
        cluster.members[index].replica.machine.lines.map(\.textScalarsMaximum)
    }

    @Test(
        "a group is not rebuilt from a backup with newer rules than the cluster's",
        arguments: [ClusterFormat.fourth, .fifth], [ClusterFormat.fourth, .fifth])
    func rebuilding(saved: ClusterFormat, inForce: ClusterFormat) throws {
        let share = GroupShare(ReplicaGroupID(100), partitions: 0..<1_024)
        let state = CapturedState(
            of: Ledger(group: share.group), at: LogIndex(1), time: WallTime(milliseconds: 0),
            rules: MachineRules(version: MachineRules.newestVersion(in: saved)))
        let making = RebuiltImageMaking<Ledger>(
            share, from: .captured(state.encode(), at: state.index),
            under: MachineRules(version: MachineRules.newestVersion(in: inForce)),
            voter: (NodeID(1), ReplicaID(1)))
        let outcome = try #require(making.restore() as? RebuiltImage.Outcome)
        switch outcome {
        case .success: #expect(saved <= inForce)
        case .failure(let failure): #expect(saved > inForce && failure == .newerFormat(saved))
        }
    }

    /// Rules of the cluster's settings, as their table says them.
    private func rules(_ revision: UInt64, scalars: Int) -> MachineRules {
        var limits = MachineLimits()
        limits.textScalarsMaximum = scalars
        return MachineRules(revision: revision, shardsCount: 4, limits: limits)
    }

    private func want(
        _ rules: MachineRules, _ cluster: inout ReplicaCluster, at members: [Int] = [0, 1, 2]
    ) {
        for index in members where index < cluster.members.count {
            cluster.tell(index, .rulesWanted(rules))
        }
        cluster.settle()
        cluster.pass(.milliseconds(100))
    }

    @Test("each replica follows its own file until the log has rules, and then all the same")
    func switchesEverywhere() throws {
        var cluster = try ReplicaCluster(3, limits: .different)
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        cluster.pass(.milliseconds(100))
        #expect((0..<3).map { limits(cluster, $0) } == [[100], [101], [102]])
        let wanted = rules(1, scalars: 50)
        want(wanted, &cluster)
        cluster.carryOut(["b"], at: 0)
        want(rules(2, scalars: 60), &cluster)
        cluster.carryOut(["c"], at: 0)
        cluster.pass(.milliseconds(100))
        for index in 0..<3 {
            #expect(limits(cluster, index) == [100 + index, 50, 60])
            #expect(cluster.members[index].replica.loggedRules == rules(2, scalars: 60))
        }
    }

    @Test(
        "a leader takes no command or query under the rules of a format that is not served",
        arguments: [UInt64(1), 2])
    func awaitsServedRules(loggedRevision: UInt64) throws {
        var cluster = try ReplicaCluster(3)
        cluster.elect(0)
        var old = rules(loggedRevision, scalars: 50)
        old.version = MachineRules.newestVersion(in: .fifth)
        want(old, &cluster, at: [0])
        cluster.carryOut(["starts the timeline"], at: 0)
        cluster.endTurn(0)
        cluster.settle()
        cluster.pass(.milliseconds(100))
        // The new leader has never read the settings of `loggedRevision`.
        cluster.elect(1)
        try #require(cluster.members[1].replica.isLeader)

        var served = rules(1, scalars: 60)
        served.version = MachineRules.newestVersion(in: .oldestServed)
        cluster.tell(1, .rulesWanted(served))
        let last = cluster.members[1].replica.raft.lastIndex
        _ = cluster.propose("new", at: 1)
        _ = cluster.ask(1)
        cluster.endTurn(1)
        #expect(cluster.members[1].replica.raft.lastIndex == last)
        cluster.settle()
        #expect(cluster.takeReplies(1).isEmpty)
        #expect(cluster.members[1].replica.loggedRules?.format == .oldestServed)

        cluster.endTurn(1)
        cluster.settle()
        #expect(cluster.takeReplies(1).count == 2)
        #expect(limits(cluster, 1).last == (loggedRevision == 1 ? 60 : 50))
    }

    @Test("a leader that has not heard of the latest change does not undo it")
    func keepsTheLatest() throws {
        var cluster = try ReplicaCluster(3, limits: .different)
        cluster.elect(0)
        want(rules(2, scalars: 60), &cluster, at: [0])
        want(rules(1, scalars: 50), &cluster, at: [1, 2])
        cluster.carryOut(["a"], at: 0)
        cluster.pass(.seconds(1))
        cluster.members[0].isCutOff = true
        cluster.pass(.seconds(3))
        let next = try #require((1..<3).first { cluster.members[$0].replica.isLeader })
        cluster.carryOut(["b"], at: next)
        cluster.members[0].isCutOff = false
        cluster.pass(.seconds(2))
        #expect(Set(cluster.members.map(\.replica.machine.digest)).count == 1)
        #expect(limits(cluster, 0) == [60, 60])
        want(rules(3, scalars: 70), &cluster)
        cluster.carryOut(["c"], at: next)
        cluster.pass(.milliseconds(100))
        #expect(limits(cluster, 0) == [60, 60, 70])
    }

    @Test("the first commands of a new group wait for its first rules")
    func waitsForTheFirst() throws {
        var cluster = try ReplicaCluster(3, limits: .different)
        for index in 0..<3 { cluster.tell(index, .rulesWanted(rules(1, scalars: 50))) }
        cluster.now = cluster.now + .seconds(1)
        cluster.tell(0, .timeAdvanced)
        while !cluster.members[0].replica.isLeader { cluster.settleOnce() }
        // It has not applied its first entry yet, so it does not know whether there are rules.
        let request = cluster.propose("a", at: 0)
        cluster.endTurn(0)
        let hasQueued = cluster.members[0].replica.hasQueued
        #expect(hasQueued)
        cluster.settle()
        cluster.endTurn(0)
        cluster.settle()
        #expect(cluster.takeReplies(0)[request]?.count == 1)
        cluster.pass(.milliseconds(100))
        for index in 0..<3 { #expect(limits(cluster, index) == [50]) }
    }

    @Test("log time that ran ahead is set back when a majority of the clocks is behind it")
    func correctsLogTime() throws {
        var cluster = try ReplicaCluster(3)
        cluster.elect(0)
        want(rules(1, scalars: 50), &cluster)
        let day: Int64 = 86_400_000
        func setClocks(_ milliseconds: Int64) {
            for index in 0..<3 {
                cluster.members[index].clock = WallTime(milliseconds: milliseconds)
            }
        }
        setClocks(41 * day)
        cluster.carryOut(["a"], at: 0)
        // A minute is no reason.
        setClocks(41 * day - 60_000)
        cluster.carryOut(["b"], at: 0)
        setClocks(day)
        cluster.carryOut(["c", "d"], at: 0)
        cluster.pass(.seconds(1))
        #expect(cluster.takeSaid(1).contains { $0.word == "correctedTime" })
        for index in 0..<3 {
            #expect(cluster.times(index) == [41 * day, 41 * day, day, day])
        }
        // The next leader goes on from there.
        cluster.members[0].isCutOff = true
        cluster.pass(.seconds(3))
        let next = try #require((1..<3).first { cluster.members[$0].replica.isLeader })
        cluster.carryOut(["e"], at: next)
        #expect(cluster.times(next).last == day)
    }

    @Test("rules survive a restart, in the log and in snapshots")
    func survivesRestart() throws {
        var cluster = try ReplicaCluster(1, limits: .different) {
            $0.snapshotLogEntries = 3
        }
        let wanted = rules(1, scalars: 50)
        want(wanted, &cluster)
        cluster.elect(0)
        cluster.carryOut(["a", "b", "c", "d", "e"], at: 0)
        let digest = cluster.members[0].replica.machine.digest
        let body = try #require(cluster.members[0].disk.recovery.snapshotBody)
        // The negated format, the log time, the rules.
        #expect(body.array[0..<8] == [0xFE, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF])
        #expect(body.slice(16..<16 + wanted.encoded().count) == wanted.encoded())
        try cluster.restart(0)
        #expect(cluster.members[0].replica.loggedRules == wanted)
        cluster.elect(0)
        #expect(cluster.members[0].replica.machine.digest == digest)
    }

    @Test("a replica that does not know the rules stops there, says so once, and is silent")
    func stopsAtUnknownRules() throws {
        var cluster = try ReplicaCluster(1)
        cluster.elect(0)
        cluster.carryOut(["a"], at: 0)
        let last = cluster.members[0].replica.applied
        // As a newer program would have written it.
        let newer = MachineRules(version: MachineRules.newestVersion(in: .newest) + 1)
        let unknown = LogEntry(
            index: last.next, term: Term(1), kind: .rules, payload: RulesEntry(newer).encoded())
        cluster.members[0].disk.record(.entries(ReplicaCluster.group, [unknown]))
        cluster.members[0].disk.wait(
            .kept(SnapshotPosition(index: .zero, term: .zero)))
        _ = cluster.members[0].disk.persistNext()
        try cluster.restart(0)
        _ = cluster.takeSaid(0)
        cluster.elect(0)
        cluster.elect(0)
        let replica = cluster.members[0].replica
        #expect(replica.applied == last)
        #expect(replica.isStopped)
        #expect(!replica.isLeader)
        let words = cluster.takeSaid(0).map(\.word)
        #expect(words.filter { $0 == "unknownRules(\(last.next))" }.count == 1)
        let request = cluster.propose("b", at: 0)
        cluster.endTurn(0)
        #expect(cluster.takeReplies(0) == [request: [.notLeader(leader: nil)]])
    }

    @Test(
        "replicas that follow their files although the log has rules have different states",
        .enabled(if: PlantedFault.isAvailable))
    func findsPlantedFault() throws {
        try PlantedFault.plant(.limitsTakenFromFile) {
            var cluster = try ReplicaCluster(3, limits: .different)
            want(rules(1, scalars: 50), &cluster)
            cluster.elect(0)
            cluster.carryOut(["a"], at: 0)
            cluster.pass(.milliseconds(100))
            #expect(Set(cluster.members.map(\.replica.machine.digest)).count == 3)
        }
    }
}
