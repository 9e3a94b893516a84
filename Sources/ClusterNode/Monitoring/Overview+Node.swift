import AdminWire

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
