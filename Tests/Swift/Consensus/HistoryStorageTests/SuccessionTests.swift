import Base
import HistoryStorage
import LogStorage
import Testing

@Suite("The history of successors")
struct SuccessionTests {
    private let left = ReplicaGroupID(2_000)
    private let right = ReplicaGroupID(2_001)

    private func file(_ text: String) throws -> FileName { try #require(FileName(text)) }

    @Test(arguments: [0, 5] as [UInt64])
    func `has its partitions in the names of trimmed runs`(generation: UInt64) throws {
        let name = RunName(
            group: ReplicaGroupID(100), first: 1,
            last: HistoryFlush(lineage: 0xAB, number: 8, stamp: 0xC),
            generation: generation, partitions: 512..<1_024)
        #expect(name.file.text == "history-100-ab-1-8-c\(generation > 0 ? "-5" : "")-p512-1023")
        #expect(RunName(name.file) == name)
        #expect(try RunName(decoding: name.encoded()) == name)
        for end in ["p5-4", "p0-1024", "q0-1", "0-1", "p00-1", "p0", "p-1", "0-p0-1", "p0-65535"] {
            #expect(RunName(try file("history-100-ab-1-8-c-" + end)) == nil)
        }
    }

    @Test func `lies only in runs of their ancestors' flushes and of their partitions`() throws {
        let scope = GroupStory(flushesCount: 8).successors(from: 2_000)[0].scope
        func includes(_ text: String) throws -> Bool {
            scope.includes(try #require(RunName(try file("history-" + text))))
        }
        for text in ["100-64-1-8-64", "100-64-1-4-64-p0-511", "2000-64-9-9-1"] {
            #expect(try includes(text), "\(text)")
        }
        for text in [
            "100-64-1-8-65", "100-65-1-4-64", "100-64-1-16-64", "100-64-9-9-64", "2000-64-8-8-1",
            "100-64-1-8-64-p0-255", "100-64-1-8-64-p512-1023", "2001-64-9-9-1", "101-64-1-8-64",
        ] {
            #expect(try !includes(text), "\(text)")
        }
    }

    @Test func `stays as it is while the parent has a replica`() {
        var cluster = SplitCluster(flushes: 23)
        let before = cluster.nodes[0].disk.files
        cluster.split(100, for: 2_000, on: [0])
        (cluster[2_000].flushesCount, cluster[2_001].flushesCount) = (33, 33)
        cluster.settle()
        cluster.crash(0)
        cluster.settle(discards: true)
        #expect(before.allSatisfy { cluster.nodes[0].disk.files[$0.key] == $0.value })
        #expect(cluster.nodes[0].store.counts.mergedBytes == 0)
        #expect(cluster.nodes[0].store.sharedRunsCount(of: left) == 5)
        cluster.expectWhole()
        cluster.retire(100)
        cluster.expectTrimmed()
        #expect(cluster.nodes[0].store.runs(of: right).count == 5 + 4)
        #expect(cluster.damagedCount == 0)
    }

    @Test func `is trimmed with room for one run, and takes no more space then`() {
        var cluster = SplitCluster(flushes: 60, entryBytes: 200)
        let before = cluster.nodes[0].runBytes
        let largest = cluster.nodes[0].store.runs(of: ReplicaGroupID(100))[0].bytes
        cluster.split(100, for: 2_000, on: [0])
        cluster.nodes[0].peakBytes = 0
        cluster.retire(100)
        cluster.expectTrimmed()
        #expect(cluster.nodes[0].peakBytes <= before * 101 / 100 + largest)
        #expect(cluster.nodes[0].runBytes <= before * 105 / 100)
    }

    @Test func `waits for a successor that is opened after its parent was closed`() {
        var cluster = SplitCluster(flushes: 9)
        cluster.end(100, for: 2_000)
        cluster.open(2_000, on: 0)
        cluster.close(100, on: 0)
        cluster.settle()
        cluster.crash(0)
        cluster.settle()
        cluster.open(2_001, on: 0)
        cluster.retire(100)
        cluster.expectTrimmed()
    }

    @Test func `is not fetched for a snapshot if the parent has left it here`() {
        var cluster = SplitCluster(nodesCount: 2, flushes: 9)
        cluster.split(100, for: 2_000, on: [0])
        cluster.close(100, on: 1)
        for group: UInt32 in [2_000, 2_001] { cluster.openEmpty(group, on: 1) }
        cluster.settle()
        cluster.retire(100)
        cluster.expectTrimmed()
        #expect(cluster.nodes[1].store.counts.fetchedBytes == 0)
    }

    @Test(arguments: 1...2 as ClosedRange<UInt64>)
    func `is fetched once for a parent and its successors`(seed: UInt64) {
        var cluster = SplitCluster(nodesCount: 2, flushes: 21, entryBytes: 100, seed: seed)
        cluster.split(100, for: 2_000, on: [0])
        cluster.close(100, on: 1)
        cluster.settle(discards: true)
        #expect(cluster.nodes[1].disk.files.isEmpty)
        for group: UInt32 in [100, 2_000, 2_001] { cluster.openEmpty(group, on: 1) }
        cluster.settle()
        #expect(cluster.nodes[1].disk.files == cluster.nodes[0].disk.files)
        #expect(cluster.nodes[1].store.counts.fetchedBytes < cluster.nodes[0].runBytes * 102 / 100)
    }

    @Test func `is not trimmed after a fetch until the other successor can do without it`() {
        var cluster = SplitCluster(nodesCount: 2, flushes: 23)
        cluster.split(100, for: 2_000, on: [0])
        cluster.open(2_000, on: 1)
        let run = cluster.nodes[1].store.runs(of: left)[0].name.file
        cluster.nodes[1].disk.files[run] = "damaged"
        cluster.close(100, on: 1)
        cluster.nodes[1].store.discard(ReplicaGroupID(100))
        cluster.settle()
        #expect(cluster.nodes[1].store.orphans == [ReplicaGroupID(100)])
        #expect(cluster.nodes[1].disk.files[run] == cluster.nodes[0].disk.files[run])
        #expect(cluster.nodes[1].store.sharedRunsCount(of: left) == 1)
        cluster.retire(100)
        cluster.expectTrimmed()
    }

    @Test func `keeps of a removed successor nothing`() {
        var cluster = SplitCluster(flushes: 9)
        cluster.split(100, for: 2_000, on: [0])
        cluster.close(2_001, on: 0)
        cluster.retire(100)
        cluster.expectTrimmed()
        cluster.retire(2_000)
        #expect(cluster.nodes[0].disk.files.isEmpty)
    }

    @Test func `is scrubbed and repaired once for all its readers`() throws {
        var cluster = SplitCluster(nodesCount: 2, flushes: 9)
        cluster.split(100, for: 2_000, on: [0, 1])
        let before = cluster.nodes[0].disk.files
        let run = cluster.nodes[0].store.runs(of: left)[0].name.file
        let part = try #require(cluster[100].contents(at: 9).parts.first).file
        for name in [run, part] { cluster.nodes[0].disk.files[name] = "damaged" }
        cluster.scrub(0)
        cluster.settle()
        #expect(cluster.nodes[0].disk.files == before)
        #expect(cluster.nodes[0].store.shortfalls.isEmpty)
        let counts = cluster.nodes[0].store.counts
        #expect(counts.damagedCount == 2 && counts.repairedCount == 2)
        #expect(
            cluster.observations.contains(
                .scrubbed(bytes: before.values.reduce(0) { $0 + $1.count })))
    }

    @Test func `is repaired from a copy that an operator puts there`() {
        var cluster = SplitCluster(flushes: 9)
        cluster.split(100, for: 2_000, on: [0])
        let before = cluster.nodes[0].disk.files
        cluster.nodes[0].disk.files = SortedMap()
        cluster.retire(100)
        #expect(cluster.nodes[0].store.shortfall(of: right)?.isUnsupplied == true)
        cluster.scrub(0)
        cluster.settle()
        for (name, bytes) in before { cluster.nodes[0].disk.files[name] = bytes }
        cluster.settle()
        cluster.expectTrimmed()
    }

    @Test func `counts as unpurged until no file has the texts`() {
        var cluster = SplitCluster(flushes: 9)
        cluster.split(100, for: 2_000, on: [0])
        (cluster[2_000].flushesCount, cluster[2_000].generation) = (10, 10)
        cluster.settle()
        #expect(cluster.nodes[0].store.unpurgedRunsCount(of: left) == 4)
        #expect(cluster.nodes[0].store.unpurgedRunsCount(of: right) == 0)
        cluster.retire(100)
        cluster.expectTrimmed()
        #expect(cluster.observations.count { $0 == .purged } == 1)
    }

    @Test func `loses the runs of a branch before a snapshot covers their flushes`() {
        var cluster = SplitCluster(nodesCount: 2, flushes: 9)
        cluster.split(100, for: 2_000, on: [0])
        cluster.close(100, on: 1)
        let branch = RunName(
            group: ReplicaGroupID(100), first: 1,
            last: HistoryFlush(lineage: 100, number: 8, stamp: 7))
        cluster.nodes[1].disk.files[branch.file] = "another history"
        cluster.crash(1)
        cluster.openEmpty(2_000, on: 1)
        cluster.settle()
        #expect(cluster.nodes[1].disk.files[branch.file] == nil)
        cluster.crash(1)
        cluster.expectWhole()
    }

    /// With some seeds the parent has no flush. One node gets the successors by snapshots.
    @Test(arguments: 0..<4 as Range<UInt64>)
    func `survives crashes through two generations`(seed: UInt64) {
        var cluster = SplitCluster(nodesCount: 3, flushes: seed % 4 * 5, seed: seed)
        cluster.crashInterval = 60
        cluster.split(100, for: 2_000, on: [0, 1])
        cluster[2_000].flushesCount += 3
        cluster[2_001].flushesCount += 6
        cluster[2_001].generation = cluster[2_001].flushesCount
        cluster.settle()
        for group: UInt32 in [2_000, 2_001] { cluster.openEmpty(group, on: 2) }
        // Node 0 keeps the first parent, so it has not trimmed when the second one ends.
        for index in 1...2 { cluster.close(100, on: index) }
        cluster.settle(discards: true)
        cluster.split(2_000, for: 2_002, on: [0, 1])
        cluster[2_002].flushesCount += 7
        cluster[2_003].flushesCount += 1
        cluster[2_003].generation = cluster[2_003].flushesCount
        cluster.settle()
        for group: UInt32 in [2_002, 2_003] { cluster.openEmpty(group, on: 2) }
        cluster.retire(100)
        cluster.retire(2_000)
        cluster.expectTrimmed()
        #expect(cluster.nodes.allSatisfy { $0.disk.files == cluster.nodes[0].disk.files })
        #expect(cluster.damagedCount == 0 && cluster.crashesCount > 10)
    }
}
