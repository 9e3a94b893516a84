import Base
import ChatWire
import FaultTesting
import Testing

@Suite("Goodput after an overload")
struct GoodputReturnsTests {
    private static func time(_ seconds: Int64) -> WorldTime {
        WorldTime(nanoseconds: seconds * Nanoseconds.second)
    }

    private static func fault(_ kind: NemesisKind, _ seconds: ClosedRange<Int64>) -> FaultLog.Fault
    {
        var fault = FaultLog.Fault(
            PlanStep(kind, atMilliseconds: 0), isPlanned: true, began: time(seconds.lowerBound))
        (fault.ended, fault.tookEffect) = (time(seconds.upperBound), true)
        return fault
    }

    /// An overload ends at 10 s. Twenty messages a second are sent, and each is accepted: at once
    /// if `isQuick` says so for its second and its number, and otherwise after 5 s.
    private func record(seconds: Int64 = 90, isQuick: (Int64, Int64) -> Bool) -> RunRecord {
        var record = RunRecord(plan: FaultPlan(name: "test"), history: History(), log: FaultLog())
        record.log.faults = [Self.fault(.overload, 5...10)]
        record.history.sends = (0..<seconds * 20).map { number in
            let invoked = WorldTime(nanoseconds: number * 50 * Nanoseconds.millisecond)
            var send = History.Send(
                client: 0, user: UserID(1), chat: ChatID(1), id: ClientMessageID(high: 1, low: 1),
                text: "", invoked: invoked)
            send.outcome = .accepted(seq: SequenceNumber(1), ord: 1, isDuplicate: false)
            let latency = isQuick(number / 20, number) ? 1 : 5 * Nanoseconds.second
            send.completed = invoked.advanced(by: latency)
            return send
        }
        return record
    }

    private func counts(_ record: RunRecord) -> [Int]? {
        GoodputReturns.finding(in: record).map { [$0.violations.count, $0.doubts.count] }
    }

    @Test func aClusterThatRecoversInTimePasses() {
        let record = record { second, _ in second >= 30 }
        #expect(counts(record) == [0, 0])
        #expect(!GoodputReturns.needsLoad(record, at: Self.time(36)))
    }

    @Test func aLateOrPartialRecoveryIsAViolation() {
        #expect(counts(record { second, _ in second >= 41 }) == [1, 0])
        #expect(counts(record { _, number in number % 50 < 40 }) == [1, 0])
    }

    @Test func anotherFaultGivesTheClusterMoreTime() {
        var record = record { second, _ in second >= 50 }
        record.log.faults.append(Self.fault(.killAll, 12...45))
        #expect(counts(record) == [0, 0])
    }

    @Test func aRunThatEndsEarlyProvesNothing() {
        let record = record(seconds: 20) { _, _ in false }
        #expect(counts(record) == [0, 1])
        #expect(GoodputReturns.needsLoad(record, at: Self.time(20)))
        #expect(!GoodputReturns.needsLoad(record, at: Self.time(43)))
    }
}
