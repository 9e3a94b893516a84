import AdminWire
import Base

/// A route of the admin port, together with the code that serves it. That code is a small state
/// machine for each request, called its steps (`AdminSteps`).
public struct ServedRoute: Sendable {
    public let path: AdminPath
    /// Decodes the parts of a request, such as its query and its body, and makes its steps.
    let begin: @Sendable (AdminParts) throws(AdminFailure) -> any AdminSteps

    public static func operation<Operation: AdminOperation>(_: Operation.Type) -> Self {
        Self(path: Operation.route.path) { parts throws(AdminFailure) in
            Operation(input: try Operation.Input(parts: parts))
        }
    }

    /// For a route that needs no steps of its own, because it only passes its request on: to a
    /// component of the node, or to other steps. Such a route itself writes nothing to the audit
    /// log.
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
