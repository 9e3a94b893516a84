import Base
import Glibc

/// The processor time and memory of a process.
public struct ProcessUsage: Hashable, Sendable {
    /// User and system time of all threads.
    public let processorTime: Duration
    /// Resident memory.
    public let residentBytes: Int
    /// The largest amount of resident memory so far.
    public let residentBytesPeak: Int

    /// Reads the usage of this process, or of `process`.
    public static func read(process: Int32? = nil) throws(SystemCallFailure) -> ProcessUsage {
        let folder = Folder("/proc/\(process.map { String($0) } ?? "self")")
        let status = try text(of: "status", in: folder)
        let stat = try text(of: "stat", in: folder)
        // The second field is the program's name in parentheses, which may contain anything, so
        // count from its end. `fields[12]` and `fields[13]` are then the user and system time.
        let fields = stat[(stat.lastIndex(of: ")") ?? stat.startIndex)...].split(separator: " ")
        guard fields.count > 13, let user = Int(fields[12]), let kernel = Int(fields[13]) else {
            throw SystemCallFailure("read", code: EINVAL, subject: folder.path(of: "stat"))
        }
        let ticksPerSecond = sysconf(Int32(_SC_CLK_TCK))
        return ProcessUsage(
            processorTime: .milliseconds((user + kernel) * 1_000 / max(1, ticksPerSecond)),
            residentBytes: kibibytes("VmRSS:", in: status) << 10,
            residentBytesPeak: kibibytes("VmHWM:", in: status) << 10)
    }

    /// The first 16 KiB of a file below `/proc`.
    public static func text(
        of name: String, in folder: Folder
    ) throws(SystemCallFailure) -> String {
        let file = try OpenFile(folder.path(of: name), .read)
        var failure: SystemCallFailure?
        // Files in /proc report no size, so read until the end.
        let bytes = [UInt8](unsafeUninitializedCapacity: 16 << 10) { buffer, count in
            do throws(SystemCallFailure) {
                count = try file.read(into: UnsafeMutableRawBufferPointer(buffer), at: 0)
            } catch {
                failure = error
            }
        }
        if let failure { throw failure }
        return String(decoding: bytes, as: UTF8.self)
    }

    private static func kibibytes(_ label: String, in status: String) -> Int {
        for line in status.split(separator: "\n") where line.hasPrefix(label) {
            let fields = line.split(whereSeparator: { $0 == " " || $0 == "\t" })
            return fields.count > 1 ? Int(fields[1]) ?? 0 : 0
        }
        return 0
    }
}

/// The limit of file descriptors of this process.
public enum DescriptorLimit {
    /// Raises the soft limit to the hard limit, and returns it.
    @discardableResult
    public static func raise() throws(SystemCallFailure) -> Int {
        var limit = rlimit()
        guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else {
            throw .last("getrlimit")
        }
        if limit.rlim_cur < limit.rlim_max {
            limit.rlim_cur = limit.rlim_max
            guard setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else {
                throw .last("setrlimit")
            }
        }
        return Int(clamping: limit.rlim_cur)
    }
}

/// The open file descriptors of this process.
public enum OpenDescriptors {
    private static let path = "/proc/self/fd"

    /// Their number, without listing them. Nil before Linux 6.2, which does not report it.
    public static func quickCount() -> Int? {
        var status = stat()
        return stat(path, &status) == 0 && status.st_size > 0 ? Int(status.st_size) : nil
    }

    /// Their number, from a list of all. The descriptor that reads the list does not count.
    public static func listedCount() throws(SystemCallFailure) -> Int {
        try Folder(path).names().count - 1
    }
}
