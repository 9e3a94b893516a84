import Backup
import Base
import ClusterNode
import FaultTesting
import HistoryStorage
import LogStorage

/// A folder that `clusterctl backup` has written.
struct SavedBackup {
    var manifest: BackupManifest
    let disk: VirtualDisk
    let cut: CutCheck

    /// Reads every byte, as `restore --check` does.
    init(in disk: VirtualDisk, checker: String = "BackupsOpen") throws(Violation) {
        self.disk = disk
        (manifest, cut) = try expecting(checker) {
            let files = VirtualFolder("backup", disk)
            guard let manifest = try BackupFolder(files, cluster: "").manifest() else {
                throw Violation(checker, "the folder has no manifest")
            }
            let folder = BackupFolder(files, cluster: manifest.cluster)
            let cut: CutCheck = try folder.open(manifest)
            try folder.checkTree(of: manifest)
            if let flaw = try folder.flaws(of: manifest.runs, manifest.parts).values.min() {
                throw Violation(checker, flaw)
            }
            return (manifest, cut)
        }
    }

    var folder: BackupFolder {
        BackupFolder(VirtualFolder("backup", disk), cluster: manifest.cluster)
    }

    /// Nil if the folder lacks the file.
    subscript(file: FileName) -> Bytes? { disk.contents { $0 == file }[file] }

    /// Whether this backup continues the history of `earlier`, and so may replace it.
    func continues(_ earlier: SavedBackup) -> Bool {
        var cut = CutCheck(of: manifest.layout, continuing: earlier.manifest)
        do throws(BackupFailure) {
            for group in manifest.groups {
                _ = try cut.add(group.id, at: group.index, state: self[group.stateFile] ?? Bytes())
            }
            return true
        } catch {
            return false
        }
    }

    /// Runs `clusterctl restore` for one node's machine.
    ///
    /// - Parameter files: the address of `--files`.
    func disk(of node: NodePlan, files: String? = nil) throws(Violation) -> VirtualDisk {
        let target = VirtualFolder("\(node.node)")
        try expecting("BackupsOpen") {
            try restore(as: node, into: [node.node: target], files: files)
        }
        return target.disk
    }

    /// - Parameter node: any node of the new cluster, for its configuration.
    func restore(
        as node: NodePlan, into targets: [NodeID: any BackupDisk], files: String? = nil
    ) throws {
        let plan = RestorePlan(of: manifest, on: node.nodes, configured: node.groups, files: files)
        try folder.restore(manifest, by: plan, in: cut.format, into: targets)
    }

    /// Copies the cold parts into a bucket, as `restore --files` does.
    func fill(_ address: String, _ perform: RestoredPrefix.Perform) throws {
        try cut.expectFit(ofFiles: address)
        let prefix = RestoredPrefix(address, for: manifest)
        try prefix.reserve(perform)
        try prefix.fill(cut.coldParts.map { ($0, self[$0.file] ?? Bytes()) }, perform)
    }
}
