import AdminWire
import Base
import ClusterRequests
import MembershipWire

/// Lists an account's current log-ins for an operator. `ChangeUser` ends them.
struct ListLogIns: AdminOperation {
    static let route = AdminRoutes.userLogIns
    let input: UserReference
    private var now = WallTime(milliseconds: 0)

    init(input: UserReference) { self.input = input }

    mutating func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        now = node.clientTime
        return [.lookUp(input)]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        switch response {
        case .found(.account(let account)): return [.ask(.lookUp(.logIns(of: account.user)))]
        case .found(.logIns(let all)):
            let current = all.filter { !$0.hasEnded(at: now) }
            return [respond(LogInStatusList(logIns: current.map(LogInStatus.init)))]
        default: return nil
        }
    }
}

/// Lists the outside identities that are linked to an account: its ids at identity providers or at
/// the app's server.
struct ListIdentities: AdminOperation {
    static let route = AdminRoutes.userIdentities
    let input: UserReference

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        [.lookUp(input)]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        guard case .found(.account(let account)) = response else { return nil }
        let rows = account.access.identities.map(IdentityStatus.init)
        return [respond(IdentityList(identities: rows))]
    }
}

extension AccessSummary {
    init(_ account: Account) {
        self.init(hasPassword: !account.hash.isEmpty)
        recoveryCodesCount = account.access.recoveryCodesCount.map { Int($0) }
        let address = account.access.recovery
        // The rest describes the e-mail address for password resets. `next` is an address that is
        // to replace it. The standing of the present address says whether the user has only entered
        // it, a server key or an operator has set it (vouched), or the user has confirmed it.
        guard !address.text.isEmpty else { return }
        (recoveryEmail, nextEmail) = (address.text, address.next.isEmpty ? nil : address.next)
        standing =
            switch address.standing {
            case .entered: .entered
            case .vouched: .vouched
            case .confirmed: .confirmed
            }
    }
}

extension LogInStatus {
    fileprivate init(_ logIn: ListedLogIn) {
        self.init(id: logIn.id.text, device: logIn.id.device, client: logIn.client?.label ?? "")
        (began, refreshed, ip) = (logIn.began, logIn.refreshed, logIn.ip.isEmpty ? nil : logIn.ip)
    }
}

extension IdentityStatus {
    fileprivate init(_ identity: OutsideIdentity) {
        let external = String(decoding: identity.external.array, as: UTF8.self)
        self.init(id: identity.id, external: external)
        (issuer, linked) = (identity.issuer.isEmpty ? nil : identity.issuer, identity.linked)
    }
}

extension ClientDescription {
    var label: String { [name, version].filter { !$0.isEmpty }.joined(separator: " ") }
}
