import AdminWire
import Base
import Configuration

/// `clusterctl group list`
struct GroupListCommand: Command {
    static let description = CommandDescription(
        path: ["group", "list"],
        summary: "Lists the voters and learners of each group.",
        options: GroupsCommand.description.options, isWatchable: true,
        details: """
            Prints what the group's leader reports: a line for each replica with its id, its role,
            up to where its log matches the leader's, and how many entries it lags. While a
            configuration is joint, incoming replicas vote only in the new one, outgoing ones only
            in the old one.

            """ + GroupsCommand.description.details)

    /// Runs in place of this command with `--digests`.
    private let digests: GroupsCommand?

    init(_ arguments: CommandArguments) {
        digests = arguments.has("--digests") ? GroupsCommand(arguments) : nil
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        if let digests { return try digests.run(options, &console) }
        let endpoints = try options.endpoints()
        let answers = try endpoints.askAll(AdminRoutes.groups(GroupsQuery(digests: false)))
        let responses = NodeResponses(answers) { answer throws(AdminCallFailure) in
            try answer.list(of: GroupStatus.self)
        }
        let groups = GroupSummary.summarize(
            responses.answered.flatMap(\.value), planned: endpoints.plannedGroups,
            queried: endpoints.nodes.map(\.id).sorted())
        if options.printsJSON {
            var json = JSONWriter(reserving: 4_096)
            GroupSummary.write(groups, into: &json)
            console.write(json.take().line)
        } else {
            console.write(Self.table(groups).text + GroupSummary.remarks(groups))
        }
        responses.writeErrors(to: &console)
        return responses.status
    }

    private static func table(_ groups: [GroupSummary]) -> Table {
        var table = Table(columns: [
            .init("GROUP"), .init("KIND"), .init("NODE"), .init("REPLICA"), .init("ROLE"),
            .init("LEADS"), .init("MATCH", .right), .init("LAG", .right),
        ])
        for group in groups {
            for member in group.members {
                let leads =
                    group.leader == member.node
                    ? (group.holdsLease ? "with lease" : "yes")
                    : group.preferred == member.node ? "preferred" : Table.nothing
                let lag = member.match.map { match in
                    group.last.rawValue > match.rawValue
                        ? group.last.rawValue - match.rawValue : 0
                }
                table.append([
                    "\(group.group)", group.kind.rawValue, "\(member.node)", "\(member.replica)",
                    member.standing.rawValue, leads, member.match?.digits ?? Table.nothing,
                    lag.map { "\($0)" } ?? Table.nothing,
                ])
            }
            if group.members.isEmpty {
                table.append(
                    ["\(group.group)", group.kind.rawValue]
                        + Array(repeating: Table.nothing, count: 6))
            }
        }
        return table
    }
}
