import Base
import SystemIO

/// Prints observations on standard error, one line each: for people, or as JSON.
///
/// It never waits for the program that collects them. If too many lines wait to be written, new
/// ones are dropped, and a later line says how many.
struct ObservationPrinter {
    /// What the command line says about the log.
    struct Format: Sendable {
        var isJSON = false
        /// Lines of lower levels are left out.
        var lowestLevel = LogLevel.info
    }

    private let node: NodeID
    private let format: Format
    private var repeats = RepeatedLogLines()
    private var lines: [LogLine] = []
    /// The lines for `takePrinted`, which the node keeps as recent events for operators.
    private var printed: [(time: WallTime, line: LogLine)] = []
    /// The number of dropped lines that has not been reported yet, and when to try that again.
    private var gap: (count: Int, retryAt: Instant)?

    init(node: NodeID, format: Format) {
        self.node = node
        self.format = format
    }

    mutating func print(_ observation: some Loggable) {
        let line = observation.logLine
        guard line.level >= format.lowestLevel else { return }
        let now = SystemClock.now()
        repeats.add(line, at: now.monotonic, into: &lines)
        write(at: now)
    }

    /// When a count of repeated or dropped lines is due to be printed. Mutating, so that the event
    /// loop does not copy the printer.
    var nextDeadline: Instant? {
        mutating get { Instant.earliest(repeats.nextDeadline, gap?.retryAt) }
    }

    mutating func timeDidAdvance(to now: Moment) {
        repeats.timeDidAdvance(to: now.monotonic, into: &lines)
        write(at: now)
    }

    /// The lines since the last call, also those that were dropped.
    mutating func takePrinted() -> [(time: WallTime, line: LogLine)] {
        defer { printed = [] }
        return printed
    }

    private mutating func write(at now: Moment) {
        var missing = gap?.count ?? 0
        if missing > 0 {
            let notice = HangObservation.linesDropped(count: missing).logLine
            if offer(notice, at: now.wall) {
                printed.append((now.wall, notice))
                missing = 0
            }
        }
        for line in lines {
            printed.append((now.wall, line))
            if missing == 0, offer(line, at: now.wall) { continue }
            missing += 1
        }
        lines.removeAll(keepingCapacity: true)
        gap = missing > 0 ? (missing, now.monotonic + .seconds(1)) : nil
    }

    private func offer(_ line: LogLine, at time: WallTime) -> Bool {
        let text =
            format.isJSON ? line.json(from: node, at: time) : line.plain(from: node, at: time)
        return StandardError.offer(text + "\n")
    }
}
