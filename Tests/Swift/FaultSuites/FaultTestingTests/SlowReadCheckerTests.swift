import Base
import FaultTesting
import Testing

@Suite("The checker of slow reads")
struct SlowReadCheckerTests {
    /// From 10 s to 50 s, each read of n1 takes 2 s. A client waits at 12 s, and none at 40 s.
    private var record = RunRecord(
        plan: FaultPlan(name: "test"), history: History(), log: FaultLog())

    init() {
        var step = PlanStep(.slowDiskReads, atMilliseconds: 10_000)
        step.value = 2_000
        record.plan.steps = [step]
        var fault = FaultLog.Fault(step, isPlanned: true, began: Self.at(10))
        (fault.ended, fault.harmed) = (Self.at(50), [NodeID(1)])
        record.log.faults = [fault]
        request(12...14)
        request(40...40)
        list("n1: reads take 2001 ms")
    }

    private static func at(_ seconds: Int64) -> WorldTime {
        WorldTime(nanoseconds: seconds * Nanoseconds.second)
    }

    private mutating func request(_ seconds: ClosedRange<Int64>) {
        let times = Self.at(seconds.lowerBound)...Self.at(seconds.upperBound)
        record.history.attempts.append(
            .init(client: 0, node: 1, request: times.lowerBound, times: times, status: 200))
    }

    private mutating func list(_ text: String) {
        let problem = FaultLog.Problem("disk_slow", nodes: [NodeID(1)], text: text)
        record.log.listings = [.init(times: Self.at(48)...Self.at(49), [problem])]
    }

    private var violationsCount: Int? { SlowReadsAreAvoided.finding(in: record)?.violations.count }

    @Test(arguments: [31, 32] as [Int64])
    mutating func `lets clients wait for 20 s after the first one`(second: Int64) {
        request(second...second + 2)
        #expect(violationsCount == (second == 32 ? 1 : 0))
        #expect(SlowReadsAreAvoided.finding(in: record)?.isExercised == true)
    }

    @Test mutating func `lets clients wait if all nodes are slow`() {
        record.log.faults[0].harmed = record.plan.nodeIDs
        request(40...45)
        #expect(violationsCount == 0)
    }

    @Test mutating func `demands a problem that names reads`() {
        list("n1: syncs take 30 ms")
        #expect(violationsCount == 1)
    }

    @Test(arguments: [3, 4] as [Int64])
    mutating func `bounds the moves by the voters`(moves: Int64) {
        let nodes = record.plan.nodeIDs
        record.log.groupSightings = (0...moves).map {
            .init(
                ReplicaGroupID(100), at: Self.at(5 + 10 * $0), leader: nodes[Int($0) % 3],
                voters: nodes)
        }
        #expect(violationsCount == (moves == 4 ? 1 : 0))
    }

    @Test mutating func `judges no plan with other faults`() {
        record.plan.nemeses = [.killOne]
        #expect(violationsCount == nil)
    }
}
