public import Base
import Controller
import Coordination
public import LogStorage
import Messages
import Placement
import Raft
import Replication
public import Settings
import ZooKeeperWire

/// Makes the data directories of a new cluster from the states of a backup. Each voter gets a
/// snapshot of its group, and a write-ahead log whose records refer to that snapshot.
///
/// The files depend only on the backup and the configuration. So each machine can run its own
/// restore, and the directories fit together. What must differ between two restores comes from the
/// groups' first leaders, which begin timelines.
///
/// A message group loses its bucket, or gets the bucket of `--files`. Apart from the rules, nothing
/// else in a state changes.
public struct RestorePlan: Sendable {
    /// A group whose snapshot was made, with what its voters' logs must say about it.
    private struct FirstSnapshot: Sendable {
        let group: ReplicaGroupID
        let voters: [RaftMember]
        let index: LogIndex
    }

    private static let term = Term(1)

    /// The hash of the cluster's name.
    private let cluster: UInt64
    private let groups: [GroupPlan]
    /// A hash of all states so far, from which the ids of the replicas are derived.
    private var statesHash: UInt64 = 0
    private var firstSnapshots: [FirstSnapshot] = []
    /// The partitions of each group whose snapshot was made. An unsplit `g1` is left out, because
    /// it has all partitions of accounts without an entry in the tables.
    private var shares: [GroupShare] = []
    /// The rules with the highest revision among the states so far.
    private var rules = MachineRules()
    /// The address in an S3 bucket at which the new cluster keeps old attachments; nil for none.
    private let files: String?
    /// For each message group, the attachment parts that go onto the disks and not into the bucket.
    private var local = SortedMap<ReplicaGroupID, [AttachmentPart]>()

    /// The attachment parts that must be copied to the prefix `files`, for all groups whose
    /// snapshots have been made.
    public private(set) var coldParts: [AttachmentPart] = []

    /// - Parameter groups: the coordination group and those of the backup, with their voters.
    /// - Parameter files: the new cluster's bucket, which `CutCheck.expectFit` has accepted; nil if
    ///   all attachment parts go onto the disks.
    public init(cluster: String, groups: [GroupPlan], files: String? = nil) {
        self.cluster = LogIdentity.hash(ofClusterName: cluster)
        (self.groups, self.files) = (groups, files)
        // Restores with different addresses have different states, so their nodes must not mix.
        if let files { statesHash = XXH64.hash(Bytes(files)) }
    }

    /// Places the groups of the backup on the nodes, as a new cluster places its own.
    ///
    /// - Parameter configured: the groups of the new cluster's configuration. They give the voters
    ///   of the coordination group and the number of replicas.
    public init(
        of manifest: BackupManifest, on nodes: [NodeDescription], configured: [GroupPlan],
        files: String? = nil
    ) {
        let placement = ReplicaPlacement(
            groups: manifest.groups.map(\.id),
            nodes: nodes.filter { $0.roles.contains(.storage) }.map {
                PlacementNode(id: $0.id, host: $0.host, zone: $0.zone)
            },
            replicas: configured.first { $0.kind == .membership }?.voters.count ?? 1)
        let placed = placement.groups.map { id, group in
            GroupPlan(
                id: id, kind: GroupNumbers.storesMessages(id) ? .messages : .membership, shard: nil,
                voters: group.voters, preferredLeader: group.preferredLeader)
        }
        self.init(
            cluster: manifest.cluster,
            groups: configured.filter { $0.kind == .coordination } + placed, files: files)
    }

    public func voters(of group: ReplicaGroupID) -> [NodeID] {
        groups.first { $0.id == group }?.voters ?? []
    }

    /// The snapshot for all voters of a group.
    public mutating func snapshot(
        of group: BackupManifest.Group, state: Bytes
    ) throws(BackupFailure) -> SnapshotFile {
        var image = try group.image(in: state)
        if GroupNumbers.storesMessages(group.id), image.rules.has(.attachmentsInBucket) {
            // The new cluster must not know the original's bucket, or it could delete there.
            var machine = try group.machine(MessageMachine.self, in: image)
            if machine.replaceBucket(with: files) { image.machine = machine.snapshot.encode() }
            local[group.id] = machine.flushedContents.parts
            coldParts += machine.coldParts
        }
        // A restored group needs timelines, so raise older rules to the first format that has them.
        // Its leader proposes the newest rules later.
        if !image.rules.has(.timelines) {
            image.rules.version = MachineRules.newestVersion(in: Feature.timelines.format)
        }
        if image.rules.revision >= rules.revision { rules = image.rules }
        image.rules.timelines.markRestored(at: group.index)
        if group.id != GroupNumbers.membership { shares.append(group.share) }
        statesHash = XXH64.hash(group.stateHash, seed: statesHash)
        return seed(group.id, with: image, at: group.index)
    }

