import AdminWire
import Base
import Configuration

/// `clusterctl groups`
struct GroupsCommand: Command {
    static let description = CommandDescription(
        path: ["groups"], summary: "Shows each Raft group's leader, term, replicas and lag.",
        operands: [.init("GROUP", isOptional: true, help: "only this group, such as 100 or g100")],
        options: [
            .init("--digests", help: "show each replica with the digest of its state")
        ],
        isWatchable: true, columns: GroupSummary.columns + digestColumns,
        details: """
            A line is what the group's leader reports, or the most advanced replica if none leads.
            The lag is unknown while a replica has confirmed nothing to the present leader.
            Three other views add to it:
              group list  a line for each replica, with its match index and its id
              shards      how many chats and entries each message group has
              placement   the voters and the leader that each group should have

            """ + digestsAndJSON)

    /// The help that `group list` shares.
    static let digestsAndJSON = """
        With --digests, exits with 1 if replicas with the same applied index have different
        digests. Every node then reads the whole state of its replicas.
        JSON: a list of {group, kind, leader, term, commit, applied, members, copies}; leader is
        null for a group without a leader. Message groups and membership groups also have
        partitions: [first, last], and ended: true from their split until they are retired. A
        membership group has accounts, their number.
        """

    static let digestColumns: [Table.Column] = [
        .group,
        .kind,
        .node,
        .init("ROLE", means: "with --digests: leader, follower, candidate or learner"),
        .term,
        .commit,
        .init(
            "APPLIED", .right,
            means: "with --digests: the last log index that the replica has applied"),
        .init("DIGEST", means: "with --digests: a hash of its whole state at that index"),
    ]

    private let showsDigests: Bool
    /// The only group to show; nil for all.
    private let chosen: ReplicaGroupID?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        showsDigests = arguments.has("--digests")
        chosen =
            arguments.operands.isEmpty
            ? nil : try CommandArguments.id(arguments.operands[0], "a group's number")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        let answers = try endpoints.askAll(AdminRoutes.groups(GroupsQuery(digests: showsDigests)))
        let responses = NodeResponses(answers) { answer throws(AdminCallFailure) in
            try answer.list(of: GroupStatus.self)
        }
        let groups = GroupSummary.summarize(
            responses.answered.flatMap(\.value), planned: endpoints.plannedGroups,
            queried: endpoints.nodes.map(\.id).sorted()
        ).filter { chosen == nil || $0.group == chosen }
        if let chosen, groups.isEmpty {
            responses.writeErrors(to: &console)
            console.writeError("no node has reported a group \(chosen)")
            return responses.status == .good ? .bad : responses.status
        }
        console.write(text(groups, down: responses.down, options))
        responses.writeErrors(to: &console)
        let differing = groups.filter { !$0.differing.isEmpty }
        for group in differing {
            let nodes = group.differing.map { "\($0.node)" }.joined(separator: ", ")
            console.writeError("group \(group.group): the replicas on \(nodes) differ")
        }
        return differing.isEmpty ? responses.status : .bad
    }

    private func text(_ groups: [GroupSummary], down: [NodeID], _ options: GlobalOptions) -> String
    {
        if options.printsJSON {
            var json = JSONWriter(reserving: 4_096)
            GroupSummary.write(groups, into: &json)
            return json.take().line
        }
        return showsDigests
            ? replicas(groups).text
            : GroupSummary.table(groups, down: down).text + GroupSummary.remarks(groups)
    }

    private func replicas(_ groups: [GroupSummary]) -> Table {
        var table = Table(columns: Self.digestColumns)
        for replica in groups.flatMap(\.replicas) {
            table.append([
                "\(replica.group)", replica.kind.rawValue, "\(replica.node)",
                replica.role.rawValue, replica.term.digits, replica.commit.digits,
                replica.applied.digits,
                replica.digest.map { HexDigits.encode($0) } ?? Table.nothing,
            ])
        }
        return table
    }
}
