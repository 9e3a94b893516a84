import Base
public import FaultTesting
public import SystemIO

/// The content of a run's report. Its extensions format it as text, HTML, SVG and JSON.
public struct RunReport {
    /// A violation, with all that helps to understand it. All texts are printable.
    struct Evidence {
        let checker: String
        let detail: String
        let times: ClosedRange<WorldTime>?
        let operations: [String]
        /// The faults of that time.
        let faults: [String]
    }

    /// The names of the report's files.
    static let names = (page: "report.html", picture: "report.svg", json: "report.json")
    /// A fault may show its effect this much later.
    private static let faultReach = 5 * Nanoseconds.second

    public let verdict: Verdict
    let record: RunRecord
    let figures: RunFigures
    let folder: Folder

    /// - Parameter folder: where the run's files are.
    public init(_ record: RunRecord, in folder: Folder) {
        verdict = Verdict(record)
        figures = RunFigures(record)
        self.record = record
        self.folder = folder
    }

    /// Writes the page, its picture and the JSON.
    func save() throws(ChaosFailure) {
        let files = [
            (Self.names.json, json), (Self.names.picture, picture), (Self.names.page, page),
        ]
        for (name, text) in files {
            try system { () throws(SystemCallFailure) in try folder.replace(name, by: Bytes(text)) }
        }
    }

    // MARK: Sentences

    /// The verdict in one sentence.
    public var sentence: String {
        let sentence = VerdictSentence(
            runs: "a run", faultsCount: record.log.faults.count(where: \.tookEffect))
        switch verdict.outcome {
        case .passed:
            return sentence.passed(
                with: figures.acknowledged.count.counting("acknowledged message"))
        case .violated: return sentence.failed(with: verdict.violations)
        case .provesNothing:
            return "This run proves nothing: \((verdict.doubts.first ?? "").printable())."
        }
    }

    /// The plan, the seed and the programs, each with its label.
    var facts: [(name: String, text: String)] {
        let plan = record.plan
        let stalled = record.log.stalls.reduce(0) { min($0 + $1.nanoseconds, 1 << 60) }
        let facts =
            [
                ("plan", plan.name + (plan.story.isEmpty ? "" : ": \(plan.story)")),
                ("seed", "\(record.log.seed)"), ("cluster", plan.clusterInWords),
            ] + record.log.versions.prefix(4).map { ("program", $0) }
            + (stalled < Nanoseconds.second
                ? []
                : [("machine", "busy: chaos was held up for \(Nanoseconds.inSeconds(stalled))")])
        return facts.map { ($0, $1.printable(limit: 600)) }
    }

    var doubts: [String] { Self.bounded(verdict.doubts, to: 20) }
    var command: String { record.log.command.printable(limit: 5_000) }

    /// The first `limit` texts, and a line that counts the others.
    static func bounded(_ texts: [String], to limit: Int) -> [String] {
        texts.prefix(limit).map { $0.printable() }
            + (texts.count > limit ? ["and \((texts.count - limit).groupedDigits) more"] : [])
    }

    // MARK: Violations

    private var violationsByChecker: [[Violation]] {
        let all = verdict.violations
        var seen: Set<String> = []
        return all.map(\.checker).filter { seen.insert($0).inserted }.map { checker in
            all.filter { $0.checker == checker }
        }
    }

    /// Chooses the violations to show. It takes one from each checker in rotation, so that a
    /// checker with many violations hides no other.
    func evidence(limit: Int, linesMaximum: Int) -> [Evidence] {
        let groups = violationsByChecker
        let chosen = (0..<limit).flatMap { round in groups.compactMap { $0.dropFirst(round).first }
        }
        return chosen.prefix(limit).map { violation in
            let faults = record.log.faults.filter { fault in
                let reach = fault.began...fault.times.upperBound.advanced(by: Self.faultReach)
                return violation.times?.overlaps(reach) == true
            }
            return Evidence(
                checker: violation.checker.printable(limit: 60),
                detail: violation.detail.printable(limit: 1_000), times: violation.times,
                operations: Self.bounded(violation.operations, to: linesMaximum),
                faults: Self.bounded(
                    faults.map { "\(Self.summary(of: $0)), \($0.times.inWords)" }, to: linesMaximum)
            )
        }
    }

