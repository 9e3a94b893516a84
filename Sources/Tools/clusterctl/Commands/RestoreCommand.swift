import Backup
import Base
import Configuration
import HistoryStorage
import LogStorage
import SystemIO

/// `clusterctl restore`
struct RestoreCommand: Command {
    static let description = CommandDescription(
        path: ["restore"], summary: "Makes the data directories of a new cluster from a backup.",
        operands: [.init("FOLDER", help: "the backup, or s3://BUCKET/PREFIX")],
        options: [
            .init("--into", "DIR", help: "write DIR/n1, DIR/n2, ... for nodes on other machines"),
            .init("--files", "ADDRESS", help: "an unused s3://BUCKET/PREFIX for old attachments"),
            .init("--check", help: "only read and check all of the backup"),
            .init("--accept-loss", help: "go on without lost or damaged messages and attachments"),
            BucketOptions.scratchOption,
        ],
        details: """
            The configuration may have other nodes than the backup's cluster, but needs the same
            "cluster". The groups are those of the backup, whatever "shards" says. All data
            directories must be empty. Start the nodes when each has its directory. These may come
            from separate calls with the same backup and configuration. No node is contacted.
            In the new cluster all users must log in again, and server keys are refused until
            "clusterctl key confirm".
            --check needs no configuration; with --config it also checks that the backup fits it.
            Of a bucket it fetches the newest backup into --scratch, or the one whose address
            "clusterctl backups" shows. If the prefix has several series (folders of backups), it
            lists them and exits with 1: give the address of one.
            Attachments that the cluster had in a bucket go onto the disks, or with --files into a
            prefix that the new cluster then owns. That needs the AWS_ variables of "backup".
            JSON: {cluster, time, shards, membership_groups, runs, bytes, lost, directories}; with
            --files also {files, cold_parts}.
            """)

    /// How many attachment parts from a bucket are in memory at a time.
    private static let batchCount = 128

