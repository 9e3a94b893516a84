import FaultTesting
import Testing

@Suite("What a run has met, and what its plan expects")
struct TallyTests {
    private static func read(_ text: String) throws(PlanFailure) -> FaultPlan {
        try FaultPlan(name: "test", Array(text.utf8), file: "test.json5")
    }

    @Test func `counts add up by name, and a zero leaves no trace`() {
        var tally: Tally = Tally()
        tally.count("LogsMatch", 0)
        #expect(tally == Tally())
        tally.count(.tornLogs)
        tally.count("tornLogs", 2)
        tally.add(tally)
        #expect(tally[.tornLogs] == 6 && tally["LogsMatch"] == 0)
        #expect(Set(Tally.names).count == Tally.names.count)
    }

    @Test func `an empty history exercises no checker, and each has a name in the table`() {
        var violations: [Violation] = []
        for finding in HistoryChecker.check(History(), into: &violations) {
            #expect(finding.count == 0 && Tally.checkers.contains(finding.checker), "\(finding)")
        }
    }

    @Test func `a plan expects one acknowledged message unless it names another number`() throws {
        var tally: Tally = Tally()
        #expect(try Self.read("{}").misses(in: tally) == ["acknowledgedMessages 0 of 1"])
        #expect(try Self.read("{ expects: { acknowledgedMessages: 0 } }").misses(in: tally) == [])
        tally.count(.acknowledgedMessages)
        #expect(try Self.read("{}").misses(in: tally) == [])
    }

    @Test func `each missed number is named, also after the plan is written and read`() throws {
        let plan: FaultPlan = try Self.read("{ expects: { tornLogs: 2, LogsMatch: 5 } }")
        #expect(try Self.read(plan.text).expects == ["tornLogs": 2, "LogsMatch": 5])
        var tally: Tally = Tally()
        tally.count("LogsMatch", 5)
        tally.count(.tornLogs)
        #expect(plan.misses(in: tally) == ["acknowledgedMessages 0 of 1", "tornLogs 1 of 2"])
    }

    @Test func `an unknown name is refused with its line and a hint`() {
        let failure: PlanFailure? = #expect(throws: PlanFailure.self) {
            try Self.read("{ expects: {\n  LogsMatch: 1,\n  tornLog: 2 } }")
        }
        #expect(failure?.problems.map(\.line) == [3])
        #expect(failure?.description.contains("did you mean \"tornLogs\"") == true)
    }
}
