import Base
import Settings

/// Tracks the history files (runs) of one group on this disk, including those that it has inherited
/// in a split. Their names say which flushes they cover, so there is no manifest. A hole is a range
/// of flushes that no intact file covers.
///
/// After a recovery or a restore, a group can make flushes with the same numbers again, but with
/// other messages. The old and the new sequence of flushes are different *histories*, and a replica
/// must read only files of its own (`KnownHistory`).
struct RunSet: Sendable {
    /// The files that readers use, ascending. None has all flushes of another.
    private(set) var intact: [Run] = []
    /// History files with a damaged block. Their other blocks are still read, until intact files
    /// cover them.
    private(set) var damaged: [Run] = []
    /// Files that a larger one has replaced. They stay until the durable snapshot reaches the flush
    /// `until`, because a start with an older snapshot needs them.
    private var displaced: [(run: Run, until: UInt64)] = []
    /// Files with flushes after `flush`, and files that are not known to be of the replica's
    /// history. Nothing reads them, because they may have messages that a recovery or restore gave
    /// up.
    private(set) var ahead: [Run] = []
    /// The files of `ahead` that are known to be of the history that the replica has or awaits, for
    /// example because another replica has named them when asked for a missing flush.
    private var confirmed: [RunName] = []
    /// The files of `ahead` that this process has fetched, and so has checked for damage.
    /// `confirmFetched` takes only these, because a file found at a start may be a damaged copy.
    private var fetched: [RunName] = []
    /// The replica's last flush. Its state needs the files up to here.
    private(set) var flush = HistoryFlush.none
    /// The number of the last flush in the replica's durable snapshot. After a restart the replica
    /// trusts history files only that far, so only these are merged.
    private(set) var keptCount: UInt64 = 0
    /// The last flush of a snapshot that the replica has received. The snapshot is installed only
    /// when its history files have been fetched.
    private(set) var awaited: HistoryFlush?
    /// Flushes at which other nodes say that one of their files or holes begins. The replica asks
    /// for each section of a hole between these edges separately, so that one lost file does not
    /// hide the files after it.
    private var foreignEdges: [UInt64] = []

    var readable: [Run] { damaged.isEmpty ? intact : intact + damaged }
    var all: [Run] { intact + damaged + displaced.map(\.run) + ahead }

    func lists(_ name: RunName) -> Bool { all.contains { $0.name == name } }

    /// Whether the flush is known to be of the history that the replica has or awaits.
    func knows(_ flush: HistoryFlush) -> Bool {
        intact.contains { $0.name.last == flush } || confirmed.contains { $0.last == flush }
    }

    /// Replaced files that stay only because a transfer still reads them.
    var lingering: [Run] { displaced.filter { $0.until <= keptCount }.map(\.run) }

    /// The flush up to which history files are wanted.
    var wanted: HistoryFlush { awaited.flatMap { $0.number > flush.number ? $0 : nil } ?? flush }

    /// The flushes up to `wanted` that no intact or confirmed history file covers, ascending.
    var holes: [ClosedRange<UInt64>] {
        var holes: [ClosedRange<UInt64>] = []
        var next: UInt64 = 1
        for name in (intact.map(\.name) + confirmed).sorted(by: { $0.first < $1.first }) {
            if name.first > next { holes.append(next...name.first - 1) }
            next = max(next, name.last.number + 1)
        }
        let end = wanted.number
        if next <= end { holes.append(next...end) }
        return holes.filter { $0.lowerBound <= end }
    }

    /// Whether exactly the needed files are here, all intact, and no snapshot is awaited.
    var isTidy: Bool {
        guard damaged.isEmpty, displaced.isEmpty, ahead.isEmpty, awaited == nil,
            foreignEdges.isEmpty, holes.isEmpty
        else { return false }
        return !zip(intact, intact.dropFirst()).contains { earlier, later in
            earlier.name.contains(later.name) || later.name.contains(earlier.name)
        }
    }

    /// Stops the process if a replica could read a history file that is not known to be of its
    /// history.
    func checkInvariants(of group: ReplicaGroupID) {
        invariant(keptCount <= flush.number, "\(group) keeps flush \(keptCount) of \(flush.number)")
        let starts = intact.map(\.name.first)
        invariant(starts == starts.sorted(), "the runs of \(group) begin at \(starts)")
        for name in readable.map(\.name) {
            invariant(
                name.last.number <= flush.number && name.last.lineage == flush.lineage,
                "\(group) is at \(flush) and reads \(name)")
        }
        for name in confirmed {
            invariant(ahead.contains { $0.name == name }, "\(name) is confirmed but not here")
        }
    }

    // MARK: Transfers

