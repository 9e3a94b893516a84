import Admin
import AdminWire
import Base
import Monitoring

/// Runs on a worker thread when a `Gathering`, which collects an answer from every node, has ended.
/// It decodes the answers, finds the cluster's problems, and makes the response.
///
/// It is a `MachineRestoration` although it restores nothing, because workers run any job of that
/// type and return its result.
///
/// The worker has a thread of its own, because the thread for snapshots waits for an idle
/// processor. An operation that needs the reports, such as an order to remove a node, gets them
/// back from the worker and reads the tables only then.
struct GatheringWork: MachineRestoration {
    enum Answer: Sendable {
        case response(AdminAnswer, ConnectionID)
        /// The nodes' status reports, for the admin operation of this connection.
        case reports([StatusReport], ConnectionID)
        case metrics([MetricSample])
    }

    struct Outcome: Sendable {
        let answer: Answer
        /// The nodes whose answers did not decode.
        let malformed: [(node: NodeID, failure: AdminFailure)]
    }

    private let gathering: Gathering
    /// What the node knows of the cluster at the end of the gathering, such as its tables.
    private let facts: GrowthFacts
    private let ring: RingStatus

    init(_ gathering: Gathering, on node: borrowing NodeInstance) {
        (self.gathering, facts) = (gathering, GrowthFacts(of: node))
        ring = RingStatus(
            node.plan, tables: node.tables, replicas: node.replicas, isFenced: node.isFenced,
            withRuns: false)
    }

    func restore() -> any Sendable {
        let findings: Gathering.Findings = gathering.decoded()
        let answer: Answer =
            switch gathering.purpose {
            case .request(let request, let connection):
                .response(response(to: request, from: findings), connection)
            case .operation(let connection): .reports(findings.survey.reports, connection)
            case .metrics: .metrics(overview(of: findings.survey).metricSamples)
            }
        return Outcome(answer: answer, malformed: findings.malformed)
    }

    private func response(to request: MonitorRequest, from findings: Gathering.Findings)
        -> AdminAnswer
    {
        let body: Bytes?
        switch request {
        case .problems: body = Problem.encodeList(overview(of: findings.survey).problems)
        case .overview:
            var whole: Overview = overview(of: findings.survey)
            whole.mustNotFail = StopCheck(findings.survey, places: facts.tables.nodes).mustNotFail
            body = whole.encoded()
        case .history: body = findings.history?.encoded()
        case .events: body = findings.events.encoded()
        }
        return body.map { AdminAnswer(status: 200, body: $0) }
            ?? .refusal(503, "not_ready", "this node is still starting")
    }

    /// The reports of all nodes, with the tables of this one.
    private func overview(of survey: ClusterSurvey) -> Overview {
        var informed: GrowthFacts = facts
        informed.reports = survey.reports
        return Overview(survey: survey, ring: ring, roster: RosterStatus(informed))
    }
}
