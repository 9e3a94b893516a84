import Base
import FaultTesting
import SystemIO

/// Writes `faults.jsonl` while the run lasts, so that a run that is killed leaves it behind.
final class FaultLogFile: RunPart {
    private unowned let run: PlanRun
    private var nextWrite = WorldTime.start

    init(_ run: PlanRun) { self.run = run }

    func advance() throws(ChaosFailure) {
        guard run.now >= nextWrite else { return }
        let began = run.now
        try close()
        // Writing the growing file holds up the clients, so spend at most 1 % of the time on it.
        let spent = run.now.nanoseconds - began.nanoseconds
        nextWrite = run.now.advanced(by: max(3 * Nanoseconds.second, 100 * spent))
    }

    func close() throws(ChaosFailure) {
        let lines = run.record.log.lines
        let (folder, unfinished) = (run.files.folder, FaultLog.fileName + ".unfinished")
        // No sync: on a busy disk it would hold up the clients.
        try system { () throws(SystemCallFailure) in
            try OpenFile(folder.path(of: unfinished), .replace, permissions: 0o600)
                .write(lines, at: 0)
            try folder.rename(unfinished, to: FaultLog.fileName)
        }
    }
}
