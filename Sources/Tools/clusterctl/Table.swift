import Base

/// Rows in aligned columns.
public struct Table: Hashable, Sendable {
    public enum Alignment: Hashable, Sendable {
        case left
        /// For numbers.
        case right
    }

    /// One column. A command's `CommandDescription` has its columns too, so that the command's help
    /// can explain them.
    public struct Column: Hashable, Sendable {
        public let title: String
        public let alignment: Alignment
        /// One line of help.
        public let meaning: String

        public init(_ title: String, _ alignment: Alignment = .left, means meaning: String) {
            self.title = title
            self.alignment = alignment
            self.meaning = meaning
        }

        static let node = Column("NODE", means: "the node's id")
        static let group = Column("GROUP", means: "the Raft group's id")
        static let kind = Column(
            "KIND", means: "what it keeps: coordination (the ring), membership (accounts), messages"
        )
        static let leader = Column("LEADER", means: "the node that leads the group")
        static let term = Column(
            "TERM", .right,
            means: "Raft's term; an election adds 1, or 50,000 to 100,000 after a restart")
        static let commit = Column(
            "COMMIT", .right, means: "the last log index that a majority of the voters has on disk")
        static let zone = Column("ZONE", means: "the node's rack or data centre")
        static let url = Column("URL", means: "where clients reach the node")
        static let time = Column("TIME", means: "when it happened, in UTC")
        static let device = Column("DEVICE", means: "the device's id")
        static let app = Column("APP", means: "the name that the client gave at its log-in")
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
        let untitled = Column("", means: "")
        var table = Table(columns: [untitled, untitled], showsHeader: false)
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

    /// Replaces control characters with question marks, for a text that must stay in its cell or
    /// line. The console itself lets line feeds and tabs pass.
    static func printable(_ cell: String) -> String {
        guard cell.unicodeScalars.contains(where: \.isTerminalControl) else { return cell }
        let scalars = cell.unicodeScalars.map { $0.isTerminalControl ? "?" : $0 }
        return String(String.UnicodeScalarView(scalars))
    }
}
