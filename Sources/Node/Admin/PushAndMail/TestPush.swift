import AdminWire
import Base
import ClusterRequests
import MembershipWire
import PushWire
import Settings

/// Begins an operator's test of push notifications, by finding the user's push tokens. `PushTests`
/// then sends a notification to each, and `ReportPushTest` responds.
struct TestPush: AdminOperation {
    static let route = AdminRoutes.testPush
    let input: UserReference
    private var user: UserID?
    private var time = WallTime(milliseconds: 0)

    init(input: UserReference) { self.input = input }

    /// What the audit log records of this call.
    var change: AuditedChange.Request? { user.map { .pushTest($0) } }

    mutating func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        time = node.agreedTime
        return [.lookUp(input)]
    }

    mutating func next(_ response: ClusterResponse, on node: AdminFacts)
        -> [AdminDirective]?
    {
        if case .found(.account(let account)) = response {
            user = account.user
            return [.ask(.lookUp(.pushRecipients(among: [account.user], at: time)))]
        }
        guard let user, case .found(.pushRecipients(let recipients)) = response else { return nil }
        guard !node.hasAllPushTests else {
            let message = "\(PushTests.runningMaximum) push tests are running on this node"
            return [.refuse(503, AdminError(code: "overloaded", message: message))]
        }
        let devices = recipients.flatMap(\.devices).sorted { $0.device < $1.device }
        return [.audit, .testPush(PushTest(of: user, on: devices, under: node.settings.push))]
    }
}

/// The last step of `TestPush`, when the services have answered.
struct ReportPushTest: AdminSteps {
    let test: PushTest

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        // Remove the push tokens that their service no longer knows.
        let dead = test.trials.filter { $0.answer?.outcome == .dead }
        let removals = dead.map { trial -> AdminDirective in
            let change = AccountCommand.Change.dropPush(trial.device.device, trial.device.target)
            return .tell(.record(.account(AccountCommand(test.user, change))))
        }
        let settings = node.settings
        let report = PushTestReport(
            user: test.user, node: node.id,
            devices: test.trials.map { Self.row($0, under: settings) })
        return removals + [.respond(AdminAnswer(status: 200, body: report.encoded()))]
    }

    private static func row(_ trial: PushTest.Trial, under settings: NodeSettings)
        -> PushTestReport.Device
    {
        let target = trial.device.target
        func row(_ outcome: PushTestReport.Outcome, _ reason: String) -> PushTestReport.Device {
            PushTestReport.Device(
                trial.device.device, provider: target.provider, options: target.options, outcome,
                reason: reason)
        }
        if let answer = trial.answer { return row(outcome(answer), answer.reason) }
        // The node has sent nothing to this device. Say why, and whether a hook, which is a server
        // of the operator's, gets its notifications instead.
        let cause = PushRoute.causeOfAbsence(
            provider: target.provider, token: target.token, options: target.options,
            under: settings.push)
        let hooks = settings.hooks.filter { $0.events.contains(HookSettings.notify) }.map(\.name)
        guard !hooks.isEmpty else {
            return row(.unserved, "\(cause), and no hook takes \"\(HookSettings.notify)\"")
        }
        return row(.hooks, "\(cause), so its notifications go to: \(hooks.joined(separator: ", "))")
    }

    private static func outcome(_ answer: PushAnswer) -> PushTestReport.Outcome {
        switch answer.outcome {
        case .delivered: .delivered
        case .dead: .dead
        case .rejected, .tokenRefused: .rejected
        case .noticeFailed, .deviceFailed, .serviceFailed: .failed
        }
    }
}
