import AdminWire
import Base

/// A table with one row for each node.
enum NodeTable {
    static let columns: [Table.Column] = [
        .node,
        .init("STATE", means: "starting, ready, fenced (cut off), stopping, or down (no answer)"),
        .init("PID", .right, means: "its process id"),
        .init("UPTIME", .right, means: "the time since its start"),
        .init("CPU", .right, means: "the processor time that it has used"),
        .init("MEMORY", .right, means: "resident memory"),
        .init("CLIENTS", .right, means: "open connections of clients"),
        .init(
            "MAX EVENT LOOP STALL", .right,
            means: "the longest time so far in which one task made all others wait"),
        .url,
    ]

    /// - Parameter zones: each node's zone. If it is empty, the table has no column for zones.
    static func table(
        _ nodes: [NodeStatus], zones: SortedMap<NodeID, String> = SortedMap()
    ) -> Table {
        var table = Table(columns: columns + (zones.isEmpty ? [] : [.zone]))
        for node in nodes {
            table.append(row(of: node) + (zones.isEmpty ? [] : [zones[node.node] ?? Table.nothing]))
        }
        return table
    }

    private static func row(of node: NodeStatus) -> [String] {
        let head = ["\(node.node)", node.shownState]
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
