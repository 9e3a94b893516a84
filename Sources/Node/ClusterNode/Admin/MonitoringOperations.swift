import Admin
import AdminWire
import Base

extension AdminOperations {
    /// The routes for health and readiness probes and for metrics, and those for which this node
    /// gathers data from all nodes.
    static let monitoring: [ServedRoute] = [
        .passing(AdminRoutes.health) { _, _ in
            [.respond(AdminAnswer(status: 200, body: "{\"status\":\"alive\"}"))]
        },
        .passing(AdminRoutes.metrics) { _, _ in [.scrape] },
        .passing(AdminRoutes.problems) { _, _ in [.gather(.problems)] },
        .passing(AdminRoutes.overview) { _, _ in [.gather(.overview)] },
        .passing(AdminRoutes.history) { span, _ in [.gather(.history(spanSeconds: span.seconds))] },
        .passing(AdminRoutes.events) { input, _ in [.gather(.events(input))] },
        .operation(CheckReadiness.self),
    ]
}

/// Answers a readiness probe.
///
/// The probe may also ask for *whole* replicas: since its start, the node must have caught up as a
/// voter, with all history files, in each of its groups. Only leaders know how far a follower is
/// behind, so that takes a survey, which collects the reports of all nodes.
struct CheckReadiness: AdminOperation, ResumedSteps {
    static let route = AdminRoutes.readiness
    private let query: ReadinessQuery
    var result: AwaitedResult?

    init(input: ReadinessQuery) { query = input }

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        let state = node.state
        guard state == .ready else {
            var readiness = Readiness(state == .stopping ? .stopping : .starting)
            if node.isEmpty { readiness.advice = "this node " + NodeStatus.adviceForEmptyNode }
            return [answer(readiness)]
        }
        // A drained node still serves, but load balancers should send it no clients.
        guard !node.tables.isDrained(node.plan.node) else { return [answer(Readiness(.draining))] }
        guard query.wantsWholeReplicas else { return [answer(Readiness(.ready))] }
        var replicas = node.admin.read { $0.readiness }
        if case .reports(let reports) = result {
            replicas.judge(reports, on: node)
        } else if !replicas.isWhole, replicas.beginSurvey(at: moment.monotonic) {
            return [.keepReadiness(replicas), .survey(self)]
        }
        let readiness = replicas.isWhole ? Readiness(.ready, isWhole: true) : Readiness(.catchingUp)
        return [.keepReadiness(replicas), answer(readiness)]
    }

    private func answer(_ readiness: Readiness) -> AdminDirective {
        respond(readiness, status: readiness.status == .ready ? 200 : 503)
    }
}
