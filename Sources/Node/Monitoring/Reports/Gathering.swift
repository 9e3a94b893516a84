import Admin
import AdminWire
import Base
import Settings

/// An operator's request that waits for the partial answers of all nodes.
public struct Gathering: Sendable {
    /// Requests to this group are for the node itself. Nodes of an earlier version answer that they
    /// do not lead it, whereas a new kind of section would end their connection.
    public static let group = ReplicaGroupID(.max)
    private static let timeout: Duration = .seconds(1)

    public let connection: ConnectionID
    /// Nil for `/metrics`.
    public let request: MonitorRequest?
    @usableFromInline let deadline: Instant
    public internal(set) var survey: ClusterSurvey
    /// Nodes that were asked and have not answered yet.
    var awaited: [NodeID] = []
    var history: FigureHistory?
    var events = EventList(events: [])

    /// - Parameter moment: with the wall time that the nodes agree on.
    public init(
        _ request: MonitorRequest?, for connection: ConnectionID, planned: [PlannedGroup],
        longestRoundTrip: Duration, at moment: Moment
    ) {
        (self.connection, self.request) = (connection, request)
        // A node behind a slow link is not silent, but operators should not wait long for it.
        var allowance: Duration = min(longestRoundTrip, .seconds(3))
        if isPlanted(.gatheringTimeoutFixed) { allowance = .zero }
        deadline = moment.monotonic + (Self.timeout + allowance)
        survey = ClusterSurvey(time: moment.wall, planned: planned)
    }

    /// What each node is asked.
    var question: AdminRequest {
        switch request {
        case .history(let span): AdminRoutes.history(HistorySpan(seconds: span)).request
        case .events(let filter): AdminRoutes.events(filter).request
        case .problems, .overview, nil: AdminRoutes.status().request
        }
    }

    mutating func add(_ partial: Bytes) throws(AdminFailure) {
        switch request {
        case .history:
            let other = try FigureHistory.decode(partial)
            if history == nil { history = other } else { history?.add(other) }
        case .events(let filter): events.add(try EventList.decode(partial), limit: filter.limit)
        case .problems, .overview, nil: survey.reports.append(try StatusReport.decode(partial))
        }
    }

    /// Nodes that are still awaited count as silent.
    mutating func close() {
        survey.silent = (survey.silent + awaited).sorted()
        survey.unreported.sort()
        survey.reports.sort { $0.node.node < $1.node.node }
        let missing = (survey.silent + survey.unreported).sorted()
        events.missing = missing
        history?.missing = missing
    }

    /// Nil for `/metrics`, which needs the readings of this node as well.
    public func answer(with overview: Overview) -> AdminAnswer? {
        guard let request else { return nil }
        let body: Bytes? =
            switch request {
            case .problems: Problem.encodeList(overview.problems)
            case .overview: overview.encoded()
            case .history: history?.encoded()
            case .events: events.encoded()
            }
        return body.map { AdminAnswer(status: 200, body: $0) }
            ?? .refusal(503, "not_ready", "this node is still starting")
    }
}
