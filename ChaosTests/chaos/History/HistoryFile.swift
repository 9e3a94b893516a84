import Base
import FaultTesting
import SystemIO

/// Writes `history.jsonl` while the run lasts.
final class HistoryFile: RunPart {
    private unowned let run: PlanRun
    private let file: OpenFile
    private var writer = HistoryWriter()
    private var writtenBytes = 0
    private var nextWrite = WorldTime.start
    private var isReadToEnd = false

    private static let interval = 250 * Nanoseconds.millisecond

    init(_ run: PlanRun) throws(ChaosFailure) {
        let folder = run.files.folder
        self.run = run
        do throws(SystemCallFailure) {
            // So that `chaos check` finds a plan after a crash, too.
            try folder.replace(RunRecord.planFileName, by: Bytes(run.plan.text))
            file = try OpenFile(folder.path(of: History.fileName), .replace)
        } catch {
            throw ChaosFailure(error)
        }
    }

    func advance() throws(ChaosFailure) {
        let now = run.now
        guard now >= nextWrite else { return }
        nextWrite = now.advanced(by: Self.interval)
        // Write only up to the oldest open request. A read enters the history with its answer, but
        // its `invoke` line must stand at the time of its start.
        let horizon = min(
            run.clients.workload.oldestRequest?.since ?? now,
            run.part(LeaderReaders.self).oldestRead ?? now)
        try append(writer.lines(of: run.history, before: horizon, at: now))
    }

    func finish() { isReadToEnd = true }

    func close() throws(ChaosFailure) {
        run.history.isReadToEnd = isReadToEnd
        try append(writer.lastLines(of: run.history, at: run.now))
    }

    private func append(_ lines: Bytes) throws(ChaosFailure) {
        let offset = writtenBytes
        writtenBytes += lines.count
        try system { () throws(SystemCallFailure) in try file.write(lines, at: offset) }
    }
}
