import Base
import Controller
import Coordination
import HistoryStorage
import NodeReplicas
import Placement
import Settings
import ZooKeeperWire

/// Tells the controller what only this node knows: its free space, whether it has history files,
/// whether some are missing or lost, which of the groups that it leads still share history files
/// after a split, and which moves of replicas it has seen stall. Each fact is a znode, here called
/// a mark. A mark for a yes-or-no fact exists while the fact holds.
struct BalanceMarks {
    /// The writes that bring the marks in the tree up to date.
    private(set) var changes: [GroupDirective] = []

    init(of node: borrowing NodeInstance, at now: Instant) {
        guard !node.isFenced, node.tables.isFormatServed, let tree = node.replicas.tree,
            node.tables.roster[node.plan.node] != nil
        else { return }
        let disk = RookeryPaths.lowDisk(of: node.plan.node)
        set(disk, exists: node.storage.level > .ample, for: GroupNumbers.coordination, in: tree)
        // The controller needs this mark only to delay a split. So missing history files count only
        // in groups that are ready to split (`isRipe`).
        let lacks = node.history.shortfalls.contains {
            tree.size(of: $0.group)?.isRipe == true
        }
        let history = RookeryPaths.lacksHistory(of: node.plan.node)
        set(history, exists: lacks, for: GroupNumbers.coordination, in: tree)
        for group in node.ledGroups where GroupNumbers.isSuccessor(group) {
            guard GroupNumbers.storesMessages(group),
                node.tables.version(of: RookeryPaths.group(group)) != nil
            else { continue }
            let shares = node.history.sharedRunsCount(of: group) > 0
            set(RookeryPaths.sharedRuns(of: group), exists: shares, for: group, in: tree)
        }
        changes += SizeMarks(of: node, tree: tree, at: now).changes
        markSpace(of: node, in: tree)
        markHistory(of: node, in: tree)
        let timeout = node.plan.settings.controller.moveStallTimeout
        for (group, mark) in node.reconciler.read({ $0.arrivals.stalled(for: timeout, at: now) }) {
            let path = RookeryPaths.stalled(group)
            // The epoch is the version of the group's assignment, so each move is reported once.
            guard tree.table(at: path, StalledMove.init(decoding:))?.value?.epoch != mark.epoch
            else { continue }
            changes.append(.mark(tree.writing(mark.encoded(), to: path), for: group))
        }
    }

    private mutating func markHistory(of node: borrowing NodeInstance, in tree: CoordinationMachine)
    {
        let (id, group) = (node.plan.node, GroupNumbers.coordination)
        set(RookeryPaths.hasHistory(of: id), exists: node.history.hasFiles, for: group, in: tree)
        // Files are lost if no replica supplies them. After a restart, the node needs a moment to
        // ask all replicas again. So an existing mark stays as long as any files are missing.
        let lost = RookeryPaths.lostHistory(of: id)
        let stillLacks = !node.history.shortfalls.isEmpty && tree.has(lost)
        set(lost, exists: node.history.hasLostFiles || stillLacks, for: group, in: tree)
    }

    /// Writes this node's free space, if it has changed enough since the last write (`supersedes`).
    private mutating func markSpace(of node: borrowing NodeInstance, in tree: CoordinationMachine) {
        guard let disk = node.storage.space else { return }
        let space = NodeSpace(
            freeBytes: disk.freeBytes,
            roomBytes: disk.roomBytes(segmentBytes: node.storage.segmentBytes),
            isFull: node.storage.level == .full)
        guard tree.space(of: node.plan.node).map(space.supersedes) ?? true else { return }
        let write = tree.writing(space.encoded(), to: RookeryPaths.space(of: node.plan.node))
        changes.append(.mark(write, for: GroupNumbers.coordination))
    }

    /// Adds the write that creates or deletes a mark, unless the tree already agrees. The node
    /// skips the write while another one for `group` is under way.
    private mutating func set(
        _ path: ZnodePath, exists: Bool, for group: ReplicaGroupID, in tree: CoordinationMachine
    ) {
        guard tree.has(path) != exists else { return }
        let change = exists ? tree.writing(Bytes(), to: path) : .delete(DeleteRequest(path: path))
        changes.append(.mark(change, for: group))
    }
}
