public import Base
public import LogStorage
import Settings

/// A scrub reads all files slowly, so that damage is found while other replicas are intact.
extension HistoryStore {
    struct Scrub: Sendable {
        let job: HistoryJob
        /// The last one comes next.
        var waiting: [Run]
        let totalBytes: Int
        /// Of the runs that are done.
        var doneBytes = 0
        var scanner: RunScanner?
    }

    /// Nodes do not remember their last scrub. So each begins one soon, with any of its runs.
    static var firstScrubDelay: Duration { .seconds(3_600) }

    /// Begins a scrub, in place of one that is under way.
    public mutating func beginScrub(at now: Instant) {
        guard nextScrub != nil else { return }
        if let scrub { end(scrub.job) }
        let runs = groups.values.flatMap(\.runs.intact)
        let start = random.below(runs.count + 1)
        let job = nextJob()
        jobs[job] = .scrubbing
        scrub = Scrub(
            job: job, waiting: Array(runs[start...] + runs[..<start]),
            totalBytes: runs.reduce(0) { $0 + $1.bytes })
        nextScrub = now + settings.scrubInterval
        directives.append(.wantLogCheck)
        updateDeadline()
    }

    /// The answer to `wantLogCheck`; nil without a log.
    public mutating func scrub(_ check: LogCheck?, at now: Instant) {
        guard let job = scrub?.job else { return }
        guard let check else { return checkNext(job) }
        work(job, .checkLog(check), .upkeep)
    }

    mutating func continueScrubbing(_ job: HistoryJob, _ event: JobEvent, at now: Instant) {
        switch event {
        case .worked(.checkedLog(let damage)):
            directives.append(.logChecked(damage))
            checkNext(job)
        case .worked(.checked(let scanner)):
            let bytes = scanner.offset - (scrub?.scanner?.offset ?? 0)
            scrub?.scanner = scanner
            pause(
                job,
                until: now
                    + duration(ofBytes: bytes, perSecond: settings.scrubBytesPerSecondMaximum))
        case .worked(.damaged(let damage)):
            noteDamage(damage, at: now)
            checkNext(job)
        case .woke:
            guard let scanner = scrub?.scanner, !scanner.isAtEnd else { return checkNext(job) }
            work(job, .check(scanner), .upkeep)
        case .worked, .written, .outOfSpace, .answered: unreachable("a scrub got \(event)")
        }
    }

    private mutating func checkNext(_ job: HistoryJob) {
        guard var scrub = scrub.take() else { return }
        scrub.doneBytes += scrub.scanner?.file.run.bytes ?? 0
        while let run = scrub.waiting.popLast() {
            // A merge has checked the runs that it has replaced.
            guard groups[run.name.group]?.runs.intact.contains(run) == true else {
                scrub.doneBytes += run.bytes
                continue
            }
            let scanner = RunScanner(RunFile(run, cluster: cluster))
            scrub.scanner = scanner
            self.scrub = scrub
            return work(job, .check(scanner), .upkeep)
        }
        end(job)
        counts.scrubsCompleted += 1
        directives.append(.observe(.scrubbed(bytes: scrub.totalBytes)))
    }
}
