import AdminWire
import Base

/// `clusterctl placement`
struct PlacementCommand: Command {
    static let description = CommandDescription(
        path: ["placement"],
        summary: "Like \"groups\", with the assigned voters and leader of each.",
        isWatchable: true,
        columns: columns,
        details: """
            The controller assigns them in the coordination tree. Queries all nodes and shows the
            newest answer of a node that is not fenced (cut off). Exits with 1 if only fenced nodes
            answer, or a table in the tree cannot be decoded.
            JSON: {node, fenced, partitions_epoch, groups: [{group, kind, shard, partitions,
            assignment: {epoch, voters, preferred}, voters, leader}], undecodable}.
            """)

    private static let columns: [Table.Column] = [
        .group,
        .kind,
        .init(
            "PARTITIONS", .right,
            means: "how many of the 1,024 partitions of chats a message group has"),
        .init("EPOCH", .right, means: "the version of the group's assignment"),
        .init("ASSIGNED", means: "the voters that it should have"),
        .init("VOTERS", means: "the voters that it has"),
        .init("PREFERRED", means: "the node that should lead it"),
        .leader,
        .init(
            "STATE",
            means: "in place, moving (the voters differ), led elsewhere, no leader or unassigned"),
    ]

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let tables = try TableResponses(try options.endpoints(), AdminRoutes.placement())
        if let placement = tables.best {
            console.write(
                options.printsJSON
                    ? placement.encoded().line
                    : Self.head(placement) + "\n" + Self.table(placement).text)
        }
        tables.writeErrors(to: &console)
        return tables.status
    }

    private static func head(_ placement: PlacementStatus) -> String {
        // Only message groups have a shard number.
        let counts = placement.groups.filter { $0.shard != nil }.map(\.partitions)
        let (least, most) = (counts.min() ?? 0, counts.max() ?? 0)
        let each = least == most ? "\(least)" : "\(least) to \(most)"
        return
            "placement as reported by \(placement.node): \(Limits.partitionsCount) partitions in"
            + " \(counts.count) message \(counts.count == 1 ? "group" : "groups") of \(each),"
            + " epoch \(placement.partitionsEpoch)\n"
    }

    private static func table(_ placement: PlacementStatus) -> Table {
        var table = Table(columns: Self.columns)
        for group in placement.groups {
            let assigned = group.assignment
            table.append([
                "\(group.group)", group.kind.rawValue,
                group.shard == nil ? Table.nothing : "\(group.partitions)",
                assigned.map { "\($0.epoch)" } ?? Table.nothing, list(assigned?.voters ?? []),
                list(group.voters), assigned.map { "\($0.preferred)" } ?? Table.nothing,
                group.leader.map { "\($0)" } ?? Table.nothing, state(of: group),
            ])
        }
        return table
    }

    private static func state(of group: GroupPlacement) -> String {
        guard let assignment = group.assignment else { return "unassigned" }
        if group.leader == nil { return "no leader" }
        if group.voters != assignment.voters { return "moving" }
        return group.leader == assignment.preferred ? "in place" : "led elsewhere"
    }

    private static func list(_ nodes: [NodeID]) -> String {
        nodes.isEmpty ? Table.nothing : nodes.map { "\($0)" }.joined(separator: " ")
    }
}
