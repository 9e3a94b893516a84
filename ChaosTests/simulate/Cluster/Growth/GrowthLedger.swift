import Base
import Configuration
import Coordination
import FaultTesting
import Placement
import Raft
import Settings
import ZooKeeperWire

extension FaultPlan {
    /// Whether the cluster's nodes or groups change during the run.
    var grows: Bool {
        splits > 0 || nodeChanges > 0 || splitsAccounts || disturbsPlacement || leavesLastCopies
    }

    var splitsAccounts: Bool { accountSplits > 0 || splitsBySize }

    private var splitsBySize: Bool {
        settings.contains { $0.key.name.hasPrefix("split") && $0.value > 0 }
    }
}

/// The nodes and groups of the cluster, as the newest replica of the coordination tree has them.
struct GrowthLedger: Sendable {
    /// The groups with which the cluster was founded.
    let founded: [GroupPlan]
    /// Each group's assigned voters. Empty in a plan whose nodes and groups do not change.
    private(set) var assignments = SortedMap<ReplicaGroupID, GroupAssignment>()
    private(set) var roster = SortedMap<NodeID, NodeRecord.State>()
    private(set) var records = SortedMap<NodeID, NodeRecord>()
    /// The setting `replicas`; nil until the tree has it.
    private(set) var replicas: Int?
    var votersChangedAt = WorldTime.start
    /// The applied index of the replica that was read last.
    private(set) var index = LogIndex.zero
    /// The last entry of each group that was split, once any replica has applied it.
    var ends = SortedMap<ReplicaGroupID, GroupEnd>()
    /// The unanswered requests to replicas that had applied their group's end already.
    var lateRequests: Set<RepliesAreUnambiguous.Request> = []
    /// The nodes that `changeMembers` has tried to make learners. The cluster keeps such learners.
    var orderedLearners: [(group: ReplicaGroupID, node: NodeID)] = []
    /// Whether `setReplicas` has ordered fewer than three replicas, so that no disk may be lost.
    var hasOrderedFewReplicas: Bool = false

    init(founded: [GroupPlan]) { self.founded = founded }

    var groups: [GroupPlan] {
        guard !assignments.isEmpty else { return founded }
        return assignments.map { id, assignment in
            GroupPlan(
                id: id,
                kind: founded.first { $0.id == id }?.kind
                    ?? (GroupNumbers.storesAccounts(id) ? .membership : .messages),
                shard: GroupNumbers.shard(of: id), voters: assignment.voters,
                preferredLeader: assignment.preferredLeader)
        }
    }

    /// The message groups and membership groups that are not being split.
    var servingGroups: [ReplicaGroupID] {
        groups.map(\.id).filter {
            $0 != GroupNumbers.coordination && assignments[$0]?.successors.isEmpty != false
        }
    }

    var messageGroups: [ReplicaGroupID] { servingGroups.filter(GroupNumbers.storesMessages) }
    var membershipGroups: [ReplicaGroupID] { servingGroups.filter(GroupNumbers.storesAccounts) }

    /// The group that serves a partition of accounts.
    func membershipGroup(of partition: PartitionID) -> ReplicaGroupID {
        membershipGroups.first { assignments[$0]?.partitions?.contains(partition.rawValue) == true }
            ?? GroupNumbers.membership
    }

    /// The message group that has a chat.
    func messageGroup(of chat: ChatID) -> ReplicaGroupID {
        let (partition, all) = (PartitionID.of(chat: chat), messageGroups)
        let first = PartitionMap.balanced(shardsCount: founded.count { $0.kind == .messages })
        return all.first { assignments[$0]?.partitions?.contains(partition.rawValue) == true }
            ?? first.group(of: chat)
    }

    var isSplitting: Bool { assignments.values.contains { !$0.successors.isEmpty } }

    func state(of node: Int) -> NodeRecord.State? { roster[NodeID(index: node)] }

    /// Whether the group was split, and its successors no longer need it.
    func isRetired(_ group: ReplicaGroupID) -> Bool {
        ends[group] != nil && assignments[group] == nil
    }

    mutating func read(
        _ tree: CoordinationMachine, at applied: LogIndex, into violations: inout [Violation]
    ) {
        index = applied
        (assignments, roster, records) = (SortedMap(), SortedMap(), SortedMap())
        do {
            for (number, data) in try Self.children(of: "/rookery/groups", in: tree) {
                assignments[ReplicaGroupID(number)] = try GroupAssignment(decoding: data)
            }
            for (number, data) in try Self.children(of: "/rookery/roster", in: tree) {
                let (id, record) = (NodeID(UInt16(number)), try NodeRecord(decoding: data))
                (roster[id], records[id]) = (record.state, record)
            }
            // The controller writes the settings before the node list, so they exist once that
            // does.
            guard !roster.isEmpty else { return }
            let settings = try tree.data(at: "/rookery/settings", for: []).data
            replicas = try settings.flatMap { try SettingsTable(decoding: $0).replicas }
        } catch {
            violations.append(Violation("TablesAreWellFormed", "at \(applied): \(error)"))
        }
    }

    private static func children(
        of path: ZnodePath, in tree: CoordinationMachine
    ) throws(ZooKeeperError) -> [(UInt32, Bytes)] {
        var found: [(UInt32, Bytes)] = []
        do throws(ZooKeeperError) {
            for name in try tree.children(at: path, for: []).names {
                guard let number = name.text.flatMap({ UInt32($0) }),
                    let data = try tree.data(at: path.child(named: name), for: []).data
                else { continue }
                found.append((number, data))
            }
        } catch {
            // A new cluster has no tables yet.
            guard error == .noNode else { throw error }
        }
        return found
    }
}

extension NodeID {
    /// The simulator counts its nodes from 0.
    init(index: Int) { self.init(UInt16(index + 1)) }

    var index: Int { Int(rawValue) - 1 }
}
