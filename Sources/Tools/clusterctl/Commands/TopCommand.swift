import AdminWire

/// `clusterctl top`
struct TopCommand: Command {
    static let description = CommandDescription(
        path: ["top"], summary: "Shows the rates and latencies of all nodes.",
        isWatchable: true,
        columns: columns,
        details: """
            The figures are of the last 10 seconds. On a terminal it repeats, as with --watch.
            JSON: {problems, survey, ring}; survey.figures has the sums.
            """)

    private static let columns: [Table.Column] = [
        .node,
        .init("MESSAGES/S", .right, means: "messages that its clients have sent"),
        .init("SEND 50%", .right, means: "the median time until a message is accepted"),
        .init("SEND 99%", .right, means: "the 99th percentile of that time"),
        .init(
            "PUSHES/S", .right, means: "entries sent to connected devices; not push notifications"),
        .init("REFUSED/S", .right, means: "requests that got an error"),
        .init("USERS", .right, means: "users who are connected to it"),
        .init("SYNC", .right, means: "the mean time to write the log to disk"),
        .init("CPU", .right, means: "100% is one core"),
        .init("MEMORY", .right, means: "resident memory"),
        .init("DISK FREE", .right, means: "space on the disk with its data directory"),
    ]

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        if console.isTerminal, !options.printsJSON { return try Watch.run(self, options, &console) }
        let overview = try options.endpoints().overview()
        console.write(options.printsJSON ? overview.encoded().line : text(overview))
        return .good
    }

    private func text(_ overview: Overview) -> String {
        let survey = overview.survey
        var table = Table(columns: Self.columns)
        for report in survey.reports {
            table.append(["\(report.node.node)"] + cells(report.health?.figures ?? Figures()))
        }
        for node in survey.silent { table.append(["\(node)", "no answer"]) }
        for node in survey.unreported { table.append(["\(node)", "no report"]) }
        table.append(["all"] + cells(survey.figures))
        let problems = Table.facts(overview.problems.map { ($0.code, $0.what) }).text
        return table.text + (problems.isEmpty ? "" : "\n" + problems)
    }

    private func cells(_ figures: Figures) -> [String] {
        // The limit of 1e15 keeps a huge figure from overflowing the conversion to an integer.
        func whole(_ value: Double) -> UInt64 { UInt64(min(value, 1e15)) }
        func rate(_ series: Figures.Series) -> String {
            Quantity.oneDecimal(min(figures[series], 1e15))
        }
        func time(_ seconds: Double?) -> String {
            seconds.map { Quantity.microseconds(whole($0 * 1e6)) } ?? Table.nothing
        }
        return [
            rate(.messages), time(figures.sendSeconds(share: 0.5)),
            time(figures.sendSeconds(share: 0.99)), rate(.pushes), rate(.refused),
            "\(whole(figures[.users]))", time(figures.meanSyncSeconds),
            Quantity.percent(figures[.cpuSeconds]), Quantity.bytes(whole(figures[.memoryBytes])),
            Quantity.bytes(whole(figures[.diskFreeBytes])),
        ]
    }
}
