import AdminWire
import Base
import ChatTypes
import Gateway
import Membership
import Placement
import Replication
import Settings

/// Server keys, reports and the audit log, for operators.
extension NodeInstance {
    mutating func carryOut(_ request: AppRequest, for connection: ConnectionID, at moment: Moment) {
        let query: AppQuery
        switch request {
        case .createKey(let key):
            let command = AppCommand.createKey(name: key.name, hash: key.hash, rights: key.rights)
            return decide(.app(command), for: connection, .app(request), at: moment)
        case .revokeKeys(let keys):
            let command = AppCommand.revokeKeys(name: keys.name, keys.key)
            return decide(.app(command), for: connection, .app(request), at: moment)
        case .keys: query = .keys
        case .reports(let page): query = .reports(before: ReportID(page.before), limit: page.limit)
        case .audit(let page, let actor):
            query = .audit(of: actor, before: page.before, limit: page.limit)
        }
        lookUp(MembershipQuery.app(query), for: connection, .app(request), at: moment)
    }

    /// The changes of operators also go into the audit log.
    mutating func passOnObservations(at moment: Moment, into directives: inout [NodeDirective]) {
        for observation in observations {
            directives.append(.observe(observation))
            guard case .audit(let change) = observation else { continue }
            audit.add(
                AuditEntry(
                    .operator, action: change.subject.what, result: change.result.description,
                    at: clientTime(at: moment)))
        }
        observations.removeAll(keepingCapacity: true)
    }

    /// Returns whether a batch was due. Heartbeats bring a node here often enough for repeats.
    mutating func proposeAudit(at moment: Moment) -> Bool {
        guard audit.hasWork, tables.format >= .rules, let group = plan.membershipGroup?.id,
            let batch = audit.takeBatch(at: moment.monotonic)
        else { return false }
        submit(
            MembershipCommand.app(.audit(batch)).encoded(), to: group, as: .command, .harmless,
            for: .audit, at: moment)
        return true
    }
}

extension AdminAnswer {
    init(to request: AppRequest, _ result: RequestResult) {
        let isChange = AuditedChange.Request(request) != nil
        let response = ClusterResponse(result, isChange ? .membershipReply : .membershipAnswer)
        switch (response, request) {
        case (.membership(.app(.key(let key))), _):
            self.init(status: 201, body: KeyStatus(key).encoded())
        case (.membership(.revoked), .revokeKeys(let revocation)):
            self.init(status: 200, body: revocation.encoded())
        case (.found(.app(.keys(let keys))), _):
            self.init(status: 200, body: KeyList(keys: keys.map { KeyStatus($0) }).encoded())
        case (.found(.app(.reports(let reports))), _):
            let list = ReportList(reports: reports.map { ReportStatus($0) })
            self.init(status: 200, body: list.encoded())
        case (.found(.app(.audit(let entries))), _):
            let list = AuditList(entries: entries.map { AuditStatus($0) })
            self.init(status: 200, body: list.encoded())
        case (.membership(.refused(.notFound)), _):
            let error = AdminError(code: "not_found", message: "no such bot or key")
            self.init(status: 404, body: error.encoded())
        default: self.init(failing: response)
        }
    }
}

extension AuditedChange.Request {
    /// Nil for a read.
    init?(_ request: AppRequest) {
        switch request {
        case .createKey(let key):
            let rights = key.rights.map(\.jsonName).joined(separator: ",")
            self = .key(
                name: key.name, action: rights.isEmpty ? "create" : "create --may \(rights)")
        case .revokeKeys(let keys):
            self = .key(name: keys.name, action: keys.key.map { "revoke --key \($0)" } ?? "revoke")
        case .keys, .reports, .audit: return nil
        }
    }
}

extension KeyStatus {
    fileprivate init(_ key: ServerKey) {
        self.init(
            key: key.id, name: key.name, user: key.bot, rights: key.rights, created: key.created)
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

extension ReportStatus {
    init(_ report: Report) {
        self.init(
            report: report.id, time: report.time, from: report.from, user: report.user,
            reason: report.reason)
        text = report.text
        guard let message = report.message else { return }
        do throws(JSONFailure) {
            entry = try JSONValue.parse(message.entry)
        } catch {
            entry = Self.place(of: message)
        }
    }

    /// Stands for a copy that cannot be shown whole.
    private static func place(of message: ReportedMessage) -> JSONValue {
        [
            "chat": .text(message.chat.digits),
            "seq": .integer(Int64(clamping: message.seq.rawValue)), "text": "",
            "more": true,
        ]
    }
}