    // MARK: Tables

    /// Explains the table of faults.
    static let faultsLegend: String = """
        longest pause: the longest time in which a message group answered no test request
        p99: how long users waited: 99 % of the messages were acknowledged within this time. It
          can exceed the pause, because clients of a harmed node time out, reconnect and retry
        problems listed: by "clusterctl problems", which lists most only after some seconds

        """

    /// Explains `totals`.
    static let totalsLegend: String = """
        refused: broke a rule of its chat. unknown: never acknowledged, so it may be stored or not.
        Neither is a failure. p50, p99: time until the acknowledgement, with retries.

        """

    var checkers: ReportTable { ReportTable(verdict.findings) }

    /// What became of the workload's messages. The last three count violations.
    var counts: [(name: String, count: Int, isBad: Bool)] {
        let violations = verdict.violations
        func broken(_ name: String, _ checkers: String...) -> (String, Int, Bool) {
            let count = violations.count { checkers.contains($0.checker) }
            return (name, count, count > 0)
        }
        let refused = record.history.sends.count {
            if case .refused = $0.outcome { true } else { false }
        }
        let acknowledged = figures.acknowledged.count
        return [
            ("acknowledged", acknowledged, false), ("refused", refused, false),
            ("unknown", record.history.sends.count - acknowledged - refused, false),
            broken("lost", "AcceptedIsNeverLost"), broken("doubled", "NoDuplicate"),
            broken("out of order", "OrderIsReal", "SequenceIsGapless"),
        ]
    }

    /// The counts, and then the times.
    var totals: [(name: String, text: String, isBad: Bool)] {
        let times = [
            ("p50", figures.latency(percent: 50)), ("p99", figures.latency(percent: 99)),
            ("longest pause", figures.longestPause),
        ]
        return counts.map { ($0.name, $0.count.groupedDigits, $0.isBad) }
            + times.map { ($0, RunFigures.text($1), false) }
    }

    /// A row for each of these faults.
    func table(of faults: some Sequence<FaultLog.Fault>, withDetails: Bool = false) -> ReportTable {
        let columns: [ReportTable.Column] = [
            .init(name: "at", isNumber: true), .init(name: "fault"),
        ]
        return ReportTable(
            columns: columns + Self.impactColumns
                + (withDetails ? [.init(name: "what happened")] : []),
            rows: faults.map { fault in
                .init(
                    [Nanoseconds.inSeconds(fault.began.nanoseconds), Self.summary(of: fault)]
                        + cells(of: [fault]) + (withDetails ? [fault.detail] : []))
            })
    }

    var faultsByKind: ReportTable {
        ReportTable(
            columns: [.init(name: "fault"), .init(name: "times", isNumber: true)]
                + Self.impactColumns,
            rows: record.log.faultsByKind.map { faults in
                let idle = faults.count { !$0.tookEffect }
                let name = "\(faults[0].step.kind)" + (idle > 0 ? " (\(idle) without effect)" : "")
                return .init([name, faults.count.groupedDigits] + cells(of: faults))
            })
    }

    private static let impactColumns: [ReportTable.Column] = [
        .init(name: "longest pause", isNumber: true), .init(name: "p99", isNumber: true),
        .init(name: "problems listed"),
    ]

    private func cells(of faults: [FaultLog.Fault]) -> [String] {
        let impact = figures.impact(of: faults)
        return [
            RunFigures.text(impact.longestPause), RunFigures.text(impact.latencyP99),
            impact.problems.isEmpty ? "-" : impact.problems.joined(separator: ", "),
        ]
    }

    /// Names the node that a step has found as a group's leader or follower.
    private static func summary(of fault: FaultLog.Fault) -> String {
        var step = fault.step
        if step.on?.group != nil, fault.harmed.count == 1 { step.on = .nodes(fault.harmed) }
        let role = step.on == fault.step.on ? "" : fault.step.on.map { " (\($0))" } ?? ""
        return step.summary + role + (fault.tookEffect ? "" : " (no effect)")
    }
}
