import Base
import ClusterNode
import Controller
import LogStorage
import NodeRoster
import Peering
import Placement
import Settings
import Testing

@Suite("Bytes that format 4 adds")
struct FormatFourthTests {
    private let id = ClusterID(origin: 5, nonce: 7)

    @Test("a log with the cluster's id opens, and is written the same")
    func log() throws {
        let corpus = try FormatCorpus(.fourth)
        let written = try FormatCorpus.log(
            of: [[.hardState(ReplicaGroupID(1), term: Term(2), vote: NodeID(3))]], in: id)
        let files = try corpus.log()
        #expect(files == written)
        let recovery = try WriteAheadLog.recover(
            from: StoredFiles(files), identity: FormatCorpus.identity,
            settings: FormatCorpus.settings, random: SeededRandom(seed: 1))
        #expect(recovery.log.clusterID == id && recovery.log.format == .fourth)
        #expect(recovery.groups[ReplicaGroupID(1)]?.term == Term(2))
    }

    @Test("marks, reports and znodes are read and written the same")
    func values() throws {
        var recording = FormatRecording()
        func add<Value: Equatable>(
            _ name: String, _ value: Value, _ encode: (Value) -> Bytes,
            _ decode: (Bytes) throws -> Value
        ) throws {
            #expect(try decode(encode(value)) == value, "\(name)")
            recording.add(name, encode(value))
        }
        var marks = LogMarks(log: 2)
        marks.clusterID = id
        try add("marks", marks, { $0.encoded() }, LogMarks.init(decoding:))
        let mark = LogMark(log: 3, frame: 4)
        marks.roster = "roster"
        marks.verdict = RollbackVerdict(number: 9, witness: NodeID(6), remembered: mark)
        try add("marks", marks, { $0.encoded() }, LogMarks.init(decoding:))
        // Without groups, a report is that of format 2.
        var report = LogReport(
            mark: mark, began: LogMark(log: 3, frame: 1), hasActed: false, ofReceiver: nil,
            running: SortedMap())
        try add("report", report, { $0.encoded() }, LogReport.init(decoding:))
        (report.keptFor, report.released) = ([ReplicaGroupID(100)], [ReplicaGroupID(1)])
        try add("report", report, { $0.encoded() }, LogReport.init(decoding:))
        try add("admission", Admission.otherClusterID, { $0.encoded() }, Admission.init(decoding:))
        try add(
            "table", FormatTable(.fourth, clusterID: id), { $0.encoded() },
            FormatTable.init(decoding:))
        try add(
            "space", NodeSpace(freeBytes: 9, roomBytes: 8), { $0.encoded() },
            NodeSpace.init(decoding:))
        try add(
            "stalled", StalledMove(to: NodeID(4), epoch: 7), { $0.encoded() },
            StalledMove.init(decoding:))
        var assignment = GroupAssignment(epoch: 2, voters: [NodeID(1)], preferredLeader: NodeID(1))
        assignment.avoided = [NodeID(4)]
        try add("assignment", assignment, { $0.encoded() }, GroupAssignment.init(decoding:))
        try recording.compare(with: "values.txt", of: .fourth)
    }

    @Test("a greeting, a later id and a call are written the same")
    func greeting() throws {
        var wire = Wire(ClusterID(origin: 5))
        wire.run(0) { $0.timeDidAdvance(to: Wire.moment, into: &$1) }
        wire.run(1) { $0.adopt(id, at: Wire.moment, into: &$1) }
        #expect(wire.ends[0].clusterID == id)
        let call = wire.ends[0].beginCall(
            to: NodeID(2), asking: "may I?", at: Wire.moment.monotonic)
        wire.connect(call)
        try wire.recording.compare(with: "greeting.txt", of: .fourth)
    }
}

/// Two nodes, of which the first dials. Both ends of a connection have the same id.
private struct Wire {
    static let moment = Moment(monotonic: Instant(nanoseconds: 0), wall: FormatValues.time)
    var ends: [PeeringInstance]
    var recording = FormatRecording()

    init(_ id: ClusterID) {
        ends = (1...2).map { (node: UInt16) in
            var identity = PeeringIdentity(
                cluster: 1, node: NodeID(node), incarnation: Incarnation(UInt64(node) + 2),
                secret: "secret", formats: .first ... .fourth)
            identity.clusterID = id
            return PeeringInstance(
                identity: identity, peers: [NodeID(1), NodeID(2)], settings: PeeringSettings(),
                random: SeededRandom(seed: UInt64(node)), at: Self.moment.monotonic)
        }
    }

    mutating func connect(_ connection: ConnectionID) {
        ends[1].accepted(connection, at: Self.moment)
        run(0) { $0.dialled(connection, at: Self.moment, into: &$1) }
    }

    mutating func run(_ end: Int, _ body: (inout PeeringInstance, inout [PeeringDirective]) -> Void)
    {
        var directives: [PeeringDirective] = []
        body(&ends[end], &directives)
        for directive in directives {
            if case .dial(let connection, _, .consensus) = directive { connect(connection) }
            guard case .send(let connection, let bytes) = directive else { continue }
            // Pings and pongs are large, and as in format 3.
            if bytes.count < 1_000 { recording.add("from.\(end + 1)", bytes) }
            run(1 - end) { $0.received(connection, bytes, at: Self.moment, into: &$1) }
        }
    }
}
