import AdminWire
import Base

/// `clusterctl events`
struct EventsCommand: Command {
    static let description = CommandDescription(
        path: ["events"], summary: "Shows the last log lines of all nodes, in order of time.",
        options: [
            .init("--level", "LEVEL", help: "at least debug, info, warn or error (default: info)"),
            .init("--limit", "COUNT", help: "how many, up to 1000 (default: 40)"),
        ],
        isWatchable: true,
        columns: columns,
        details: "JSON: {events, missing}; missing lists the nodes that did not answer.")

    private static let columns: [Table.Column] = [
        .time,
        .init("LEVEL", means: "debug, info, warn or error"),
        .node,
        .init("EVENT", means: "the line of that node's log"),
    ]

    private var filter = EventFilter()

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        let name = arguments.options["--level"] ?? "info"
        guard let level = LogLevel(name: name) else {
            throw .usage("--level \(name): it must be debug, info, warn or error")
        }
        let count = arguments.options["--limit"] ?? "40"
        let range = EventFilter.limitRange
        guard let limit = Int(count), range.contains(limit) else {
            throw .usage("--limit \(count): it must be a number from 1 to \(range.upperBound)")
        }
        (filter.level, filter.limit) = (level, limit)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let list = try options.endpoints().read(AdminRoutes.events(filter))
        var table = Table(columns: Self.columns)
        for event in list.events {
            table.append([event.time.iso8601, event.level, "\(event.node)", event.text])
        }
        console.write(options.printsJSON ? list.encoded().line : table.text)
        for node in list.missing { console.writeError("the events of \(node) are missing") }
        return .good
    }
}
