import Backup
import Base
import LogStorage
import Testing

extension MemoryBucket {
    fileprivate func next(
        _ runs: [UInt64], purge: (UInt64, removed: UInt8) = (0, 0), days: Int64 = 0
    ) throws -> BackupProcess {
        process(for: try Capture(at: tick(days: days), runs: runs, purge: purge))
    }

    fileprivate var runs: [String] { stored.keys.filter { $0.contains("/history-") }.sorted() }
}

struct SeriesTests {
    private let bucket = MemoryBucket()

    @Test("a second backup sends only what is new, and both stay")
    func incremental() throws {
        try bucket.next([1, 2]).run()
        let second = try bucket.next([1, 2, 3]).run()
        #expect(second.sent.map { $0.name.text.prefix(7) } == ["state-1", "state-1", "history"])
        #expect(bucket.manifests.count == 2)
    }

    @Test("pruning needs no listing of its own")
    func listings() throws {
        try bucket.next([1]).run()
        let (keeping, pruning) = (try bucket.next([2]), try bucket.next([3]))
        try keeping.run()
        try pruning.run(keeping: 1)
        #expect(pruning.listingsCount == keeping.listingsCount && bucket.surplus.isEmpty)
    }

    @Test("pruning deletes the older backups and the files that only they name")
    func pruning() throws {
        for runs: [UInt64] in [[1, 2], [2, 3], [2, 3, 4]] { try bucket.next(runs).run(keeping: 2) }
        #expect(bucket.manifests.count == 2)
        #expect(bucket.runs.count == 3)
        #expect(bucket.surplus.isEmpty)
    }

    @Test("a part is sent once, and goes with its last backup, or after 7 days if it has none")
    func parts() throws {
        for sentCount in [3, 0] {
            let process = bucket.process(for: try Capture(withPartsAt: bucket.tick(days: 8)))
            try process.run(keeping: 1)
            #expect(process.uploads.count { $0.hasPrefix("attachment-") } == sentCount)
        }
        let part = try #require(bucket.stored.first { $0.key.contains("/attachment-") })
        bucket.stored[part.key]?.modified = bucket.now
        try bucket.next([1]).run(keeping: 1)
        #expect(bucket.surplus.isEmpty)
        bucket.stored[part.key] = (part.value.bytes, bucket.now)
        try bucket.next([1], days: 6).run(keeping: 1)
        #expect(bucket.surplus == [part.key])
        try bucket.next([1], days: 1).run(keeping: 1)
        #expect(bucket.surplus.isEmpty)
    }

    @Test("a new series leaves the old one alone, and uses none of its files")
    func newSeries() throws {
        try bucket.next([1], purge: (1, removed: 1)).run()
        let (old, other) = (Set(bucket.stored.keys), try bucket.next([1], purge: (1, removed: 2)))
        other.hasOtherHistory = true
        let writer = try other.run(keeping: 1)
        #expect((writer.sent.count, writer.otherSeries.count) == (3, 1))
        let next = try bucket.next([1], purge: (1, removed: 2), days: 30).run(keeping: 1)
        #expect(next.series.name == writer.series.name)
        #expect(old.isSubset(of: bucket.stored.keys))
    }

    @Test("a cluster continues and prunes its series behind any number of newer ones")
    func olderSeries() throws {
        let own = try bucket.next([1]).run().series
        var times: [WallTime] = []
        for _ in 0..<12 {
            let drill = try bucket.next([1])
            drill.hasOtherHistory = true
            try drill.run(keeping: 1)
            times.append(bucket.now)
        }
        let (before, next) = (bucket.manifests, try bucket.next([1]))
        bucket.stored[before[12]]?.bytes = Bytes([1])
        next.foreignBackups = times
        let writer = try next.run(keeping: 1)
        #expect(writer.series.name == own.name && writer.reasonForNewSeries == nil)
        #expect(writer.sent.count == 2)
        #expect(Set(before).subtracting(bucket.manifests) == [before[0]])
    }

    @Test("a damaged newest manifest is named even if an older series does not fit either")
    func damagedBesideOlder() throws {
        var reason: String?
        for count in 0..<3 {
            if count == 2 { bucket.stored[bucket.manifests[1]]?.bytes = Bytes([1]) }
            let next = try bucket.next([1])
            next.hasOtherHistory = true
            reason = try next.run().reasonForNewSeries
        }
        #expect(reason?.contains("damaged") == true)
    }

    @Test(
        "a cluster never overwrites a run in the series that another one has begun",
        arguments: 1...12, [false, true])
    func reserved(request: Int, hasLeftover: Bool) throws {
        if hasLeftover { bucket.stored["\(TimeName(bucket.now))/note"] = (Bytes([1]), bucket.now) }
        let first = try bucket.next([1, 2], purge: (1, removed: 1))
        let other = try bucket.next([1, 2], purge: (1, removed: 2))
        (first.clusterID, first.hasOtherHistory) = (ClusterID(origin: 0, nonce: 1), true)
        (other.clusterID, other.hasOtherHistory) = (ClusterID(origin: 5, nonce: 2), true)
        let meanwhile = {
            let running = bucket.running
            #expect(other.attempt(keeping: 1))
            bucket.running = running
        }
        first.stall = (request, meanwhile)
        let count = first.attempt(keeping: 1) ? 2 : 1
        bucket.expectWhole()
        #expect(Set(bucket.manifests.map { $0.prefix { $0 != "/" } }).count == count)
    }

