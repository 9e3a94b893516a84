import AdminWire
import Base
import Controller
import Coordination
import HistoryStorage
import NodeReplicas
import Placement
import Raft
import Settings

/// Tells the controller how large the groups are that this node leads, and which are ready to split
/// (`isRipe`). It writes that into a znode for each group. A group is ready only if a trial split
/// has shown that splitting reduces what is over the limit (`wouldSplitRelieve`).
struct SizeMarks {
    /// The writes that bring the sizes in the tree up to date.
    private(set) var changes: [GroupDirective] = []

    init(of node: borrowing NodeInstance, tree: CoordinationMachine, at now: Instant) {
        for group in node.ledGroups where node.tables.hasSize(group) {
            var size = GroupSize(of: group, in: node.replicas, history: node.history)
            if node.tables.maySplit(group),
                size.callsForSplit(of: group, node.plan.settings.controller),
                node.wouldSplitRelieve(group, of: size)
            {
                size.isRipe = Self.isCalm(group, node.replicas, node.history, at: now)
            }
            guard size.supersedes(tree.size(of: group) ?? GroupSize()) else { continue }
            let write = tree.writing(size.encoded(), to: RookeryPaths.size(of: group))
            changes.append(.mark(write, for: group))
        }
    }

    /// Whether the group may split now: all voters have caught up, and it shares no history files.
    /// After a split, shared files count for both successors, so each looks too large until it has
    /// rewritten them without the other's chats.
    private static func isCalm(
        _ group: ReplicaGroupID, _ replicas: ReplicaSet, _ history: HistoryStore, at now: Instant
    ) -> Bool {
        guard let raft = replicas.raft(of: group), !raft.configuration.isJoint,
            history.sharedRunsCount(of: group) == 0
        else { return false }
        return raft.configuration.voters.allSatisfy(raft.membersInStep(at: now).contains)
    }
}

extension GroupSize {
    /// The size of this node's replica of a message group or membership group.
    init(of group: ReplicaGroupID, in replicas: ReplicaSet, history: HistoryStore) {
        let runBytes = history.runs(of: group).reduce(0) { $0 + $1.bytes }
        let own = replicas.sizes(of: group)
        self.init(stateBytes: own.snapshotBytes, historyBytes: runBytes + own.attachmentBytes)
    }
}

extension ClusterTables {
    /// Whether the group's size is reported: it stores chats or accounts, and no split of it is
    /// planned.
    fileprivate func hasSize(_ group: ReplicaGroupID) -> Bool {
        group != GroupNumbers.coordination
            && assignments[group]?.successors.isEmpty == true
            && version(of: RookeryPaths.group(group)) != nil
    }

    /// Whether the group can be split: `hasSize` holds, and it has more than one partition.
    func maySplit(_ group: ReplicaGroupID) -> Bool {
        hasSize(group) && share(of: group)?.partitions.count ?? 0 > 1
    }
}

extension Symptom {
    /// One symptom for each group that this node leads, and that should split but is too large for
    /// an automatic split.
    static func largeGroups(on node: borrowing NodeInstance) -> [Symptom] {
        var seen: [Symptom] = []
        for group in node.ledGroups where node.tables.maySplit(group) {
            let size = GroupSize(stateBytes: node.replicas.sizes(of: group).snapshotBytes)
            guard size.needsOperator(for: group, node.plan.settings.controller) else { continue }
            let whole = GroupSize(of: group, in: node.replicas, history: node.history)
            guard node.wouldSplitRelieve(group, of: whole) else { continue }
            let detail = "\(group) has a snapshot of \(size.stateBytes >> 20) MiB"
            seen.append(Symptom(.groupLarge, group: group, detail: detail))
        }
        return seen
    }
}
