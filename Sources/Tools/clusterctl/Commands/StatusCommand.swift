import AdminWire
import Base
import Configuration
import Settings
import SystemIO

/// `clusterctl status`
///
/// With exit status 0 the text ends with a verdict. On one machine it replaces the lines `must not
/// fail` for a host or zone that has all nodes, because those read like errors after a first start.
/// The JSON keeps them.
struct StatusCommand: Command {
    static let description = CommandDescription(
        path: ["status"],
        summary: "Shows all nodes and groups, and whether redundancy is complete.",
        options: [
            .init(
                "--wait", "SECONDS",
                help: "wait until all nodes are ready and all groups have their voters in step"),
            .init(
                "--may-stop", "NODE", isValueOptional: true,
                help: "only say whether nodes may be stopped now, such as n2 or n2,n3"),
        ] + NodeChoice.options("after --may-stop without NODE: ask about"),
        isWatchable: true,
        columns: NodeTable.columns + [.zone] + GroupSummary.columns,
        details: """
            Exits with 0 only if every node is ready, every group has a leader and all its voters in
            step, and no problem costs service or redundancy. Otherwise it exits with 1 and names
            each exception. A group's line is what its leader reports, or the most advanced replica
            if none leads.
            Each line "must not fail" names a running node, host or zone without which somebody would
            not be served. With exit status 0 and no such line, any one of them may be lost, unless
            the last line says that the cluster has only one machine or node.
            JSON: must_not_fail is a list of {kind, name, groups}, or null with --node and if no node
            answers. zones is a list of {name, nodes}. bucket, if any, is as of "clusterctl bucket".
            With --may-stop, exits with 0 if the others serve everybody without the nodes and these
            would start again, and otherwise with 1. JSON: {node, nodes, may_stop, obstacles}; node
            is null unless NODE is one node.
            """)

    private static let pollInterval = Duration.milliseconds(100)

    private let waitLimit: Duration?
    /// The nodes that `--may-stop` asks about; nil without that option.
    private let toStop: NodeChoice?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        waitLimit = try arguments.seconds("--wait")
        toStop = try arguments.options["--may-stop"].map { text throws(ControlFailure) in
            try NodeChoice(text.isEmpty ? [] : [text], arguments)
        }
        if toStop == nil, let option = ["--zone", "--host"].first(where: arguments.has) {
            throw .usage("\(option) needs --may-stop")
        }
        if waitLimit != nil, toStop != nil {
            throw .usage("--wait and --may-stop exclude each other")
        }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let deadline = SystemClock.instant() + (waitLimit ?? .zero)
        var endpoints = try options.endpoints(waitingUntil: deadline)
        if let toStop { return try check(toStop, endpoints, options, &console) }
        guard let waitLimit else {
            return print(try ClusterReport(endpoints), options, &console)
        }
        // Each report gives the nodes the full timeout to answer, even near the deadline of
        // `--wait`. With less, the last report would show healthy nodes as down.
        var report = try ClusterReport(endpoints)
        while !report.isReady || report.status != .good {
            let left = deadline - SystemClock.instant()
            guard left > .zero else {
                _ = print(report, options, &console)
                console.writeError("the cluster is not ready after \(waitLimit)")
                return .bad
            }
            try pause(min(left, Self.pollInterval))
            try endpoints.followRoster()
            report = try ClusterReport(endpoints)
        }
        return print(report, options, &console)
    }

    /// Answers `--may-stop`: whether the cluster serves everybody without these nodes.
    private func check(
        _ choice: NodeChoice, _ endpoints: AdminEndpoints, _ options: GlobalOptions,
        _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let nodes = try choice.nodes(
            among: endpoints.places.map { ($0.id, $0.host, $0.zone) },
            of: endpoints.roster == nil ? "configuration" : "cluster")
        // If the addresses led to two clusters, the answer could be about the wrong one.
        try endpoints.requireOneCluster()
        let report = try ClusterReport(endpoints)
        // Without any report, the check would see no groups, and would wrongly allow the stop.
        let obstacles: [String] =
            report.responses.status == .unreachable
            ? ["no node answers"]
            : StopCheck(report.survey, places: endpoints.places).obstacles(toStopping: nodes)
        console.write(
            options.printsJSON ? Self.json(choice, nodes, obstacles) : Self.text(nodes, obstacles))
        report.responses.writeErrors(to: &console)
        if report.responses.status == .unreachable { return .unreachable }
        return obstacles.isEmpty ? .good : .bad
    }

    private static func text(_ nodes: [NodeID], _ obstacles: [String]) -> String {
        let names = Diagnosis.names(nodes)
        return obstacles.isEmpty
            ? "\(names) may be stopped: every group keeps a majority in step\n"
            : "\(names) must not be stopped now:\n"
                + obstacles.map { "\(Table.printable($0))\n" }.joined()
    }

    private static func json(
        _ choice: NodeChoice, _ nodes: [NodeID], _ obstacles: [String]
    ) -> String {
        var json = JSONWriter(reserving: 256)
        json.beginObject()
        json.key("node")
        if let node = choice.single { json.value(UInt64(node.rawValue)) } else { json.null() }
        json.member("nodes", ids: nodes)
        json.member("may_stop", obstacles.isEmpty)
        json.key("obstacles")
        json.beginArray()
        for obstacle in obstacles { json.value(obstacle) }
        json.endArray()
        json.endObject()
        return json.take().line
    }

    private func print(
        _ report: ClusterReport, _ options: GlobalOptions, _ console: inout some Console
    ) -> ControlStatus {
        console.write(options.printsJSON ? report.json : report.text)
        report.responses.writeErrors(to: &console)
        return report.status
    }
}
