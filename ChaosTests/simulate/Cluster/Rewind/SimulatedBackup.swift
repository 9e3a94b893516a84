import HTTPWire
import AdminWire
import Placement
import Backup
import Base
import ClusterNode
import FaultTesting
import HistoryStorage
import LogStorage
import Raft
import Replication
import Settings

/// What `clusterctl backup` would put into its folder.
struct SimulatedBackup {
    let manifest: BackupManifest
    /// The state of each group, in the order of the manifest's groups.
    let states: [Bytes]
    /// The history files and attachment parts.
    var files: SortedMap<FileName, Bytes>
    /// The state of the coordination group, if the manifest has one.
    let tree: Bytes?

    /// Whether this backup continues the history of `earlier`, and so may replace it.
    func continues(_ earlier: SimulatedBackup) -> Bool {
        var cut = CutCheck(of: manifest.layout, continuing: earlier.manifest)
        do throws(BackupFailure) {
            for (group, state) in zip(manifest.groups, states) {
                _ = try cut.add(group.id, at: group.index, state: state)
            }
            return true
        } catch {
            return false
        }
    }

    /// What `clusterctl restore` would write for one node.
    func disk(of node: NodePlan) throws(Violation) -> VirtualDisk {
        try restore(node, into: nil).disk
    }

    /// What `clusterctl restore` would write for one node. With an `address`, as with `--files`, it
    /// also returns the cold parts that belong in that bucket.
    func restore(_ node: NodePlan, into address: String?) throws(Violation) -> (
        disk: VirtualDisk, coldParts: [AttachmentPart]
    ) {
        var plan = RestorePlan(
            of: manifest, on: node.nodes, configured: node.groups, files: address)
        var (snapshots, disk) = ([SnapshotFile](), VirtualDisk())
        do throws(BackupFailure) {
            for (group, state) in zip(manifest.groups, states) {
                snapshots.append(try plan.snapshot(of: group, state: state))
            }
            snapshots.append(try plan.coordinationSnapshot(of: manifest, state: tree))
        } catch {
            throw Violation("BackupsOpen", "\(error)")
        }
        for snapshot in snapshots where plan.voters(of: snapshot.group).contains(node.node) {
            disk.save(snapshot.encode(), as: snapshot.name)
        }
        for group in manifest.groups where plan.voters(of: group.id).contains(node.node) {
            for name in group.runs.map(\.name.file) + plan.localParts(of: group).map(\.file)
            where disk.byteCount(of: name) == 0 {
                disk.save(files[name] ?? Bytes(), as: name)
            }
        }
        for (name, bytes) in plan.log(of: node.node) { disk.save(bytes, as: name) }
        return (disk, plan.coldParts)
    }
}

extension VirtualDisk {
    mutating func save(_ bytes: Bytes, as name: FileName) {
        perform(.create(name, zeroFilledBytes: 0))
        perform(.write(name, offset: 0, bytes))
        perform(.synchronize(name))
        perform(.synchronizeDirectory)
    }
}

extension Rewind {
    static let backupNumber: UInt64 = 1

    /// One group as its leader had it.
    struct Capture {
        let index: LogIndex
        let state: Bytes
        let runs: [Run]
        let files: SortedMap<FileName, Bytes>
    }

    /// Makes a backup, with each group's state from its leader.
    ///
    /// A single membership group is captured while nobody writes. Several are captured one after
    /// the other while users make calls that cross groups. That tests the hold, in which the nodes
    /// keep changes between groups waiting so that the captured states fit together.
    ///
    /// In half of the backups a leader loses power, which ends its hold. Like `clusterctl`, this
    /// then keeps the backup if its states fit together, and otherwise takes another one.
    ///
    /// - Parameter isHeld: whether the caller has begun the hold, and will end it.
    mutating func backUp(isHeld: Bool = false) throws(Violation) -> SimulatedBackup {
        try settle()
        let layout: BackupGroups = try currentLayout()
        let isBusy = layout.ids.count(where: GroupNumbers.storesAccounts) > 1
        if isBusy, !isHeld { try askAll(.begin) }
        let struck: ReplicaGroupID? =
            !isHeld && random.chance(0.5) ? random.choice(of: layout.ids) : nil
        var captures = SortedMap<ReplicaGroupID, Capture>()
        captures[GroupNumbers.coordination] = try capture(
            GroupNumbers.coordination, withinSeconds: 10)
        var restarted: Int?
        for id in layout.ids.filter(GroupNumbers.storesMessages)
            + layout.ids.filter(GroupNumbers.storesAccounts)
        {
            if isBusy, GroupNumbers.storesAccounts(id), people.count >= 2 {
                for _ in 0..<6 { send(friendlyRequest()) }
                pass(nanoseconds: 100 * Nanoseconds.millisecond)
            }
            if id == struck, let leader = cluster.leaders(of: id).first?.node {
                cluster.end(leader, by: .powerLoss)
                cluster.count(.faultsInBackups)
                restarted = leader
            }
            captures[id] = try capture(id, withinSeconds: restarted == nil ? 1 : 10)
        }
        if isBusy, !isHeld { try askAll(.end, except: restarted) }
        if restarted != nil || isBusy && !isHeld { try settle() }
        do throws(Violation) {
            return try backup(of: layout, from: captures)
        } catch {
            guard restarted != nil, error.checker == "BackupsFitTogether" else { throw error }
            return try backUp()
        }
    }

