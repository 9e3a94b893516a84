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

struct CheckReadiness: AdminOperation {
    static let route = AdminRoutes.readiness
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        // A drained node still serves, but load balancers should send it no clients.
        let (state, isMarked) = (node.state, node.tables.isDrained(node.plan.node))
        let isDrained = state == .ready && isMarked
        let body = Bytes("{\"status\":\"\(isDrained ? "draining" : state.rawValue)\"}")
        let isReady = state == .ready && !isDrained
        return [.respond(AdminAnswer(status: isReady ? 200 : 503, body: body))]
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
