import Base
import LogStorage
import Settings

/// Writes each flush of a group's entries as a history file (run), one after the other.
extension HistoryStore {
    struct Flushing: Sendable {
        var output: RunOutput
        /// Nil while a worker has the flusher.
        var flusher: RunFlusher?
        /// The state of each chat after the flush, in a compact form and without the flushed
        /// entries. The state machine takes it over when the file is durable. A worker makes it in
        /// the last step, so it is nil until then.
        var rows: (any Sendable)?
        /// The flush's attachment parts; nil once they are written.
        var parts: PartWriting?
    }

    mutating func flushIfDue(_ group: ReplicaGroupID, at now: Instant) {
        guard let state = groups[group], state.flushing == nil, let next = state.unwritten.first,
            !isOutOfSpace || space.freeBytes > 2 * settings.stepBytes
        else { return }
        let job = nextJob()
        let (name, flusher) = flusher(for: next, of: group)
        groups.update(group) { ($0.flushing, $0.flushedAt) = (job, now) }
        let parts = next.changes.addedParts
        var flushing = Flushing(output: RunOutput(name, by: job))
        if parts.isEmpty {
            work(job, .flush(flusher), .flushing)
        } else {
            // Write the attachment parts first. The history file's sync of the directory then makes
            // their names durable too.
            flushing.flusher = flusher
            flushing.parts = PartWriting(parts, previousFlush: state.flushedAt, at: now)
            writeParts(of: &flushing, by: job, at: now)
        }
        jobs[job] = .flushing(flushing)
    }

    func flusher(
        for pendingFlush: any PendingFlush, of group: ReplicaGroupID
    ) -> (name: RunName, flusher: RunFlusher) {
        let name = RunName(group: group, first: pendingFlush.flush.number, last: pendingFlush.flush)
        return (name, RunFlusher(pendingFlush, into: name, cluster: cluster, settings: settings))
    }

    private mutating func writeParts(
        of flushing: inout Flushing, by job: HistoryJob, at now: Instant
    ) {
        guard let step = flushing.parts?.nextStep(at: now) else {
            unreachable("\(flushing.output.name) has no parts left")
        }
        if flushing.parts?.isAtEnd == true { flushing.parts = nil }
        directives.append(.disk(step + [.complete(job.token)]))
    }

    mutating func continueFlushing(
        _ job: HistoryJob, _ flushing: Flushing, _ event: JobEvent, at now: Instant
    ) {
        var flushing = flushing
        let name = flushing.output.name
        switch event {
        case .worked(.flushed(let flusher, let piece, let rows)):
            (flushing.flusher, flushing.rows) = (rows == nil ? flusher : nil, rows)
            write(piece, isLast: rows != nil, to: &flushing.output, by: job)
            counts.flushedBytes += UInt64(piece.count)
        case .written where flushing.parts != nil:
            if let end = flushing.parts?.endOfRest(at: now) { return pause(job, until: end) }
            writeParts(of: &flushing, by: job, at: now)
        case .woke: writeParts(of: &flushing, by: job, at: now)
        case .written:
            guard let flusher = flushing.flusher.take() else {
                return finish(job, flushing, at: now)
            }
            work(job, .flush(flusher), .flushing)
        case .outOfSpace:
            // The flush starts again when the disk is next measured with free space.
            isOutOfSpace = true
            let parts = groups[name.group]?.unwritten.first?.changes.addedParts ?? []
            remove([flushing.output.file] + parts.map(\.part.unfinishedFile))
            groups.update(name.group) { $0.flushing = nil }
            directives.append(.observe(.outOfSpace(name)))
            return end(job)
        case .worked, .answered: unreachable("\(name) is being flushed, and got \(event)")
        }
        jobs[job] = .flushing(flushing)
    }

    private mutating func finish(_ job: HistoryJob, _ flushing: Flushing, at now: Instant) {
        let run = flushing.output.run
        guard let rows = flushing.rows else { unreachable("\(run.name) ended without rows") }
        end(job)
        isOutOfSpace = false
        let generation = groups[run.name.group]?.purgeGeneration ?? 0
        let newChanges = groups.update(run.name.group) { state -> FlushChanges? in
            state.flushing = nil
            let changes = state.unwritten.removeFirst().changes
            // The flush is not new if the replica has meanwhile installed a snapshot that includes
            // it.
            let isNew = run.name.last.number > state.runs.flush.number
            for added in changes.addedParts { state.parts.add(added.part, isNew: isNew) }
            state.parts.remove(changes.removedParts, by: run.name.last.number)
            if isNew { (state.purge, state.stamps) = (changes.purge, changes.stamps) }
            state.runs.flushed(run)
            return isNew ? changes : nil
        }
        if case let changes?? = newChanges {
            followBucket(changes, at: run.name.last.number, of: run.name.group)
        }
        recordPurge(of: run.name.group, after: generation)
        // `proceed` removes old files whose messages were dropped by a recovery or a restore. That
        // must come before the flush is reported. Otherwise a snapshot could include flushes with
        // the same numbers, and the next start might take the old files for valid ones.
        proceed(at: now)
        directives.append(.observe(.wrote(run)))
        directives.append(.flushed(run.name.group, run.name.last, rows: rows))
    }
}
