import Glibc

/// Starts this program again, in the same process and with the same arguments.
public enum ProcessRestart {
    /// Returns only if the system refuses. All files and sockets of the process are closed, other
    /// threads end.
    public static func restart() -> SystemCallFailure {
        _ = execv("/proc/self/exe", CommandLine.unsafeArgv)
        return .last("execv")
    }

    /// The kernel names a process after the file that it runs, so `restart` leaves it as `exe`.
    /// This gives it back the name by which `ps` and `start-stop-daemon` find it.
    public static func restoreName() throws(SystemCallFailure) {
        let file = open("/proc/self/comm", O_RDWR | O_CLOEXEC)
        // Without /proc there was no restart.
        guard file >= 0 else { return }
        defer { close(file) }

        var present = [UInt8](repeating: 0, count: 16)
        let count = read(file, &present, 16)
        guard present.prefix(max(0, count)).elementsEqual("exe\n".utf8),
            let name = CommandLine.arguments.first?.split(separator: "/").last
        else { return }
        guard write(file, String(name), name.utf8.count) >= 0 else {
            throw .last("write", "/proc/self/comm")
        }
    }
}
