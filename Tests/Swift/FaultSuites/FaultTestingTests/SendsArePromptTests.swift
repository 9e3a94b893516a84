import Base
import FaultTesting
import Testing

struct SendsArePromptTests {
    private static func time(_ milliseconds: Int64) -> WorldTime {
        WorldTime(nanoseconds: milliseconds * Nanoseconds.millisecond)
    }

    /// One fault from 20 s to 21 s, and one send.
    private static func violationsCount(_ send: ClosedRange<Int64>, harmed: [NodeID]) -> Int? {
        var fault = FaultLog.Fault(
            PlanStep(.killOne, atMilliseconds: 0), isPlanned: true, began: time(20_000))
        (fault.ended, fault.harmed) = (time(21_000), harmed)
        var record = RunRecord(plan: FaultPlan(name: "a"), history: History(), log: FaultLog())
        record.log.faults = [fault]
        let times = time(send.lowerBound)...time(send.upperBound)
        _ = record.history.begin(SendsArePrompt.call(to: ChatID(7), times, among: 900))
        return SendsArePrompt.finding(in: record)?.violations.count
    }

    @Test func `a send may wait longer than a second only near a harm`() {
        let harmed = [NodeID(2)]
        #expect(Self.violationsCount(5_000...6_000, harmed: harmed) == 0)
        #expect(Self.violationsCount(5_000...6_001, harmed: harmed) == 1)
        #expect(Self.violationsCount(19_500...24_000, harmed: harmed) == 0)
        #expect(Self.violationsCount(19_500...24_000, harmed: []) == 1)
        #expect(Self.violationsCount(32_000...34_000, harmed: harmed) == 1)
    }
}
