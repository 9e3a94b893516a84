import CSystem
import Glibc

/// SIGTERM, SIGINT and SIGHUP as a file descriptor that `EventPoll` can wait for.
///
/// Create it on the first thread before any other is started, because threads inherit the blocked
/// signals. It also makes the process ignore SIGPIPE.
public struct ProcessSignals: ~Copyable, Pollable {
    public enum Signal: Hashable, Sendable {
        /// SIGTERM or SIGINT.
        case stop
        /// SIGHUP, as log rotation and reloads send it.
        case reload
    }

    public let descriptor: Int32

    /// Blocks SIGHUP, so that it waits until `init`. The signal would otherwise end a process that
    /// is still starting, and systemd takes that for a clean end.
    public static func deferReloads() {
        var set = sigset_t()
        sigemptyset(&set)
        sigaddset(&set, SIGHUP)
        // It fails only for an invalid first argument.
        pthread_sigmask(SIG_BLOCK, &set, nil)
    }

    public init() throws(SystemCallFailure) {
        signal(SIGPIPE, SIG_IGN)
        var set = sigset_t()
        sigemptyset(&set)
        sigaddset(&set, SIGTERM)
        sigaddset(&set, SIGINT)
        sigaddset(&set, SIGHUP)
        let code = pthread_sigmask(SIG_BLOCK, &set, nil)
        guard code == 0 else { throw SystemCallFailure("pthread_sigmask", code: code) }
        let opened = signalfd(-1, &set, Int32(SFD_NONBLOCK) | Int32(SFD_CLOEXEC))
        guard opened >= 0 else { throw .last("signalfd") }
        descriptor = opened
    }

    deinit { close(descriptor) }

    /// A signal that has arrived; nil if there is none.
    public func next() throws(SystemCallFailure) -> Signal? {
        var information = signalfd_siginfo()
        let size = MemoryLayout<signalfd_siginfo>.size
        let count = retrying { read(descriptor, &information, size) }
        if count == size { return Int32(information.ssi_signo) == SIGHUP ? .reload : .stop }
        if errno == EAGAIN { return nil }
        throw .last("read signalfd")
    }
}
