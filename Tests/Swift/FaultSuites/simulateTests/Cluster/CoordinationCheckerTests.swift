import Base
import Coordination
import FaultTesting
import simulate
import Testing
import ZooKeeperWire

/// A log of a few entries: one session that creates `/a` and sets it twice.
private struct Sample {
    static let owner = CoordinationOwner(
        node: NodeID(1), incarnation: Incarnation(7), connection: ConnectionID(3))
    static let session = CoordinationSessionID(0x0100_0000_0000_0001)
    static let create = ZooKeeperRequest.create(
        CreateRequest(path: "/a", data: "one", mode: .ephemeral))
    static let set = ZooKeeperRequest.setData(SetDataRequest(path: "/a", data: "two", version: 0))
    static let read = ZooKeeperRequest.getData(ReadRequest(path: "/a", setsWatch: true))

    var model = CoordinationModel()

    init() {
        model.apply(
            .openSession(.none, timeoutMilliseconds: 4_000, owner: Self.owner), at: LogIndex(1))
        apply(Self.create, 1, at: 2)
        apply(Self.set, 2, at: 3)
        // Fails, because the version has changed.
        apply(Self.set, 3, at: 4)
    }

    static func write(_ request: ZooKeeperRequest, _ sequence: Int32) -> CoordinationCommand? {
        CoordinationOperation(request).map {
            .write(
                CoordinationWrite(
                    $0,
                    by: CoordinationRequester(
                        session: session, owner: owner, xid: Xid(sequence)), as: []))
        }
    }

    private mutating func apply(_ request: ZooKeeperRequest, _ sequence: Int32, at index: UInt64) {
        guard let command = Self.write(request, sequence) else { return }
        model.apply(command, at: LogIndex(index))
    }

    /// Violations that an answer with this `zxid` causes.
    func faults(
        of answer: CoordinationModel.Answer, to request: ZooKeeperRequest, at zxid: Int64,
        floor: Int64 = 0
    ) -> [Violation] {
        var violations: [Violation] = []
        let received = AnsweredCoordinationRequest(
            sent: PendingCoordinationRequest(xid: Xid(1), request: request, floor: Zxid(floor)),
            session: Self.session, zxid: Zxid(zxid), answer: answer)
        OperationsAreLinearizable.check(received, from: 0, model, into: &violations)
        return violations
    }

    /// The correct answer to a read of `/a` after `zxid`.
    func right(_ zxid: Int64) throws -> CoordinationModel.Answer {
        try #require(model.answer(to: Self.read, asOf: Zxid(zxid)))
    }
}

@Suite("Answers of the coordination service")
struct OperationsAreLinearizableTests {
    @Test("that match their zxid are accepted", arguments: 1...4 as ClosedRange<Int64>)
    func right(zxid: Int64) throws {
        let sample = Sample()
        #expect(sample.faults(of: try sample.right(zxid), to: Sample.read, at: zxid).isEmpty)
    }

    @Test("that match another state than their zxid are violations")
    func wrong() throws {
        let sample = Sample()
        #expect(!sample.faults(of: try sample.right(2), to: Sample.read, at: 3).isEmpty)
        #expect(!sample.faults(of: .init(error: .noNode), to: Sample.read, at: 3).isEmpty)
    }

    @Test("older than an earlier report, or newer than the log, are violations")
    func stale() throws {
        let sample = Sample()
        let answer = try sample.right(2)
        #expect(sample.faults(of: answer, to: Sample.read, at: 2, floor: 2).isEmpty)
        #expect(!sample.faults(of: answer, to: Sample.read, at: 2, floor: 3).isEmpty)
        #expect(!sample.faults(of: try sample.right(4), to: Sample.read, at: 9).isEmpty)
    }

    @Test("to writes must match the log")
    func writes() {
        let sample = Sample()
        let refused = CoordinationModel.Answer(error: .badVersion)
        #expect(sample.faults(of: refused, to: Sample.set, at: 4).isEmpty)
        #expect(!sample.faults(of: refused, to: Sample.set, at: 3).isEmpty)
        #expect(!sample.faults(of: refused, to: Sample.create, at: 4).isEmpty)
        #expect(!sample.faults(of: .init(), to: Sample.set, at: 4).isEmpty)
    }
}

@Suite("Checkers of the coordination service")
struct CoordinationCheckerTests {
    @Test(
        "streams of commands with a gap or a repetition are violations",
        arguments: [([1, 2, 3], 0), ([1, 3], 1), ([2], 1), ([1, 1], 1)] as [([Int32], Int)])
    func streams(sequences: [Int32], count: Int) throws {
        var checker = StreamsAreWhole()
        var violations: [Violation] = []
        for sequence in sequences {
            checker.record(try #require(Sample.write(Sample.set, sequence)), into: &violations)
        }
        #expect(violations.count == count)
    }

    @Test("a change under a watch needs exactly one event before it shows")
    func watches() throws {
        let sample = Sample()
        var watches = WatchBeforeData()
        let received = AnsweredCoordinationRequest(
            sent: PendingCoordinationRequest(xid: Xid(1), request: Sample.read, floor: .zero),
            session: Sample.session, zxid: Zxid(2), answer: try sample.right(2))
        watches.record(received, sample.model)
        var violations: [Violation] = []
        watches.check(asOf: Zxid(2), from: 0, sample.model, into: &violations)
        #expect(violations.isEmpty)
        watches.check(asOf: Zxid(3), from: 0, sample.model, into: &violations)
        #expect(violations.count == 1)
        let event = WatchEvent(.nodeDataChanged, at: "/a")
        watches.receive(event, from: 0, into: &violations)
        watches.check(asOf: Zxid(3), from: 0, sample.model, into: &violations)
        #expect(violations.count == 1)
        watches.receive(event, from: 0, into: &violations)
        #expect(violations.count == 2)
    }

    @Test("responses out of order and falling zxids are violations")
    func order() {
        let sent = PendingCoordinationRequest(xid: Xid(1), request: Sample.read, floor: .zero)
        var order = SessionOrder()
        var violations: [Violation] = []
        func receive(_ xid: Int32, _ zxid: Int64) {
            let header = ReplyHeader(xid: Xid(xid), zxid: Zxid(zxid))
            order.receive(header, answering: sent, from: 0, into: &violations)
        }
        receive(1, 5)
        #expect(violations.isEmpty)
        receive(2, 5)
        #expect(violations.count == 1)
        receive(1, 4)
        #expect(violations.count == 2)
    }

    @Test("the model deletes an expired session's ephemerals and keeps the past")
    func ends() {
        var sample = Sample()
        let expiring = ExpiringSession(Sample.session, attachment: Zxid(1))
        sample.model.apply(.expireSessions([expiring], term: Term(1)), at: LogIndex(5))
        #expect(sample.model.answer(to: Sample.read, asOf: Zxid(5))?.error == .noNode)
        #expect(sample.model.answer(to: Sample.read, asOf: Zxid(4))?.error == nil)
    }
}
