import Base
import LogStorage
import Settings

/// Merges neighbouring history files (runs) into one, so that reading a chat touches fewer files.
/// Nothing waits for a merge.
///
/// Two other rewrites are merges with a single input. A purge leaves out deleted texts. A trim
/// leaves out the chats that a split has given to another group; each merge of files that the group
/// has inherited from an ancestor does that as well.
extension HistoryStore {
    struct Merging: Sendable {
        let group: ReplicaGroupID
        var output: RunOutput
        /// Nil while a worker has the merger.
        var merger: RunMerger?
        let inputs: [Run]
        /// The rate limit allows the next step at this time.
        var nextStep = Instant(nanoseconds: 0)
    }

    /// While the log's syncs are slow, merging goes this many times slower.
    private static var yieldFactor: Int { 4 }

    /// Sets `isPurging` if the group has a purge newer than `generation`. A purge's generation is
    /// the number of the flush that ordered it.
    ///
    /// The end of a purge must be reported even if this node rewrites no file, having fetched files
    /// that were purged already. The report makes the node replace its write-ahead log, which still
    /// has the texts.
    mutating func recordPurge(of group: ReplicaGroupID, after generation: UInt64) {
        if groups[group]?.purgeGeneration ?? 0 > generation { isPurging = true }
    }

    mutating func mergeIfDue() {
        guard merging == nil, space.isAmple, !isMergingPaused else { return }
        if isPurging, groups.keys.allSatisfy(isPurged) {
            isPurging = false
            directives.append(.observe(.purged))
        }
        guard let (group, runs) = nextMerge(), let state = groups[group] else { return }
        let job = nextJob()
        let first = runs[0].name
        let purge = state.purge.flatMap { first.first <= $0.generation ? $0 : nil }
        let name = RunName(
            group: first.group, first: first.first, last: runs[runs.count - 1].name.last,
            generation: purge?.generation ?? 0,
            purgeStamp: purge.flatMap { state.stamps[$0.generation] },
            partitions: first.group == group ? nil : state.descent?.share.partitions)
        var merger = RunMerger(of: runs, into: name, cluster: cluster, settings: settings)
        // The merge also purges the inputs that have missed the last purge. Purges up to the flush
        // `clean` have nothing left to remove from any of them.
        let stale = runs.map(\.name).filter { $0.generation < name.generation }
        if let purge, let clean = stale.map(\.cleanThrough).min() {
            merger.purge = (purge, cleanThrough: clean)
            if stale.contains(where: { $0.awaitsPurge(purge) }) { isPurging = true }
        }
        merging = job
        jobs[job] = .merging(Merging(group: group, output: RunOutput(name, by: job), inputs: runs))
        work(job, .merge(merger), .maintenance)
    }

    /// Chooses the next merge, which is usually the smallest. But a file that two successors of a
    /// split share comes first if the other successor has trimmed it already, so that the shared
    /// file can be removed. A merge needs twice the size of its inputs as free space.
    private mutating func nextMerge() -> (group: ReplicaGroupID, runs: [Run])? {
        var smallest: (group: ReplicaGroupID, runs: [Run])?
        for group in dirtyGroups() {
            // After a split, files must not change while the ended group's replica is still here.
            // And rewriting a file that an ancestor still uses would free no space.
            guard let state = groups[group], !isFrozen(state) else { continue }
            var merges = state.merges(in: scope(of: group), under: settings)
            merges.removeAll { runs in runs.contains { isListed($0, byAncestorOf: state) } }
            for runs in merges where 2 * runs.bytes < space.freeBytes {
                if runs.contains(where: { isPartlyTrimmed($0, besides: group) }) {
                    return (group, runs)
                }
            }
            if let runs = merges.first, runs.bytes < smallest?.runs.bytes ?? .max {
                smallest = (group, runs)
            }
        }
        return smallest.flatMap { 2 * $0.runs.bytes < space.freeBytes ? $0 : nil }
    }

