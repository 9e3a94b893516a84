import AdminWire
import Glibc
import SystemIO

/// The nodes' processes, if they run on this machine.
struct ServerProcesses {
    /// Resources that all processes together have used.
    struct Usage {
        var processorTime: Duration = .zero
        var residentBytes = 0
        var residentBytesPeak = 0
    }

    /// Processor time to the nanosecond. `Usage.processorTime` is only as precise as the kernel's
    /// ticks.
    struct ThreadTimes {
        var microseconds = 0.0
        /// The processor time of the nodes' first threads, which run their logic.
        var firstThreadMicroseconds = 0.0

        var firstThreadPercent: Double { 100 * firstThreadMicroseconds / max(1, microseconds) }
    }

    /// The process ids.
    let processes: [Int32]

    init(_ nodes: [NodeStatus]) { processes = nodes.map(\.pid) }

    /// Nil if one of the processes has ended or runs on another machine.
    func usage() -> Usage? {
        var usage = Usage()
        do throws(SystemCallFailure) {
            for process in processes {
                let used = try ProcessUsage.read(process: process)
                usage.processorTime += used.processorTime
                usage.residentBytes += used.residentBytes
                usage.residentBytesPeak += used.residentBytesPeak
            }
        } catch {
            return nil
        }
        return usage
    }

    /// The processor time used since `start`. Nil if one of the processes has ended or runs on
    /// another machine, or if `start` is nil.
    func threadTimes(since start: ThreadTimes? = ThreadTimes()) -> ThreadTimes? {
        guard let start else { return nil }
        var times = ThreadTimes(
            microseconds: -start.microseconds,
            firstThreadMicroseconds: -start.firstThreadMicroseconds)
        for process in processes {
            var (clock, time) = (clockid_t(), timespec())
            guard clock_getcpuclockid(process, &clock) == 0, clock_gettime(clock, &time) == 0
            else { return nil }
            times.microseconds += Double(time.tv_sec) * 1e6 + Double(time.tv_nsec) / 1e3
            do throws(SystemCallFailure) {
                let text = try ProcessUsage.text(of: "schedstat", in: Folder("/proc/\(process)"))
                // The first field is the time that the main thread has run, in nanoseconds.
                times.firstThreadMicroseconds += (Double(text.prefix { $0 != " " }) ?? 0) / 1e3
            } catch {
                return nil
            }
        }
        return times
    }
}
