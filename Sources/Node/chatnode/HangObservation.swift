public import Base

/// The log lines about a thread of the process that is blocked.
public enum HangObservation: Loggable {
    /// The node's own thread has hung for this long.
    case began(seconds: Int)
    case ended(seconds: Int)
    /// Standard error was blocked for so long that log lines had to be dropped.
    case linesDropped(count: Int)

    public var logLine: LogLine {
        switch self {
        case .began(let seconds):
            .error(
                "node.detected_hang",
                "the node's thread has hung for \(seconds) s and serves nothing: check the disk",
                .milliseconds(Int64(seconds) * 1_000))
        case .ended(let seconds):
            .info(
                "node.ended_hang", "the node's thread goes on after \(seconds) s",
                .milliseconds(Int64(seconds) * 1_000))
        case .linesDropped(let count):
            .error(
                "node.dropped_log_lines",
                "dropped \(count) lines of this log: check the program or the disk that takes it",
                .count(count))
        }
    }
}