    func mergingJob(of group: ReplicaGroupID) -> HistoryJob? {
        guard let merging, case .merging(let state)? = jobs[merging] else { return nil }
        return state.group == group ? merging : nil
    }

    /// Whether the group has no purge left to do. While a received snapshot waits for its files the
    /// answer is no, because that snapshot may bring another purge. So a node that catches up
    /// replaces its log once, instead of once for each group.
    private func isPurged(_ group: ReplicaGroupID) -> Bool {
        guard let state = groups[group] else { return true }
        return state.purgeGeneration <= state.runs.keptCount && state.runs.awaited == nil
            && unpurged(of: group).isEmpty
    }

    mutating func continueMerging(
        _ job: HistoryJob, _ merging: Merging, _ event: JobEvent, at now: Instant
    ) {
        var merging = merging
        switch event {
        case .worked(.merged(let merger, let piece)):
            let isLast = merger.writer.isFinished
            if isPlanted(.inputsRemovedTooEarly), isLast {
                remove(merging.inputs.map(\.name.file))
            }
            merging.merger = isLast ? nil : merger
            let rate = settings.mergeBytesPerSecondMaximum / (isLogSlow ? Self.yieldFactor : 1)
            merging.nextStep = now + duration(ofBytes: piece.count, perSecond: rate)
            write(piece, isLast: isLast, to: &merging.output, by: job)
            counts.mergedBytes += UInt64(piece.count)
        case .written where merging.output.isNamed:
            let run = merging.output.run
            end(job)
            groups.update(merging.group) { $0.runs.add(run, isConfirmed: true) }
            directives.append(.observe(.wrote(run)))
            return proceed(at: now)
        case .written: pause(job, until: merging.nextStep)
        case .woke:
            guard space.isAmple, groups[merging.group].map(isFrozen) == false,
                let merger = merging.merger.take()
            else {
                return abandon(job, merging)
            }
            work(job, .merge(merger), .maintenance)
        case .worked(.damaged(let damage)):
            abandon(job, merging)
            if !recordDamage(damage, at: now) { proceed(at: now) }
            return
        case .outOfSpace: return abandon(job, merging)
        case .worked, .answered: unreachable("\(merging.output.name) is merged, and got \(event)")
        }
        jobs[job] = .merging(merging)
    }

    private mutating func abandon(_ job: HistoryJob, _ merging: Merging) {
        remove([merging.output.file])
        end(job)
    }
}

extension [Run] {
    fileprivate var bytes: Int { reduce(0) { $0 + $1.bytes } }
}

extension HistoryStore.Group {
    var purgeGeneration: UInt64 { purge?.generation ?? 0 }

    /// The history files that a purge must still rewrite.
    var unpurged: [Run] {
        guard let purge else { return [] }
        return (runs.readable + runs.lingering).filter { $0.name.awaitsPurge(purge) }
    }

    /// The inputs of each rewrite that is due: first the merges, then the purges, then the trims.
    func merges(in scope: RunScope, under settings: HistorySettings) -> [[Run]] {
        // A purge begins only when the durable snapshot includes the flush that ordered it;
        // `keptCount` is that snapshot's last flush. A fetched file may have been through a later
        // purge already, and is left alone until the replica has applied that purge.
        let generation = purge?.generation ?? 0
        guard generation <= runs.keptCount, !isEnded else { return [] }
        let merges = runs.merges(under: settings).filter { runs in
            runs.allSatisfy { $0.name.generation <= generation }
        }
        let purges = unpurged.filter { run in
            run.name.last.number <= runs.keptCount && runs.intact.contains(run)
                && !merges.contains { $0.contains(run) }
        }
        let trims = runs.intact.filter { run in
            scope.shares(run.name) && run.name.last.number <= runs.keptCount
                && run.name.generation <= generation && !purges.contains(run)
                && !merges.contains { $0.contains(run) }
        }
        return merges + (purges + trims).map { [$0] }
    }
}
