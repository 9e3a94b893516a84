public import Base
import ChatTypes

/// A user's complaint about a message or another user, as operators see it. The operator's
/// webhooks, called hooks, get it too.
public struct ReportStatus: AdminShape {
    public var report: ReportID
    public var time: WallTime
    /// The user who made the report.
    public var from: UserID
    /// The reported user, or the author of the message.
    public var user: UserID
    public var reason: String
    /// The reporter's own explanation; empty if there is none.
    public var text = ""
    /// The copy of the reported message, as clients get entries.
    public var entry: JSONValue?
    /// When an operator closed the report. Hooks do not get this.
    public var closed: WallTime?

    public init(report: ReportID, time: WallTime, from: UserID, user: UserID, reason: String) {
        self.report = report
        self.time = time
        self.from = from
        self.user = user
        self.reason = reason
    }

    public func writeMembers(into json: inout JSONWriter) {
        writeReport(into: &json)
        json.member("closed", ifAny: closed?.milliseconds)
    }

    /// Writes the fields that a hook's `report` event also has.
    public func writeReport(into json: inout JSONWriter) {
        json.member("report", named: report)
        json.member("time", time.milliseconds)
        json.member("from", named: from)
        json.member("user", named: user)
        json.member("reason", reason)
        if !text.isEmpty { json.member("text", text) }
        guard let entry else { return }
        json.key("entry")
        json.value(entry)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "report")
        self.init(
            report: try fields.named("report"), time: try fields.time("time"),
            from: try fields.named("from"), user: try fields.named("user"),
            reason: try fields.text("reason"))
        text = try fields.textIfAny("text") ?? ""
        entry = fields.value("entry")
        closed = fields.value("closed") == nil ? nil : try fields.time("closed")
    }
}

/// The response to `POST /admin/v1/reports/{id}/close`.
public struct ReportClosed: AdminShape {
    public let report: ReportID
    /// False if the report had been closed before this request.
    public let wasOpen: Bool

    public init(_ report: ReportID, wasOpen: Bool) {
        (self.report, self.wasOpen) = (report, wasOpen)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("report", named: report)
        json.member("was_open", wasOpen)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        self.init(try fields.named("report"), wasOpen: try fields.flag("was_open"))
    }
}

/// The response to `GET /admin/v1/reports`: the newest first.
public struct ReportList: AdminShape {
    public var reports: [ReportStatus]

    public init(reports: [ReportStatus]) { self.reports = reports }

    public func writeMembers(into json: inout JSONWriter) { json.member("reports", reports) }

    public init(from value: JSONValue) throws(AdminFailure) {
        reports = try AdminFields(value, of: "answer").list("reports")
    }
}

/// An entry of the audit log.
public struct AuditStatus: AdminShape {
    /// The entry's position in the audit log, from 1.
    public var number: UInt64
    public var time: WallTime
    public var actor: AuditActor
    /// The name of the server key.
    public var key: String?
    /// The moderator, or the user as whom the key has acted.
    public var user: UserID?
    /// What the actor did or tried to do, as a text for people.
    public var action: String
    /// How the action ended, as a text for people.
    public var result: String

    public init(number: UInt64, time: WallTime, actor: AuditActor, action: String, result: String) {
        self.number = number
        self.time = time
        self.actor = actor
        self.action = action
        self.result = result
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("number", number)
        json.member("time", time.milliseconds)
        json.member("actor", actor.jsonName)
        json.member("key", ifAny: key)
        json.member("user", ifAny: user?.digits)
        json.member("action", action)
        json.member("result", result)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "entry")
        self.init(
            number: try fields.number("number"), time: try fields.time("time"),
            actor: try fields.choice("actor"), action: try fields.text("action"),
            result: try fields.text("result"))
        key = try fields.textIfAny("key")
        user = try fields.namedIfAny("user")
    }
}

/// The response to `GET /admin/v1/audit`: the newest first.
public struct AuditList: AdminShape {
    public var entries: [AuditStatus]

    public init(entries: [AuditStatus]) { self.entries = entries }

    public func writeMembers(into json: inout JSONWriter) { json.member("entries", entries) }

    public init(from value: JSONValue) throws(AdminFailure) {
        entries = try AdminFields(value, of: "answer").list("entries")
    }
}
