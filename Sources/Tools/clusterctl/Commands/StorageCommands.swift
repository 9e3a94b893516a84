import AdminWire
import Base
import Configuration

/// `clusterctl storage`
struct StorageCommand: Command {
    static let description = CommandDescription(
        path: ["storage"], summary: "Shows the history on each node's disk, and its repairs.",
        isWatchable: true,
        columns: nodeColumns + replicaColumns + eventColumns,
        details: """
            Prints each node, each replica with history, and recent events about files. A flush
            moves a group's entries from memory into an immutable history file.
            Names the nodes that do not answer. Exits with 3 if none answers.
            JSON: a list of {node, free_bytes, groups, events, ...} of the nodes that answer.
            """)

    /// The columns about history files.
    private static let runColumns: [Table.Column] = [
        .init("SIZE", .right, means: "the size of the history files"),
        .init("HISTORY FILES", .right, means: "their number"),
        .init("FLUSHES", .right, means: "how many flushes there have been"),
    ]
    private static let mergeDebt = Table.Column(
        "MERGE DEBT", .right, means: "the size of the files that are due to be merged")
    private static let nodeColumns: [Table.Column] =
        [.node] + runColumns + [
            mergeDebt,
            .init("CACHE HITS", .right, means: "how often a file's index was in memory"),
            .init("SCRUB", .right, means: "the progress of the present check of all files"),
            .init("SCRUBS", .right, means: "completed checks"),
            .init("DAMAGED", .right, means: "files found damaged since the node's start"),
            .init("REPAIRED", .right, means: "files repaired since then"),
            .init("PEER READS", .right, means: "blocks that the node read from other replicas"),
            .init("FREE", .right, means: "space on the disk with the data directory"),
        ]
    private static let replicaColumns: [Table.Column] =
        [.group, .node] + runColumns + [
            .init("UNWRITTEN", .right, means: "flushes whose file is still being written"),
            .init(
                "MISSING", .right, means: "flushes without an intact file; the node fetches them"),
            mergeDebt,
            .init("OPEN", .right, means: "the size of the entries in memory, not yet flushed"),
            .init("CHATS", .right, means: "how many chats the group has"),
            .init(
                "CHAT STATE", .right, means: "the size of these chats' state, without their entries"
            ),
            .init("ATTACHMENTS", .right, means: "the size of the attachments"),
            .init(
                "SHARED FILES", .right,
                means: "history files from before a split that still have the other group's chats"),
        ]
    private static let eventColumns: [Table.Column] = [
        .time,
        .node,
        .init("FILE", means: "a file in the data directory"),
        .init("EVENT", means: "what happened to it"),
    ]

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let responses = try options.endpoints().askStorage(AdminRoutes.storage())
        let nodes = responses.answered.map(\.value)
        if options.printsJSON {
            console.write(StorageStatus.encodeList(nodes).line)
        } else {
            var tables = [Self.nodeTable(responses)]
            if nodes.contains(where: { !$0.groups.isEmpty }) { tables.append(Self.groups(nodes)) }
            if nodes.contains(where: { !$0.events.isEmpty }) { tables.append(Self.events(nodes)) }
            console.write(tables.map(\.text).joined(separator: "\n"))
        }
        responses.writeErrors(to: &console)
        return responses.status
    }

    private static func nodeTable(_ responses: NodeResponses<StorageStatus>) -> Table {
        var table = Table(columns: nodeColumns)
        var rows = responses.answered.map { (node: $0.node.id, cells: cells(of: $0.value)) }
        for (node, _) in responses.failed {
            rows.append((node.id, nodeColumns.dropFirst().map { _ in Table.nothing }))
        }
        for row in rows.sorted(by: { $0.node < $1.node }) {
            table.append(["\(row.node)"] + row.cells)
        }
        return table
    }

    private static func cells(of status: StorageStatus) -> [String] {
        func sum(_ count: (StorageStatus.Group) -> UInt64) -> UInt64 {
            status.groups.reduce(0) { $0 &+ count($1) }
        }
        return [
            Quantity.bytes(sum(\.runBytes)), String(sum(\.runs)), String(sum(\.flushes)),
            Quantity.bytes(sum(\.mergeDebtBytes)),
            share(status.cacheHits, of: status.cacheHits &+ status.cacheMisses),
            share(status.scrubbedBytes, of: status.scrubBytes), String(status.scrubsCompleted),
            String(status.damagedCount), String(status.repairedCount), String(status.peerReads),
            "\(Quantity.bytes(status.freeBytes)) of \(Quantity.bytes(status.totalBytes))",
        ]
    }

    private static func share(_ part: UInt64, of whole: UInt64) -> String {
        whole == 0 ? Table.nothing : Quantity.percent(Double(part) / Double(whole))
    }

    /// The table is sorted by group, so that a replica that differs from the others stands out.
    private static func groups(_ nodes: [StorageStatus]) -> Table {
        var table = Table(columns: replicaColumns)
        let replicas = nodes.flatMap { status in status.groups.map { (status.node, $0) } }
        for (node, group) in replicas.sorted(by: { $0.1.group < $1.1.group }) {
            table.append([
                "\(group.group)", "\(node)", Quantity.bytes(group.runBytes), String(group.runs),
                String(group.flushes), String(group.unwrittenFlushes), String(group.missingFlushes),
                Quantity.bytes(group.mergeDebtBytes), Quantity.bytes(group.openBytes),
                String(group.chats), Quantity.bytes(group.rowBytes),
                Quantity.bytes(group.attachmentBytes), String(group.sharedRuns),
            ])
        }
        return table
    }

    private static func events(_ nodes: [StorageStatus]) -> Table {
        var table = Table(columns: eventColumns)
        let events = nodes.flatMap { status in status.events.map { (status.node, $0) } }
        for (node, event) in events.sorted(by: { $0.1.time < $1.1.time }) {
            table.append([event.time.iso8601, "\(node)", event.file, event.text])
        }
        return table
    }
}

/// `clusterctl storage scrub`
struct StorageScrubCommand: Command {
    static let description = CommandDescription(
        path: ["storage", "scrub"], summary: "Makes nodes check all their files now.",
        operands: [.init("NODE", isOptional: true, help: "such as 2 or n2 (default: all nodes)")],
        details: """
            A node reads its files, compares their checksums and repairs what is damaged. It also
            does so by itself, once in history.scrubIntervalSeconds. The command returns at once;
            "clusterctl storage" shows the progress and what was found. Exits with 1 if only some
            nodes began. JSON: as for "clusterctl storage".
            """)

    private var node: NodeID?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        guard let text = arguments.operands.first else { return }
        guard !arguments.has("--node") else { throw .usage("NODE and --node exclude each other") }
        node = try CommandArguments.id(text, "a node's number") as NodeID
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try AdminEndpoints(
            ClusterAccess(options), only: node ?? options.node, timeout: options.timeout)
        let responses = try endpoints.askStorage(AdminRoutes.scrub())
        let nodes = responses.answered.map(\.value)
        console.write(
            options.printsJSON
                ? StorageStatus.encodeList(nodes).line
                : nodes.map { "\($0.node) began a scrub\n" }.joined())
        responses.writeErrors(to: &console)
        return responses.status == .good && !responses.failed.isEmpty ? .bad : responses.status
    }
}

extension AdminEndpoints {
    func askStorage(
        _ call: AdminCall<StorageStatus>
    ) throws(ControlFailure) -> NodeResponses<StorageStatus> {
        NodeResponses(try askAll(call)) { answer throws(AdminCallFailure) in
            try answer.shape(StorageStatus.self)
        }
    }
}
