import AdminWire
import Base

/// `clusterctl sessions`
struct SessionsCommand: Command {
    static let description = CommandDescription(
        path: ["sessions"], summary: "Lists the sessions of the coordination service.",
        isWatchable: true,
        columns: columns,
        details: """
            JSON: {through, now, count, sessions: [{session, node, timeout_milliseconds, opened_at,
            ephemerals, closing}]}; times are Unix milliseconds.
            """)

    private static let columns: [Table.Column] = [
        .init("SESSION", means: "the ZooKeeper session's id; each node has one for itself"),
        .init("NODE", means: "the node that its client is or was last connected to"),
        .init("TIMEOUT", .right, means: "it ends if its client is silent for so long"),
        .init("EPHEMERALS", .right, means: "the znodes that end with it"),
        .init("OPEN FOR", .right, means: "its age"),
        .init("SINCE", means: "when it began, in UTC"),
        .init("STATE", means: "open or closing"),
    ]

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let report: SessionsReport
        switch try options.endpoints().askAny(AdminRoutes.sessions()) {
        case .success(let found): report = found
        case .failure(let failure): throw failure.asControlFailure()
        }
        console.write(options.printsJSON ? report.encoded().line : Self.table(report).text)
        guard report.sessions.count < Int(report.count) else { return .good }
        console.writeError(
            "only \(report.sessions.count) of \(report.count) sessions are shown")
        return .bad
    }

    private static func table(_ report: SessionsReport) -> Table {
        var table = Table(columns: Self.columns)
        for session in report.sessions {
            let age = report.now.milliseconds - session.openedAt.milliseconds
            table.append([
                session.session, "\(session.node)",
                Quantity.seconds(Double(session.timeoutMilliseconds) / 1_000),
                String(session.ephemerals), Quantity.seconds(max(0, Double(age) / 1_000)),
                session.openedAt.iso8601, session.isClosing ? "closing" : "open",
            ])
        }
        return table
    }
}
