import AdminWire
import Base
import ClusterRequests
import MembershipWire

/// Invalidates all tokens that were issued so far, and answers when all nodes that are registered
/// as running reject them.
struct VoidTokens: AdminOperation {
    static let route = AdminRoutes.voidTokens
    let input: NoInput

    var change: AuditedChange.Request? { .voidTokens }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        return [.ask(.decide(.timeline(.voidTokens)))]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        guard case .membership(.revoked(let index)) = response else { return nil }
        return [.audit, respond(TokensVoided(index: index))]
    }
}
