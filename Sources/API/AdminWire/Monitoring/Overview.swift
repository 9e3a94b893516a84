public import Base

/// The response to `/admin/v1/overview`: the present state of the cluster, as one node collects it.
public struct Overview: AdminShape {
    /// The problems that have lasted long enough to count (see `Problem.isPending`).
    public var problems: [Problem]
    /// The reports of all nodes.
    public var survey: ClusterSurvey
    public var ring: RingStatus
    /// The node list and the replica groups, with what their moves and splits wait for.
    public var roster: RosterStatus?
    /// The nodes, hosts and zones whose failure would leave some users without service.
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
