import Base
import HistoryStorage
import LogStorage

extension BackupFolder {
    private static let pieceBytes = 1 << 20

    /// Writes the nodes' data directories, which must be empty. The caller has checked the backup.
    ///
    /// A node refuses to start with snapshots and no log. So snapshots come first and logs last,
    /// and an interrupted restore leaves no node that would serve only some of the backup.
    ///
    /// - Parameter plan: a new plan for `manifest`.
    /// - Parameter format: the format of the backup's states.
    public func restore(
        _ manifest: BackupManifest, by plan: RestorePlan, in format: ClusterFormat,
        into folders: [NodeID: any BackupDisk]
    ) throws {
        var plan = plan
        let ordered = folders.sorted { $0.key < $1.key }
        func save(_ snapshot: SnapshotFile) throws {
            let bytes = snapshot.encode()
            for node in plan.voters(of: snapshot.group) {
                try folders[node]?.replace(snapshot.name.text, by: bytes)
            }
        }
        for group in manifest.groups {
            try save(try plan.snapshot(of: group, state: try disk.read(group.stateFile.text)))
        }
        var tree: Bytes?
        if let group = manifest.coordination { tree = try disk.read(group.stateFile.text) }
        try save(try plan.coordinationSnapshot(of: manifest, state: tree))
        for (node, folder) in ordered {
            let groups = manifest.groups.filter { plan.voters(of: $0.id).contains(node) }
            folder.use(format)
            // The successors of a split may share a history file.
            var copied = Set<Run>()
            for run in groups.flatMap(\.runs) where copied.insert(run).inserted {
                try copy(BackupFile(run), to: folder)
            }
            for part in groups.flatMap(plan.localParts) { try copy(BackupFile(part), to: folder) }
        }
        for (_, folder) in ordered { try folder.synchronize() }
        for (node, folder) in ordered {
            for (file, bytes) in plan.log(of: node) { try folder.replace(file.text, by: bytes) }
        }
    }

    private func copy(_ file: BackupFile, to target: any BackupDisk) throws {
        var offset = 0
        try target.write(file.name.text) {
            guard offset < file.bytes else { return nil }
            let range = offset..<min(file.bytes, offset + Self.pieceBytes)
            offset = range.upperBound
            return try disk.read(file.name, range)
        }
    }
}
