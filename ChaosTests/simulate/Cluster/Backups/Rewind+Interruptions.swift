import Backup
import Base
import ClusterNode
import FaultTesting
import HistoryStorage
import LogStorage

/// Stops `backup` and `restore` at any write. After each write, a copy of the disk loses power and
/// is checked, so one run tries all of its moments.
///
/// - *FolderHasOneBackup*: the folder has the earlier backup or the new one, whole. It has the new
///   one once the command has succeeded.
/// - *RestoreIsAllOrNothing*: a restored directory is whole, or its node refuses to start. Before
///   its first file is finished, it is still an empty directory.
extension Rewind {
    private enum Stop: CaseIterable { case never, powerLoss, kill, killAtManifest, diskError }

    /// Continues the folder's backup several times, while the command and the cluster have faults.
    mutating func interruptBackups(of backup: SavedBackup) throws(Violation) -> SavedBackup {
        let folder = VirtualFolder("backup", backup.disk)
        var watch = FolderWatch(backup.manifest, seed: random.next())
        for stop in random.shuffled(Stop.allCases) + [.never] {
            for _ in 0..<3 { try writeWithFile() }
            let (fault, isStruck) = (drawFault(), stop != .killAtManifest)
            var countdown: Int = 1 + random.below(60)
            let result = try operate { machine in
                if isStruck { machine.meanwhile = fault }
                folder.afterWrite = { write, disk in
                    try watch.check(disk, after: write)
                    countdown -= 1
                    let isDue = stop == .killAtManifest ? write.completesBackup : countdown == 0
                    guard stop != .never, isDue else { return }
                    machine.hasEnded = stop != .diskError
                    throw VirtualFolder.Interruption()
                }
                return try machine.backUp(to: try FolderTarget(folder, cluster: machine.cluster))
            }
            if stop == .powerLoss { folder.disk.losePower(random: &random) }
            if case .success(let manifest) = result { watch.allowed = [manifest.encoded()] }
            try watch.check(folder.disk, after: nil)
            try heal()
        }
        folder.afterWrite = { write, disk in try watch.check(disk, after: write) }
        let last: SavedBackup = try backUp(into: folder)
        cluster.tally.count("FolderHasOneBackup", watch.checksCount)
        return last
    }

    /// Restores all nodes with one command, and tries to start a node after each write.
    mutating func interruptRestore(of backup: SavedBackup) throws(Violation) {
        let (plans, moment) = (cluster.plans, cluster.nodes[0].clock.moment(at: cluster.now))
        let folders: [VirtualFolder] = plans.map { VirtualFolder("\($0.node)") }
        var (chance, checksCount) = (SeededRandom(seed: random.next()), 0)
        var started: [(node: Int, files: SortedMap<FileName, Bytes>)] = []
        var targets: [NodeID: any BackupDisk] = [:]
        for (node, folder) in folders.enumerated() {
            targets[plans[node].node] = folder
            folder.afterWrite = { _, disk in
                var cut: VirtualDisk = disk
                cut.losePower(random: &chance)
                checksCount += 1
                let files: SortedMap<FileName, Bytes> = cut.contents
                guard files.keys.contains(where: { !$0.text.hasSuffix(".unfinished") }),
                    Self.starts(plans[node], on: files, at: moment)
                else { return }
                started.append((node, files))
            }
        }
        try expecting("BackupsOpen") { try backup.restore(as: plans[0], into: targets) }
        cluster.tally.count("RestoreIsAllOrNothing", checksCount)
        for (node, files) in started {
            for (file, bytes) in folders[node].disk.contents where files[file] != bytes {
                throw Violation("RestoreIsAllOrNothing", "n\(node + 1) starts without \(file)")
            }
        }
        stop(Array(cluster.nodes.indices))
        for (node, folder) in folders.enumerated() {
            folder.disk.losePower(random: &random)
            cluster.nodes[node].disk = folder.disk
        }
    }

    private static func starts(
        _ plan: NodePlan, on files: SortedMap<FileName, Bytes>, at moment: Moment
    ) -> Bool {
        var directives: [NodeDirective] = []
        do throws(NodeStartFailure) {
            _ = try NodeInstance.start(
                plan, files: StoredFiles(files), incarnation: Incarnation(2), seed: 1, at: moment,
                into: &directives)
            return true
        } catch {
            return false
        }
    }
}

/// Checks *FolderHasOneBackup*.
private struct FolderWatch {
    /// The manifests that the folder may have: that of the last command that has succeeded, and
    /// those that later commands have written.
    var allowed: [Bytes]
    private(set) var checksCount = 0
    private var random: SeededRandom
    /// Hashes of the backups that were found whole, so that each is decoded only once.
    private var whole: Set<UInt64> = []

    init(_ manifest: BackupManifest, seed: UInt64) {
        (allowed, random) = ([manifest.encoded()], SeededRandom(seed: seed))
    }

    mutating func check(_ disk: VirtualDisk, after write: StorageDirective?) throws(Violation) {
        let name: FileName = BackupManifest.file
        if write?.completesBackup == true, let new = disk.contents(where: { $0 == name })[name] {
            allowed.append(new)
        }
        var cut: VirtualDisk = disk
        cut.losePower(lostPercent: random.choice(of: [20, 50, 100]), random: &random)
        checksCount += 1
        let files: SortedMap<FileName, Bytes> = cut.contents
        guard let bytes = files[name], allowed.contains(bytes) else {
            throw Violation("FolderHasOneBackup", "the manifest is missing, damaged or too old")
        }
        let manifest = try expecting("FolderHasOneBackup") { try BackupManifest(decoding: bytes) }
        let hash: UInt64 = manifest.files.reduce(XXH64.hash(bytes)) {
            XXH64.hash(XXH64.hash(files[$1] ?? Bytes()), seed: $0)
        }
        guard whole.insert(hash).inserted else { return }
        _ = try SavedBackup(in: cut, checker: "FolderHasOneBackup")
    }
}

extension StorageDirective {
    fileprivate var completesBackup: Bool {
        if case .rename(_, BackupManifest.file) = self { true } else { false }
    }
}
