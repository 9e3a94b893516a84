import Base
import LogStorage
import Settings

/// Neighbouring runs become one, so that a page needs fewer reads. Nothing waits for a merge.
extension HistoryStore {
    struct Merging: Sendable {
        var output: RunOutput
        /// Nil while a worker has it.
        var merger: RunMerger?
        let inputs: [Run]
        var nextStep = Instant(nanoseconds: 0)
    }

    /// While the log's syncs are slow, merging goes this many times slower.
    private static var yieldFactor: Int { 4 }

    mutating func mergeIfDue() {
        guard merging == nil, space.isAmple, !isMergingPaused else { return }
        let smallest = groups.values.compactMap { $0.runs.merges(under: settings).first }
            .map { (runs: $0, bytes: $0.reduce(0) { $0 + $1.bytes }) }
            .min { $0.bytes < $1.bytes }
        guard let (runs, bytes) = smallest, 2 * bytes < space.freeBytes else { return }
        let job = nextJob()
        let name = RunName(
            group: runs[0].name.group, first: runs[0].name.first,
            last: runs[runs.count - 1].name.last)
        merging = job
        jobs[job] = .merging(Merging(output: RunOutput(name, by: job), inputs: runs))
        work(
            job, .merge(RunMerger(of: runs, into: name, cluster: cluster, settings: settings)),
            .upkeep)
    }

    mutating func continueMerging(
        _ job: HistoryJob, _ merging: Merging, _ event: JobEvent, at now: Instant
    ) {
        var merging = merging
        switch event {
        case .worked(.merged(let merger, let piece)):
            let isLast = merger.writer.isFinished
            #if PLANTED_FAULTS
                if isLast, settings.plantedFault == .inputsRemovedTooEarly {
                    remove(merging.inputs.map(\.name.file))
                }
            #endif
            merging.merger = isLast ? nil : merger
            let rate = settings.mergeBytesPerSecondMaximum / (isLogSlow ? Self.yieldFactor : 1)
            merging.nextStep = now + duration(ofBytes: piece.count, perSecond: rate)
            write(piece, isLast: isLast, to: &merging.output, by: job)
            counts.mergedBytes += UInt64(piece.count)
        case .written where merging.output.isNamed:
            let run = merging.output.run
            end(job)
            groups.update(run.name.group) { $0.runs.add(run, isConfirmed: true) }
            directives.append(.observe(.wrote(run)))
            return proceed(at: now)
        case .written: pause(job, until: merging.nextStep)
        case .woke:
            guard space.isAmple, let merger = merging.merger.take() else {
                return abandon(job, merging)
            }
            work(job, .merge(merger), .upkeep)
        case .worked(.damaged(let damage)):
            abandon(job, merging)
            if !noteDamage(damage, at: now) { proceed(at: now) }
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
