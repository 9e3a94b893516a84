import Base
import FaultTesting
import Testing

@Suite("Znodes and locks")
struct CoordinationCheckerTests {
    /// One call. Each has ended before the next one begins, unless it `overlaps` the one before.
    struct Row: Sendable {
        let kind: CoordinationCall
        let input: JSONValue
        let outcome: Call.Outcome
        let output: JSONValue
        var overlaps = false

        init(
            _ kind: CoordinationCall, _ input: JSONValue, _ outcome: Call.Outcome,
            _ output: JSONValue = .null, overlaps: Bool = false
        ) {
            (self.kind, self.input, self.outcome, self.output) = (kind, input, outcome, output)
            self.overlaps = overlaps
        }
    }

    struct Scenario: CustomTestStringConvertible, Sendable {
        let testDescription: String
        let rows: [Row]
        /// A part of the violation's text; nil for a good history.
        let violation: String?

        init(_ description: String, violation: String? = nil, _ rows: [Row]) {
            (testDescription, self.rows, self.violation) = (description, rows, violation)
        }
    }

    private static func calls(_ rows: [Row]) -> [Call] {
        rows.enumerated().map { index, row in
            let time = WorldTime(nanoseconds: Int64(index) * 10)
            var call = Call(
                row.kind.rawValue, key: "/a", row.input, by: "zkclient\(index)",
                at: time.advanced(by: row.overlaps ? -10 : 0))
            call.complete(row.outcome, row.output, at: time.advanced(by: 5))
            return call
        }
    }

    private func expect(_ finding: Finding, _ scenario: Scenario) throws {
        guard let text = scenario.violation else {
            #expect(finding.violations == [])
            #expect(finding.doubts == [])
            return
        }
        let violation = try #require(finding.violations.first { $0.detail.contains(text) })
        #expect(violation.times != nil)
        #expect(!violation.operations.isEmpty)
    }

    // MARK: Registers

    private static let write = Row(.write, 7, .ok, 1)
    private static let lostWrite = Row(.write, 8, .info)

    private static func read(_ value: Int64, _ version: Int64, overlaps: Bool = false) -> Row {
        Row(.read, .null, .ok, [.integer(value), .integer(version)], overlaps: overlaps)
    }

    private static func spoiled(_ description: String, _ rows: [Row]) -> Scenario {
        Scenario(description, violation: "no order", rows)
    }

    static let registers: [Scenario] = [
        Scenario(
            "a compare-and-set needs the present version",
            [
                write, Row(.compareAndSet, [0, 8], .fail, "badVersion"),
                Row(.compareAndSet, [1, 9], .ok, 2), read(9, 2),
            ]),
        Scenario("a read beside a write shows the old value", [write, read(0, 0, overlaps: true)]),
        Scenario("an unknown write comes late", [lostWrite, write, read(7, 1), read(8, 2)]),
        Scenario("an unknown write shows only in a version", [lostWrite, Row(.write, 7, .ok, 2)]),
        spoiled("a read is stale", [write, read(0, 0)]),
        spoiled("a version is skipped", [Row(.write, 7, .ok, 2)]),
        spoiled("two writes make one version", [write, Row(.write, 8, .ok, 1, overlaps: true)]),
        spoiled("an old version is accepted", [write, Row(.compareAndSet, [0, 8], .ok, 2)]),
        spoiled(
            "the right version is refused", [Row(.compareAndSet, [0, 8], .fail, "badVersion")]),
        spoiled("a refused write shows", [Row(.write, 7, .fail, "sessionExpired"), read(7, 1)]),
        spoiled("an unknown write is undone", [lostWrite, read(8, 1), read(0, 0)]),
        spoiled("the znode is gone", [Row(.read, .null, .fail, "noNode")]),
        spoiled("the znode has no number", [Row(.read, .null, .ok, ["x", 0])]),
    ]

    @Test(arguments: registers) func registersAreJudged(_ scenario: Scenario) throws {
        try expect(ZnodesAreLinearizable.finding(in: Self.calls(scenario.rows)), scenario)
    }

    @Test func manyUnknownWritesDoNotHideAStaleRead() {
        let lost = (100..<160).map { Row(.write, .integer($0), .info) }
        let known = (1...50).map { Row(.write, .integer($0), .ok, .integer($0)) }
        let calls = Self.calls(lost + known + [Self.read(49, 49)])
        #expect(
            ZnodesAreLinearizable.finding(in: calls, stepsMaximum: 50_000).violations.count == 1)
    }

    @Test func aSearchThatGivesUpIsADoubt() {
        let calls = Self.calls([Self.write, Self.read(7, 1)])
        let finding = ZnodesAreLinearizable.finding(in: calls, stepsMaximum: 1)
        #expect(finding.violations.isEmpty && finding.doubts.count == 1)
    }

    @Test func aRunWithoutAnswersProvesNothing() {
        let calls = Self.calls([Self.lostWrite])
        #expect(ZnodesAreLinearizable.finding(in: calls).doubts.count == 1)
        #expect(LocksAreFenced.finding(in: calls).doubts.count == 1)
    }

    // MARK: Locks

    private static func holder(_ session: String, _ sequence: Int64, count: Int64 = 0) -> JSONValue
    {
        ["session": .text(session), "sequence": .integer(sequence), "count": .integer(count)]
    }

    private static let first = Row(.acquire, holder("a", 1), .ok, 1)
    private static let second = Row(.acquire, holder("b", 2), .ok, 2)
    private static let increment = Row(.increment, holder("b", 2, count: 1), .ok, 1)
    private static let expiry = Row(.connect, "a", .fail, "sessionExpired")

    static let locks: [Scenario] = [
        Scenario(
            "the fence stops a holder whose session has expired",
            [
                first, second, increment, expiry, Row(.connect, .null, .ok, "c"),
                Row(.increment, holder("c", 1, count: 1), .fail, "noNode"),
                Row(.readCounter, ["session": "c"], .ok, [1, 1]),
            ]),
        Scenario(
            "the answer to a release comes after the next holder's",
            [first, second, Row(.release, holder("a", 1), .ok, overlaps: true), increment]),
        Scenario(
            "two holders live", violation: "still acts",
            [first, second, Row(.readCounter, holder("a", 1), .ok, [0, 0])]),
        Scenario("the lock goes backwards", violation: "still acts", [second, first]),
        Scenario(
            "a number is given twice", violation: "two holders",
            [first, Row(.acquire, holder("b", 1), .ok, 1)]),
        Scenario(
            "an increment overwrites another", violation: "count differs",
            [increment, Row(.increment, holder("c", 3, count: 1), .ok, 2)]),
        Scenario(
            "an increment is undone", violation: "is lost",
            [increment, Row(.readCounter, ["session": "c"], .ok, [0, 0])]),
        Scenario(
            "an expired session comes back", violation: "after it has expired",
            [expiry, Row(.connect, "a", .ok, "a")]),
        Scenario(
            "the znode of an expired session stays", violation: "lets a write through",
            [first, expiry, Row(.increment, holder("c", 1, count: 1), .ok, 1)]),
        Scenario(
            "a living holder loses its znode", violation: "is gone",
            [first, Row(.increment, holder("a", 1, count: 1), .fail, "noNode")]),
        Scenario(
            "a waiting client loses its znode", violation: "is gone",
            [Row(.acquire, holder("a", 1), .fail, "noNode")]),
    ]

    @Test(arguments: locks) func locksAreJudged(_ scenario: Scenario) throws {
        try expect(LocksAreFenced.finding(in: Self.calls(scenario.rows)), scenario)
    }
}