    private let path: String
    private let into: String?
    /// The address of `--files`: the bucket in which the new cluster keeps old attachments.
    private let files: BucketAddress?
    private let onlyChecks: Bool
    private let acceptsLoss: Bool
    /// Whether `--config` was given.
    private let namesConfiguration: Bool
    private let buckets: BucketOptions

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        path = arguments.operands[0]
        into = arguments.options["--into"]
        onlyChecks = arguments.has("--check")
        acceptsLoss = arguments.has("--accept-loss")
        namesConfiguration = arguments.has("--config")
        buckets = try BucketOptions(arguments)
        var files: BucketAddress?
        if let text = arguments.options["--files"] {
            files = try BucketAddress(ofAttachments: text)
        }
        self.files = files
        guard files == nil || !onlyChecks else {
            throw .usage("--check writes nothing: omit --files")
        }
        guard !path.isEmpty else { throw .usage("FOLDER is empty") }
        guard into.map(BucketAddress.isURL) != true else {
            throw .usage("--into must be a folder of this machine")
        }
        guard into == nil || !onlyChecks else {
            throw .usage("--check writes nothing: omit --into")
        }
        guard !arguments.has("--node") else {
            throw .usage("--node cannot be used: one call makes the directories of all nodes")
        }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let configuration = onlyChecks && !namesConfiguration ? nil : try options.configuration()
        let backup = try StoredBackup(at: path, buckets.with(configuration))
        defer { withExtendedLifetime(backup) {} }
        let source = backup.files
        var folders: SortedMap<NodeID, Folder> = SortedMap()
        if let configuration {
            try source.access { try backup.manifest.expect(cluster: configuration.cluster) }
            if !onlyChecks { folders = try directories(of: configuration) }
        }
        try expectEmpty(folders, source)
        if !onlyChecks { try expectAccepted(backup.manifest.losses, &console) }
        let (cut, manifest) = try read(backup, for: configuration, &console)
        // The losses now include the files that `read` has found damaged.
        try expectAccepted(manifest.losses, &console)
        var summary = BackupSummary(manifest: manifest, differences: GroupDifferences(cut))
        if let configuration, !onlyChecks {
            var locks: [FolderLock] = []
            defer { withExtendedLifetime(locks) {} }
            for folder in folders.values { locks.append(try FolderLock.take(folder)) }
            // Another process may have written into a folder before it was locked.
            try expectEmpty(folders, source)
            do throws(ControlFailure) {
                let plan = RestorePlan(
                    of: manifest, on: configuration.descriptions, configured: configuration.groups,
                    files: files?.description)
                var disks: [NodeID: any BackupDisk] = [:]
                for (node, folder) in folders { disks[node] = LocalFolder(folder.path) }
                try source.access {
                    try source.restore(manifest, by: plan, in: cut.format, into: disks)
                }
            } catch {
                let written = folders.values.map(\.path).joined(separator: ", ")
                throw .bad("\(error.message): empty \(written) before you try again")
            }
        }
        summary.facts = folders.map { ("\($0.key)", $0.value.path) }
        if !onlyChecks {
            let words = "users log in again, and server keys need \"clusterctl key confirm\""
            summary.facts.insert(("afterwards", words), at: 0)
        }
        summary.members = [("directories", .array(folders.values.map { .text($0.path) }))]
        if let files {
            let count = cut.coldParts.count
            summary.facts.append(("files", "\(files), \(Quantity.counted(count, "part", "parts"))"))
            summary.members += [
                ("files", .text("\(files)")), ("cold_parts", .integer(Int64(count))),
            ]
        }
        summary.write(options, &console)
        return .good
    }

    private func expectAccepted(_ losses: [String], _ console: inout some Console)
        throws(ControlFailure)
    {
        guard !acceptsLoss, !losses.isEmpty else { return }
        for loss in losses { console.writeError("the backup lacks \(loss)") }
        throw .bad("add --accept-loss to go on with the rest of the backup")
    }

    /// Checks every byte of the backup, and copies its cold attachment parts to the bucket of
    /// `--files`, if given. Those parts only pass through memory, since together they may be too
    /// large for any disk. Afterwards the backup's folder has the files for the nodes' disks.
    ///
    /// - Returns: the decoded states of the replica groups (the cut), and a manifest that counts
    ///   the damaged files as lost.
    private func read(
        _ backup: StoredBackup, for configuration: ClusterConfiguration?,
        _ console: inout some Console
    ) throws(ControlFailure) -> (CutCheck, BackupManifest) {
        let (source, manifest) = (backup.files, backup.manifest)
        try backup.fetch(manifest.states)
        let cut = try translating { try source.open(manifest) }
        try translating { try source.checkTree(of: manifest) }
        var target: (prefix: RestoredPrefix, bucket: Bucket)?
        if let files {
            try source.access { try cut.expectFit(ofFiles: "\(files)") }
            let bucket = try buckets.with(configuration).bucket(at: files)
            let prefix = RestoredPrefix("\(files)", for: manifest)
            try source.access { try prefix.reserve(bucket.results) }
            target = (prefix, bucket)
        }
        let lost = Set(manifest.groups.flatMap(\.lostParts))
        // These parts only pass through memory, and go onto no node's disk.
        let passing = files != nil || onlyChecks ? cut.coldParts.filter { !lost.contains($0) } : []
        let local = Set(manifest.parts).subtracting(passing).sorted()
        var damaged = try backup.check(manifest.runs, local, &console)
        let progress = ProgressLines()
        for start in stride(from: 0, to: passing.count, by: Self.batchCount) {
            progress.show("\(start) of \(passing.count) parts of old attachments are done")
            let wanted = Array(passing[start...].prefix(Self.batchCount))
            let copies = try backup.intactCopies(of: wanted)
            let batch = wanted.compactMap { part in copies[part].map { (part: part, bytes: $0) } }
            let unread = wanted.filter { copies[$0] == nil }
            // Read these parts again to name the cause. That throws unless they are missing or
            // damaged.
            _ = try backup.check([], unread, &console)
            damaged.formUnion(unread.map(\.file))
            guard let (prefix, bucket) = target else { continue }
            try source.access { try prefix.fill(batch, bucket.results) }
        }
        return (cut, manifest.without(damaged))
    }

    private func directories(
        of configuration: ClusterConfiguration
    ) throws(ControlFailure) -> SortedMap<NodeID, Folder> {
        guard configuration.seeds.isEmpty else {
            throw .usage(
                "the configuration has seeds, so its node joins a cluster that runs: use one that"
                    + " names all nodes of the new cluster")
        }
        let machines = configuration.nodes.map { $0.host.hasPrefix("127.") ? "localhost" : $0.host }
        guard into != nil || Set(machines).count == 1 else {
            throw .usage("the nodes are on several machines: use --into DIR, and copy from there")
        }
        var folders: SortedMap<NodeID, Folder> = SortedMap()
        for node in configuration.nodes {
            folders[node.id] = Folder(into.map { "\($0)/\(node.id)" } ?? node.dataDirectory)
        }
        return folders
    }

    private func expectEmpty(
        _ folders: SortedMap<NodeID, Folder>, _ source: BackupFolder
    ) throws(ControlFailure) {
        for (node, folder) in folders {
            guard let name = try source.access({ try folder.contents().first }) else { continue }
            let found = "\(folder.path) of \(node) has \"\(name)\""
            guard into == nil else {
                throw .bad("the folder of --into is not empty: \(found). Name a new folder")
            }
            throw .bad(
                "the cluster is not empty: \(found). Stop all nodes and move their data away."
                    + " Keep it: it has the only copy of what was stored after the backup")
        }
    }
}
