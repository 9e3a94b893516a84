import Base
import Controller
import Coordination
import CoordinationService
import HistoryStorage
import Placement
import ZooKeeperWire

/// Tells the controller what only this node knows: that its disk is low, that it lacks history of a
/// group that should split, and which of the groups that it leads share runs. Each fact is a znode
/// that exists while the fact holds.
struct BalanceMarks {
    /// What the tree lacks, or still has.
    private(set) var changes: [GroupDirective] = []

    init(of node: borrowing NodeInstance, at now: Instant) {
        guard !node.isFenced, let tree = node.replicas.tree,
            node.tables.roster[node.plan.node] != nil
        else { return }
        let disk = RookeryPaths.lowDisk(of: node.plan.node)
        set(disk, exists: node.storage.level > .ample, for: GroupNumbers.coordination, in: tree)
        let lacks = node.history.shortfalls.contains {
            tree.size(of: $0.group)?.size?.isRipe == true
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
    }

    private mutating func set(
        _ path: ZnodePath, exists: Bool, for group: ReplicaGroupID, in tree: CoordinationMachine
    ) {
        do throws(ZooKeeperError) {
            _ = try tree.data(at: path, for: ClusterTables.reader)
            if !exists { changes.append(.mark(.delete(DeleteRequest(path: path)), for: group)) }
        } catch {
            // The znode does not exist.
            let request = CreateRequest(path: path, data: Bytes(), mode: .persistent)
            if exists { changes.append(.mark(.create(request), for: group)) }
        }
    }
}
