public import Base

/// What the nodes report at about one moment, and what the configuration expects of them.
public struct ClusterSurvey: AdminShape {
    public var time: WallTime
    public var planned: [PlannedGroup]
    public var reports: [StatusReport] = []
    /// Nodes that did not answer.
    public var silent: [NodeID] = []
    /// Nodes that answered without a report that can be read, as those of the first release do.
    public var unreported: [NodeID] = []

    public init(time: WallTime, planned: [PlannedGroup]) {
        self.time = time
        self.planned = planned
    }

    /// Leaves out groups that only nodes without a report may know.
    public var groups: [GroupSummary] {
        GroupSummary.summarize(
            reports.flatMap(\.groups), planned: unreported.isEmpty ? groupsInTables ?? planned : [],
            queried: reports.map(\.node.node) + silent)
    }

    /// The report with the newest copy of the cluster's tables, among the reports that list the
    /// planned groups.
    var newestReport: StatusReport? {
        func applied(_ report: StatusReport) -> LogIndex {
            report.groups.first { $0.kind == .coordination }?.applied ?? .zero
        }
        return reports.filter { $0.health?.planned.isEmpty == false }.max {
            applied($0) < applied($1)
        }
    }

    /// The groups that the cluster's tables plan. They take precedence over `planned`, because a
    /// configuration file knows nothing of splits or of `set replicas`.
    var groupsInTables: [PlannedGroup]? { newestReport?.health?.planned }

    /// The figures of all nodes together.
    public var figures: Figures {
        reports.compactMap(\.health).reduce(into: Figures()) { $0.add($1.figures) }
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("time", time.milliseconds)
        json.member("planned", planned)
        json.member("reports", reports)
        json.member("silent", ids: silent)
        json.member("unreported", ids: unreported)
        json.member("figures", shape: figures)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "survey")
        time = try fields.time("time")
        planned = try fields.list("planned")
        reports = try fields.list("reports")
        silent = try fields.idsIfAny("silent")
        unreported = try fields.idsIfAny("unreported")
    }
}
