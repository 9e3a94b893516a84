import Base
import SystemIO

/// Runs the `FileInspection` of the node's configuration, secrets and certificates on a thread, one
/// inspection at a time. An inspection reloads changed certificates, and finds *obstacles*: faults
/// that would keep the node from starting again.
struct FileWatch {
    /// An inspection that takes longer is itself reported as an obstacle to a restart, because a
    /// restart would hang on the same files.
    private static let lookSecondsMaximum = 10

    let worker: FileWorker
    private var isLooking = false
    /// How long the current inspection has taken. It counts calls of `ask` instead of reading the
    /// clock, so that a pause of the whole process does not blame the files.
    private var secondsWaited = 0
    private var reported: [String] = []

    init(_ inspection: FileInspection, results: Mailbox<ShellMessage>) throws(SystemCallFailure) {
        worker = try FileWorker(inspection, results: results)
    }

    var restartObstacles: [String] {
        guard secondsWaited >= Self.lookSecondsMaximum else { return reported }
        return reported + [
            "reading the configuration, secrets and certificates has taken over"
                + " \(Self.lookSecondsMaximum) s: check their disk and the resolver"
        ]
    }

    /// Starts an inspection, unless one is running. Call it once a second.
    mutating func ask(at now: Instant, needsOldLinks: Bool) {
        secondsWaited = isLooking ? secondsWaited + 1 : 0
        if !isLooking { worker.tasks.post((now, needsOldLinks)) }
        isLooking = true
    }

    /// Takes an inspection's result, which is nil if no file has changed since a recent report.
    mutating func answered(_ report: FileInspection.Report?) {
        (isLooking, secondsWaited) = (false, 0)
        if let report { reported = report.restartObstacles }
    }
}

/// The thread that runs the inspections.
final class FileWorker: ThreadBody {
    let tasks: Mailbox<(now: Instant, needsOldLinks: Bool)>
    /// The initial state of the inspection. The thread goes on with a copy that only it changes.
    private let first: FileInspection
    private let results: Mailbox<ShellMessage>

    init(_ inspection: FileInspection, results: Mailbox<ShellMessage>) throws(SystemCallFailure) {
        tasks = try Mailbox()
        first = inspection
        self.results = results
    }

    func run() {
        var inspection = first
        var received = ContiguousArray<(now: Instant, needsOldLinks: Bool)>()
        while true {
            tasks.receive(into: &received)
            for task in received {
                inspection.needsOldLinks = task.needsOldLinks
                results.post(.filesInspected(inspection.look(at: task.now)))
            }
        }
    }
}
