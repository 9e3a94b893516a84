import AdminWire
import Base
import Configuration

/// `clusterctl ring`
struct RingCommand: Command {
    static let description = CommandDescription(
        path: ["ring"], summary: "Shows the hash ring: each node's arcs, and its share of them.",
        options: [.init("--arcs", help: "show the owner of each arc, too")],
        isWatchable: true,
        columns: nodeColumns + arcColumns,
        details: """
            The hash of a user's id selects one of 16,384 arcs. The arc's owner is the user's home
            node, to which the user's devices are sent. Each change of the ring raises its epoch.
            "clusterctl top" counts the users who are connected to each node.
            Queries all nodes and shows the newest answer of a node that is not fenced. Exits with 1
            if only fenced nodes answer, or the ring in the coordination tree cannot be decoded.
            JSON: {node, fenced, epoch, arcs, nodes: [{node, arcs, share, weight, host, zone, url,
            registered, draining}], runs: [{first, count, owner}], undecodable}; runs with --arcs.
            """)

    private static let nodeColumns: [Table.Column] = [
        .node,
        arcs,
        .init(
            "SHARE", .right,
            means: "the same in per cent: about this share of all users have their home there"),
        .init(
            "WEIGHT", .right,
            means: "shares are in proportion to it: 100, or 0 without the role gateway"
        ),
        .zone,
        .init(
            "STATE",
            means:
                "registered, draining, away (not registered), fenced (cut off) or silent (no answer)"
        ),
        .url,
    ]
    private static let arcColumns: [Table.Column] = [
        .init("FIRST", .right, means: "with --arcs: the first arc of a range"),
        .init("LAST", .right, means: "its last arc"),
        arcs,
        .init("OWNER", means: "the home node of the users in that range"),
    ]
    private static let arcs = Table.Column(
        "ARCS", .right, means: "how many arcs the node or the range has")

    private let showsArcs: Bool

    init(_ arguments: CommandArguments) { showsArcs = arguments.has("--arcs") }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let tables = try TableResponses(
            try options.endpoints(), AdminRoutes.ring(RingQuery(arcs: showsArcs)))
        if let ring = tables.best {
            console.write(
                options.printsJSON ? ring.encoded().line : Self.text(ring, tables.responses))
        }
        tables.writeErrors(to: &console)
        return tables.status
    }

    private static func text(
        _ ring: RingStatus, _ responses: NodeResponses<RingStatus>
    ) -> String {
        let owners = ring.nodes.count { $0.arcs > 0 }
        let head =
            "ring at epoch \(ring.epoch.digits), as reported by \(ring.node):"
            + " \(Limits.arcsCount) arcs, \(owners) \(owners == 1 ? "owner" : "owners")\n"
        let parts =
            [head, table(ring, responses).text] + (ring.runs.map { [table($0).text] } ?? [])
        return parts.joined(separator: "\n")
    }

    private static func table(
        _ ring: RingStatus, _ responses: NodeResponses<RingStatus>
    ) -> Table {
        var table = Table(columns: nodeColumns)
        for node in ring.nodes {
            table.append([
                "\(node.node)", "\(node.arcs)/\(Limits.arcsCount)", Quantity.percent(node.share),
                node.weight.map { "\($0)" } ?? Table.nothing,
                node.zone.isEmpty ? Table.nothing : node.zone, state(of: node, responses), node.url,
            ])
        }
        return table
    }

    /// A row for each range of consecutive arcs with the same owner.
    private static func table(_ runs: [RingRun]) -> Table {
        var table = Table(columns: arcColumns)
        for run in runs {
            let last = Int(run.first.rawValue) + Int(run.count) - 1
            table.append([
                run.first.digits, "\(last)", "\(run.count)", "\(run.owner)",
            ])
        }
        return table
    }

    /// What a node reports about itself takes precedence over what others report about it.
    private static func state(
        of node: RingNodeStatus, _ responses: NodeResponses<RingStatus>
    ) -> String {
        if responses.failed.contains(where: { $0.node.id == node.node && $0.failure.isUnreachable })
        {
            return "silent"
        }
        if responses.answered.contains(where: { $0.node.id == node.node && $0.value.isFenced }) {
            return "fenced"
        }
        switch node.isRegistered {
        case true?: return node.isDraining ? "draining" : "registered"
        case false?: return "away"
        case nil: return Table.nothing
        }
    }
}
