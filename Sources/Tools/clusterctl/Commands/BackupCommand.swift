import Backup
import Base
import Configuration
import HistoryStorage

/// `clusterctl backup`
struct BackupCommand: Command {
    static let description = CommandDescription(
        path: ["backup"], summary: "Copies the accounts, chats and files of a cluster.",
        operands: [
            .init("FOLDER", help: "new, empty or with an earlier backup; or s3://BUCKET/PREFIX")
        ],
        options: [
            .init("--keep", "COUNT", help: "in a bucket, keep only the newest COUNT backups"),
            .init("--accept-loss", help: "leave out the files that no node can supply"),
            BucketOptions.scratchOption,
        ],
        details: """
            The backup has all that was acknowledged before the command began. It replaces the earlier
            one in FOLDER only when it is complete, and copies only what FOLDER lacks. It has the
            znodes of ZooKeeper's clients, but neither secrets nor the configuration. If a node
            fails meanwhile, the backup goes on with the others. It names each file it cannot get.
            A bucket keeps many backups, which share their files. It needs AWS_ENDPOINT_URL,
            AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and may need AWS_REGION and
            AWS_SESSION_TOKEN. A role needs AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN instead of
            a key. Exits with 1 also if the backup is complete and --keep has failed.
            A backup frees no disk. "clusterctl bucket on" does, by moving old attachments away.
            JSON: {cluster, time, shards, membership_groups, runs, bytes, lost, copied_runs,
            copied_run_bytes, captures, runs_only_in_folder, recorded}; for a bucket also {address,
            series, new_series, sent_files, sent_bytes, deleted_backups, deleted_files, other_series}.
            """)

    /// `run` checks them only after it has told the cluster of the attempt. A timer with a mistyped
    /// address must lead to `backup_old` like any other job that never succeeds.
    private let arguments: CommandArguments

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        guard !arguments.has("--node") else {
            throw .usage("--node cannot be used: a backup needs the leaders of all groups")
        }
        self.arguments = arguments
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        try translating { try BackupTransfer.announce(in: LiveBackupEnvironment(endpoints)) }
        let wanted: BackupOptions = try BackupOptions(arguments)
        let cluster = endpoints.configuration.cluster
        guard let address = wanted.address else {
            let folder = try translating {
                try FolderTarget(LocalFolder(wanted.path), cluster: cluster)
            }
            try backUp(endpoints, to: folder, wanted, &console).write(options, &console)
            return .good
        }
        let bucket = try BucketTarget(
            address, cluster: cluster, id: endpoints.clusterID, keeping: wanted.keptCount,
            wanted.buckets.with(endpoints.configuration))
        var summary = try backUp(endpoints, to: bucket, wanted, &console)
        for warning in bucket.warnings { console.writeError(warning) }
        if let failure = bucket.pruningFailure { throw failure }
        bucket.describe(in: &summary)
        summary.write(options, &console)
        return .good
    }

    private func backUp(
        _ endpoints: AdminEndpoints, to target: any BackupTarget, _ wanted: BackupOptions,
        _ console: inout some Console
    ) throws(ControlFailure) -> BackupSummary {
        // Keep the target alive, because it holds the lock of its folder.
        defer { withExtendedLifetime(target) {} }
        var transfer = BackupTransfer(from: LiveBackupEnvironment(endpoints), to: target)
        transfer.acceptsLoss = wanted.acceptsLoss
        let manifest = try translating { try transfer.run() }
        // These are the history files of which only the earlier backup had an intact copy.
        let rescued = transfer.rescuedRuns.map(\.name.description)
        for name in rescued {
            console.writeError(
                "no node offers \(name) intact, so the backup keeps the \(target.noun)'s copy. The"
                    + " cluster may be unable to read these messages: see \"clusterctl problems\"")
        }
        let (isRecorded, warning) = try translating { try transfer.recordCompletion() }
        if let warning { console.writeError(warning) }

        let (count, bytes) = (transfer.copiedRuns.count, transfer.copiedRuns.map(\.bytes))
        let total = bytes.reduce(0, +)
        var summary = BackupSummary(manifest: manifest, differences: transfer.differences)
        summary.facts = [("copied runs", "\(count), \(Quantity.bytes(UInt64(total)))")]
        summary.members = [
            ("copied_runs", .integer(Int64(count))), ("copied_run_bytes", .integer(Int64(total))),
            ("captures", .integer(Int64(transfer.capturesCount))),
            ("runs_only_in_folder", .array(rescued.map { .text($0) })),
            ("recorded", .bool(isRecorded)),
        ]
        return summary
    }
}

/// What the command line says about the backup.
private struct BackupOptions {
    private static let keptMaximum = 10_000

    let path: String
    /// The bucket's address; nil for a backup into a folder.
    let address: BucketAddress?
    let keptCount: Int?
    let acceptsLoss: Bool
    let buckets: BucketOptions

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        path = arguments.operands[0]
        guard !path.isEmpty else { throw .usage("FOLDER is empty") }
        acceptsLoss = arguments.has("--accept-loss")
        address = try BucketAddress(path)
        buckets = try BucketOptions(arguments)
        keptCount = arguments.options["--keep"].map { Int($0) ?? 0 }
        guard (1...Self.keptMaximum).contains(keptCount ?? 1) else {
            throw .usage("--keep must be a number of backups from 1 to \(Self.keptMaximum)")
        }
        guard var prefix = address else {
            guard keptCount == nil, !arguments.has("--scratch") else {
                throw .usage("--keep and --scratch need a bucket: a folder has one backup")
            }
            return
        }
        // A series is a folder in the bucket whose backups continue each other. An address may end
        // with the name of a series only in commands that read a backup.
        guard prefix.removeChoice() == nil else {
            throw .usage("a backup chooses its series itself: name only \(prefix)")
        }
    }
}