    /// The flushes for which to ask other replicas, ascending: the first of each hole, and those
    /// within a hole at which some file is known to begin.
    var flushesToAskFor: [UInt64] {
        let ownEdges = damaged.flatMap { [$0.name.first, $0.name.last.number + 1] }
        let edges = (ownEdges + foreignEdges).sorted()
        return holes.flatMap { hole in
            [hole.lowerBound] + edges.filter { $0 > hole.lowerBound && $0 <= hole.upperBound }
        }
    }

    mutating func recordEdges(of flushes: ClosedRange<UInt64>) {
        for edge in [flushes.lowerBound, flushes.upperBound + 1] where !foreignEdges.contains(edge)
        {
            foreignEdges.append(edge)
        }
    }

    mutating func forgetEdges() { foreignEdges = [] }

    /// The history file of this name for another replica to fetch, also if a merge has replaced it.
    func lendable(_ name: RunName) -> Run? {
        intact.first { $0.name == name } ?? displaced.first { $0.run.name == name }?.run
    }

    /// The local history files from which a fetch of `name` may copy entries. They need not be
    /// trusted, because the checksums of the fetched file show whether the copied bytes are right.
    func donors(for name: RunName) -> [Run] {
        (readable + ahead).filter { $0.name.flushes.overlaps(name.flushes) }
    }

    /// Whether a file that was put into the directory has flushes that the replica lacks, and
    /// belongs to the replica's history.
    func canAdopt(_ name: RunName, into history: KnownHistory) -> Bool {
        history.verdict(on: name) == .belongs && !ahead.contains { $0.name == name }
            && holes.contains { $0.overlaps(name.flushes) }
    }

    // MARK: The replica's state

    /// A replica begins with a snapshot of this history, and reads the history files that belong to
    /// it.
    mutating func open(_ history: KnownHistory) {
        (flush, keptCount) = (history.flush, history.flush.number)
        var trusted = ahead.filter { history.verdict(on: $0.name) == .belongs }
        if isPlanted(.otherLineageAccepted) {
            trusted = ahead.filter { history.scope.includes($0.name) }
        }
        ahead.removeAll(where: trusted.contains)
        intact = trusted.sorted { $0.name.first < $1.name.first }
    }

    /// The replica is gone. The files stay until they are discarded, or another replica uses them.
    mutating func close() {
        let files = all
        self = RunSet()
        ahead = files
    }

    /// The replica has written the history file of its next flush.
    mutating func flushed(_ run: Run) {
        if run.name.last.number > flush.number { flush = run.name.last }
        add(run, isConfirmed: true)
    }

    /// The replica's durable snapshot reaches `kept`.
    mutating func keep(_ kept: HistoryFlush) {
        keptCount = max(keptCount, kept.number)
        if kept.number > flush.number { flush = kept }
        for run in ahead where confirmed.contains(run.name) { add(run, isConfirmed: true) }
    }

    /// Starts waiting for another snapshot, which may be of another history. So the fetched files
    /// stay, but must be confirmed again before they are used.
    mutating func expect(_ flush: HistoryFlush?) {
        awaited = flush
        confirmed = []
    }

    /// Confirms the files that were fetched for an earlier snapshot, if the stamps in the awaited
    /// one prove that they belong to its `history`.
    ///
    /// Asking another replica is not enough. A purge gives that replica's files new names, so this
    /// one would fetch them all again, and would never finish if the next purge always came first.
    /// It purges its own copies after it has installed the snapshot.
    mutating func confirmFetched(by history: KnownHistory) {
        for name in ahead.map(\.name) where fetched.contains(name) && !confirmed.contains(name) {
            // A file that the replica's own flushes have reached must go through `add`. Confirming
            // it here would close its hole although nothing reads it.
            if name.reach > flush.number, history.proves(name) { confirmed.append(name) }
        }
    }

    // MARK: Files

    /// Like `add`, for a file that has just been fetched and checked.
    mutating func addFetched(_ run: Run, isConfirmed: Bool) {
        add(run, isConfirmed: isConfirmed)
        fetched.append(run.name)
    }

    /// Adds a file that is durable under its final name. It is read only if `isConfirmed`, which
    /// means that it is known to belong to the replica's history.
    mutating func add(_ run: Run, isConfirmed: Bool) {
        let name = run.name
        ahead.removeAll { $0.name == name }
        confirmed.removeAll { $0 == name }
        displaced.removeAll { $0.run.name == name }
        guard isConfirmed, name.reach <= flush.number else {
            if intact.contains(run) { return }
            ahead.append(run)
            if isConfirmed { confirmed.append(name) }
            return
        }
        intact.removeAll { $0.name == name }
        intact.insert(run, at: intact.indices.lowerBound { intact[$0].name.first < name.first })
    }

