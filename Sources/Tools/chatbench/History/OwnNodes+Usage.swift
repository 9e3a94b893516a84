import Configuration
import Glibc
import SystemIO

/// What the kernel has counted for the nodes' processes and disks.
extension OwnNodes {
    /// The bytes that the nodes' disks have read and written, for all programs. The counters of a
    /// process are not used, because they count a small write as the whole large page of the
    /// kernel's cache that it changes.
    func diskBytes() throws(BenchFailure) -> (read: Int, written: Int) {
        var sum = (read: 0, written: 0)
        var devices: [dev_t] = []
        for node in nodes {
            var status = stat()
            guard stat(node.dataDirectory, &status) == 0 else {
                throw .usage(
                    "\(SystemCallFailure("stat", code: errno, subject: node.dataDirectory))")
            }
            guard !devices.contains(status.st_dev) else { continue }
            devices.append(status.st_dev)
            let counters = try Self.counters(of: status.st_dev)
            // Fields 2 and 6 count the sectors of 512 bytes that were read and written. Source: the
            // kernel's Documentation/block/stat.rst.
            sum = (sum.read + 512 * counters[2], sum.written + 512 * counters[6])
        }
        return sum
    }

    private static func counters(of device: dev_t) throws(BenchFailure) -> [Int] {
        // This is MAJOR:MINOR, as Linux packs the two numbers into a `dev_t`.
        let name = "\(device >> 8 & 0xFFF):\(device & 0xFF | device >> 12 & 0xFFF00)"
        let text: String
        do throws(SystemCallFailure) {
            text = try ProcessUsage.text(of: "stat", in: Folder("/sys/dev/block/\(name)"))
        } catch {
            throw .usage("the data directories must be on a block device: \(error)")
        }
        let counters = text.split(whereSeparator: \.isWhitespace).compactMap { Int($0) }
        guard counters.count > 6 else { throw .usage("device \(name) has no counters") }
        return counters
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
