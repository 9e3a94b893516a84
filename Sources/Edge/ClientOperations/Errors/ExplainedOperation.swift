import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire
import MessageWire

/// Wraps an operation, and turns the refusals that it does not handle into precise errors. A
/// refusal such as `limitReached` does not say which limit or rule it means. The refused request
/// does, so this wrapper remembers the last request.
struct ExplainedOperation: RunningOperation {
    private var operation: any RunningOperation
    private let limits: MachineLimits
    private var asked: ClusterRequest?
    /// The refused command, while the membership group is asked which of several limits it reached.
    private var refused: RefusedCommand?

    init(_ operation: any RunningOperation, under limits: MachineLimits) {
        self.operation = operation
        self.limits = limits
    }

    var isOwnAffair: Bool { operation.isOwnAffair }
    var hasChangedNothing: Bool { operation.hasChangedNothing }

    mutating func start() -> Step { recording(operation.start()) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if let refused {
            let found: MembershipAnswer? = if case .found(let found) = answer { found } else { nil }
            return Self.end(refused.reachedLimits(knowing: found))
        }
        guard let step = operation.next(answer) else { return explain(answer) }
        return recording(step)
    }

    mutating func next(_ result: OperationWorkResult) -> Step? {
        operation.next(result).map { recording($0) }
    }

    mutating func next(_ secret: InviteSecret) -> Step? {
        operation.next(secret).map { recording($0) }
    }
    mutating func next(_ token: RefreshToken) -> Step? {
        operation.next(token).map { recording($0) }
    }

    private mutating func recording(_ step: Step) -> Step {
        if case .ask(let request) = step { asked = request }
        return step
    }

    /// The step that explains a refusal; nil if the last request cannot improve the usual error.
    private mutating func explain(_ answer: ClusterResponse) -> Step? {
        switch (asked, answer) {
        case (.decide(let command)?, .membership(.refused(let refusal))),
            (.record(let command)?, .membership(.refused(let refusal))):
            let command = RefusedCommand(command, under: limits)
            guard refusal == .limitReached, let query = command.limitQuery else {
                return .end(.refused(ErrorReport(refusal, of: command)))
            }
            refused = command
            return .ask(.lookUp(query))
        case (
            .command(.attachment(.create(_, _, let quota)), _)?, .message(.refused(.quotaExceeded))
        ):
            return .end(.refused(.quota(bytes: quota)))
        default: return nil
        }
    }

    private static func end(_ limits: [ReachedLimit]) -> Step {
        .end(.refused(ErrorReport(.limitReached, limits.message)))
    }
}
