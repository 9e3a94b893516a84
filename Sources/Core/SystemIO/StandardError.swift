import Base
import Glibc

/// The standard error of this process.
public enum StandardError {
    /// Enough for several thousand log lines.
    private static let queuedBytesMaximum = 1 << 20

    /// Created when the first line is offered. Nil if the system has no thread or descriptor for
    /// it.
    private static let queue: QueuedOutput? = {
        do throws(SystemCallFailure) {
            let queue = try QueuedOutput.start(to: STDERR_FILENO, bytesMaximum: queuedBytesMaximum)
            atexit { StandardError.flush() }
            return queue
        } catch {
            write("the log has no thread, so this process waits for each line: \(error)\n")
            return nil
        }
    }()

    /// Writes `text` with its control characters escaped, and blocks until it is written. Errors
    /// are ignored.
    public static func write(_ text: String) {
        QueuedOutput.write(text.escapingControls, to: STDERR_FILENO)
    }

    /// Writes `line` without waiting. Returns false if it was dropped, because too many wait.
    public static func offer(_ line: String) -> Bool {
        guard let queue else {
            write(line)
            return true
        }
        return queue.offer(line)
    }

    /// Waits up to 2 s until the offered lines are written. This also happens at `exit`.
    public static func flush() { queue?.flush(timeout: .seconds(2)) }

    /// Whether standard error is a full pipe or socket, so that a write would block.
    public static var isBlocked: Bool { !QueuedOutput.hasRoom(STDERR_FILENO, timeout: .zero) }
}
