import Base
import FaultTesting
import SystemIO

extension RunReport {
    /// The report for the terminal: the faults, the checks, and then the verdict, which comes last
    /// so that it stays in view.
    public var text: String {
        let facts = facts.map {
            "\($0.name)\(String(repeating: " ", count: 9 - $0.name.count))\($0.text)\n"
        }
        let totals = totals
        let messages = ReportTable(
            columns: totals.map { .init(name: $0.name, isNumber: true) },
            rows: [.init(totals.map(\.text))])
        var blocks = [facts.joined()]
        let faults = record.log.faults
        if !faults.isEmpty {
            let shown: ReportTable =
                faults.count > ReportTable.singleFaultsMaximum ? faultsByKind : table(of: faults)
            blocks += [shown.text, Self.faultsLegend]
        }
        blocks += [checkers.text, messages.text, Self.totalsLegend] + violationBlocks
        if !doubts.isEmpty { blocks.append(Self.list("Doubts:", doubts, indent: "")) }
        let repetition = command.isEmpty ? "" : "Repeat:  \(command)\n"
        blocks.append(
            "\(sentence)\nReport:  \(folder.path(of: Self.names.page).printable(limit: 5_000))\n"
                + (verdict.outcome == .passed ? "" : repetition))
        return blocks.joined(separator: "\n")
    }

    private var violationBlocks: [String] {
        let shown = evidence(limit: 5, linesMaximum: 6)
        let rest = verdict.violations.count - shown.count
        return shown.map {
            "\($0.checker): \($0.detail)\n" + Self.list("Operations:", $0.operations)
                + Self.list("Faults of that time:", $0.faults)
        } + (rest > 0 ? ["And \(rest.counting("more violation")).\n"] : [])
    }

    private static func list(_ title: String, _ lines: [String], indent: String = "  ") -> String {
        lines.isEmpty ? "" : "\(indent)\(title)\n" + lines.map { "\(indent)  \($0)\n" }.joined()
    }
}