    @Test(
        "only its own cluster resumes a reserved series, and another prunes it after a week",
        arguments: [1, 2] as [UInt64])
    func resumed(nonce: UInt64) throws {
        let (first, name) = (try bucket.next([1]), TimeName(bucket.now))
        (first.clusterID, first.end) = (ClusterID(origin: 0, nonce: 1), 6)
        #expect(!first.attempt(keeping: 1))
        _ = bucket.tick(days: 8)
        let next = try bucket.next([1])
        next.clusterID = ClusterID(origin: 0, nonce: nonce)
        let series = try next.run(keeping: 1).series
        #expect((series.name == name) == (nonce == 1))
        #expect(bucket.surplus == [series.key(of: "begun-by-\(next.clusterID)")])
    }

    @Test("two clusters that begin a series at the same time do not share it")
    func simultaneous() throws {
        let (first, name) = (try bucket.next([1]), TimeName(bucket.now))
        let other = try bucket.next([1])
        // The other cluster has nodes of its own, so those of the first still confirm its backup.
        let meanwhile = {
            let running = bucket.running
            #expect(other.attempt(keeping: 1))
            bucket.running = running
        }
        first.stall = (4, meanwhile)
        #expect(throws: SeriesFailure.taken(name)) { try first.run(keeping: 1) }
        #expect(bucket.manifests == [BackupSeries(name).key(ofManifest: TimeName(bucket.now))])
    }

    @Test(
        "a run of an interrupted backup is used again only if it has the same bytes",
        arguments: [(1, 0), (2, 1)] as [(UInt8, Int)])
    func leftover(removed: UInt8, sentCount: Int) throws {
        let first = try bucket.next([1], purge: (1, removed: 1))
        first.end = 5
        #expect(!first.attempt(keeping: 1))
        #expect((bucket.runs.count, bucket.manifests.count) == (1, 0))
        let second = try bucket.next([1], purge: (1, removed))
        try second.run()
        #expect(second.uploads.count { $0.hasPrefix("history-") } == sentCount)
    }

    @Test("files of no backup go after 7 days, also in a series without one; others' objects stay")
    func grace() throws {
        let series = try bucket.next([1]).run().series
        let abandoned = BackupSeries(TimeName(bucket.tick()))
        let state = "state-1-0123456789abcdef"
        for key in [series.key(of: state), abandoned.key(of: state), series.key(of: "notes")] {
            bucket.stored[key] = (Bytes([1]), bucket.now)
        }
        try bucket.next([1], days: 6).run(keeping: 1)
        #expect(bucket.surplus.count == 3)
        try bucket.next([1], days: 1).run(keeping: 1)
        #expect(bucket.surplus == [series.key(of: "notes")])
    }

    @Test("a file that has vanished fails the backup, and the next one sends it again")
    func vanished() throws {
        try bucket.next([1]).run()
        let (run, second) = (bucket.runs[0], try bucket.next([1]))
        bucket.late = Set(bucket.manifests)
        second.stall = (5, { bucket.stored[run] = nil })
        let file = try #require(FileName(String(run.drop { $0 != "/" }.dropFirst())))
        #expect(throws: SeriesFailure.missing(file)) { try second.run(keeping: 1) }
        #expect(bucket.manifests.count == 1)
        try bucket.next([1]).run()
        bucket.late = []
        bucket.expectWhole()
    }

    @Test("a damaged manifest begins a new series, or stops the pruning that would keep it")
    func damaged() throws {
        for runs: [UInt64] in [[1], [2]] { try bucket.next(runs).run() }
        bucket.stored[bucket.manifests[0]]?.bytes = Bytes([1])
        #expect(throws: SeriesFailure.self) { try bucket.next([2], days: 8).run(keeping: 3) }
        #expect(bucket.runs.count == 2)
        try bucket.next([2]).run(keeping: 1)
        #expect(bucket.surplus.isEmpty)
        bucket.stored[bucket.manifests[0]]?.bytes = Bytes([1])
        #expect(try bucket.next([2]).run().reasonForNewSeries?.contains("damaged") == true)
    }

    @Test("pruning deletes nothing if a manifest that it would keep is listed but missing")
    func lagging() throws {
        try bucket.next([1]).run()
        let (first, second) = (bucket.manifests[0], try bucket.next([2], days: 8))
        second.stall = (13, { bucket.stored[first] = nil })
        #expect(throws: SeriesFailure.vanished(key: first)) { try second.run(keeping: 2) }
        #expect(bucket.runs.count == 2)
    }

