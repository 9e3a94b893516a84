import Backup
import Base
import Configuration
import HistoryStorage

/// `clusterctl backup`
struct BackupCommand: Command {
    static let description = CommandDescription(
        path: ["backup"], summary: "Copies the accounts, chats and files of a cluster.",
        operands: [.init("FOLDER", help: "on this machine: new, empty, or with an earlier backup")],
        details: """
            The backup has all that was acknowledged before the command began. It replaces the earlier
            one in FOLDER only when it is complete, and copies only the runs that FOLDER lacks. It has
            neither secrets nor the configuration, nor the znodes of ZooKeeper's clients.
            JSON: {cluster, time, shards, runs, bytes, copied_runs, copied_run_bytes, captures}.
            """)

    private let path: String

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        path = arguments.operands[0]
        guard !path.isEmpty else { throw .usage("FOLDER is empty") }
        guard !arguments.has("--node") else {
            throw .usage("--node does not fit: a backup needs the leaders of all groups")
        }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        let configuration = endpoints.configuration
        let target = BackupFolder(path, cluster: configuration.cluster)
        try target.expectOnlyOwnFiles()
        let lock = try FolderLock.take(target.folder)
        defer { withExtendedLifetime(lock) {} }
        let previous = try target.manifest()
        try target.access {
            try previous?.expect(
                cluster: configuration.cluster, shardsCount: configuration.shardsCount)
        }
        var transfer = BackupTransfer(from: endpoints, to: target, after: previous)
        let manifest = try transfer.run()
        try target.complete(manifest)

        let (count, bytes) = (transfer.copiedRuns.count, transfer.copiedRuns.map(\.bytes))
        let total = bytes.reduce(0, +)
        var summary = BackupSummary(manifest: manifest, mismatches: transfer.mismatches)
        summary.facts = [("copied runs", "\(count), \(Quantity.bytes(UInt64(total)))")]
        summary.members = [
            ("copied_runs", .integer(Int64(count))), ("copied_run_bytes", .integer(Int64(total))),
            ("captures", .integer(Int64(transfer.capturesCount))),
        ]
        summary.write(options, &console)
        return .good
    }
}
