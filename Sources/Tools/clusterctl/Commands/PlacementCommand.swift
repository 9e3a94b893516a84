import AdminWire
import Base
import Configuration

/// `clusterctl placement`
struct PlacementCommand: Command {
    static let description = CommandDescription(
        path: ["placement"],
        summary: "Shows each group's assigned voters and leader, and the actual ones.",
        isWatchable: true,
        details: """
            ASSIGNED and PREFERRED are what the coordination tree demands, VOTERS and LEADER what
            the group has. STATE is "in place", "moving" (the voters differ), "led elsewhere",
            "no leader" or "unassigned" (nothing in the tree yet). Queries all nodes and shows the
            newest answer of a node that is not fenced. Exits with 1 if only fenced nodes answer, or
            a table in the tree cannot be decoded.
            JSON: {node, fenced, partitions_epoch, groups: [{group, kind, shard, partitions,
            assignment: {epoch, voters, preferred}, voters, leader}], undecodable}.
            """)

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
        let counts = placement.groups.filter { $0.shard != nil }.map(\.partitions)
        let (least, most) = (counts.min() ?? 0, counts.max() ?? 0)
        let each = least == most ? "\(least)" : "\(least) to \(most)"
        return
            "placement as reported by \(placement.node): \(Limits.partitionsCount) partitions in"
            + " \(counts.count) message \(counts.count == 1 ? "group" : "groups") of \(each),"
            + " epoch \(placement.partitionsEpoch)\n"
    }

    private static func table(_ placement: PlacementStatus) -> Table {
        var table = Table(columns: [
            .init("GROUP"), .init("KIND"), .init("PARTITIONS", .right),
            .init("EPOCH", .right), .init("ASSIGNED"), .init("VOTERS"), .init("PREFERRED"),
            .init("LEADER"), .init("STATE"),
        ])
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
