import AdminWire
import Base
import Monitoring
import Replication
import Testing

@Suite("The requests that wait for all nodes")
struct GatheringsTests {
    private var gatherings = Gatherings()
    private let moment = Moment(
        monotonic: Instant(nanoseconds: 1), wall: WallTime(milliseconds: 1_700_000_000_000))

    /// On n1 of four nodes. Returns the question, or nil if the gathering is refused.
    private mutating func begin(_ purpose: Gathering.Purpose, tablesIndex: LogIndex? = nil)
        -> RoutedRequest?
    {
        let gathering = Gathering(
            for: purpose, planned: [], tablesIndex: tablesIndex, longestRoundTrip: .zero, at: moment
        )
        let directives = gatherings.begin(
            gathering, on: NodeID(1), nodes: (1...4).map { NodeID($0) }, silent: [],
            at: moment.monotonic)
        guard case .addOwnAnswer(let question)? = directives.last else { return nil }
        return question
    }

    @Test("a node with a malformed report counts as unreported, and a late one as silent")
    mutating func decoding() throws {
        let question = begin(.operation(ConnectionID(1)))
        let request: RequestID = try #require(question).request
        let status = NodeStatus(
            node: NodeID(1), pid: 1, url: "", state: .ready, incarnation: Incarnation(1))
        let report = StatusReport(cluster: "tests", node: status, groups: [])
        gatherings.receive(.done(report.encoded()), for: request, from: NodeID(1))
        gatherings.receive(.notLeader(leader: nil), for: request, from: NodeID(3))
        gatherings.receive(.done("{"), for: request, from: NodeID(2))
        #expect(!gatherings.hasEnded)
        gatherings.timeDidAdvance(to: moment.monotonic + .seconds(1))
        let ended = gatherings.takeEnded()
        let findings: Gathering.Findings = try #require(ended).decoded()
        #expect(findings.survey.reports == [report])
        #expect(findings.survey.unreported == [NodeID(2), NodeID(3)])
        #expect(findings.survey.silent == [NodeID(4)])
        #expect(findings.malformed.map(\.node) == [NodeID(2)])
    }

    @Test("the limit counts those that a worker has, and spares the metrics")
    mutating func limit() {
        for connection in UInt64(1)...64 { _ = begin(.operation(ConnectionID(connection))) }
        gatherings.timeDidAdvance(to: moment.monotonic + .seconds(1))
        _ = gatherings.takeEnded()
        let refused = begin(.operation(ConnectionID(65)))
        gatherings.decodingEnded()
        let accepted = begin(.operation(ConnectionID(66)))
        let forMetrics = begin(.metrics)
        #expect(refused == nil)
        #expect(accepted != nil)
        #expect(forMetrics != nil)
    }

    @Test("only a peer with newer tables lists the planned groups, if the question has an index")
    mutating func plannedGroups() throws {
        let overview = Gathering.Purpose.request(.overview, ConnectionID(1))
        let questions = [begin(overview, tablesIndex: LogIndex(7)), begin(overview)]
        let (brief, whole) = (try #require(questions[0]), try #require(questions[1]))
        #expect(!Gathering.needsPlannedGroups(brief, from: LogIndex(7)))
        #expect(Gathering.needsPlannedGroups(brief, from: LogIndex(8)))
        #expect(Gathering.needsPlannedGroups(whole, from: .zero))
        // This is how nodes of release 0.9 recognize the question.
        #expect(try AdminRoutes.status.input(in: brief.payload.text ?? "") != nil)
    }
}
