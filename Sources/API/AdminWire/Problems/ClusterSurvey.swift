public import Base

/// The status reports of all nodes at about one moment, and the replica groups that should exist.
public struct ClusterSurvey: AdminShape {
    public var time: WallTime
    /// The replica groups that should exist, according to the configuration file.
    public var planned: [PlannedGroup]
    public var reports: [StatusReport] = []
    /// Nodes that did not answer.
    public var silent: [NodeID] = []
    /// Nodes that answered without a report that can be read.
    public var unreported: [NodeID] = []

    public init(time: WallTime, planned: [PlannedGroup]) {
        self.time = time
        self.planned = planned
    }

    /// A summary of each replica group. A planned group that no report mentions is listed too,
    /// unless some node is `unreported`, because that node may have its replicas.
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

    /// The groups that should exist, according to the cluster's tables. They take precedence over
    /// `planned`, because a configuration file knows nothing of splits or of `clusterctl set
    /// replicas`.
    var groupsInTables: [PlannedGroup]? { newestReport?.health?.planned }

    /// The main measurements of all nodes added up, such as messages per second and users online.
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
