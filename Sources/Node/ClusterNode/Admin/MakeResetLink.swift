import Admin
import AdminWire
import Base
import ClusterRequests
import Credentials
import Gateway
import MembershipWire
import Placement

/// Makes a link with which a user can set a new password. It also works for an account without a
/// password, such as an imported one. The account changes only when the link is used.
struct MakeResetLink: AdminOperation {
    static let route = AdminRoutes.resetLink
    let input: ChangeOf<UserReference, ResetLinkRequest>
    private var expires = WallTime(milliseconds: 0)
    private var user: UserID?

    init(input: ChangeOf<UserReference, ResetLinkRequest>) { self.input = input }

    var change: AuditedChange.Request? { user.map { .account($0, action: "reset-link") } }

    mutating func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        let now = node.clientTime(at: moment)
        expires = WallTime(milliseconds: now.milliseconds + Int64(input.body.minutes) * 60_000)
        return [.lookUp(input.subject)]
    }

    mutating func next(_ response: ClusterResponse, on node: borrowing NodeInstance)
        -> [AdminDirective]?
    {
        guard case .found(.account(let account)) = response else { return nil }
        user = account.user
        if let obstacle = account.resetObstacle { return [.refusing(obstacle)] }
        guard let made = node.gateway.read({ $0.resetLink(for: account, until: expires) }) else {
            return [AdminDirective(failing: .failed(.notReady))]
        }
        let link = ResetLink(
            link: made.url, name: account.name, code: made.code, expires: expires)
        return [.audit, respond(link, status: 201)]
    }
}
