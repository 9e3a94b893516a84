import SystemIO

/// What the kernel has counted for the nodes' processes.
extension OwnNodes {
    /// Source: proc(5) — bytes that reach the storage layer, unlike those of `read` and `write`.
    enum DiskCounter: String {
        case read = "read_bytes: "
        case written = "write_bytes: "
    }

    /// The sum of all nodes.
    func diskBytes(_ counter: DiskCounter) throws(BenchFailure) -> Int {
        var sum = 0
        for process in processes {
            let text: String
            do throws(SystemCallFailure) {
                text = try ProcessUsage.text(of: "io", in: Folder("/proc/\(process)"))
            } catch {
                throw .usage(error.description)
            }
            let line = text.split(separator: "\n").first { $0.hasPrefix(counter.rawValue) }
            guard let bytes = line.flatMap({ Int($0.dropFirst(counter.rawValue.count)) }) else {
                throw .usage("the kernel does not count a process's use of the disk")
            }
            sum += bytes
        }
        return sum
    }

    /// The most resident memory of any node: now, and since its start.
    func memory() throws(BenchFailure) -> (bytes: Int, peakBytes: Int) {
        do throws(SystemCallFailure) {
            var most = (bytes: 0, peakBytes: 0)
            for process in processes {
                let usage = try ProcessUsage.read(process: process)
                most.bytes = max(most.bytes, usage.residentBytes)
                most.peakBytes = max(most.peakBytes, usage.residentBytesPeak)
            }
            return most
        } catch {
            throw .unreachable(error.description)
        }
    }
}
