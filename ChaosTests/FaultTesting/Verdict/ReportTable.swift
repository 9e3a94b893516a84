/// A table of a report, which the terminal and the page both show.
public struct ReportTable: Sendable {
    public struct Column: Sendable {
        public let name: String
        public let isNumber: Bool

        public init(name: String, isNumber: Bool = false) {
            (self.name, self.isNumber) = (name, isNumber)
        }
    }

    public struct Row: Sendable {
        public let cells: [String]
        /// The page shows the rows of failed checkers and of lost messages in colour.
        public let isBad: Bool

        public init(_ cells: [String], isBad: Bool = false) {
            self.cells = cells.map { $0.printable(limit: 200) }
            self.isBad = isBad
        }
    }

    /// A report lists up to this many faults one by one. With more, it sums them up by kind.
    public static let singleFaultsMaximum: Int = 12

    public let columns: [Column]
    public let rows: [Row]

    public init(columns: [Column], rows: [Row]) { (self.columns, self.rows) = (columns, rows) }

    /// A row for each checker.
    public init(_ findings: [Finding]) {
        columns = ["checker", "result", "checks that", "looked at"].map { Column(name: $0) }
        rows = findings.map { finding in
            let isBad: Bool = !finding.violations.isEmpty
            let agreement: String = finding.isExercised ? "ok" : "not exercised"
            let result: String =
                isBad
                ? finding.violations.count.counting("violation")
                : finding.doubts.isEmpty ? agreement : "undecided"
            return Row([finding.checker, result, finding.promise, finding.lookedAt], isBad: isBad)
        }
    }

    /// The table for a terminal. Cells are cut to 56 characters, except in the last column.
    public var text: String {
        let lines = ([columns.map(\.name)] + rows.map(\.cells)).map { cells in
            cells.dropLast().map { $0.printable(limit: 56) } + cells.suffix(1)
        }
        let widths = columns.indices.map { column in lines.map { $0[column].count }.max() ?? 0 }
        return lines.map { cells in
            var line = columns.indices.map { index in
                let space = String(repeating: " ", count: widths[index] - cells[index].count)
                return columns[index].isNumber ? space + cells[index] : cells[index] + space
            }.joined(separator: "  ")
            while line.last == " " { line.removeLast() }
            return line + "\n"
        }.joined()
    }
}
