import AdminWire
import Backup
import Base
import Configuration
import HistoryStorage
import LogStorage
import SystemIO

/// Rebuilds a replica group that has lost all its replicas. One node gets the new replica. It asks
/// for the backup's files piece by piece, and this type sends them.
struct GroupUpload {
    /// One group of a backup.
    struct Source {
        let backup: StoredBackup
        let group: BackupManifest.Group
        /// Whether the group kept attachments in a bucket.
        let usedBucket: Bool

        var time: WallTime { backup.manifest.time }
    }

    /// The time for the node to decode the group's state, check one history file, or save the
    /// snapshot.
    private static let workTimeout = Duration.seconds(600)

    private let group: ReplicaGroupID
    private let source: Source?
    private let node: NodeConfiguration
    private let endpoints: AdminEndpoints
    /// The random id of this rebuild, which each request carries.
    private let rebuild = SystemRandom.seed()
    /// The files that the node may ask for, by the names that it uses. The empty name stands for
    /// the group's state. The node gets no other file of this machine.
    private var files: [String: FileName] = [:]

    /// - Parameter source: nil if the group begins empty.
    init(
        _ group: ReplicaGroupID, from source: Source?, to node: NodeConfiguration,
        _ endpoints: AdminEndpoints
    ) {
        (self.group, self.source, self.node, self.endpoints) = (group, source, node, endpoints)
        guard let saved = source?.group else { return }
        for file in saved.runs.map(\.name.file) + saved.parts.map(\.file) {
            files[file.text] = file
        }
        files[""] = saved.stateFile
    }

    /// Returns when the node has the replica.
    func run() throws(ControlFailure) {
        var progress = try ask(.begin(source.map { Self.description(of: $0.group) }))
        var deadline = SystemClock.instant() + Self.workTimeout
        while true {
            switch progress {
            case .done: return
            case .ready: progress = try ask(.finish)
            case .wants(let name, let range):
                let piece = RebuildPiece(
                    try read(name, range), of: name, at: range.lowerBound, for: rebuild)
                progress = try ask(AdminRoutes.rebuildPiece(piece))
                deadline = SystemClock.instant() + Self.workTimeout
            case .working:
                guard SystemClock.instant() < deadline else {
                    throw .bad("\(group): \(node.id) makes no progress: see clusterctl problems")
                }
                progress = try ask(.poll)
            }
        }
    }

    private static func description(of group: BackupManifest.Group) -> SavedGroup {
        var saved = SavedGroup(
            index: group.index, stateBytes: group.stateBytes,
            runs: group.runs.map { BackupStatus.File(name: $0.name.description, bytes: $0.bytes) })
        saved.lacksRuns = !group.lostFlushes.isEmpty
        saved.lostParts = group.lostParts.map(\.name)
        return saved
    }

    private func read(_ name: String, _ range: Range<Int>) throws(ControlFailure) -> Bytes {
        guard let folder = source?.backup.files, let file = files[name] else {
            throw .bad("\(node.id) asks for \"\(name)\", which \(group) lacks")
        }
        return try folder.access { try folder.disk.read(file, range) }
    }

    private func ask(_ step: RebuildRequest.Step) throws(ControlFailure) -> RebuildProgress {
        try ask(AdminRoutes.rebuildGroup(group, RebuildRequest(step, of: rebuild)))
    }

    private func ask(_ call: AdminCall<RebuildProgress>) throws(ControlFailure) -> RebuildProgress {
        guard let answer = try endpoints.ask(node, call) else {
            throw .unreachable("\(node.id) was not asked")
        }
        do throws(AdminCallFailure) {
            return try answer.shape()
        } catch {
            guard error.isUnreachable else { throw error.asControlFailure("\(group): ") }
            throw .unreachable("\(group): \(node.id): \(error). It is safe to repeat the command")
        }
    }
}