    /// The attachment parts to write to the disks of a group's voters. Call `snapshot` for the
    /// group first.
    public func localParts(of group: BackupManifest.Group) -> [AttachmentPart] {
        let lost = Set(group.lostParts)
        return (local[group.id] ?? group.parts).filter { !lost.contains($0) }
    }

    /// The coordination group's snapshot, with the backup's persistent znodes, and with tables that
    /// list the groups and their voters. It has the rules of the other groups, from which the
    /// controller takes the cluster's limits.
    ///
    /// - Parameter state: the state file of `manifest.coordination`; nil if the backup has none.
    /// - Precondition: all groups of the manifest have their snapshots, in its order.
    public mutating func coordinationSnapshot(
        of manifest: BackupManifest, state: Bytes?
    ) throws(BackupFailure) -> SnapshotFile {
        var machine: CoordinationMachine = CoordinationMachine(group: GroupNumbers.coordination)
        if let saved = manifest.coordination {
            machine = try saved.tree(in: state ?? Bytes())
            statesHash = XXH64.hash(saved.stateHash, seed: statesHash)
        }
        // With these rules, the zxids jump at the first election.
        let index: LogIndex =
            rules.has(.electionTimelines)
            ? (manifest.coordination?.index ?? LogIndex.zero).next
            : Self.firstTreeIndex(after: manifest)
        // Nodes whose trees begin at different indexes must not mix.
        statesHash = XXH64.hash(index.rawValue, seed: statesHash)
        machine.beginCluster(at: index, tables: tables)
        let tree: Bytes = machine.snapshot.encode()
        // The rules come from another group, so clear its timelines and its records of splits.
        (rules.timelines, rules.descent, rules.end) = (Timelines(), nil, nil)
        let image = StateImage(time: WallTime(milliseconds: 0), rules: rules, machine: tree)
        return seed(GroupNumbers.coordination, with: image, at: index)
    }

    /// The log index, and so the zxid, at which a tree with older rules begins. Programs use zxids
    /// as fencing tokens, so it must be above those that the old cluster gave out after the backup.
    ///
    /// It is the backup's time in microseconds since 2020, which grows faster than any log. The
    /// time of the restore would differ between machines. A cluster that was itself restored has
    /// zxids near that time, so the index is also at least 2^32 above the backup's. The time is
    /// capped, because clients need numbers below 2^53.
    private static func firstTreeIndex(after manifest: BackupManifest) -> LogIndex {
        let milliseconds: UInt64 = min(UInt64(clamping: manifest.time.milliseconds), 1 << 42)
        let since2020: UInt64 = milliseconds - min(milliseconds, 1_577_836_800_000)
        let saved: UInt64 = manifest.coordination?.index.rawValue ?? 0
        let step: UInt64 = 1 << 32
        return LogIndex(max(since2020 * 1_000, saved + step))
    }

    /// The znodes with which the coordination group begins: the partition maps, and each group's
    /// voters. No group names a `parent` to split from, because all voters get their snapshots from
    /// the restore.
    private var tables: [(path: ZnodePath, data: Bytes)] {
        let assignments = groups.map { group in
            var assignment = GroupAssignment(
                epoch: 1, voters: group.voters, preferredLeader: group.preferredLeader)
            assignment.partitions = shares.first { $0.group == group.id }?.partitions
            return (path: RookeryPaths.group(group.id), data: assignment.encoded())
        }
        let messages = shares.filter { GroupNumbers.storesMessages($0.group) }
        let accounts = shares.filter { GroupNumbers.storesAccounts($0.group) }
        var maps: [(path: ZnodePath, data: Bytes)] = [
            (RookeryPaths.partitions, PartitionMap(epoch: 1, shares: messages).encoded())
        ]
        if !accounts.isEmpty {
            // A missing znode means the map of epoch 1, in which `g1` has all accounts. So this map
            // needs a higher epoch.
            let map = PartitionMap(epoch: PartitionMap.firstAccounts.epoch + 1, shares: accounts)
            maps.append((RookeryPaths.accounts, map.encoded()))
        }
        return [(RookeryPaths.root, Bytes())] + maps + [(RookeryPaths.groups, Bytes())]
            + assignments
    }

