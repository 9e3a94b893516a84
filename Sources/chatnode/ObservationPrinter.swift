import Base
import SystemIO

/// Prints observations on standard error, one line each: for people, or as JSON.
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
    private var printed: [(time: WallTime, line: LogLine)] = []

    init(node: NodeID, format: Format) {
        self.node = node
        self.format = format
    }

    mutating func print(_ observation: some Loggable) {
        let line = observation.logLine
        guard line.level >= format.lowestLevel else { return }
        let now = SystemClock.now()
        repeats.add(line, at: now.monotonic, into: &lines)
        write(at: now.wall)
    }

    /// When repeats that were left out are due.
    var nextDeadline: Instant? { repeats.nextDeadline }

    mutating func timeDidAdvance(to now: Moment) {
        repeats.timeDidAdvance(to: now.monotonic, into: &lines)
        write(at: now.wall)
    }

    /// The lines since the last call.
    mutating func takePrinted() -> [(time: WallTime, line: LogLine)] {
        defer { printed = [] }
        return printed
    }

    private mutating func write(at time: WallTime) {
        for line in lines {
            let text =
                format.isJSON ? line.json(from: node, at: time) : line.plain(from: node, at: time)
            StandardError.write(text + "\n")
            printed.append((time, line))
        }
        lines.removeAll(keepingCapacity: true)
    }
}
