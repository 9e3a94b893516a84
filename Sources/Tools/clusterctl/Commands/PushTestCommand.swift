import AdminWire
import ChatTypes

/// `clusterctl push test`
///
/// A node sends the notification, and not this program, because the test should use that node's
/// keys and network, and push tokens should not leave the cluster. These notifications bypass the
/// node's queues and pauses, so a repair shows at once.
struct PushTestCommand: AccountCommand {
    static let description = CommandDescription(
        path: ["push", "test"], summary: "Sends a test notification to a user's devices.",
        operands: [UserOperand.operand], options: [UserOperand.option],
        columns: columns,
        details: """
            One node sends it, once, to each device with a push token, even if the user is online.
            With --node you try that node's keys and network. Waits up to 50 seconds. Outcomes:
              delivered  the push service has accepted it
              dead       the token will never work again
              rejected   a retry would fail too: check the settings and the app
              failed     the service is out of reach or busy, or refuses the node's key
              hooks      nothing was sent, because a hook gets this token's notifications
              unserved   neither the node nor a hook takes this token's notifications
            Exits with 1 if the user has no token, or an outcome is neither delivered nor hooks.
            JSON: {user, node, devices: [{device, provider, outcome, reason}]}. A device also has
            the options of its token: environment, bundle_id, data_only and channel.
            """)

    private static let columns: [Table.Column] = [
        .device,
        .init("PROVIDER", means: "the push service, and the options of the token"),
        .init("OUTCOME", means: "one of the words above"),
        .init("REASON", means: "why it was not delivered"),
    ]

    /// The node first makes two queries of up to 10 s each, and then gives the push services about
    /// 25 s.
    private static let timeout = Duration.seconds(50)

    let operand: UserOperand

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try AdminEndpoints(
            ClusterAccess(options), only: options.node, timeout: options.timeout ?? Self.timeout)
        let report = try endpoints.askAny(AdminRoutes.testPush(operand.user))
            .mapError { $0.asControlFailure() }.get()
        console.write(options.printsJSON ? report.encoded().line : Self.text(report))
        return report.devices.isEmpty || report.devices.contains(where: \.hasFailed) ? .bad : .good
    }

    private static func text(_ report: PushTestReport) -> String {
        guard !report.devices.isEmpty else {
            return "\(report.user) has no device with a push token: turn notifications on in the"
                + " app first\n"
        }
        var table = Table(columns: Self.columns)
        for row in report.devices {
            table.append(["\(row.device)", provider(of: row), row.outcome, row.reason])
        }
        return table.text + "tested by \(report.node)\n"
    }

    /// Such as `apns (sandbox, org.example.chat.beta)`.
    private static func provider(of row: PushTestReport.Device) -> String {
        let options = row.options
        let words = [
            options.environment?.jsonName, options.bundleID, options.isDataOnly ? "data only" : nil,
            options.channel.map { "channel \($0)" },
        ].compactMap { $0 }
        return words.isEmpty ? row.provider : "\(row.provider) (\(words.joined(separator: ", ")))"
    }
}
