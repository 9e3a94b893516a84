import Base
import Glibc
import SystemIO

/// Lets a second function block on the event loop (`Turns`) while another one does. For example,
/// scripted users wait for an answer while an operator's step waits for `clusterctl`.
///
/// Each function that blocks needs a stack of its own, so this one has a thread. But that thread
/// and the main one never run at the same time: each wakes the other, and sleeps until it is woken.
/// So the function may use the whole run without a lock. It must start no process, because a node
/// ends with the thread that has started it.
final class Coroutine: ThreadBody, @unchecked Sendable {
    /// A class, because a semaphore must not move.
    private final class Semaphore {
        private let value = UnsafeMutablePointer<sem_t>.allocate(capacity: 1)

        init() { sem_init(value, 0, 0) }

        deinit {
            sem_destroy(value)
            value.deallocate()
        }

        func signal() { sem_post(value) }

        func wait() {
            while sem_wait(value) != 0 { invariant(errno == EINTR, "sem_wait: errno \(errno)") }
        }
    }

    /// Whether the function runs now, and the main thread sleeps.
    private(set) var isRunning = false
    private(set) var isOver = false
    private(set) var isCancelled = false
    /// When the function wants to go on at the latest.
    private(set) var deadline: Instant?
    private let body: () -> Void
    private let resumed = Semaphore()
    private let suspended = Semaphore()

    /// `body` begins with the first `resume`.
    init(name: String, _ body: @escaping () -> Void) throws(ChaosFailure) {
        self.body = body
        do throws(SystemCallFailure) {
            _ = try WorkerThread.start(name: name, self)
        } catch {
            throw ChaosFailure(error)
        }
    }

    // MARK: On the main thread

    /// Lets the function run until it waits or ends.
    func resume() {
        guard !isOver else { return }
        (isRunning, deadline) = (true, nil)
        resumed.signal()
        suspended.wait()
        isRunning = false
    }

    /// Lets the function run to its end. Each of its waits fails at once.
    func cancel() {
        isCancelled = true
        resume()
    }

    // MARK: On its own thread

    func run() {
        resumed.wait()
        body()
        isOver = true
        suspended.signal()
    }

    /// Sleeps until the next `resume`.
    func suspend(until: Instant) throws(ChaosFailure) {
        guard !isCancelled else { throw .interrupted }
        deadline = until
        suspended.signal()
        resumed.wait()
    }
}
