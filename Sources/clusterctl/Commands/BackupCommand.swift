import AdminWire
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
            neither secrets nor the configuration, nor the znodes of ZooKeeper's clients. If a node
            fails meanwhile, the backup goes on with the others. It names each file it cannot get.
            JSON: {cluster, time, shards, membership_groups, runs, bytes, copied_runs,
            copied_run_bytes, captures, runs_only_in_folder, recorded}.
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
        try target.access { try previous?.expect(cluster: configuration.cluster) }
        var transfer = BackupTransfer(from: endpoints, to: target, after: previous)
        let manifest = try transfer.run()
        try target.complete(manifest)
        let rescued = transfer.rescuedRuns.map(\.name.description)
        for name in rescued {
            console.writeError(
                "no node offers \(name) intact, so the backup keeps the folder's copy. The cluster"
                    + " may be unable to read these messages: see \"clusterctl problems\"")
        }
        let isRecorded = try Self.recordCompletion(endpoints, &console)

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
        summary.write(options, &console)
        return .good
    }

    /// Has the cluster remember the time. The backup is valid without that.
    private static func recordCompletion(
        _ endpoints: AdminEndpoints, _ console: inout some Console
    ) throws(ControlFailure) -> Bool {
        let call = AdminRoutes.backup(BackupRequest(.completed, of: 0))
        var reasons: [String] = []
        // Ask a node that hangs last.
        let probes = try endpoints.askAll(AdminRoutes.health())
        for probe in probes.filter(\.isReached) + probes.filter({ !$0.isReached }) {
            guard let answer = try endpoints.ask(probe.node, call) else { continue }
            do throws(AdminCallFailure) {
                _ = try answer.shape(BackupStatus.self)
                return true
            } catch {
                // Nodes of format 2 do not know this step, and have no use for the time.
                if case .refused(status: 400, _) = error { continue }
                reasons.append("\(probe.node.id): \(error)")
            }
        }
        guard !reasons.isEmpty else { return false }
        console.writeError(
            "the backup is complete, but the cluster has not recorded its time, and may call its"
                + " last backup too old: " + reasons.joined(separator: "; "))
        return false
    }
}
