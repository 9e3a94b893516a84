import Placement
import Backup
import Base
import ClusterNode
import FaultTesting
import HistoryStorage
import LogStorage
import Replication
import Settings

/// What `clusterctl backup` would put into its folder.
struct SimulatedBackup {
    let manifest: BackupManifest
    /// In the order of the manifest's groups.
    let states: [Bytes]
    /// The runs and parts.
    let files: SortedMap<FileName, Bytes>

    /// Whether this backup may replace another one.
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
        var plan = RestorePlan(of: manifest, on: node.nodes, configured: node.groups)
        var (snapshots, disk) = ([SnapshotFile](), VirtualDisk())
        do throws(BackupFailure) {
            for (group, state) in zip(manifest.groups, states) {
                snapshots.append(try plan.snapshot(of: group, state: state))
            }
        } catch {
            throw Violation("BackupsOpen", "\(error)")
        }
        for snapshot in snapshots + [plan.coordinationSnapshot()]
        where plan.voters(of: snapshot.group).contains(node.node) {
            disk.save(snapshot.encode(), as: snapshot.name)
        }
        for group in manifest.groups where plan.voters(of: group.id).contains(node.node) {
            for name in group.runs.map(\.name.file) + group.parts.map(\.file)
            where disk.byteCount(of: name) == 0 {
                disk.save(files[name] ?? Bytes(), as: name)
            }
        }
        for (name, bytes) in plan.log(of: node.node) { disk.save(bytes, as: name) }
        return disk
    }
}

extension VirtualDisk {
    fileprivate mutating func save(_ bytes: Bytes, as name: FileName) {
        perform(.create(name, zeroFilledBytes: 0))
        perform(.write(name, offset: 0, bytes))
        perform(.synchronize(name))
        perform(.synchronizeDirectory)
    }
}

extension Rewind {
    /// Takes each group from its leader, while nobody writes.
    mutating func backUp() throws(Violation) -> SimulatedBackup {
        try settle()
        let shares = cluster.nodes[0].process.first?.partitions.shares ?? []
        guard let layout = BackupGroups(shares) else {
            throw Violation("BackupsOpen", "n1 routes by \(shares)")
        }
        var cut = CutCheck(of: layout)
        var (groups, states) = ([BackupManifest.Group](), [Bytes]())
        var files = SortedMap<FileName, Bytes>()
        for id in layout.ids {
            guard let leader = cluster.nodes.first(where: { cluster.leads($0.index, id) }),
                let process = leader.process.first, let captured = process.captured(id)
            else { throw Violation("BackupsOpen", "\(id) has no leader with a state") }
            let (state, contents) = (captured.encode(), leader.disk.contents)
            do throws(BackupFailure) {
                var group = try cut.add(id, at: captured.index, state: state)
                group.runs = process.runs(of: id)
                for name in group.runs.map(\.name.file) + group.parts.map(\.file) {
                    files[name] = contents[name]
                }
                groups.append(group)
                states.append(state)
            } catch {
                throw Violation("BackupsOpen", "\(error)")
            }
        }
        let time = VirtualClock.wall(at: cluster.now)
        let manifest = BackupManifest(cluster: cluster.plans[0].cluster, time: time, groups: groups)
        return SimulatedBackup(manifest: manifest, states: states, files: files)
    }
}
