import Base
import LogStorage
import Settings

/// Once a replica has served a search, its runs get search indexes, the newest first. An index is
/// derived data: no node fetches one, and nothing waits for it.
extension HistoryStore {
    struct Indexing: Sendable {
        var output: RunOutput
        /// Nil while a worker has it.
        var writer: IndexWriter?
    }

    /// Those of the runs that have an index, each with the size of that.
    func indexes(of runs: [Run]) -> [Run] {
        runs.compactMap { run in indexBytes[run.name].map { Run(run.name, bytes: $0) } }
    }

    mutating func indexIfDue() {
        guard indexing == nil, space.isAmple else { return }
        for state in groups.values {
            guard let indexer = state.indexer,
                let run = state.runs.intact.last(where: { indexBytes[$0.name] == nil }),
                run.bytes < space.freeBytes
            else { continue }
            let (job, file) = (nextJob(), RunFile(run, cluster: cluster))
            indexing = job
            jobs[job] = .indexing(
                Indexing(output: RunOutput(run.name, as: run.name.indexFile, by: job)))
            let writer = IndexWriter(of: file, indexer: indexer, settings: settings)
            return beginStep(of: job, with: writer)
        }
        isIndexMissed = false
    }

    /// Searches that scan leave upkeep no processor time, and would so keep themselves slow.
    private mutating func beginStep(of job: HistoryJob, with writer: IndexWriter) {
        work(job, .index(writer), isIndexMissed ? .sealing : .upkeep)
    }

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
            end(job)
            indexBytes[name] = indexing.output.bytes
            return indexIfDue()
        case .written:
            guard space.isAmple, let writer = indexing.writer.take() else {
                return dropIndex(of: name)
            }
            beginStep(of: job, with: writer)
        case .worked(.damaged(let damage)):
            dropIndex(of: name)
            if !noteDamage(damage, at: now) { indexIfDue() }
            return
        case .outOfSpace: return dropIndex(of: name)
        case .worked, .woke, .answered: unreachable("\(name) is indexed, and got \(event)")
        }
        jobs[job] = .indexing(indexing)
    }

    /// A reading could not use the index. That is no news if it has gone with its run.
    mutating func replaceIndex(after damage: RunDamage) {
        guard indexBytes[damage.run] != nil else { return }
        directives.append(.observe(.indexDropped(damage.run.indexFile, what: damage.what)))
        dropIndex(of: damage.run)
        indexIfDue()
    }

    /// Removes the run's index, also one that is being written.
    mutating func dropIndex(of name: RunName) {
        if indexBytes.removeValue(forKey: name) != nil { remove([name.indexFile]) }
        guard let job = indexing, case .indexing(let state)? = jobs[job], state.output.name == name
        else { return }
        remove([state.output.file, name.indexFile])
        end(job)
    }
}
