import Glibc

/// The processors of this machine.
public enum Processors {
    /// How many this process can keep busy, at least 1. More threads would use up the CPU quota of
    /// a container early, and the kernel would then pause all threads.
    public static var count: Int {
        let machine = max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN)))
        do throws(SystemCallFailure) {
            return try ProcessUsage.processorsMaximum(of: machine)
        } catch {
            // The count only sizes thread pools, so an unreadable limit must not keep the program
            // from starting.
            return machine
        }
    }
}
