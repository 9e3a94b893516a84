import AdminWire
import ChatTypes

/// `clusterctl mail test`
struct MailTestCommand: Command {
    static let description = CommandDescription(
        path: ["mail", "test"], summary: "Sends a test mail through a node.",
        operands: [.init("ADDRESS", help: "the recipient")],
        details: """
            One node hands it to the mail server, once. With --node you try that node's password
            and network. Waits up to 9 minutes. Outcomes:
              accepted  the server has taken the mail: now look into the mailbox
              rejected  status 5xx, so a retry would fail too: check "mail" and its secret
              failed    the server is out of reach or busy, or its certificate is not trusted
            Exits with 1 unless the mail was accepted. JSON: {node, outcome, reason}.
            """)

    /// The node gives the server 6 minutes for the mail, and another 2 to close the connection.
    private static let timeout = Duration.seconds(540)

    private let address: String

    init(_ arguments: CommandArguments) { address = arguments.operands[0] }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        guard let recipient = EmailAddress(address) else {
            throw .usage(
                "ADDRESS \(EmailAddress.rule), in up to \(EmailAddress.bytesMaximum) bytes")
        }
        let endpoints = try AdminEndpoints(
            ClusterAccess(options), only: options.node, timeout: options.timeout ?? Self.timeout)
        let report = try endpoints.askAny(AdminRoutes.testMail(MailTestRequest(to: recipient)))
            .mapError { $0.asControlFailure() }.get()
        let result = report.outcome + (report.reason.map { ": \($0)" } ?? "")
        let text = "\(Table.printable(result))\ntested by \(report.node)\n"
        console.write(options.printsJSON ? report.encoded().line : text)
        return report.outcome == MailTestReport.Outcome.accepted.rawValue ? .good : .bad
    }
}