    @Test("a backup leaves no manifest while another one runs", arguments: [8, 11])
    func superseded(atRequest request: Int) throws {
        try bucket.next([1]).run()
        let second = try bucket.next([2])
        // These requests come just before and after the manifest. The other backup may yet prune.
        second.stall = (request, { bucket.running = 0 })
        #expect(throws: SeriesFailure.superseded) { try second.run() }
        #expect(bucket.manifests.count == 1)
    }

    @Test("a backup is complete without the cluster, but prunes nothing then")
    func clusterLost() throws {
        try bucket.next([1]).run()
        let second = try bucket.next([2])
        second.stall = (6, { bucket.running = nil })
        #expect(throws: SeriesFailure.unconfirmed) { try second.run(keeping: 1) }
        #expect(bucket.manifests.count == 2)
    }

    @Test("another cluster, a clock that is behind, and a file of over 5 GiB are refused")
    func refusals() throws {
        let (early, time) = (try Capture(at: bucket.now, runs: []), bucket.tick())
        var writer = try bucket.process(for: try Capture(at: time, runs: [])).run()
        #expect(throws: SeriesFailure.later(TimeName(time))) {
            try bucket.process(for: early).run()
        }
        let other = try Capture(at: bucket.tick(), runs: [], cluster: "other")
        #expect(throws: BackupFailure.self) { try bucket.process(for: other).run() }
        let file = BackupFile(early.manifest.groups[0].stateFile, bytes: 5 << 30 + 1)
        #expect(throws: SeriesFailure.tooLarge(file)) { try writer.send(file, at: "") }
    }

    @Test("a folder from the future without a backup stops no backup, and gets none")
    func emptyFolder() throws {
        let marker = "20990101T000000.000Z/"
        bucket.stored[marker] = (Bytes(), bucket.now)
        let first = try bucket.next([1]).run(keeping: 1)
        #expect(first.series.name == TimeName(bucket.now))
        #expect(try bucket.next([1]).run(keeping: 1).series.name == first.series.name)
        #expect(bucket.surplus == [marker])
    }

    @Test("only a time in its one spelling is the name of a series")
    func names() {
        let name = TimeName(WallTime(milliseconds: 1_772_442_000_007))
        #expect(name.description == "20260302T090000.007Z")
        #expect(TimeName(manifest: "manifest-\(name)") == name)
        for text in ["", "\(name)0", "2026030xT090000.007Z", "2026-03-02T09:00:00.007Z"] {
            #expect(TimeName(text) == nil)
        }
    }
}

/// `MemoryBucket` checks after each change that every listed backup is whole.
struct InterruptedSeriesTests {
    /// Each replica merges at its own time, so a later backup may need a history file of an earlier
    /// backup.
    private static func runs(through last: UInt64, _ random: inout SeededRandom) -> [UInt64] {
        (1...last).filter { $0 == last || Bool.random(using: &random) }
    }

    @Test(
        "an interruption at any request leaves all backups whole", arguments: 0..<3 as Range<UInt64>
    )
    func interrupted(seed: UInt64) throws {
        var (random, bucket) = (SeededRandom(seed: seed), MemoryBucket())
        for flush: UInt64 in 2...4 {
            let (runs, kept) = (Self.runs(through: flush, &random), Int(seed % 2) + 1)
            let purge = (flush / 3, removed: UInt8(flush / 3))
            let whole = try bucket.copy().next(runs, purge: purge)
            try whole.run(keeping: kept)
            var outcomes: [MemoryBucket] = []
            // A request without an effect is the same as an end after the one before it.
            for request in 1...whole.requestsCount {
                let copy = bucket.copy()
                let process = try copy.next(runs, purge: purge)
                process.end = request
                #expect(!process.attempt(keeping: kept))
                #expect(copy.manifests.count >= min(kept, bucket.manifests.count))
                outcomes.append(copy)
            }
            bucket = try #require(outcomes.randomElement(using: &random))
        }
        // Nothing from before a purge outlasts the next backups.
        try bucket.next([4], purge: (4, removed: 4), days: 8).run(keeping: 1)
        #expect(bucket.surplus.isEmpty)
        #expect((bucket.manifests.count, bucket.runs.count) == (1, 1))
    }

    @Test(
        "a process that stalls at any request, while another one runs, harms no backup",
        arguments: [nil, 9, 14] as [Int?])
    func overtaken(otherEnd: Int?) throws {
        let start = MemoryBucket()
        try start.next([1, 2]).run()
        // The second process needs what the first one prunes, or prunes what the first one needs.
        for (first, second) in [([2], [1, 2]), ([1, 2], [2])] as [([UInt64], [UInt64])] {
            let whole = try start.copy().next(first)
            try whole.run(keeping: 1)
            for request in 1...whole.requestsCount {
                let bucket = start.copy()
                let (slow, other) = (try bucket.next(first), try bucket.next(second))
                other.end = otherEnd
                slow.stall = (request, { other.attempt(keeping: 1) })
                slow.attempt(keeping: 1)
                bucket.late = []
                bucket.expectWhole()
                #expect(!bucket.manifests.isEmpty)
            }
        }
    }
}
