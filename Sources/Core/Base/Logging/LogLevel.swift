/// What a log line asks of operators, from nothing to acting at once.
public enum LogLevel: Hashable, Comparable, CaseIterable, Sendable {
    /// Detail for finding faults. Off by default.
    case debug
    /// A change of state.
    case info
    /// Service or redundancy is reduced.
    case warn
    /// An operator must act.
    case error

    /// From its name; nil for anything else.
    public init?(name: String) {
        guard let level = Self.allCases.first(where: { $0.name == name }) else { return nil }
        self = level
    }

    /// As it appears in log lines and on the command line.
    public var name: String {
        switch self {
        case .debug: "debug"
        case .info: "info"
        case .warn: "warn"
        case .error: "error"
        }
    }
}
