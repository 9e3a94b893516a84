import AdminWire
import Base

/// A row of the table of operations: a route, and the steps with which its requests begin.
public struct ServedRoute: Sendable {
    public let path: AdminPath
    let begin: @Sendable (AdminParts) throws(AdminFailure) -> any AdminSteps

    public static func operation<Operation: AdminOperation>(_: Operation.Type) -> Self {
        Self(path: Operation.route.path) { parts throws(AdminFailure) in
            Operation(input: try Operation.Input(parts: parts))
        }
    }

    /// For a route that reads nothing of the node, and leaves its request to a component or to
    /// other steps. The row names no `change`, so only those steps can write to the audit log.
    public static func passing<Input: Sendable, Answer>(
        _ route: AdminRoute<Input, Answer>,
        to directives: @escaping @Sendable (Input, Moment) -> [AdminDirective]
    ) -> Self {
        Self(path: route.path) { parts throws(AdminFailure) in
            let input: Input = try Input(parts: parts)
            return PassOn { directives(input, $0) }
        }
    }

    /// The same route, whose requests first go through other steps.
    public func wrapped(in outer: @escaping @Sendable (any AdminSteps) -> any AdminSteps) -> Self {
        Self(path: path) { parts throws(AdminFailure) in outer(try begin(parts)) }
    }
}

private struct PassOn: AdminSteps {
    let directives: @Sendable (Moment) -> [AdminDirective]

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] { directives(moment) }
}
