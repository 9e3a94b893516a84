import AdminWire
import Base
import HistoryStorage
import Membership
import Messages
import Placement
import Replication

/// How an operator rebuilds a replica group that has lost all its replicas: what its first new
/// replica is made from. That is the group's state in a backup, or an empty state. The resulting
/// first snapshot is called the image.
public struct RebuildPlan: Sendable {
    /// A random number that identifies this attempt in all its steps.
    public let rebuild: UInt64
    public let share: GroupShare
    /// What the backup's manifest says of the group. Nil if the group begins empty.
    public let saved: SavedGroup?
    /// The group's history files in the backup.
    public let runs: [Run]
    public let rules: MachineRules
    /// The node and the id of the new replica, which is the group's only voter.
    public let node: NodeID
    public let replica: ReplicaID

    public init(
        rebuild: UInt64, share: GroupShare, saved: SavedGroup?, runs: [Run], rules: MachineRules,
        node: NodeID, replica: ReplicaID
    ) {
        (self.rebuild, self.share, self.saved, self.runs) = (rebuild, share, saved, runs)
        (self.rules, self.node, self.replica) = (rules, node, replica)
    }

    public var group: ReplicaGroupID { share.group }

    /// Returns the work, for a worker thread, that makes the image.
    ///
    /// - Parameter state: the group's state in the backup, if there is one.
    public func making(from state: Bytes) -> any MachineRestoration {
        guard GroupNumbers.storesAccounts(group) else {
            return making(from: state, or: MessageMachine(group: group))
        }
        let first = MembershipMachine(group: GroupNumbers.membership)
        return making(from: state, or: group == first.group ? first : first.successor(share))
    }

    private func making<Machine: ReplicatedMachine>(
        from state: Bytes, or empty: Machine
    ) -> any MachineRestoration {
        RebuiltImageMaking<Machine>(
            share, from: saved.map { .captured(state, at: $0.index) } ?? .empty(empty, newDescent),
            under: rules, voter: (node, replica))
    }

    /// The ancestry for an empty group that once came from a split. Such a successor learns its
    /// partitions only from its `Descent`, which must name a parent. But it must inherit no history
    /// files. So it names the coordination group, which has none.
    private var newDescent: Descent? {
        guard GroupNumbers.isSuccessor(group) else { return nil }
        let none = GroupShare(GroupNumbers.coordination, partitions: .allPartitions)
        return Descent(of: share, from: [Ancestor(none, lastIndex: .zero, lastFlush: .none)])
    }

    /// The attachment parts that the operator can supply from the backup.
    public func parts(of image: RebuiltImage) -> [AttachmentPart] {
        let lost = Set((saved?.lostParts ?? []).compactMap(AttachmentPart.init(name:)))
        return image.parts.filter { !lost.contains($0) }
    }

    /// Why the state and the history files do not belong to the group; nil if they do.
    public func flaw(of image: RebuiltImage) -> String? {
        guard (image.descent != nil) == GroupNumbers.isSuccessor(group) else {
            return "\(RebuildFailure.otherGroup)"
        }
        let scope = RunScope(of: group, descent: image.descent)
        guard let holes = runs.holes(through: image.flush, in: scope),
            holes.isEmpty || saved?.lacksRuns == true
        else {
            return "the history files are not those that the state of \(group) needs"
        }
        return nil
    }
}

/// One step of an operator who rebuilds a lost group.
public enum RebuildStep: Sendable {
    case begin(RebuildPlan)
    /// Asks how far the rebuild with this number has come.
    case poll(UInt64)
    /// Hands the node bytes from the backup that it has asked for.
    case take(RebuildPiece)
    /// The recovery is recorded in the coordination tree, so the new replica may be installed.
    case install(UInt64, Era)
}
