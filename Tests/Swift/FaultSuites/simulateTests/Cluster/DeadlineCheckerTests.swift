import FaultTesting
import simulate
import Testing
import ZooKeeperWire

private func at(_ seconds: Int64) -> WorldTime {
    WorldTime(nanoseconds: seconds * Nanoseconds.second)
}

@Suite("The checkers of ZooKeeper clients that wait")
struct DeadlineCheckerTests {
    private static let answer = AnswersArriveInTime.Awaited.answer(Xid(1), .getData)
    private static let event = AnswersArriveInTime.Awaited.event("/a", since: .zero)

    /// Checks a client with a timeout of 4 s once a second. Returns the second of the first
    /// violation.
    private static func firstViolation(
        excusedUntil: Int64 = 0, connection: (Int64) -> UInt64 = { _ in 1 },
        awaited: (Int64) -> [AnswersArriveInTime.Awaited]
    ) -> Int64? {
        var checker = AnswersArriveInTime(clients: 2)
        var violations: [Violation] = []
        return (0...20).first { second in
            let client = AnswersArriveInTime.Client(
                1, connection: connection(second), awaited: awaited(second),
                timeout: 4 * Nanoseconds.second)
            checker.check(client, excusedUntil: at(excusedUntil), at: at(second), into: &violations)
            return !violations.isEmpty
        }
    }

    @Test("an answer or an event may take the timeout, and no longer", arguments: [answer, event])
    func deadline(awaited: AnswersArriveInTime.Awaited) {
        #expect(Self.firstViolation { (2...6).contains($0) ? [awaited] : [] } == nil)
        #expect(Self.firstViolation { $0 >= 2 ? [awaited] : [] } == 7)
    }

    @Test("each answer has its own deadline, and none prolongs that of an event")
    func progress() {
        #expect(Self.firstViolation { [.answer(Xid(Int32($0 / 3)), .getData)] } == nil)
        #expect(Self.firstViolation { [.answer(Xid(Int32($0)), .getData), Self.event] } == 5)
    }

    @Test("a wait ends with its connection")
    func connection() {
        let found = Self.firstViolation(
            connection: { UInt64($0 / 3) }, awaited: { _ in [Self.event] })
        #expect(found == nil)
    }

    @Test("the time without a sound majority does not count")
    func excuse() {
        #expect(Self.firstViolation(excusedUntil: 10) { _ in [Self.answer] } == 15)
    }

    @Test("a majority is sound two seconds after the harm that it could not do without")
    func majority() {
        var harms = HarmLedger(nodes: 4)
        harms.recordHarm(to: 0, at: at(30))
        harms.recordHarm(to: 3, at: at(40))
        #expect(harms.majoritySoundSince(of: [0, 1, 2]) == .start)
        harms.recordHarm(to: 1, at: at(10))
        #expect(harms.majoritySoundSince(of: [0, 1, 2]) == at(12))
        #expect(harms.majoritySoundSince(of: [0, 1, 2, 3]) == at(32))
        #expect(harms.allSoundSince == at(42))
        harms.recordNemesis(at: at(50))
        #expect(harms.allSoundSince == at(52))
    }

    @Test("a session may expire before and after a slow read, and during one only after a fault")
    func busySession() {
        var checker = BusySessionsLive(clients: 2)
        var violations: [Violation] = []
        checker.beginReading(0, at: at(5))
        checker.expired(1, soundSince: at(2), into: &violations)
        checker.expired(0, soundSince: at(6), into: &violations)
        #expect(violations.isEmpty)
        checker.expired(0, soundSince: at(2), into: &violations)
        #expect(violations.map(\.checker) == ["BusySessionsLive"])
        checker.endReading(0)
        checker.expired(0, soundSince: at(2), into: &violations)
        #expect(violations.count == 1)
    }
}
