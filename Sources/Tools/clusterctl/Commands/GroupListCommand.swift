import AdminWire
import Base
import Configuration

/// `clusterctl group list`
struct GroupListCommand: Command {
    static let description = CommandDescription(
        path: ["group", "list"],
        summary: "Like \"groups\", with a line and match index for each replica.",
        options: GroupsCommand.description.options, isWatchable: true,
        columns: columns + GroupsCommand.digestColumns,
        details: """
            Prints what the group's leader reports. While a group changes its voters, incoming
            replicas vote only in the new configuration, and outgoing ones only in the old one.

            """ + GroupsCommand.digestsAndJSON)

    private static let columns: [Table.Column] = [
        .group,
        .kind,
        .node,
        .init(
            "ROLE", means: "voter, learner (gets the log but does not vote), incoming or outgoing"),
        .init(
            "LEADS",
            means: "yes for the leader; preferred for one that should lead but does not"),
        .init(
            "MATCH INDEX", .right, means: "up to this index its log matches the leader's"),
        .init("LAG", .right, means: "how many entries of the leader's log it has not confirmed"),
        .init(
            "REPLICA ID",
            means: "a random number that tells this copy from an earlier one on the same node"),
    ]

    /// With `--digests`, this command only runs `clusterctl groups`.
    private let digests: GroupsCommand?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        digests = arguments.has("--digests") ? try GroupsCommand(arguments) : nil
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
        var table = Table(columns: columns)
        for group in groups {
            for member in group.members {
                let leads =
                    group.leader == member.node
                    ? "yes" : group.preferred == member.node ? "preferred" : Table.nothing
                table.append([
                    "\(group.group)", group.kind.rawValue, "\(member.node)",
                    member.standing.rawValue, leads, member.match?.digits ?? Table.nothing,
                    group.lagText(of: member), "\(member.replica)",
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
