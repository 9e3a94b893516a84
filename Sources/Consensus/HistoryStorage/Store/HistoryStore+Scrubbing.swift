public import Base
public import LogStorage
import Settings

/// A scrub reads all files slowly, so that damage is found while other replicas are intact. It
/// checks the write-ahead log and the snapshots first, then the history files (runs), and then the
/// attachment parts.
extension HistoryStore {
    struct Scrub: Sendable {
        let job: HistoryJob
        /// The history files to read. The last element comes next.
        var waiting: [Run]
        /// The attachment parts to read after them.
        var parts: [AttachmentPart]
        let totalBytes: Int
        /// The size of the files that have been read.
        var doneBytes = 0
        var scanner: RunScanner?
    }

    /// A node does not remember its last scrub across a restart. So it begins one soon after each
    /// start, with a random file.
    static var firstScrubDelay: Duration { .seconds(3_600) }

    /// Begins a scrub, in place of one that is under way.
    public mutating func beginScrub(at now: Instant) {
        // `nextScrub` is nil until the store has begun its work.
        guard nextScrub != nil else { return }
        if let scrub { end(scrub.job) }
        // Several replicas may read one file.
        var (seenRuns, seenParts) = (Set<Run>(), Set<AttachmentPart>())
        let runs = groups.values.flatMap(\.runs.intact).filter { seenRuns.insert($0).inserted }
        let start = random.below(runs.count + 1)
        let parts = groups.values.flatMap(\.parts.stored.all).filter {
            seenParts.insert($0).inserted
        }
        let firstPart = parts.isEmpty ? 0 : random.below(parts.count)
        let job = nextJob()
        jobs[job] = .scrubbing
        scrub = Scrub(
            job: job, waiting: Array(runs[start...] + runs[..<start]),
            parts: Array(parts[firstPart...] + parts[..<firstPart]),
            totalBytes: runs.reduce(0) { $0 + $1.bytes } + parts.reduce(0) { $0 + $1.range.count })
        nextScrub = now + settings.scrubInterval
        directives.append(.wantLogCheck)
        updateDeadline()
    }

    /// Takes the node's answer to the directive `wantLogCheck`. `check` is nil if it has no log.
    public mutating func scrub(_ check: LogCheck?, at now: Instant) {
        guard let job = scrub?.job else { return }
        guard let check else { return checkNext(job) }
        work(job, .checkLog(check), .maintenance)
    }

    mutating func continueScrubbing(_ job: HistoryJob, _ event: JobEvent, at now: Instant) {
        switch event {
        case .worked(.checkedLog(let damage)):
            directives.append(.logChecked(damage))
            checkNext(job)
        case .worked(.checked(let scanner)):
            let bytes = scanner.offset - (scrub?.scanner?.offset ?? 0)
            scrub?.scanner = scanner
            pause(job, until: now + scrubDuration(of: bytes))
        case .worked(.bytes(let bytes)): pause(job, until: now + scrubDuration(of: bytes.count))
        case .worked(.unreadable(let place, _)):
            if let part = place.part { recordDamage(of: part, at: now) }
            checkNext(job)
        case .worked(.damaged(let damage)):
            recordDamage(damage, at: now)
            checkNext(job)
        case .woke:
            guard let scanner = scrub?.scanner, !scanner.isAtEnd else { return checkNext(job) }
            work(job, .check(scanner), .maintenance)
        case .worked, .written, .outOfSpace, .answered: unreachable("a scrub got \(event)")
        }
    }

    private func scrubDuration(of bytes: Int) -> Duration {
        duration(ofBytes: bytes, perSecond: settings.scrubBytesPerSecondMaximum)
    }

    private mutating func checkNext(_ job: HistoryJob) {
        guard var scrub = scrub.take() else { return }
        scrub.doneBytes += scrub.scanner.take()?.file.run.bytes ?? 0
        while let run = scrub.waiting.popLast() {
            // Skip a file that a merge has replaced meanwhile. The merge has checked it.
            guard intactRun(run.name) == run else {
                scrub.doneBytes += run.bytes
                continue
            }
            let scanner = RunScanner(RunFile(run, cluster: cluster))
            scrub.scanner = scanner
            self.scrub = scrub
            return work(job, .check(scanner), .maintenance)
        }
        if let part = scrub.parts.popLast() {
            scrub.doneBytes += part.range.count
            self.scrub = scrub
            return work(job, .readPart(part), .maintenance)
        }
        end(job)
        counts.scrubsCompleted += 1
        directives.append(.observe(.scrubbed(bytes: scrub.totalBytes)))
    }
}
