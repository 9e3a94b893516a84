import Base
import ClusterRequests
import MembershipWire

/// Delays the answer to a request that has found nothing to revoke, until all nodes know of the
/// revocations so far. The request may be the retry of one that timed out, and some nodes may still
/// accept the token that the first attempt revoked.
struct AwaitRevocations: AdminSteps {
    /// Nil if the account was not found, so that any membership group may have had it.
    let user: UserID?
    /// What the operator has asked for, for the audit log.
    let change: AuditedChange.Request?
    /// What to do after the wait, such as sending the answer.
    let then: [AdminDirective]

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        [.ask(.lookUp(.awaitRevocations(user.map(RevocationScope.init) ?? .allPartitions)))]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        if case .found = response { then } else { nil }
    }
}
