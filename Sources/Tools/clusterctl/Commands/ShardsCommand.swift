import AdminWire
import Base
import Configuration

/// `clusterctl shards`
struct ShardsCommand: Command {
    static let description = CommandDescription(
        path: ["shards"],
        summary: "Like \"groups\", with each message group's chats and entries.",
        isWatchable: true,
        columns: columns,
        details: """
            A shard is a message group. Each chat hashes to one of 1,024 slots, called partitions,
            and each shard stores a range of them.
            Prints what the group's leader reports, or the replica with most entries if none leads.
            JSON: a list of {shard, group, ...}; shard 4 is group 104.
            """)

    private static let columns: [Table.Column] = [
        .group,
        .leader,
        .init("REPLICAS", means: "the nodes that have a replica"),
        .init(
            "PARTITIONS", .right,
            means: "how many of the 1,024 hash slots for chats it stores"),
        .init("CHATS", .right, means: "how many chats it has"),
        .init("ENTRIES", .right, means: "the messages and other entries of all its chats"),
        .init(
            "DEDUP IDS", .right,
            means: "ids of recent messages, which it keeps to store a retried send only once"),
    ]

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let responses = NodeResponses(try options.endpoints().askAll(AdminRoutes.shards())) {
            answer throws(AdminCallFailure) in
            try answer.list(of: ShardStatus.self)
        }
        let shards = Self.best(
            of: responses.answered.flatMap { node, shards in shards.map { (node.id, $0) } })
        console.write(
            options.printsJSON ? ShardStatus.encodeList(shards).line : Self.table(shards).text)
        responses.writeErrors(to: &console)
        return responses.status
    }

    /// The best report of each message group: its leader's, or else the one with the most entries.
    /// The result is sorted by shard number.
    private static func best(of reports: [(node: NodeID, shard: ShardStatus)]) -> [ShardStatus] {
        var chosen: SortedMap<ShardID, (node: NodeID, shard: ShardStatus)> = SortedMap()
        for report in reports {
            guard let earlier = chosen[report.shard.shard] else {
                chosen[report.shard.shard] = report
                continue
            }
            if rank(earlier) < rank(report) { chosen[report.shard.shard] = report }
        }
        return chosen.map { $0.1.shard }
    }

    private static func rank(_ report: (node: NodeID, shard: ShardStatus)) -> (Int, UInt64) {
        (report.shard.leader == report.node ? 1 : 0, report.shard.entries)
    }

    private static func table(_ shards: [ShardStatus]) -> Table {
        var table = Table(columns: Self.columns)
        for shard in shards {
            table.append([
                "\(shard.group)",
                shard.leader.map { "\($0)" } ?? Table.nothing,
                shard.replicas.map { "\($0)" }.joined(separator: " "), String(shard.partitions),
                String(shard.chats), String(shard.entries), String(shard.remembered),
            ])
        }
        return table
    }
}
