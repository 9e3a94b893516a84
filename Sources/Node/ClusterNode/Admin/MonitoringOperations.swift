import Admin
import AdminWire
import Base

extension AdminOperations {
    /// Probes, and reads that one node collects from all.
    static let monitoring: [any AdminOperation.Type] = [
        CheckHealth.self, CheckReadiness.self, ShowMetrics.self, ShowProblems.self,
        ShowOverview.self, ShowHistory.self, ShowEvents.self,
    ]
}

struct CheckHealth: AdminOperation {
    static let route = AdminRoutes.health
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [.respond(AdminAnswer(status: 200, body: "{\"status\":\"alive\"}"))]
    }
}

struct CheckReadiness: AdminOperation, ResumedSteps {
    static let route = AdminRoutes.readiness
    private let query: ReadinessQuery
    var result: AwaitedResult?

    init(input: ReadinessQuery) { query = input }

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        let state = node.state
        guard state == .ready else {
            return [answer(Readiness(state == .stopping ? .stopping : .starting))]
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

struct ShowMetrics: AdminOperation {
    static let route = AdminRoutes.metrics
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [.gather(nil)]
    }
}

struct ShowProblems: AdminOperation {
    static let route = AdminRoutes.problems
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [.gather(.problems)]
    }
}

struct ShowOverview: AdminOperation {
    static let route = AdminRoutes.overview
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [.gather(.overview)]
    }
}

struct ShowHistory: AdminOperation {
    static let route = AdminRoutes.history
    let input: HistorySpan

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [.gather(.history(spanSeconds: input.seconds))]
    }
}

struct ShowEvents: AdminOperation {
    static let route = AdminRoutes.events
    let input: EventFilter

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [.gather(.events(input))]
    }
}
