import Base
import CSystem
import Glibc
import Synchronization

/// Writes lines to a descriptor on a thread of its own, so that no caller waits for a full pipe or
/// a hanging disk.
public final class QueuedOutput: ThreadBody {
    private struct Backlog {
        /// Bytes that were accepted and are not written yet.
        var bytes = 0
        /// Once the queue is full, it accepts no line until it is empty. So the dropped lines are
        /// consecutive, and one line can report them.
        var isFull = false
    }

    private let descriptor: Int32
    private let bytesMaximum: Int
    private let lines: Mailbox<String>
    private let backlog = Mutex(Backlog())

    /// Starts the thread, which runs until the process ends.
    public static func start(
        to descriptor: Int32, bytesMaximum: Int
    ) throws(SystemCallFailure) -> QueuedOutput {
        let output = try QueuedOutput(descriptor: descriptor, bytesMaximum: bytesMaximum)
        // The thread inherits this mask. It may start before `ProcessSignals` exists, and must not
        // receive the signals that `ProcessSignals` waits for.
        var (blocked, before) = (sigset_t(), sigset_t())
        sigemptyset(&blocked)
        for signal in [SIGTERM, SIGINT, SIGHUP, SIGPIPE] { sigaddset(&blocked, signal) }
        let code = pthread_sigmask(SIG_BLOCK, &blocked, &before)
        guard code == 0 else { throw SystemCallFailure("pthread_sigmask", code: code) }
        defer { pthread_sigmask(SIG_SETMASK, &before, nil) }
        _ = try WorkerThread.start(name: "printing", output)
        return output
    }

    private init(descriptor: Int32, bytesMaximum: Int) throws(SystemCallFailure) {
        self.descriptor = descriptor
        self.bytesMaximum = bytesMaximum
        lines = try Mailbox()
    }

    /// Returns false if the line was dropped, because too many bytes wait. Any thread may call it.
    public func offer(_ line: String) -> Bool {
        let isTaken = backlog.withLock { backlog in
            backlog.isFull =
                backlog.bytes > 0
                && (backlog.isFull || backlog.bytes + line.utf8.count > bytesMaximum)
            if !backlog.isFull { backlog.bytes += line.utf8.count }
            return !backlog.isFull
        }
        if isTaken { lines.post(line) }
        return isTaken
    }

    /// Waits until all lines are written. Returns false if that takes longer than `timeout`.
    @discardableResult
    public func flush(timeout: Duration) -> Bool {
        let deadline = SystemClock.instant() + timeout
        while backlog.withLock({ $0.bytes > 0 }) {
            guard SystemClock.instant() < deadline else { return false }
            usleep(1_000)
        }
        return true
    }

    /// Runs on the thread; see `start`.
    public func run() {
        var batch = ContiguousArray<String>()
        while true {
            lines.receive(into: &batch)
            // One write for each line keeps it whole where several processes share a pipe.
            for line in batch {
                Self.write(line, to: descriptor)
                backlog.withLock { $0.bytes -= line.utf8.count }
            }
        }
    }

    /// Waits as long as it takes. Errors are ignored, since a closed terminal is no reason to stop.
    static func write(_ text: String, to descriptor: Int32) {
        var text = text
        text.withUTF8 { bytes in
            var left = UnsafeRawBufferPointer(bytes)
            while let base = left.baseAddress, !left.isEmpty {
                let count = retrying { Glibc.write(descriptor, base, left.count) }
                // The parent process may have made the descriptor non-blocking.
                if count < 0, errno == EAGAIN, hasRoom(descriptor, timeout: nil) { continue }
                guard count > 0 else { return }
                left = UnsafeRawBufferPointer(rebasing: left[count...])
            }
        }
    }

    /// Whether a write would return, with or without an error, after at most `timeout`.
    static func hasRoom(_ descriptor: Int32, timeout: Duration?) -> Bool {
        var waiting = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        return retrying { poll(&waiting, 1, EventPoll.milliseconds(of: timeout)) } > 0
    }
}
