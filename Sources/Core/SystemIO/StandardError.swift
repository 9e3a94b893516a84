import Base
import Glibc

/// The standard error of this process.
public enum StandardError {
    /// Some thousand lines of a log.
    private static let queuedBytesMaximum = 1 << 20

    /// Starts with the first line. Nil if the system has no thread or descriptor for it.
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

    /// Writes `text` with its controls as escapes, and waits for that. Errors are ignored.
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

    /// Gives the offered lines 2 s to be written. `exit` does so by itself.
    public static func flush() { queue?.flush(timeout: .seconds(2)) }

    /// Whether it is a full pipe or socket.
    public static var isBlocked: Bool { !QueuedOutput.hasRoom(STDERR_FILENO, timeout: .zero) }
}
