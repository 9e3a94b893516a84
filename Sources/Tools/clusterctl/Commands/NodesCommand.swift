import AdminWire
import Base
import Configuration

/// `clusterctl nodes`
struct NodesCommand: Command {
    static let description = CommandDescription(
        path: ["nodes"], summary: "Lists the nodes with their state, load and memory.",
        isWatchable: true,
        details: """
            A node that does not answer is shown as down. Exits with 3 if none answers.
            JSON: a list of {node, pid, url, state, ...}; pid is 0 for a node that is down.
            """)

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        let responses = NodeResponses(try endpoints.askAll(AdminRoutes.nodes())) {
            answer throws(AdminCallFailure) in
            try answer.list(of: NodeStatus.self)
        }
        let down = responses.failed.map { NodeStatus.down($0.node.id, url: $0.node.clientURL) }
        let nodes = (responses.answered.flatMap(\.value) + down).sorted { $0.node < $1.node }
        console.write(
            options.printsJSON
                ? NodeStatus.encodeList(nodes).line : NodeTable.table(nodes).text)
        responses.writeErrors(to: &console)
        return responses.status
    }
}

/// A table with one row for each node.
enum NodeTable {
    /// - Parameter zones: without any, the table has no such column.
    static func table(
        _ nodes: [NodeStatus], zones: SortedMap<NodeID, String> = SortedMap()
    ) -> Table {
        let columns: [Table.Column] = [
            .init("NODE"), .init("STATE"), .init("PID", .right), .init("UPTIME", .right),
            .init("CPU", .right), .init("MEMORY", .right), .init("CLIENTS", .right),
            .init("LONGEST TURN", .right), .init("URL"),
        ]
        var table = Table(columns: columns + (zones.isEmpty ? [] : [.init("ZONE")]))
        for node in nodes {
            table.append(row(of: node) + (zones.isEmpty ? [] : [zones[node.node] ?? Table.nothing]))
        }
        return table
    }

    private static func row(of node: NodeStatus) -> [String] {
        let head = ["\(node.node)", node.state.rawValue]
        guard node.state != .down else {
            return head + Array(repeating: Table.nothing, count: 6) + [node.url]
        }
        return head + [
            String(node.pid), Quantity.seconds(node.uptimeSeconds),
            Quantity.seconds(node.cpuSeconds), Quantity.bytes(node.rssBytes),
            String(node.connections), Quantity.microseconds(node.longestTurnMicroseconds), node.url,
        ]
    }
}
