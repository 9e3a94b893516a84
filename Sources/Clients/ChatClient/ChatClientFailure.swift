/// Why a call or an async sequence of a `RookeryClient` has failed.
public enum ChatClientFailure: Error, Hashable, Sendable, CustomStringConvertible {
    /// An argument is wrong, or `ClientOptions.folder` cannot be written. Nothing was sent.
    case invalid(String)
    /// The cluster has refused the call. Programs should decide by the report's `code`.
    case refused(ErrorReport)
    /// No node answered, so the outcome is unknown. A node that refuses plain text counts as such.
    case unreachable(String)
    /// The log-in has ended, for example because another device removed this one.
    case loggedOut
    /// Too many messages wait to be sent, or too many events wait for the app to read them.
    case overflow
    /// The task was cancelled. The request may still take effect.
    case cancelled
    /// The app has called `close`.
    case closed

    /// The error code of `refused`; nil for the other cases.
    public var code: ErrorCode? {
        if case .refused(let report) = self { report.code } else { nil }
    }

    /// Whether a retry of the same call may succeed.
    var isTemporary: Bool {
        if case .unreachable = self { true } else { code?.retry ?? .no != .no }
    }

    public var description: String {
        switch self {
        case .invalid(let reason): reason
        case .refused(let report):
            "\(report.unknownCode ?? report.code.rawValue): \(report.message)"
        case .unreachable(let reason): "no node answers: \(reason)"
        case .loggedOut: "the log-in has ended: log in again"
        case .overflow: "too many messages or events are waiting"
        case .cancelled: "the task was cancelled"
        case .closed: "the client is closed"
        }
    }
}
