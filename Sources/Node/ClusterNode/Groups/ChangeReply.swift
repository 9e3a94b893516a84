import Admin
import Base

/// The answer to an operator's change of a group or a table, with its entry for the audit log.
package struct ChangeReply: Sendable {
    let answer: AdminAnswer
    package let connection: ConnectionID
    package let audit: AuditedChange?

    init(_ status: Int, _ body: Bytes, to connection: ConnectionID, audit: AuditedChange?) {
        answer = AdminAnswer(status: status, body: body)
        self.connection = connection
        self.audit = audit
    }
}
