import Base
import LogStorage

/// While no replica supplies a missing history file (run) or attachment part, the node searches its
/// own data directory for it, because an operator may have put a copy from a backup there. The node
/// reports each copy that it refuses. This has nothing to do with users' searches for messages.
///
///     list the directory ──▶ wait for removals ──▶ check and adopt each file ──▶ pause ──▶ again
extension HistoryStore {
    struct Searching: Sendable {
        let group: ReplicaGroupID
        /// The files to check. The last element comes next.
        var runs: [Run] = []
        var parts: [AttachmentPart] = []
        /// A worker checks a history file in steps. This is its scanner before the present step.
        var scanner: RunScanner?
        /// Whether that step failed in an earlier check. If it passes now, the file was replaced,
        /// and is checked from its beginning.
        var isRepeat = false
        /// The scanners of failed checks, just before the step that failed. The next check repeats
        /// only that step, so a damaged file is not read in full every 5 s.
        var failed: [RunScanner] = []
        /// The files whose refusal was reported, so that each is reported only once.
        var refused: [FileName] = []
    }

    private static var searchInterval: Duration { .seconds(5) }

    mutating func searchIfDue(_ group: ReplicaGroupID) {
        guard groups[group]?.searching == nil else { return }
        let job = nextJob()
        groups.update(group) { $0.searching = job }
        jobs[job] = .searching(Searching(group: group))
        work(job, .list(scope(of: group)), .maintenance)
    }

    mutating func continueSearching(
        _ job: HistoryJob, _ searching: Searching, _ event: JobEvent, at now: Instant
    ) {
        var searching = searching
        guard let state = groups[searching.group] else { return end(job) }
        switch event {
        case .worked(.listed(let runs, let parts)):
            let history = history(of: searching.group)
            searching.runs = runs.filter {
                state.runs.canAdopt($0.name, into: history) && history.refusal(of: $0.name) == nil
            }
            refuseOthers(among: runs.map(\.name), than: history, &searching)
            searching.parts = parts.filter(state.parts.missing.contains)
            searching.failed.removeAll { !searching.runs.contains($0.file.run) }
            jobs[job] = .searching(searching)
            // Wait for pending removals, because the list may have a file that is about to be
            // removed, with messages that a recovery or a restore gave up.
            return directives.append(.disk([.synchronizeDirectory, .complete(job.token)]))
        case .written, .outOfSpace: break
        case .worked(.checked(let scanner)) where searching.isRepeat || !scanner.isAtEnd:
            let next = searching.isRepeat ? RunScanner(scanner.file) : scanner
            (searching.scanner, searching.isRepeat) = (next, false)
            jobs[job] = .searching(searching)
            return work(job, .check(next), .maintenance)
        case .worked(.checked(let scanner)): adopt(scanner.file.run, for: searching.group, at: now)
        case .worked(.damaged(let damage)):
            searching.failed += [searching.scanner].compactMap(\.self)
            if !state.runs.lists(damage.run) { refuse(damage.run.file, damage.what, &searching) }
        case .worked(.bytes): adopt(searching.parts.removeLast(), for: searching.group, at: now)
        case .worked(.unreadable):
            let part = searching.parts.removeLast()
            refuse(part.file, "its hash is wrong", &searching)
        case .woke where state.isUnsupplied:
            return work(job, .list(scope(of: searching.group)), .maintenance)
        case .woke:
            groups.update(searching.group) { $0.searching = nil }
            return end(job)
        case .worked, .answered: unreachable("a search for files got \(event)")
        }
        checkNext(job, searching, at: now)
    }

    /// Reports the files that contain flushes which the replica lacks, but do not belong to the
    /// group's history. It skips the files of other groups on this node, which were not meant for
    /// this one.
    private mutating func refuseOthers(
        among names: [RunName], than history: KnownHistory, _ searching: inout Searching
    ) {
        let holes = groups[searching.group]?.runs.holes ?? []
        for name in names
        where name.first <= history.flush.number && holes.contains(where: name.flushes.overlaps) {
            guard let reason = history.refusal(of: name),
                !groups.values.contains(where: { $0.runs.lists(name) })
            else { continue }
            refuse(name.file, reason, &searching)
        }
    }

    private mutating func refuse(_ file: FileName, _ reason: String, _ searching: inout Searching) {
        guard !searching.refused.contains(file) else { return }
        searching.refused.append(file)
        directives.append(.observe(.refused(file, reason: reason)))
    }

    private mutating func checkNext(_ job: HistoryJob, _ searching: Searching, at now: Instant) {
        var searching = searching
        if let run = searching.runs.popLast() {
            let failed = searching.failed.first { $0.file.run == run }
            let scanner = failed ?? RunScanner(RunFile(run, cluster: cluster))
            searching.failed.removeAll { $0.file.run == run }
            (searching.scanner, searching.isRepeat) = (scanner, failed != nil)
            work(job, .check(scanner), .maintenance)
        } else if let part = searching.parts.last {
            work(job, .readPart(part), .maintenance)
        } else {
            pause(job, until: now + Self.searchInterval)
        }
        jobs[job] = .searching(searching)
    }

    private mutating func adopt(_ run: Run, for group: ReplicaGroupID, at now: Instant) {
        guard let runs = groups[group]?.runs, runs.canAdopt(run.name, into: history(of: group))
        else { return }
        groups.update(group) { $0.runs.add(run, isConfirmed: true) }
        // The repair of a damaged history file is reported when all its flushes are covered.
        if !runs.damaged.contains(where: { $0.name.flushes.overlaps(run.name.flushes) }) {
            recordRepair(of: run.name.file)
        }
        proceed(at: now)
    }

    private mutating func adopt(_ part: AttachmentPart, for group: ReplicaGroupID, at now: Instant)
    {
        guard groups[group]?.parts.missing.contains(part) == true else { return }
        add(part, for: group)
        recordRepair(of: part.file)
        proceed(at: now)
    }
}
