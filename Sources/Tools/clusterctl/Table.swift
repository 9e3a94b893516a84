import Base

/// Rows in aligned columns.
public struct Table: Hashable, Sendable {
    public enum Alignment: Hashable, Sendable {
        case left
        /// For numbers.
        case right
    }

    public struct Column: Hashable, Sendable {
        public let title: String
        public let alignment: Alignment

        public init(_ title: String, _ alignment: Alignment = .left) {
            self.title = title
            self.alignment = alignment
        }
    }

    private static let gap = "  "
    /// Printed in place of a missing value.
    public static let nothing = "-"

    private let columns: [Column]
    private let showsHeader: Bool
    private var rows: [[String]] = []

    public init(columns: [Column], showsHeader: Bool = true) {
        self.columns = columns
        self.showsHeader = showsHeader
    }

    /// Two columns without titles: names and values.
    public static func facts(_ facts: [(String, String)]) -> Table {
        var table = Table(columns: [Column(""), Column("")], showsHeader: false)
        for (name, value) in facts { table.append([name, value]) }
        return table
    }

    /// Adds a row. Missing cells are empty; surplus cells are dropped.
    ///
    /// Control characters become question marks, so that names chosen by users cannot control the
    /// operator's terminal.
    public mutating func append(_ cells: [String]) {
        rows.append(columns.indices.map { $0 < cells.count ? Self.printable(cells[$0]) : "" })
    }

    /// All lines, each with a line feed and without trailing spaces.
    public var text: String {
        let lines = (showsHeader ? [columns.map(\.title)] : []) + rows
        let widths = columns.indices.map { column in
            lines.map { $0[column].count }.max() ?? 0
        }
        return lines.map { cells in
            let padded = columns.indices.map { column in
                Self.pad(cells[column], to: widths[column], columns[column].alignment)
            }
            return Self.trimmed(padded.joined(separator: Self.gap)) + "\n"
        }.joined()
    }

    private static func pad(_ cell: String, to width: Int, _ alignment: Alignment) -> String {
        let space = String(repeating: " ", count: max(0, width - cell.count))
        switch alignment {
        case .left: return cell + space
        case .right: return space + cell
        }
    }

    private static func trimmed(_ line: String) -> String {
        guard let last = line.lastIndex(where: { $0 != " " }) else { return "" }
        return String(line[...last])
    }

    /// For a text that must stay in its cell or line. The console lets line feeds and tabs pass.
    static func printable(_ cell: String) -> String {
        guard cell.unicodeScalars.contains(where: \.isTerminalControl) else { return cell }
        let scalars = cell.unicodeScalars.map { $0.isTerminalControl ? "?" : $0 }
        return String(String.UnicodeScalarView(scalars))
    }
}
