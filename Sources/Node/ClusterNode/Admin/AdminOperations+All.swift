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
