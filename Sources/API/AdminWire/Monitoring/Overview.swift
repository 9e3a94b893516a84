public import Base

/// The response to `/admin/v1/overview`: the present state of the cluster, as one node collects it.
public struct Overview: AdminShape {
    /// Without pending ones.
    public var problems: [Problem]
    public var survey: ClusterSurvey
    public var ring: RingStatus
    /// What moves, and what it waits for. Nil from nodes of an earlier version.
    public var roster: RosterStatus?
    /// The same list as in `clusterctl status`. Nil from nodes of an earlier version.
    public var mustNotFail: [NeededDomain]?

    public init(survey: ClusterSurvey, ring: RingStatus, roster: RosterStatus? = nil) {
        self.roster = roster
        problems = Diagnosis.problems(in: survey).filter { !$0.isPending }
        self.survey = survey
        self.ring = ring
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("problems", problems)
        json.member("survey", shape: survey)
        json.member("ring", shape: ring)
        if let roster { json.member("roster", shape: roster) }
        if let mustNotFail { json.member("must_not_fail", mustNotFail) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "overview")
        problems = try fields.list("problems")
        survey = try fields.shape("survey")
        ring = try fields.shape("ring")
        roster = try fields.value("roster").map(RosterStatus.init)
        if fields.value("must_not_fail") != nil { mustNotFail = try fields.list("must_not_fail") }
    }
}
