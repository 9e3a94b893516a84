import CSystem
import Glibc

/// Ends all connections of this process when it crashes, and prints the `CrashNote`.
///
/// Writing the crash report takes a second and more, in which clients and peers would wait on
/// sockets that look alive. If the report goes to a full pipe, writing it never ends, so a timer
/// kills the process after a minute.
public enum CrashSockets {
    /// Call it once, on the first thread.
    ///
    /// - Parameter descriptorsLimit: the limit of this process. Descriptors above a million are
    ///   left alone.
    public static func endAtOnce(descriptorsLimit: Int) throws(SystemCallFailure) {
        descriptorsEnd = Int32(min(descriptorsLimit, 1 << 20))
        var event = sigevent()
        (event.sigev_notify, event.sigev_signo) = (Int32(SIGEV_SIGNAL), SIGKILL)
        guard timer_create(CLOCK_MONOTONIC, &event, &killTimer) == 0 else {
            throw .last("timer_create")
        }
        // The earlier signal actions, by signal number.
        let actions = UnsafeMutablePointer<sigaction>.allocate(capacity: 32)
        actions.initialize(repeating: sigaction(), count: 32)
        actionsBefore = actions
        for signal in [SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV] {
            var action = sigaction()
            action.__sigaction_handler.sa_sigaction = crashed
            // A stack that overflowed has no room for the handler.
            action.sa_flags = SA_SIGINFO | Int32(SA_ONSTACK)
            guard sigaction(signal, &action, &actions[Int(signal)]) == 0 else {
                throw .last("sigaction")
            }
        }
    }
}

// A signal handler may not allocate or take locks, so it reads plain globals that were set before.
nonisolated(unsafe) private var descriptorsEnd: Int32 = 0
nonisolated(unsafe) private var killTimer: timer_t?
nonisolated(unsafe) private var actionsBefore: UnsafeMutablePointer<sigaction>?

/// The signal handler. It ends the connections with `shutdown`, and not with `close`: other threads
/// still run, and must not write into a descriptor that has become another file. Afterwards the
/// earlier handler gets the signal, and reports the crash as usual.
private func crashed(
    _ signal: Int32, _ information: UnsafeMutablePointer<siginfo_t>?,
    _ context: UnsafeMutableRawPointer?
) {
    var delay = itimerspec(it_interval: timespec(), it_value: timespec(tv_sec: 60, tv_nsec: 0))
    _ = timer_settime(killTimer, 0, &delay, nil)
    var descriptor: Int32 = 3
    while descriptor < descriptorsEnd {
        _ = shutdown(descriptor, Int32(SHUT_RDWR))
        descriptor += 1
    }
    // After the connections, because standard error may block.
    csystem_report_applying()
    if let actionsBefore { _ = sigaction(signal, &actionsBefore[Int(signal)], nil) }
    // A fault happens again when the handler returns; a signal that was sent must be sent again.
    if let information, information.pointee.si_code <= 0 { _ = raise(signal) }
}