    /// Makes a group's snapshot file, and derives the ids of its replicas from the states' hash.
    private mutating func seed(
        _ group: ReplicaGroupID, with image: StateImage, at index: LogIndex
    ) -> SnapshotFile {
        let nodes = voters(of: group).sorted()
        let words = [UInt64(group.rawValue)] + nodes.map { UInt64($0.rawValue) }
        let hash = words.reduce(statesHash) { XXH64.hash($1, seed: $0) }
        let members = nodes.map { node in
            let id = XXH64.hash(UInt64(node.rawValue), seed: hash)
            return RaftMember(node: node, replica: ReplicaID(max(1, id)))
        }
        firstSnapshots.append(FirstSnapshot(group: group, voters: members, index: index))
        return SnapshotFile(
            format: image.rules.format, cluster: cluster, group: group, index: index,
            term: Self.term,
            configuration: RaftConfiguration(voters: members).encoded(), body: image.body)
    }

    // MARK: Logs

    /// The files of a node's write-ahead log, which refers to the node's snapshots. Empty for a
    /// node that gets no replica.
    public func log(of node: NodeID) -> SortedMap<FileName, Bytes> {
        let records = firstSnapshots.flatMap { seed -> [WriteAheadLogRecord] in
            guard let member = seed.voters.first(where: { $0.node == node }) else { return [] }
            let file = SnapshotFile.name(group: seed.group, index: seed.index)
            return [
                .replicaCreated(seed.group, member.replica),
                .hardState(seed.group, term: Self.term, vote: nil),
                .snapshotInstalled(seed.group, index: seed.index, term: Self.term, file: file),
            ]
        }
        guard !records.isEmpty else { return SortedMap() }
        let empty = emptyLog(of: node)
        var (log, directives) = (empty.log, empty.directives)
        log.didComplete(empty.token)
        for record in records { log.append(record) }
        while let token = log.flush(into: &directives) { log.didComplete(token) }
        log.confirm(into: &directives)
        return Self.files(after: directives)
    }

    private func emptyLog(of node: NodeID) -> Recovery {
        // One small segment holds all records. The node begins a new segment when it starts.
        var settings = LogStorageSettings()
        (settings.segmentBytes, settings.batchBytesMaximum) = (2 << 20, 1 << 20)
        let identity = LogIdentity(cluster: cluster, node: node, incarnation: Incarnation(1))
        // The hash of the states becomes the `origin` in the new cluster id. That keeps out the
        // nodes from before the restore, whose origin is another hash, or 0 if they were never
        // restored.
        return WriteAheadLog.begin(
            StoredFiles(), identity: identity, settings: settings,
            format: Feature.clusterID.format,
            clusterID: ClusterID(origin: max(1, statesHash)))
    }

    /// Carries the directives out in memory, so that a log reaches the disk whole or not at all.
    private static func files(after directives: [StorageDirective]) -> SortedMap<FileName, Bytes> {
        var files: SortedMap<FileName, [UInt8]> = SortedMap()
        for directive in directives {
            switch directive {
            case .create(let file, let count): files[file] = [UInt8](repeating: 0, count: count)
            case .write(let file, let offset, let bytes):
                files.update(file) { content in
                    let end = offset + bytes.count
                    content += repeatElement(0, count: max(0, end - content.count))
                    content.replaceSubrange(offset..<end, with: bytes.array)
                }
            case .rename(let file, let other):
                let content = files.removeValue(forKey: file)
                files[other] = content
            case .remove(let file): files[file] = nil
            case .synchronize, .synchronizeDirectory, .complete: break
            }
        }
        var result: SortedMap<FileName, Bytes> = SortedMap()
        for (file, content) in files { result[file] = Bytes(content) }
        return result
    }
}
