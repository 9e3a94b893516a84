public import Base
import SystemIO

/// Why a run had to stop. A broken guarantee is not a failure of this kind, but a `Violation` or a
/// `LoadViolation`.
public enum ChaosFailure: Error, Hashable, Sendable, CustomStringConvertible {
    case system(String)
    /// A node ended that the run did not stop.
    case nodeEnded(NodeID, how: String)
    /// An expected condition did not occur in time.
    case timedOut(String)
    /// The cluster sent an unexpected response.
    case answered(String)
    /// The run received SIGTERM or SIGINT.
    case interrupted

    init(_ failure: SystemCallFailure) { self = .system("\(failure)") }

    public var description: String {
        switch self {
        case .system(let failure): failure
        case .nodeEnded(let node, let how): "\(node) ended by itself: \(how)"
        case .timedOut(let what): "timed out waiting for: \(what)"
        case .answered(let what): what
        case .interrupted: "interrupted"
        }
    }
}

/// Runs `body`, and turns a failed system call into a `ChaosFailure`.
func system<Result>(_ body: () throws(SystemCallFailure) -> Result) throws(ChaosFailure) -> Result {
    do throws(SystemCallFailure) {
        return try body()
    } catch {
        throw ChaosFailure(error)
    }
}
