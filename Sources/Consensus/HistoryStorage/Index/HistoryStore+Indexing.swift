import Base
import LogStorage
import Settings

/// Builds search indexes. Once users search a group, each of its history files (runs) gets an
/// index, the newest first. All replicas do that, so that a new leader has the indexes too. An
/// index is derived data: no node fetches one, and nothing waits for it.
///
/// Many apps never search, so a group gets no index before its first search. Neither the log nor a
/// snapshot records searches. If followers built no indexes, each change of leader would make
/// searches scan the whole history again.
extension HistoryStore {
    /// What a replica keeps about the searches of its group.
    struct Searches: Sendable {
        /// Whether a search has met a history file without an index, since the indexes were last
        /// complete.
        var missesIndex = false
        /// When this replica next tells the others that users search the group.
        var nextAnnouncement = Instant(nanoseconds: 0)
    }

    /// The state of a job that writes one index.
    struct Indexing: Sendable {
        var output: RunOutput
        /// Nil while a worker has the writer.
        var writer: IndexWriter?
    }

    /// Announcements are repeated for replicas that are new, or were down.
    private static var announcementInterval: Duration { .seconds(10) }

    // MARK: Which groups are searched

    /// Records that this replica serves a search, which starts the indexing.
    mutating func recordSearch(of group: ReplicaGroupID, at now: Instant) {
        let state = groups.update(group) { ($0.isOpen, $0.runs.intact, $0.searches?.missesIndex) }
        guard let (isOpen, runs, missedIndex) = state, isOpen else { return }
        let missesIndex = runs.contains { indexBytes[$0.name] == nil }
        guard missedIndex != missesIndex else { return }
        groups.update(group) {
            $0.searches = $0.searches ?? Searches()
            $0.searches?.missesIndex = missesIndex
        }
        proceed(at: now)
    }

    /// Starts the indexing, because another replica has announced that users search the group.
    mutating func beginIndexing(of group: ReplicaGroupID, at now: Instant) {
        guard let state = groups[group], state.isOpen, state.searches == nil else { return }
        groups.update(group) { $0.searches = Searches() }
        proceed(at: now)
    }

    /// Goes on indexing a group that already has an index. That index shows that users have
    /// searched before the node started, or before a split.
    mutating func resumeIndexing(of group: ReplicaGroupID) {
        guard let runs = groups[group]?.runs.all, !indexes(of: runs).isEmpty else { return }
        groups.update(group) { $0.searches = $0.searches ?? Searches() }
    }

    /// Tells the other replicas that users search the group. This needs no timer, because `proceed`
    /// calls it at least once a second, when the node reports the disk's free space (`measured`).
    mutating func announceSearchesIfDue(_ group: ReplicaGroupID, at now: Instant) {
        let next = groups.update(group) { $0.searches?.nextAnnouncement }
        guard case let due?? = next, due <= now else { return }
        groups.update(group) { $0.searches?.nextAnnouncement = now + Self.announcementInterval }
        directives.append(.announce(group, HistoryMessage(job: HistoryJob(0), .searched)))
    }

    // MARK: Writing indexes

    /// The history files among `runs` that have an index. In the result, `bytes` is the size of the
    /// index.
    func indexes(of runs: [Run]) -> [Run] {
        runs.compactMap { run in indexBytes[run.name].map { Run(run.name, bytes: $0) } }
    }

    /// Starts the next index. Usually one is written at a time, with low priority. But if searches
    /// have to scan a file for lack of its index (`isMissed`), that index may start as a second
    /// job. It need not wait for an index that nobody needs yet, which could take long.
    mutating func indexIfDue() {
        guard let indexer, space.isAmple else { return }
        var due: [Run] = []
        let (indexed, freeBytes) = (indexBytes, space.freeBytes)
        groups.updateEach { _, state in
            guard state.searches != nil else { return }
            let unindexed = state.runs.intact.last { indexed[$0.name] == nil }
            if let run = unindexed, run.bytes < freeBytes {
                due.append(run)
            } else {
                state.searches?.missesIndex = false
            }
        }
        let running = indexing.compactMap(indexOutput).map { $0.name }
        guard running.count < 2, !running.contains(where: isMissed),
            let run = due.first(where: { isMissed($0.name) }) ?? (running.isEmpty ? due.first : nil)
        else { return }
        let (job, file) = (nextJob(), RunFile(run, cluster: cluster))
        indexing.append(job)
        jobs[job] = .indexing(
            Indexing(output: RunOutput(run.name, as: run.name.indexFile, by: job)))
        let writer = IndexWriter(of: file, indexer: indexer, settings: settings)
        beginStep(of: job, on: run.name, with: writer)
    }

    private func indexOutput(of job: HistoryJob) -> RunOutput? {
        if case .indexing(let state)? = jobs[job] { state.output } else { nil }
    }

    /// Whether searches scan the history file for lack of its index.
    private func isMissed(_ name: RunName) -> Bool {
        groups.values.contains { $0.searches?.missesIndex == true && $0.runs.lists(name) }
    }

    /// Has a worker build the next piece of the index. If searches scan the file meanwhile, the
    /// work gets the priority of a flush. Without that priority, their scans would leave it no
    /// processor time, and searches would stay slow.
    private mutating func beginStep(of job: HistoryJob, on name: RunName, with writer: IndexWriter)
    {
        work(job, .index(writer), isMissed(name) ? .flushing : .maintenance)
    }

    /// Takes a job's next step. A worker builds a piece of the index, the disk writes that piece,
    /// and so on until the index is complete.
    mutating func continueIndexing(
        _ job: HistoryJob, _ indexing: Indexing, _ event: JobEvent, at now: Instant
    ) {
        var indexing = indexing
        let name = indexing.output.name
        switch event {
        case .worked(.indexed(let writer, let piece)):
            indexing.writer = writer.isFinished ? nil : writer
            write(piece, isLast: writer.isFinished, to: &indexing.output, by: job)
        case .written where indexing.output.isNamed:
            // That was the last write: the file is synced, and has its final name.
            end(job)
            indexBytes[name] = indexing.output.bytes
            return indexIfDue()
        case .written:
            guard space.isAmple, let writer = indexing.writer.take() else {
                return dropIndex(of: name)
            }
            beginStep(of: job, on: name, with: writer)
        case .worked(.damaged(let damage)):
            dropIndex(of: name)
            if !recordDamage(damage, at: now) { indexIfDue() }
            return
        case .outOfSpace: return dropIndex(of: name)
        case .worked, .woke, .answered: unreachable("\(name) is indexed, and got \(event)")
        }
        jobs[job] = .indexing(indexing)
    }

    /// Rebuilds an index that a search could not read. Does nothing if the index was removed with
    /// its history file meanwhile.
    mutating func replaceIndex(after damage: RunDamage) {
        guard indexBytes[damage.run] != nil else { return }
        directives.append(.observe(.indexDropped(damage.run.indexFile, what: damage.what)))
        dropIndex(of: damage.run)
        indexIfDue()
    }

    /// Removes the history file's index, also one that is being written.
    mutating func dropIndex(of name: RunName) {
        if indexBytes.removeValue(forKey: name) != nil { remove([name.indexFile]) }
        for job in indexing {
            guard let output = indexOutput(of: job), output.name == name else { continue }
            remove([output.file, name.indexFile])
            end(job)
        }
    }
}