    func currentLayout() throws(Violation) -> BackupGroups {
        let process = cluster.nodes[cluster.members[0]].process.first
        let (shares, accounts) = (process?.partitions.shares ?? [], process?.accounts.shares ?? [])
        guard let layout = BackupGroups(shares, accounts: accounts.count > 1 ? accounts : []) else {
            throw Violation("BackupsOpen", "a node routes by \(shares) and \(accounts)")
        }
        return layout
    }

    /// Sends a step of the backup to all nodes, which must accept it.
    ///
    /// - Parameter restarted: a node to skip, because its restart has made it forget the backup.
    mutating func askAll(_ step: BackupRequest.Step, except restarted: Int? = nil) throws(Violation)
    {
        let request = Request(AdminRoutes.backup(BackupRequest(step, of: Self.backupNumber)))
        let nodes: [Int] = cluster.members.filter { $0 != restarted }
        let statuses = attempt(nodes.map { (request, $0) }).map { $0?.status ?? 0 }
        guard statuses.contains(where: { $0 != 200 }) else { return }
        throw Violation("BackupsOpen", "the nodes answer \(step) with \(statuses)")
    }

    /// Captures a group at its leader. It may have to wait, because the group may be electing a
    /// leader, or the history file of its last flush may not be written yet.
    private mutating func capture(_ id: ReplicaGroupID, withinSeconds seconds: Int)
        throws(Violation) -> Capture
    {
        for _ in 0..<20 * seconds {
            if let leader = cluster.nodes.first(where: { cluster.leads($0.index, id) }),
                let process = leader.process.first, let captured = process.captured(id),
                process.consensus(of: id).map({ $0.commitIndex == $0.lastIndex }) == true,
                process.runs(of: id).map(\.name.last.number).max() ?? 0 >= captured.flush.number
            {
                return Capture(
                    index: captured.index, state: captured.encode(), runs: process.runs(of: id),
                    files: leader.disk.contents)
            }
            pass(nanoseconds: 50 * Nanoseconds.millisecond)
        }
        throw Violation("BackupsOpen", "\(id) has no leader with a state")
    }

    mutating func backup(
        of layout: BackupGroups, from captures: SortedMap<ReplicaGroupID, Capture>
    ) throws(Violation) -> SimulatedBackup {
        var cut = CutCheck(of: layout)
        var (groups, states) = ([BackupManifest.Group](), [Bytes]())
        var files = SortedMap<FileName, Bytes>()
        for id in layout.ids {
            guard let capture = captures[id] else { continue }
            do throws(BackupFailure) {
                var group = try cut.add(id, at: capture.index, state: capture.state)
                group.runs = capture.runs
                for name in group.runs.map(\.name.file) + group.parts.map(\.file) {
                    files[name] = capture.files[name]
                }
                groups.append(group)
                states.append(capture.state)
            } catch {
                throw Violation("BackupsOpen", "\(error)")
            }
        }
        cluster.tally.count("BackupsOpen")
        if layout.ids.count(where: GroupNumbers.storesAccounts) > 1 {
            cluster.tally.count("BackupsFitTogether")
        }
        guard cut.crossPartitionMismatches.isEmpty else {
            throw Violation(
                "BackupsFitTogether", "notes passed the cut: \(cut.crossPartitionMismatches)")
        }
        let time = VirtualClock.wall(at: cluster.now)
        let tree: Capture? =
            cut.format.has(.znodesInBackups) ? captures[GroupNumbers.coordination] : nil
        var coordination: BackupManifest.Group?
        if let tree {
            do throws(BackupFailure) {
                coordination = try BackupManifest.Group.coordination(
                    at: tree.index, state: tree.state)
            } catch {
                throw Violation("BackupsOpen", "\(error)")
            }
        }
        let manifest = BackupManifest(
            cluster: cluster.plans[0].cluster, time: time, groups: groups,
            coordination: coordination)
        return SimulatedBackup(manifest: manifest, states: states, files: files, tree: tree?.state)
    }
}
