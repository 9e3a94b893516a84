import AdminWire
import Base
import ChatTypes
import Gateway
import Settings

/// Sends an operator's test mail. `ReportMailTest` responds when the mail server has answered.
struct TestMail: AdminOperation {
    static let route = AdminRoutes.testMail
    let input: MailTestRequest

    var change: AuditedChange.Request? { .mailTest }

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        guard node.settings.mail != nil else {
            return [.refusing("\(node.id) was started without the section \"mail\"")]
        }
        // Only one test at a time. A test outlasts its connection, so the limit of connections
        // would not bound them.
        guard !node.isTestingMail else {
            let message = "a mail test is running on this node"
            return [.refuse(503, AdminError(code: "overloaded", message: message))]
        }
        return [.audit, .testMail(to: input.recipient)]
    }
}

/// The state of a node's test mail. There is at most one at a time.
public enum MailTest: Sendable {
    case unsent(to: EmailAddress, for: ConnectionID)
    case running
    case ended(DeliveryFailure?, for: ConnectionID)

    /// Whether the node has something to do: to send the mail, or to respond to the operator.
    @usableFromInline var hasWork: Bool { if case .running = self { false } else { true } }
}

/// The last step of `TestMail`.
struct ReportMailTest: AdminSteps {
    let failure: DeliveryFailure?

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        let outcome: MailTestReport.Outcome =
            failure.map { $0.isFinal ? .rejected : .failed } ?? .accepted
        let report = MailTestReport(node: node.id, outcome, reason: failure?.reason)
        return [.respond(AdminAnswer(status: 200, body: report.encoded()))]
    }
}
