import Base
import FaultTesting
import SystemIO
import Testing
import chaos

@Suite("The report of a plan's run")
struct RunReportTests {
    private static func at(_ milliseconds: Int) -> WorldTime {
        WorldTime(nanoseconds: Int64(milliseconds) * Nanoseconds.millisecond)
    }

    /// Messages of 1 to 100 ms, and faults that begin every 5 s and last 1 s.
    private static func record(faultsCount: Int) -> RunRecord {
        var record = RunRecord(
            plan: FaultPlan(name: "test"), history: FaultTesting.History(), log: FaultLog())
        record.log.command = "chaos run/plan.json5 --seed 7"
        for index in 0..<100 {
            var send = FaultTesting.History.Send(
                client: 0, user: UserID(1), chat: ChatID(UInt64(index + 1)),
                id: ClientMessageID(high: 0x7000, low: UInt64(index)), text: "m", invoked: at(5_000)
            )
            send.completed = at(5_001 + index)
            send.outcome = .accepted(seq: SequenceNumber(2), ord: 1, isDuplicate: false)
            record.history.sends.append(send)
        }
        for index in 0..<faultsCount {
            let kind = NemesisKind.allCases[index % 20]
            let began = 5_000 * (index + 1)
            var fault = FaultLog.Fault(
                PlanStep(kind, atMilliseconds: 0), isPlanned: true, began: at(began))
            (fault.ended, fault.tookEffect) = (at(began + 1_000), true)
            fault.harmed = [NodeID(UInt16(index % 3 + 1))]
            record.log.faults.append(fault)
        }
        return record
    }

    private static func report(_ record: RunRecord) -> RunReport {
        RunReport(record, in: Folder("run"))
    }

    @Test("A fault's row has its pause, its p99 and its problems")
    func figures() throws {
        var record = Self.record(faultsCount: 2)
        for (began, outcome) in [(5_100, Call.Outcome.info), (5_600, .info), (6_500, .ok)] {
            var probe = Call(Probe.op, key: "g100", by: "probe", at: Self.at(began))
            probe.node = 1
            probe.complete(outcome, at: Self.at(began + 100))
            record.history.calls.append(probe)
        }
        let problem = FaultLog.Problem("node_silent", nodes: [], text: "")
        record.log.listings = [.init(times: Self.at(5_500)...Self.at(5_600), [problem])]
        let json = try JSONValue.parse(Bytes(Self.report(record).json))
        let faults = try #require(json["faults"]?.array)
        #expect(json["messages"]?["acknowledged"] == 100)
        #expect(faults.map { $0["longest_pause_ns"] } == [1_500_000_000, .null])
        #expect(faults.map { $0["p99_ns"] } == [99_000_000, .null])
        #expect(faults.map { $0["problems"] } == [["node_silent"], []])
    }

    @Test("A violation comes with its operations, the faults of its time and the command")
    func violation() {
        var record = Self.record(faultsCount: 6)
        var violation = Violation("AcceptedIsNeverLost", "c1:2 is missing")
        violation.times = Self.at(9_000)...Self.at(9_500)
        violation.operations = (1...1_000).map { "operation \($0)" }
        record.history.violations = [violation]
        let report = Self.report(record)
        let verdict = report.text.split(separator: "\n").dropLast(2).last
        #expect(verdict == "Failed: 1 violation of AcceptedIsNeverLost in a run with 6 faults.")
        for form in [report.text, report.page] {
            #expect(form.contains("operation 1") && !form.contains("operation 99"))
            #expect(form.contains("from 5.0 s to 6.0 s") && !form.contains("from 10.0 s"))
            #expect(form.contains(record.log.command))
        }
    }

    @Test("Texts stay text, and have a bound")
    func escaping() throws {
        var record = Self.record(faultsCount: 1)
        let text = "<script>\u{1B}[2J\u{9B}\u{202E}\0&" + String(repeating: "x", count: 100_000)
        (record.plan.name, record.plan.story, record.log.command) = (text, text, text)
        (record.log.versions, record.log.doubts) = ([text], [text])
        record.log.faults[0].detail = text
        record.log.listings = [
            .init(times: Self.at(5_500)...Self.at(5_600), [.init(text, nodes: [], text: text)])
        ]
        var violation = Violation(text, text)
        violation.operations = [text]
        record.history.violations = [violation]
        let report = Self.report(record)
        for form in [report.text, report.page, report.picture] {
            #expect(
                !form.unicodeScalars.contains {
                    "\u{1B}\u{9B}\u{202E}\0".unicodeScalars.contains($0)
                })
            #expect(form.utf8.count < 40_000)
        }
        #expect(!report.page.contains("<script") && report.page.contains("&#60;script"))
        #expect(try JSONValue.parse(Bytes(report.json))["outcome"] == "violated")
    }

    @Test("The picture and the terminal's text stay small", arguments: [0, 50, 3_000])
    func size(_ faultsCount: Int) {
        let report = Self.report(Self.record(faultsCount: faultsCount))
        #expect(report.picture.utf8.count < 40_000)
        #expect(report.text.split(separator: "\n").count < 80)
    }

    @Test("A checker that looked at nothing is not exercised")
    func idleCheckers() throws {
        let lines = Self.report(Self.record(faultsCount: 0)).text.split(separator: "\n")
        let idle = try #require(lines.first { $0.contains("FilesAreWhole") })
        let busy = try #require(lines.first { $0.contains("RightClocksMayWrite") })
        #expect(idle.contains(" not exercised "))
        #expect(busy.contains(" ok "))

        var nothing = RunRecord(
            plan: FaultPlan(name: "test"), history: FaultTesting.History(), log: FaultLog())
        nothing.log.loadBegan = Self.at(0)
        #expect(!Self.report(nothing).text.contains(" ok "))
    }

    @Test("The text explains its figures, and says what each checker checks")
    func legends() {
        let report = Self.report(Self.record(faultsCount: 1))
        #expect(report.text.contains("\nlongest pause: ") && report.text.contains(" unknown: "))
        #expect(report.text.contains("  no message is stored twice  "))
        #expect(report.text.contains("  a name belongs to one account  "))
    }

    @Test("A run that never began has a report")
    func empty() {
        var record = RunRecord(
            plan: FaultPlan(name: "test"), history: FaultTesting.History(), log: FaultLog())
        record.log.doubts = ["n1 does not start"]
        let report = Self.report(record)
        #expect(report.sentence == "This run proves nothing: n1 does not start.")
        #expect(report.page.contains(report.picture))
    }
}
