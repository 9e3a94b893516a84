import Base
import Glibc
import SystemIO

/// A thread that notices when the node's own thread hangs: in a sync of the log, while it reloads a
/// file, or while it writes a crash message into a full pipe.
///
/// Other nodes take over by themselves, because the heartbeats end. So the watchdog only tells the
/// operator, and ends a process that should end but cannot.
final class Watchdog: ThreadBody {
    /// What the node's thread tells the watchdog.
    enum Sign: Sendable {
        /// A sign of life, which comes about once a second.
        case running
        case stopping
    }

    /// After a hang of this length the watchdog logs an error.
    private static let reportSeconds = 5
    /// After a hang of this length it ends the process, but only if the node was asked to stop or
    /// standard error is blocked.
    private static let endSeconds = 15

    let signs: Mailbox<Sign>
    private let node: NodeID
    private let format: ObservationPrinter.Format

    init(node: NodeID, format: ObservationPrinter.Format) throws(SystemCallFailure) {
        signs = try Mailbox()
        self.node = node
        self.format = format
    }

    func run() {
        var received = ContiguousArray<Sign>()
        var isStopping = false
        // Count the waits instead of reading the clock, so that a pause of the whole process adds
        // only one second.
        var seconds = 0
        while true {
            if signs.wakeUp.wait(timeout: .seconds(1)) {
                signs.drain(into: &received)
                if received.contains(.stopping) { isStopping = true }
                if seconds >= Self.reportSeconds { print(HangObservation.ended(seconds: seconds)) }
                seconds = 0
                continue
            }
            seconds += 1
            if seconds == Self.reportSeconds { print(HangObservation.began(seconds: seconds)) }
            guard seconds >= Self.endSeconds else { continue }
            if isStopping || Self.isStopPending || StandardError.isBlocked { end(after: seconds) }
        }
    }

    /// Whether a stop signal is waiting. Only the node's thread takes these signals, so they stay
    /// pending while it hangs.
    private static var isStopPending: Bool {
        var pending = sigset_t()
        return sigpending(&pending) == 0
            && [SIGTERM, SIGINT].contains { sigismember(&pending, $0) == 1 }
    }

    private func end(after seconds: Int) -> Never {
        print(ShellObservation.halted(reason: "the node's thread has hung for \(seconds) s"))
        StandardError.flush()
        // `exit` could wait for a lock that the node's thread holds. 70 is EX_SOFTWARE of
        // sysexits.h.
        _exit(70)
    }

    private func print(_ observation: some Loggable) {
        var printer = ObservationPrinter(node: node, format: format)
        printer.print(observation)
    }
}
