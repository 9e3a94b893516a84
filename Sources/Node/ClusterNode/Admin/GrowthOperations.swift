import Admin
import AdminWire
import Base
import ZooKeeperWire

extension AdminOperations {
    /// The routes that show the node list, add and remove nodes, move replicas and split groups. A
    /// `passing` route only turns its request into directives. The directive `survey` collects a
    /// status report from every node, and then starts the given steps.
    static let growth: [ServedRoute] = [
        .passing(AdminRoutes.addNode) { input, moment in
            [.survey(GiveOrder(.add(input), at: moment))]
        },
        .passing(AdminRoutes.changeNode) { input, moment in
            [.survey(GiveOrder(.node(input.subject, input.body), at: moment))]
        },
        .passing(AdminRoutes.moveReplica) { input, moment in
            [.survey(GiveOrder(.move(input.subject, input.body), at: moment))]
        },
        .passing(AdminRoutes.cancelMove) { input, moment in
            [.survey(GiveOrder(.cancel(input), at: moment))]
        },
        .passing(AdminRoutes.splitGroup) { input, moment in
            [.survey(GiveOrder(.split(input), at: moment))]
        },
        .operation(ShowRoster.self), .operation(ShowProgress.self),
    ]
}

struct ShowRoster: AdminOperation {
    static let route = AdminRoutes.roster
    let input: NoInput

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [respond(RosterStatus(GrowthFacts(of: node)))]
    }
}

/// Shows the node list with what each running change still waits for. That takes the reports of all
/// nodes.
struct ShowProgress: AdminOperation, ResumedSteps {
    static let route = AdminRoutes.progress
    var result: AwaitedResult?

    init(input: NoInput) {}

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        guard case .reports(let reports) = result else { return [.survey(self)] }
        return [respond(RosterStatus(GrowthFacts(of: node, reports: reports)))]
    }
}

/// Carries out an operator's order to change nodes or groups: asks all nodes for their reports,
/// plans the order, and writes it into the tables. It begins anew if the obstacle may be temporary,
/// or if the tables have changed meanwhile.
struct GiveOrder: ResumedSteps {
    /// How long an order is retried. Leaders write the tables once a second, and a split that has
    /// just begun needs a few such writes. `clusterctl` waits for 12 s.
    private static let retryTimeout: Duration = .seconds(5)

    private let order: GrowthOrder
    private let deadline: Instant
    /// The plan that is being written into the tables.
    private var plan: GrowthOrder.Plan?
    var result: AwaitedResult?

    init(_ order: GrowthOrder, at moment: Moment) {
        self.order = order
        deadline = moment.monotonic + Self.retryTimeout
    }

    var change: AuditedChange.Request? { order.audited }

    mutating func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        do throws(GrowthOrder.Refusal) {
            switch result.take() {
            // `object` is an answer of the S3 bucket, which these steps never ask.
            case nil, .object: return [.survey(self)]
            case .reports(let reports):
                plan = try order.plan(GrowthFacts(of: node, reports: reports))
                guard let operations = plan?.operations, !operations.isEmpty else { return end() }
                return [.write(operations, self)]
            case .written(nil): return end()
            case .written(let error?): throw Self.refusal(for: error)
            }
        } catch {
            if error.isTemporary, moment.monotonic < deadline { return [.runSoon(self)] }
            return [.refuse(error.status, error.error)]
        }
    }

    private func end() -> [AdminDirective] {
        guard let plan else { unreachable("an order was written without a plan") }
        return [.auditResult(plan.result), .respond(AdminAnswer(status: 200, body: plan.answer))]
    }

    private static func refusal(for error: ZooKeeperError) -> GrowthOrder.Refusal {
        let message = "the order may not have been written (\(error)): try again"
        // Orders are idempotent, so a retry is safe even if this write has succeeded after all.
        return GrowthOrder.Refusal("timeout", message, status: 503).temporary
    }
}
