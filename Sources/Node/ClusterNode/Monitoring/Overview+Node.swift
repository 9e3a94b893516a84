import Admin
import AdminWire
import Base
import Monitoring

extension Overview {
    /// The reports of all nodes, with the tables of this one.
    init(_ survey: ClusterSurvey, on node: borrowing NodeInstance) {
        let ring = RingStatus(
            node.plan, tables: node.tables, replicas: node.replicas, isFenced: node.isFenced,
            withRuns: false)
        let roster = RosterStatus(GrowthFacts(of: node, reports: survey.reports))
        self.init(survey: survey, ring: ring, roster: roster)
    }
}

extension Gathering {
    /// The answer from all that has come, or the page of metrics.
    func answer(on node: borrowing NodeInstance, at moment: Moment) -> AdminAnswer {
        var overview = Overview(survey, on: node)
        if case .overview? = request {
            overview.mustNotFail = StopCheck(survey, places: node.tables.nodes).mustNotFail
        }
        if let answer = answer(with: overview) { return answer }
        let groups = GroupStatus.list(
            node.replicas, plan: node.plan, tables: node.tables, at: moment.monotonic)
        let readings = node.readings(at: moment)
        return node.monitor.read { $0.metrics(readings, groups: groups, overview: overview) }
    }
}
