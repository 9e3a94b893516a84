import Base
import chaos
import Testing

@Suite struct KillReportTests {
    private func report(_ messages: [SentMessage]) -> KillReport {
        KillReport(
            LoadReport(messages), gaps: AcknowledgementGaps([], [], end: Instant(nanoseconds: 0)))
    }

    @Test func `A run without violations and unknown outcomes succeeds`() {
        let report = report(History(messages: 4).messages)
        #expect(report.isSuccess)
        #expect(report.load.acknowledged == 4)
    }

    @Test func `An unknown outcome fails the run`() {
        var messages = History(messages: 4).messages
        messages[2].outcome = .unknown
        let report = report(messages)
        #expect(!report.isSuccess)
        #expect(report.load.unknown == 1)
    }

    @Test(arguments: LoadViolation.Kind.allCases)
    func `Each violation fails the run and is in the report`(_ kind: LoadViolation.Kind) {
        var report = report(History(messages: 4).messages)
        let before = report.text()
        report.load.violations = [LoadViolation(kind, "something")]
        #expect(!report.isSuccess)
        #expect(report.text() != before)
    }

    @Test func `The silence of a device counts only while it is connected and a node is away`() {
        func at(_ milliseconds: Int64) -> Instant { Instant(nanoseconds: milliseconds * 1_000_000) }
        var silences = Silences()
        silences.heard(1, at: at(0))
        silences.heard(2, at: at(0))
        silences.heard(1, at: at(900))
        #expect(silences.longest.isEmpty)
        silences.nodeLeft()
        silences.heard(1, at: at(1_000))
        silences.disconnected(2)
        silences.heard(2, at: at(5_000))
        #expect(silences.longest == [.milliseconds(100)])
        silences.heard(1, at: at(5_000))
        silences.nodeReturned(at: at(5_100))
        silences.heard(1, at: at(20_000))
        #expect(silences.longest == [.seconds(4)])
    }

    @Test func `The report says how leaders were removed and how long the gaps were`() {
        var report = report(History(messages: 4).messages)
        report.way = .stop
        report.killsCount = 2
        report.gaps = AcknowledgementGaps(
            [0, 10, 400, 410, 900].map {
                .init(at: Instant(nanoseconds: $0 * 1_000_000), group: ReplicaGroupID(100))
            },
            [5, 405].map { .init(at: Instant(nanoseconds: $0 * 1_000_000), groups: []) },
            end: Instant(nanoseconds: 900_000_000))
        let rows = report.text().split(separator: "\n")
        #expect(rows.contains { $0.hasPrefix("leaders stopped") && $0.hasSuffix("  2") })
        #expect(
            rows.contains {
                $0.hasPrefix("gap after a stop, any chat")
                    && $0.hasSuffix("median 490 ms, longest 490 ms, of 2")
            }, "\(rows)")
    }

    @Test func `A plan names the command that repeats it`() {
        var plan = KillPlan(seed: 9)
        #expect(plan.reproduction == "REPRODUCE  chaos kills --seed 9")
        plan.way = .stop
        plan.killsCount = 50
        #expect(
            plan.reproduction == "REPRODUCE  chaos kills --seed 9 --how stop --kills 50")
    }
}
