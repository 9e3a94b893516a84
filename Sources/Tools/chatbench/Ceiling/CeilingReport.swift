public import Base

/// What the machine achieves without a server: how fast it writes to many sockets, or syncs a file.
/// The figures have the same names as those of a load on a cluster.
public struct CeilingReport: Sendable {
    public let settings: CeilingSettings
    public let figures: [(name: String, value: Double)]

    public init(_ settings: CeilingSettings, figures: [(name: String, value: Double)]) {
        self.settings = settings
        self.figures = figures
    }

    /// Runs the measurement. It writes to the sockets or the file on the calling thread.
    public static func measure(_ settings: CeilingSettings) throws(BenchFailure) -> CeilingReport {
        switch settings.kind {
        case .fanOut: try FanOutCeiling.measure(settings)
        case .sync: try SyncCeiling.measure(settings)
        }
    }

    /// One line in the format of `FigureLine`.
    public var line: String {
        let words = figures.map { "\($0.name)=\(Figure.hundredths($0.value))" }
        return (["peer=\(Comparison.ceilingName)", "case=\(settings.caseName)"] + words)
            .joined(separator: " ")
    }

    /// One JSON object.
    public func encoded() -> Bytes {
        var object = JSONObject()
        object.set("peer", to: .text(Comparison.ceilingName))
        object.set("case", to: .text(settings.caseName))
        for figure in figures { object.set(figure.name, to: .number(figure.value)) }
        return JSONValue.object(object).encoded()
    }

    /// A table for people; the last line is `line`.
    public var text: String {
        var rows: [String] = []
        for (name, value) in figures {
            guard let title = Self.titles.first(where: { $0.figure == name })?.title else {
                continue
            }
            rows.append("  \(title)\(Self.padding(after: title))\(Figure.hundredths(value))")
        }
        return (["\(settings.caseName):"] + rows + [line, ""]).joined(separator: "\n")
    }

    private static let titles = [
        (figure: "ops_s", title: "operations a second"),
        (figure: "p50_us", title: "p50, us"),
        (figure: "p99_us", title: "p99, us"),
        (figure: "srv_cpu_s_100k", title: "writer's CPU, s for 100,000"),
        (figure: "gen_cpu_s_100k", title: "reader's CPU, s for 100,000"),
        (figure: "srv_cpu_pct", title: "writer's CPU, % of a core"),
        (figure: "gen_cpu_pct", title: "reader's CPU, % of a core"),
    ]

    private static func padding(after title: String) -> String {
        String(repeating: " ", count: max(1, 30 - title.utf8.count))
    }
}
