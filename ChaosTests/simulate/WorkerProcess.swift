import Settings
import Glibc

/// A process that runs seeds. A failed invariant of the tested code ends the process, but must not
/// end the search.
struct WorkerProcess {
    let identifier: pid_t
    /// The read end of the pipe with its output.
    let descriptor: Int32
    /// The start of an incomplete line.
    var partial: [UInt8] = []
    /// The current seed, and whether its report is complete.
    var seed: UInt64
    var isSeedDone = false
    let last: UInt64

    static func start(
        _ options: Options, from first: UInt64, stride: UInt64
    ) throws(OptionsFailure) -> WorkerProcess {
        var arguments = [
            "/proc/self/exe", "--worker", "--seeds", "\(first)..\(options.seeds.upperBound)",
            "--stride", "\(stride)",
        ]
        if options.skipsInvariants { arguments.append("--no-invariants") }
        if options.isOnce { arguments.append("--once") }
        if options.isVerbose { arguments.append("--verbose") }
        if options.keepsGoing { arguments.append("--keep-going") }
        if let planted = options.planted { arguments += ["--plant", planted.rawValue] }
        arguments += options.subject.options(plan: options.plan)
        var ends: [Int32] = [0, 0]
        guard pipe(&ends) == 0 else {
            throw OptionsFailure(message: "cannot create a pipe: errno \(errno)")
        }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO)
        posix_spawn_file_actions_addclose(&actions, ends[0])
        defer {
            posix_spawn_file_actions_destroy(&actions)
            close(ends[1])
        }
        var pointers: [UnsafeMutablePointer<CChar>?] = arguments.map { strdup($0) } + [nil]
        defer { for pointer in pointers { free(pointer) } }
        // The message of a failed invariant is enough; backtraces would hide it.
        setenv("SWIFT_BACKTRACE", "enable=no", 1)
        var identifier: pid_t = 0
        guard posix_spawn(&identifier, "/proc/self/exe", &actions, nil, &pointers, environ) == 0
        else { throw OptionsFailure(message: "cannot start a worker: errno \(errno)") }
        return WorkerProcess(
            identifier: identifier, descriptor: ends[0], seed: first,
            last: options.seeds.upperBound)
    }

    /// Reads complete lines; nil at the end of the output.
    mutating func readLines() -> [String]? {
        var buffer = [UInt8](repeating: 0, count: 65_536)
        let count = read(descriptor, &buffer, buffer.count)
        guard count > 0 else { return nil }
        partial.append(contentsOf: buffer[..<count])
        var lines: [String] = []
        while let end = partial.firstIndex(of: UInt8(ascii: "\n")) {
            lines.append(String(decoding: partial[..<end], as: UTF8.self))
            partial.removeFirst(end + 1)
        }
        return lines
    }

    /// Waits for the end of the process.
    ///
    /// - Returns: the signal that ended it; nil if it exited.
    func reap() -> Int32? {
        var status: Int32 = 0
        waitpid(identifier, &status, 0)
        close(descriptor)
        let signal = status & 0x7F
        return signal == 0 ? nil : signal
    }

    func stop() { kill(identifier, SIGTERM) }
}
