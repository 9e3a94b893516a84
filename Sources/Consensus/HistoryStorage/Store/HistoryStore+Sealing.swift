import Base
import LogStorage
import Settings

/// Seals become runs, one after the other in each group.
extension HistoryStore {
    struct Sealing: Sendable {
        var output: RunOutput
        /// Nil while a worker has it.
        var sealer: RunSealer?
        var rows: (any Sendable)?
        /// Nil once they are written.
        var parts: PartWriting?
    }

    mutating func sealIfDue(_ group: ReplicaGroupID, at now: Instant) {
        guard let state = groups[group], state.sealing == nil, let next = state.unwritten.first,
            !isOutOfSpace || space.freeBytes > 2 * settings.stepBytes
        else { return }
        let job = nextJob()
        let (name, sealer) = sealer(for: next, of: group)
        groups.update(group) { ($0.sealing, $0.sealedAt) = (job, now) }
        let parts = next.changes.addedParts
        var sealing = Sealing(output: RunOutput(name, by: job))
        if parts.isEmpty {
            work(job, .seal(sealer), .sealing)
        } else {
            // The run comes last, and its sync of the directory makes their names durable.
            sealing.sealer = sealer
            sealing.parts = PartWriting(parts, previousSeal: state.sealedAt, at: now)
            writeParts(of: &sealing, by: job, at: now)
        }
        jobs[job] = .sealing(sealing)
    }

    func sealer(
        for sealing: any MachineSealing, of group: ReplicaGroupID
    ) -> (name: RunName, sealer: RunSealer) {
        let name = RunName(group: group, first: sealing.seal.number, last: sealing.seal)
        return (name, RunSealer(sealing, into: name, cluster: cluster, settings: settings))
    }

    private mutating func writeParts(of sealing: inout Sealing, by job: HistoryJob, at now: Instant)
    {
        guard let step = sealing.parts?.nextStep(at: now) else {
            unreachable("\(sealing.output.name) has no parts left")
        }
        if sealing.parts?.isAtEnd == true { sealing.parts = nil }
        directives.append(.disk(step + [.complete(job.token)]))
    }

    mutating func continueSealing(
        _ job: HistoryJob, _ sealing: Sealing, _ event: JobEvent, at now: Instant
    ) {
        var sealing = sealing
        let name = sealing.output.name
        switch event {
        case .worked(.sealed(let sealer, let piece, let rows)):
            (sealing.sealer, sealing.rows) = (rows == nil ? sealer : nil, rows)
            write(piece, isLast: rows != nil, to: &sealing.output, by: job)
            counts.sealedBytes += UInt64(piece.count)
        case .written where sealing.parts != nil:
            if let end = sealing.parts?.endOfRest(at: now) { return pause(job, until: end) }
            writeParts(of: &sealing, by: job, at: now)
        case .woke: writeParts(of: &sealing, by: job, at: now)
        case .written:
            guard let sealer = sealing.sealer.take() else { return finish(job, sealing, at: now) }
            work(job, .seal(sealer), .sealing)
        case .outOfSpace:
            // It begins again when the disk has been measured with space.
            isOutOfSpace = true
            let parts = groups[name.group]?.unwritten.first?.changes.addedParts ?? []
            remove([sealing.output.file] + parts.map(\.part.unfinishedFile))
            groups.update(name.group) { $0.sealing = nil }
            directives.append(.observe(.outOfSpace(name)))
            return end(job)
        case .worked, .answered: unreachable("\(name) is sealed, and got \(event)")
        }
        jobs[job] = .sealing(sealing)
    }

    private mutating func finish(_ job: HistoryJob, _ sealing: Sealing, at now: Instant) {
        let run = sealing.output.run
        guard let rows = sealing.rows else { unreachable("\(run.name) ended without rows") }
        end(job)
        isOutOfSpace = false
        let generation = groups[run.name.group]?.purgeGeneration ?? 0
        let newChanges = groups.update(run.name.group) { state -> SealChanges? in
            state.sealing = nil
            let changes = state.unwritten.removeFirst().changes
            // A received snapshot may have overtaken the seal.
            let isNew = run.name.last.number > state.runs.seal.number
            for added in changes.addedParts { state.parts.add(added.part, isNew: isNew) }
            state.parts.remove(changes.removedParts, by: run.name.last.number)
            if isNew { (state.purge, state.stamps) = (changes.purge, changes.stamps) }
            state.runs.sealed(run)
            return isNew ? changes : nil
        }
        if case let changes?? = newChanges {
            followBucket(changes, at: run.name.last.number, of: run.name.group)
        }
        notePurge(of: run.name.group, after: generation)
        // First: runs of other histories must be gone before a snapshot covers their seals.
        proceed(at: now)
        directives.append(.observe(.wrote(run)))
        directives.append(.sealed(run.name.group, run.name.last, rows: rows))
    }
}