    /// This group or another one has found damage in the history file. If this group reads the
    /// file, it moves to `damaged`. If it is only in `ahead`, it is dropped.
    mutating func recordDamage(of name: RunName) {
        confirmed.removeAll { $0 == name }
        dropUnconfirmed(name)
        guard let index = intact.firstIndex(where: { $0.name == name }) else { return }
        damaged.append(intact.remove(at: index))
        // Go back to the smaller files that the damaged one has replaced. They may be the only
        // intact copies now.
        for (run, _) in displaced where name.contains(run.name) {
            add(run, isConfirmed: true)
        }
    }

    mutating func dropUnconfirmed(_ name: RunName) {
        if !confirmed.contains(name) { ahead.removeAll { $0.name == name } }
    }

    /// Takes the damaged history files whose flushes are covered again.
    mutating func takeRepaired() -> [Run] {
        guard !damaged.isEmpty else { return [] }
        let holes = holes
        let repaired = damaged.filter { run in
            !holes.contains { $0.overlaps(run.name.flushes) }
                && !confirmed.contains { $0.flushes.overlaps(run.name.flushes) }
        }
        damaged.removeAll(where: repaired.contains)
        return repaired
    }

    /// Takes out the files of `ahead` that must go: those within a confirmed file, and some
    /// unconfirmed ones. An unconfirmed file must go in three cases:
    ///
    /// - A purge would have to rewrite it.
    /// - It has no flush after `end`, so a start with a snapshot at `end` would trust it. Which
    ///   files were unconfirmed is not stored.
    /// - Its lineage (the id of the group's first flush) differs, so such a start would refuse to
    ///   run.
    ///
    /// - Parameter end: the last flush of the replica's state, or of the received snapshot that it
    ///   is about to install.
    mutating func takeUselessAhead(at end: HistoryFlush, purge: (any HistoryPurge)?) -> [Run] {
        let useless = ahead.filter { run in
            let name = run.name
            if confirmed.contains(where: { $0 != name && $0.contains(name) }) { return true }
            guard end.number > 0, !confirmed.contains(name) else { return false }
            if isPlanted(.fetchedRunsDiscarded), name.first <= end.number { return true }
            return name.last.number <= end.number || name.last.lineage != end.lineage
                || name.awaitsPurge(purge)
        }
        ahead.removeAll(where: useless.contains)
        confirmed.removeAll { name in useless.contains { $0.name == name } }
        // Also forget the files that have left `ahead` in other ways.
        let remaining = ahead.map(\.name)
        fetched.removeAll { !remaining.contains($0) }
        return useless
    }

    /// Replaces files by a larger one that has their flushes. Returns those that may be removed:
    /// the durable snapshot covers the larger file, and no transfer uses them.
    mutating func takeDisplaced(sparing inUse: [RunName]) -> [Run] {
        var kept: [Run] = []
        for run in intact {
            if let last = kept.last, last.name.contains(run.name) {
                displaced.append((run, until: last.name.reach))
                continue
            }
            while let last = kept.last, run.name.contains(last.name) {
                displaced.append((kept.removeLast(), until: run.name.reach))
            }
            kept.append(run)
        }
        intact = kept
        let useless = lingering.filter { !inUse.contains($0.name) }
        displaced.removeAll { useless.contains($0.run) }
        return useless
    }

    // MARK: Merges

    /// The sets of history files that are due to be merged, the smallest first.
    ///
    /// Flushes 1 to 8, 9 to 16, ..., then 1 to 64, and so on: every node merges the same ranges,
    /// each at its own time. A node that is behind skips the smaller ones. No file has the flushes
    /// of two groups.
    func merges(under settings: HistorySettings) -> [[Run]] {
        var merges: [(runs: [Run], bytes: Int)] = []
        var start = 0
        while start < intact.count {
            let runs = largestMerge(from: start, under: settings)
            if runs.count > 1 { merges.append((Array(runs), runs.reduce(0) { $0 + $1.bytes })) }
            start += runs.count
        }
        return merges.sorted { $0.bytes < $1.bytes }.map(\.runs)
    }

    /// The most files from `start` on that make up an aligned range: its number of flushes is a
    /// power of `runsMerged`, and it begins after a multiple of that number.
    private func largestMerge(from start: Int, under settings: HistorySettings) -> ArraySlice<Run> {
        let before = intact[start].name.first - 1
        var (end, bytes, reached) = (start + 1, 0, before)
        for index in start..<intact.count {
            let name = intact[index].name
            bytes += intact[index].bytes
            guard name.first == reached + 1, name.last.number <= keptCount,
                name.group == intact[start].name.group, bytes <= settings.runBytesMaximum
            else { break }
            reached = name.last.number
            var count: UInt64 = 1
            while count < reached - before { count *= UInt64(settings.runsMerged) }
            guard before.isMultiple(of: count) else { break }
            if count == reached - before { end = index + 1 }
        }
        return intact[start..<end]
    }
}
