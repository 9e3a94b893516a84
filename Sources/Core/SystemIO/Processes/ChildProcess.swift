import Glibc

/// A process that this one started. It is killed when the value is released.
public struct ChildProcess: ~Copyable {
    /// The process id, valid until the process is reaped.
    public let id: Int32
    /// The target of `kill`: the process id, or its negative for a process group.
    private let killTarget: Int32
    private var status: ExitStatus?

    /// How a process ended.
    public enum ExitStatus: Hashable, Sendable, CustomStringConvertible {
        case exited(code: Int32)
        case killed(signal: Int32)

        public var description: String {
            switch self {
            case .exited(let code): "exit status \(code)"
            case .killed(let signal): "signal \(signal)"
            }
        }
    }

    /// Environment variables that a child inherits.
    private static let inherited = [
        "PATH", "HOME", "TMPDIR", "LANG", "LD_LIBRARY_PATH", "SWIFT_BACKTRACE",
    ]

    /// Starts `program`. Standard input is `/dev/null`, and its output is appended to files. The
    /// child does not inherit blocked signals.
    ///
    /// - Parameter variables: further environment variables, as `NAME=value`.
    /// - Parameter leadsGroup: whether the child gets a process group of its own. Then the
    ///   terminal's Ctrl-C does not reach it, and `end` kills its children, too.
    public static func start(
        _ program: String, _ arguments: [String], standardOutput: String = "/dev/null",
        standardError: String, variables: [String] = [], leadsGroup: Bool = false
    ) throws(SystemCallFailure) -> ChildProcess {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0)
        for (descriptor, path) in [(STDOUT_FILENO, standardOutput), (STDERR_FILENO, standardError)]
        {
            posix_spawn_file_actions_addopen(
                &actions, descriptor, path, O_WRONLY | O_CREAT | O_APPEND, 0o600)
        }

        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var none = sigset_t()
        sigemptyset(&none)
        posix_spawnattr_setsigmask(&attributes, &none)
        let group = leadsGroup ? POSIX_SPAWN_SETPGROUP : 0
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK | group))

        var id: pid_t = 0
        let code = withTexts([program] + arguments) { arguments in
            withTexts(variables + environment()) { environment in
                posix_spawnp(&id, program, &actions, &attributes, arguments, environment)
            }
        }
        guard code == 0 else {
            throw SystemCallFailure("posix_spawn", code: code, subject: program)
        }
        return ChildProcess(id: id, leadsGroup: leadsGroup)
    }

    private init(id: Int32, leadsGroup: Bool) {
        self.id = id
        killTarget = leadsGroup ? -id : id
    }

    deinit {
        guard status == nil else { return }
        kill(killTarget, SIGKILL)
        waitpid(id, nil, 0)
    }

    /// How the process ended; nil while it runs.
    public mutating func exitStatus() throws(SystemCallFailure) -> ExitStatus? {
        try reap(WNOHANG)
        return status
    }

    /// Sends SIGTERM. `exitStatus` tells when the process has ended.
    public func terminate() throws(SystemCallFailure) { try send(SIGTERM) }

    /// Sends any signal, unless the process has ended.
    public func send(_ signal: Int32) throws(SystemCallFailure) {
        guard status == nil else { return }
        guard kill(id, signal) == 0 else { throw .last("kill") }
    }

    /// Sends SIGKILL and waits for the end of the process.
    public mutating func end() throws(SystemCallFailure) {
        guard status == nil else { return }
        guard kill(killTarget, SIGKILL) == 0 else { throw .last("kill") }
        try reap(0)
    }

    private mutating func reap(_ options: Int32) throws(SystemCallFailure) {
        guard status == nil else { return }
        var word: Int32 = 0
        let id = id
        let answer = retrying { waitpid(id, &word, options) }
        guard answer >= 0 else { throw .last("waitpid") }
        guard answer == id else { return }
        // Source: wait(2) — the layout of the status word in <bits/waitstatus.h>.
        let signal = word & 0x7F
        status = signal == 0 ? .exited(code: (word >> 8) & 0xFF) : .killed(signal: signal)
    }

    private static func environment() -> [String] {
        inherited.compactMap { name in
            getenv(name).map { "\(name)=\(String(cString: $0))" }
        }
    }

    private static func withTexts<Result>(
        _ texts: [String], _ body: ([UnsafeMutablePointer<CChar>?]) -> Result
    ) -> Result {
        let copies = texts.map { strdup($0) }
        defer { for copy in copies { free(copy) } }
        return body(copies + [nil])
    }
}
