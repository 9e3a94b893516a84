import AdminWire
import Base
import ClusterRequests
import MembershipWire

/// Refuses a request that has found nothing to revoke, once all nodes know of the revocations so
/// far. The request may be the repeat of one that has ended with a timeout.
struct RefuseAfterRevocations: AdminSteps {
    let refusal: AdminDirective
    let change: AuditedChange.Request?

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [.ask(.lookUp(.awaitRevocations(.allPartitions)))]
    }

    func next(_ response: ClusterResponse, on node: borrowing NodeInstance) -> [AdminDirective]? {
        if case .found = response { [refusal] } else { nil }
    }
}

extension ClusterResponse {
    var isNotFound: Bool {
        self == .found(.refused(.notFound)) || self == .membership(.refused(.notFound))
    }
}
