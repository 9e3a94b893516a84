public import Base
public import ChatTypes

/// The body of `POST /admin/v1/mail/test`.
public struct MailTestRequest: AdminShape, AdminInput {
    public let recipient: EmailAddress

    public init(to recipient: EmailAddress) { self.recipient = recipient }

    public func writeMembers(into json: inout JSONWriter) { json.member("to", recipient.text) }

    public init(from value: JSONValue) throws(AdminFailure) {
        guard let address = EmailAddress(try AdminFields(value, of: "request").text("to")) else {
            throw .invalidField("to", expected: "an e-mail address")
        }
        recipient = address
    }
}

/// The mail server's response to a test mail.
public struct MailTestReport: AdminShape {
    public enum Outcome: String, Sendable {
        case accepted
        /// The mail server has answered with an SMTP status 5xx, so a retry would fail too.
        case rejected
        /// Any other failure. A retry may succeed.
        case failed
    }

    public var node: NodeID
    /// An `Outcome`, or one that a later version adds.
    public var outcome: String
    /// Nil if the mail was accepted.
    public var reason: String?

    public init(node: NodeID, _ outcome: Outcome, reason: String? = nil) {
        self.node = node
        self.outcome = outcome.rawValue
        self.reason = reason
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("node", numbered: node)
        json.member("outcome", outcome)
        json.member("reason", ifAny: reason)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        node = try fields.numbered("node")
        outcome = try fields.text("outcome")
        reason = try fields.textIfAny("reason")
    }
}
