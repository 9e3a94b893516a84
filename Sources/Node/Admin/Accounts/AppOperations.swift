import AdminWire
import Base
import ChatTypes
import ClusterRequests
import Hooks
import MembershipWire

// The operator's calls about server keys, users' abuse reports and the audit log. `start` returns a
// call's first request to the membership groups, which is a query (`lookUp`) or a command
// (`decide`). `next` gets the response.

extension AdminOperations {
    /// Server keys, reports and the audit log.
    public static let apps: [ServedRoute] = [
        .operation(ListKeys.self), .operation(CreateKey.self), .operation(RevokeKeys.self),
        .operation(ConfirmKey.self), .operation(ListReports.self), .operation(CloseReport.self),
        .operation(ListAudit.self),
    ]
}

struct ListKeys: AdminOperation {
    static let route = AdminRoutes.keys
    let input: NoInput

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        [.ask(.lookUp(.app(.keys)))]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        guard case .found(.app(.keys(let keys))) = response else { return nil }
        return [respond(KeyList(keys: keys.map { KeyStatus($0) }))]
    }
}

struct CreateKey: AdminOperation {
    static let route = AdminRoutes.createKey
    let input: KeyCreation
    /// Set after a refusal, while the membership group is asked which limit was reached.
    private var refused: RefusedCommand?

    init(input: KeyCreation) { self.input = input }

    var change: AuditedChange.Request? {
        let rights = input.rights.map(\.jsonName).joined(separator: ",")
        return .key(name: input.name, action: rights.isEmpty ? "create" : "create --may \(rights)")
    }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        return [.ask(.decide(command))]
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        if let refused {
            let keys: MembershipAnswer? = if case .found(let keys) = response { keys } else { nil }
            let message = refused.reachedLimits(knowing: keys).message
            return [.refuse(409, AdminError(code: "limit_reached", message: message))]
        }
        if response == .membership(.refused(.limitReached)) {
            refused = RefusedCommand(command, under: node.limits)
            return refused?.limitQuery.map { [.ask(.lookUp($0))] }
        }
        guard case .membership(.app(.key(let key))) = response else { return nil }
        return [.audit, respond(KeyStatus(key), status: 201)]
    }

    private var command: MembershipCommand {
        .app(.createKey(name: input.name, hash: input.hash, rights: input.rights))
    }
}

struct RevokeKeys: AdminOperation {
    static let route = AdminRoutes.revokeKeys
    let input: KeyRevocation

    var change: AuditedChange.Request? {
        .key(name: input.name, action: input.key.map { "revoke --key \($0)" } ?? "revoke")
    }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        [.ask(.decide(.app(.revokeKeys(name: input.name, input.key))))]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        let unknown = AdminError(code: "not_found", message: "no such bot or key")
        return switch response {
        case .membership(.revoked): [.audit, respond(input)]
        // The request may be a retry whose first attempt has revoked the key. So answer only when
        // all nodes know of all revocations so far.
        case .membership(.refused(.notFound)):
            [.run(AwaitRevocations(user: nil, change: change, then: [.refuse(404, unknown)]))]
        default: nil
        }
    }
}

struct ConfirmKey: AdminOperation {
    static let route = AdminRoutes.confirmKey
    let input: KeyConfirmation

    var change: AuditedChange.Request? {
        .key(name: input.name, action: input.key.map { "confirm --key \($0)" } ?? "confirm")
    }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        guard node.format.has(.endedCredentials) else {
            let message = "no key is suspended before the upgrade is finished"
            return [.refuse(409, AdminError(code: "old_format", message: message))]
        }
        return [.ask(.decide(.app(.confirmKey(name: input.name, input.key))))]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        switch response {
        case .membership(.app(.key(let key))): return [.audit, respond(KeyStatus(key))]
        case .membership(.refused(.notFound)):
            return [.refuse(404, AdminError(code: "not_found", message: "no such bot or key"))]
        case .membership(.refused(.invalidField)):
            let message = "the bot has several keys, and one may have leaked: name one with --key"
            return [.refuse(400, AdminError(code: "invalid_field", message: message))]
        default: return nil
        }
    }
}

struct ListReports: AdminOperation {
    static let route = AdminRoutes.reports
    let input: PageQuery

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        [.ask(.lookUp(.app(.reports(before: ReportID(input.before), limit: input.limit))))]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        guard case .found(.app(.reports(let reports))) = response else { return nil }
        return [respond(ReportList(reports: reports.map { ReportStatus($0) }))]
    }
}

struct CloseReport: AdminOperation {
    static let route = AdminRoutes.closeReport
    let input: ReportID

    var change: AuditedChange.Request? { .reportClosing(input) }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        return [.ask(.decide(.app(.closeReport(input))))]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        switch response {
        case .membership(.app(.reported(_, let wasOpen))):
            [.audit, respond(ReportClosed(input, wasOpen: wasOpen))]
        case .membership(.refused(.notFound)):
            [.refuse(404, AdminError(code: "not_found", message: "no such report"))]
        default: nil
        }
    }
}

struct ListAudit: AdminOperation {
    static let route = AdminRoutes.audit
    let input: AuditQuery

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        let (actor, page) = (input.actor, input.page)
        return [.ask(.lookUp(.app(.audit(of: actor, before: page.before, limit: page.limit))))]
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        guard case .found(.app(.audit(let entries))) = response else { return nil }
        return [respond(AuditList(entries: entries.map { AuditStatus($0) }))]
    }
}

extension KeyStatus {
    fileprivate init(_ key: ServerKey) {
        self.init(
            key: key.id, name: key.name, user: key.bot, rights: key.rights, created: key.created)
        isSuspended = key.isSuspended
    }
}

extension AuditStatus {
    fileprivate init(_ entry: AuditEntry) {
        self.init(
            number: entry.number, time: entry.time, actor: entry.actor, action: entry.action,
            result: entry.result)
        key = entry.key.isEmpty ? nil : entry.key
        user = entry.user
    }
}
