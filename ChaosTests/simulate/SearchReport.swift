import FaultTesting

/// The faults and the counts of all seeds of a search, in tables like those of `chaos`.
struct SearchReport {
    private var faults: [(nanoseconds: Int64, summary: String)] = []
    /// The number of faults of each kind, in the order in which the kinds first came.
    private var counts: [(kind: String, count: Int)] = []
    private(set) var tally: Tally = Tally()

    /// What a worker prints for `take`.
    static func lines(of result: SeedReport, seed: UInt64) -> [String] {
        result.faults.map { "fault \(seed) \($1.kind) \($0.nanoseconds) \($1.summary)" }
            + Tally.names.filter { result.tally[$0] > 0 }.map {
                "count \(seed) \($0) \(result.tally[$0])"
            }
    }

    /// Adds a line of a worker to the report.
    ///
    /// - Returns: false if it is not a line that `lines(of:seed:)` makes.
    mutating func take(_ line: String) -> Bool {
        let words: [String] = line.split(separator: " ", maxSplits: 4).map(String.init)
        guard words.count >= 4, let number = Int64(words[3]) else { return false }
        let name: String = words[2]
        if words[0] == "fault", words.count == 5 {
            if faults.count <= ReportTable.singleFaultsMaximum { faults.append((number, words[4])) }
            if let index = counts.firstIndex(where: { $0.kind == name }) {
                counts[index].count += 1
            } else {
                counts.append((name, 1))
            }
        } else if words[0] == "count" {
            tally.count(name, Int(number))
        } else {
            return false
        }
        return true
    }

    /// The number of all faults, including those of failed seeds.
    var faultsCount: Int { counts.reduce(0) { $0 + $1.count } }

    /// The tables that have rows. A checker has a row if it has compared something or has failed.
    func tables(seedsCount: Int, violations: [Violation]) -> [ReportTable] {
        var checkers: [String] = Tally.checkers.filter { tally[$0] > 0 }
        for violation in violations where !checkers.contains(violation.checker) {
            checkers.append(violation.checker)
        }
        let findings: [Finding] = checkers.map { name in
            Finding(
                name, count: tally[name],
                lookedAt: tally[name] > 0 ? tally[name].counting("case") : "the run",
                violations.filter { $0.checker == name })
        }
        let listsEach: Bool = seedsCount == 1 && faults.count <= ReportTable.singleFaultsMaximum
        return [listsEach ? singleFaults : faultsByKind, ReportTable(findings)].filter {
            !$0.rows.isEmpty
        }
    }

    /// The cases that the seeds have met, by the names that `expects` takes; nil without any.
    var cases: String? {
        let met: [String] = CheckedCase.allCases.filter { tally[$0] > 0 }.map {
            "\($0.rawValue) \(tally[$0])"
        }
        return met.isEmpty ? nil : "Also counted: " + met.joined(separator: ", ")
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
