import Base
import LogStorage

/// While no replica supplies a run or a part, the node looks for it in its own directory. An
/// operator may have put a copy from a backup there.
///
///     listed ──▶ earlier removals done ──▶ each file checked, and taken ──▶ pause ──▶ again
extension HistoryStore {
    struct Searching: Sendable {
        let group: ReplicaGroupID
        /// The last one comes next.
        var runs: [Run] = []
        var parts: [AttachmentPart] = []
        /// Before the step that a worker takes.
        var scanner: RunScanner?
        /// Whether that step has failed before. If it passes now, the check begins anew.
        var isRepeat = false
        /// Checks that have failed, before their last step. So damage costs one step each time.
        var failed: [RunScanner] = []
    }

    private static var searchInterval: Duration { .seconds(5) }

    mutating func searchIfDue(_ group: ReplicaGroupID) {
        guard groups[group]?.searching == nil else { return }
        let job = nextJob()
        groups.update(group) { $0.searching = job }
        jobs[job] = .searching(Searching(group: group))
        work(job, .list(scope(of: group)), .upkeep)
    }

    mutating func continueSearching(
        _ job: HistoryJob, _ searching: Searching, _ event: JobEvent, at now: Instant
    ) {
        var searching = searching
        guard let state = groups[searching.group] else { return end(job) }
        switch event {
        case .worked(.listed(let runs, let parts)):
            searching.runs = runs.filter { state.runs.canAdopt($0.name) }
            searching.parts = parts.filter(state.parts.missing.contains)
            searching.failed.removeAll { !searching.runs.contains($0.file.run) }
            jobs[job] = .searching(searching)
            // A run of another history may be listed while its removal waits for the disk.
            return directives.append(.disk([.synchronizeDirectory, .complete(job.token)]))
        case .written, .outOfSpace: break
        case .worked(.checked(let scanner)) where searching.isRepeat || !scanner.isAtEnd:
            let next = searching.isRepeat ? RunScanner(scanner.file) : scanner
            (searching.scanner, searching.isRepeat) = (next, false)
            jobs[job] = .searching(searching)
            return work(job, .check(next), .upkeep)
        case .worked(.checked(let scanner)): adopt(scanner.file.run, for: searching.group, at: now)
        case .worked(.damaged): searching.failed += [searching.scanner].compactMap(\.self)
        case .worked(.bytes): adopt(searching.parts.removeLast(), for: searching.group, at: now)
        case .worked(.unreadable): searching.parts.removeLast()
        case .woke where state.isUnsupplied:
            return work(job, .list(scope(of: searching.group)), .upkeep)
        case .woke:
            groups.update(searching.group) { $0.searching = nil }
            return end(job)
        case .worked, .answered: unreachable("a search for files got \(event)")
        }
        checkNext(job, searching, at: now)
    }

    private mutating func checkNext(_ job: HistoryJob, _ searching: Searching, at now: Instant) {
        var searching = searching
        if let run = searching.runs.popLast() {
            let failed = searching.failed.first { $0.file.run == run }
            let scanner = failed ?? RunScanner(RunFile(run, cluster: cluster))
            searching.failed.removeAll { $0.file.run == run }
            (searching.scanner, searching.isRepeat) = (scanner, failed != nil)
            work(job, .check(scanner), .upkeep)
        } else if let part = searching.parts.last {
            work(job, .readPart(part), .upkeep)
        } else {
            pause(job, until: now + Self.searchInterval)
        }
        jobs[job] = .searching(searching)
    }

    private mutating func adopt(_ run: Run, for group: ReplicaGroupID, at now: Instant) {
        guard let runs = groups[group]?.runs, runs.canAdopt(run.name) else { return }
        groups.update(group) { $0.runs.add(run, isConfirmed: true) }
        // The repair of a damaged run is reported when all its seals are covered.
        if !runs.damaged.contains(where: { $0.name.seals.overlaps(run.name.seals) }) {
            noteRepair(of: run.name.file)
        }
        proceed(at: now)
    }

    private mutating func adopt(_ part: AttachmentPart, for group: ReplicaGroupID, at now: Instant)
    {
        guard groups[group]?.parts.missing.contains(part) == true else { return }
        add(part, for: group)
        noteRepair(of: part.file)
        proceed(at: now)
    }
}
