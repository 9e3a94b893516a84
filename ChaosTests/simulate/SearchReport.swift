import FaultTesting

/// The faults and the checks of all seeds of a search, in the tables that `chaos` prints too.
struct SearchReport {
    private var faults: [(nanoseconds: Int64, summary: String)] = []
    /// In the order in which the kinds first came.
    private var counts: [(kind: String, count: Int)] = []
    /// The last finding of each checker, and the number of seeds that have exercised it.
    private var checkers: [(finding: Finding, seedsCount: Int)] = []

    /// What a worker prints for `take`.
    static func lines(of result: SeedReport, seed: UInt64) -> [String] {
        result.faults.map { "fault \(seed) \($1.kind) \($0.nanoseconds) \($1.summary)" }
            + result.findings.map {
                "finding \(seed) \($0.checker) \($0.isExercised ? 1 : 0) \($0.lookedAt)"
            }
    }

    /// - Returns: false if the line is none of `lines`.
    mutating func take(_ line: String) -> Bool {
        let words: [String] = line.split(separator: " ", maxSplits: 4).map(String.init)
        guard words.count == 5, let number = Int64(words[3]) else { return false }
        let (name, text): (String, String) = (words[2], words[4])
        if words[0] == "fault" {
            if faults.count <= ReportTable.singleFaultsMaximum { faults.append((number, text)) }
            if let index = counts.firstIndex(where: { $0.kind == name }) {
                counts[index].count += 1
            } else {
                counts.append((name, 1))
            }
        } else if words[0] == "finding" {
            let finding: Finding = Finding(name, isExercised: number == 1, lookedAt: text)
            if let index = checkers.firstIndex(where: { $0.finding.checker == name }) {
                checkers[index] = (finding, checkers[index].seedsCount + Int(number))
            } else {
                checkers.append((finding, Int(number)))
            }
        } else {
            return false
        }
        return true
    }

    /// Of failed seeds too.
    var faultsCount: Int { counts.reduce(0) { $0 + $1.count } }

    /// The tables that have rows. A run of one log has neither.
    func tables(seedsCount: Int, violations: [Violation]) -> [ReportTable] {
        let isSingle: Bool = seedsCount == 1
        var findings: [Finding] = checkers.map { finding, count in
            isSingle
                ? finding
                : Finding(finding.checker, isExercised: count > 0, lookedAt: count.counting("seed"))
        }
        for violation in violations {
            if !findings.contains(where: { $0.checker == violation.checker }) {
                findings.append(Finding(violation.checker, isExercised: true, lookedAt: "the run"))
            }
            for index in findings.indices where findings[index].checker == violation.checker {
                findings[index].violations.append(violation)
            }
        }
        let listsEach: Bool = isSingle && faults.count <= ReportTable.singleFaultsMaximum
        return [listsEach ? singleFaults : faultsByKind, ReportTable(findings)].filter {
            !$0.rows.isEmpty
        }
    }

    private var singleFaults: ReportTable {
        ReportTable(
            columns: [.init(name: "at", isNumber: true), .init(name: "fault")],
            rows: faults.map { .init([Nanoseconds.inSeconds($0.nanoseconds), $0.summary]) })
    }

    private var faultsByKind: ReportTable {
        ReportTable(
            columns: [.init(name: "fault"), .init(name: "times", isNumber: true)],
            rows: counts.map { .init([$0.kind, "\($0.count)"]) })
    }
}
