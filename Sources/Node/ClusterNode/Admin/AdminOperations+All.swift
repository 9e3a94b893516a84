import Admin
import AdminWire
import Base

/// The table of all operations.
extension AdminOperations {
    static let all: [any AdminOperation.Type] =
        monitoring + cluster + growth + storage + chats + users + [MakeResetLink.self] + apps
        + rebuilds + bucket + bucketChecks

    /// What an operator needs to understand and to finish an upgrade from an old format.
    private static let forAnyFormat: [any AdminOperation.Type] =
        monitoring + [
            ShowStatus.self, ListNodes.self, ListGroups.self, ListShards.self, ShowRing.self,
            ShowPlacement.self, ShowUpgrade.self, FinishUpgrade.self, ShowSettings.self,
            ShowZnode.self, ListSessions.self, ShowRoster.self, ShowStorage.self,
        ]

    /// Steps that are no operation serve a page, or continue an operation that has begun.
    static func worksInAnyFormat(_ steps: any AdminSteps) -> Bool {
        !(steps is any AdminOperation) || forAnyFormat.contains { $0 == type(of: steps) }
    }

    package static var paths: [AdminPath] { all.map { $0.path } }

    /// Who may make a request without a body.
    package static func access(method: String, target: String) throws(AdminAnswer)
        -> AdminPath.Access
    {
        try find(method: method, target: target, body: Bytes(), among: all).access
    }
}

/// Refuses an operation while the cluster waits for its upgrade. A node that has just started does
/// not know the format yet, so there the operation first waits for the tables.
struct AwaitFormat: AdminSteps {
    private let operation: any AdminSteps
    private let deadline: Instant

    init(then operation: any AdminSteps, at moment: Moment) {
        (self.operation, deadline) = (operation, moment.monotonic + .seconds(5))
    }

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        if node.tables.isServed { return [.run(operation)] }
        if node.upgradeAdvice == nil, moment.monotonic < deadline { return [.runSoon(self)] }
        let message: String = node.upgradeAdvice ?? "this node has not read all tables yet"
        return [.respond(.refusal(503, "not_ready", message))]
    }
}
