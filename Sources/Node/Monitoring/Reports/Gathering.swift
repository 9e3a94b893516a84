import AdminWire
import Base
import Peering
import Replication
import Settings

/// An operator's request that this node has put to all nodes, and that waits for their answers.
/// Each answer is *partial*: it covers only the node that gives it.
///
/// It keeps the answers as bytes, for a worker thread to decode. In a large cluster, decoding them
/// takes about an election timeout.
///
/// All nodes are members of `g0`, so the reports would grow with the square of the cluster. Among
/// more than 16 nodes, a learner therefore lists only the voters and itself. While `g0` has no
/// leader, `clusterctl groups` may then show only one of its learners.
public struct Gathering: Sendable {
    public enum Purpose: Sendable {
        case request(MonitorRequest, ConnectionID)
        /// An operator's call on this connection, such as the removal of a node, needs the nodes'
        /// reports before it can go on.
        case operation(ConnectionID)
        /// Requests for `/metrics` wait for the result, in `Scrapes`.
        case metrics
    }

    /// The partial answers, decoded and merged.
    public struct Findings: Sendable {
        public internal(set) var survey: ClusterSurvey
        public internal(set) var history: FigureHistory?
        public internal(set) var events = EventList(events: [])
        /// The nodes whose answers do not decode. They count as `unreported`: alive, but without a
        /// usable report.
        public internal(set) var malformed: [(node: NodeID, failure: AdminFailure)] = []
    }

    /// Questions for a node itself travel as requests to this replica group, which does not exist.
    /// So they need no kind of message of their own.
    public static let group = ReplicaGroupID(.max)
    private static let timeout: Duration = .seconds(1)
    /// The path that asks for a status report, up to the value of its parameter, which is the
    /// asking node's `tablesIndex`.
    private static let briefQuestionPrefix: String =
        AdminRoutes.status().request.target + "?applied="

    public let purpose: Purpose
    @usableFromInline let deadline: Instant
    private let tablesIndex: LogIndex?
    /// The survey of the cluster, still without the nodes' reports.
    var survey: ClusterSurvey
    /// Nodes that were asked and have not answered yet.
    var awaited: [NodeID] = []
    /// In the order of their arrival.
    var partials: [(node: NodeID, bytes: Bytes)] = []

    /// - Parameters:
    ///   - planned: the replica groups that should serve, according to this node's tables.
    ///   - tablesIndex: how far this node has applied the coordination group's log. Only peers that
    ///     have applied more then send their own list of planned groups. With nil, all do.
    ///   - moment: with the wall time that the nodes agree on.
    public init(
        for purpose: Purpose, planned: [PlannedGroup], tablesIndex: LogIndex?,
        longestRoundTrip: Duration, at moment: Moment
    ) {
        (self.purpose, self.tablesIndex) = (purpose, tablesIndex)
        // Allow for slow links, so that a node behind one does not count as silent. The allowance
        // is bounded because an operator waits.
        var allowance: Duration = min(longestRoundTrip, .seconds(3))
        if isPlanted(.gatheringTimeoutFixed) { allowance = .zero }
        deadline = moment.monotonic + (Self.timeout + allowance)
        survey = ClusterSurvey(time: moment.wall, planned: planned)
    }

    /// The operator's connection; nil if the gathering is for the metrics.
    var connection: ConnectionID? {
        switch purpose {
        case .request(_, let connection), .operation(let connection): connection
        case .metrics: nil
        }
    }

    /// The admin path that each node is asked for.
    var target: String {
        switch purpose {
        case .request(.history(let span), _):
            AdminRoutes.history(HistorySpan(seconds: span)).request.target
        case .request(.events(let filter), _): AdminRoutes.events(filter).request.target
        case .request(.problems, _), .request(.overview, _), .operation, .metrics:
            tablesIndex.map { Self.briefQuestionPrefix + $0.digits }
                ?? AdminRoutes.status().request.target
        }
    }

    /// Whether a peer that has applied the coordination group's log up to `applied` must list the
    /// planned groups in its report. They are most of its bytes, and only the newest list counts.
    public static func needsPlannedGroups(_ question: RoutedRequest, from applied: LogIndex) -> Bool
    {
        let target: String = question.payload.text ?? ""
        guard target.hasPrefix(briefQuestionPrefix),
            let known = UInt64(target.dropFirst(briefQuestionPrefix.count))
        else { return true }
        return applied.rawValue > known
    }

    /// Decodes and merges the answers, which is slow. Nodes that have not answered count as silent.
    public func decoded() -> Findings {
        var findings = Findings(survey: survey)
        for (node, bytes) in partials {
            do throws(AdminFailure) {
                try add(bytes, to: &findings)
            } catch {
                findings.survey.unreported.append(node)
                findings.malformed.append((node, error))
            }
        }
        findings.survey.silent = (survey.silent + awaited).sorted()
        findings.survey.unreported.sort()
        findings.survey.reports.sort { $0.node.node < $1.node.node }
        let missing = (findings.survey.silent + findings.survey.unreported).sorted()
        findings.events.missing = missing
        findings.history?.missing = missing
        return findings
    }

    private func add(_ partial: Bytes, to findings: inout Findings) throws(AdminFailure) {
        switch purpose {
        case .request(.history, _):
            let other = try FigureHistory.decode(partial)
            findings.history?.add(other)
            if findings.history == nil { findings.history = other }
        case .request(.events(let filter), _):
            findings.events.add(try EventList.decode(partial), limit: filter.limit)
        case .request(.problems, _), .request(.overview, _), .operation, .metrics:
            findings.survey.reports.append(try StatusReport.decode(partial))
        }
    }
}

extension RoutedRequest {
    /// A question for a node itself.
    init(_ request: RequestID, asking target: Bytes) {
        self.init(
            request: request, group: Gathering.group, stream: 0, kind: .query, payload: target)
    }

    var section: PeerSection { PeerSection(kind: .request, group: group, body: encoded()) }
}
