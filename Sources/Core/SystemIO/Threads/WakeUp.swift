import CSystem
import Glibc

/// Wakes a waiting thread from any other thread (eventfd).
public final class WakeUp: Pollable, Sendable {
    public let descriptor: Int32

    public init() throws(SystemCallFailure) {
        descriptor = eventfd(0, Int32(EFD_NONBLOCK) | Int32(EFD_CLOEXEC))
        guard descriptor >= 0 else { throw .last("eventfd") }
    }

    deinit { close(descriptor) }

    /// Wakes the waiting thread. Further calls have no effect until `clear`.
    public func ring() {
        // This only fails if the counter is at its maximum. Then the thread is already woken.
        _ = eventfd_write(descriptor, 1)
    }

    public func clear() {
        var count: eventfd_t = 0
        _ = eventfd_read(descriptor, &count)
    }

    /// Blocks this thread until `ring` is called or `timeout` has passed; nil for no limit.
    ///
    /// - Returns: whether `ring` was called.
    @discardableResult
    public func wait(timeout: Duration? = nil) -> Bool {
        var waiting = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        return retrying { poll(&waiting, 1, EventPoll.milliseconds(of: timeout)) } > 0
    }
}
