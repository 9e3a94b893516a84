public import Base

/// The assignments with which a split begins. An assignment says which nodes should vote in a
/// group, and which should lead. `clusterctl group split` and the controller's automatic splits
/// both use this plan.
public struct SplitPlan: Sendable {
    /// The parent's next assignment, which names its successors.
    public let parent: GroupAssignment
    /// In the order of their partitions.
    public let successors: [(group: ReplicaGroupID, assignment: GroupAssignment)]

    /// Halves the parent's partitions. The first successor gets the parent's preferred leader, and
    /// the second the other voter that leads the fewest groups. Two concurrent plans from the same
    /// groups choose the same group numbers, so only one of them can be written to the tree.
    ///
    /// - Parameters:
    ///   - leaders: the preferred leader of each group of the cluster.
    ///   - active: the nodes that may lead.
    /// - Precondition: `share` has at least two partitions.
    public init(
        of share: GroupShare, _ assignment: GroupAssignment,
        leaders: [(group: ReplicaGroupID, node: NodeID)], active: [NodeID]
    ) {
        invariant(share.partitions.count > 1, "\(share.group) has only one partition")
        let first = GroupNumbers.nextSuccessor(of: share.group, after: leaders.map(\.group))
        let leader = assignment.preferredLeader
        let loads = assignment.voters.filter { $0 != leader && active.contains($0) }
            .map { node in (leaders.count { $0.node == node }, node) }
        let heads = [leader, loads.min(by: <)?.1 ?? leader]
        let whole = share.partitions
        let middle = whole.lowerBound + UInt16(whole.count / 2)
        successors = [whole.lowerBound..<middle, middle..<whole.upperBound].enumerated()
            .map { place, half in
                var successor = GroupAssignment(
                    epoch: 1, voters: assignment.voters, preferredLeader: heads[place])
                (successor.partitions, successor.parent) = (half, share.group)
                return (ReplicaGroupID(first + UInt32(place)), successor)
            }
        var parent = assignment.led(by: leader)
        (parent.partitions, parent.successors) = (whole, successors.map(\.group))
        self.parent = parent
    }
}

extension GroupNumbers {
    /// The next free number for a group of the parent's kind. It is enough to look at the existing
    /// groups: a split replaces a group by groups with higher numbers, so the highest number ever
    /// used still belongs to one of them.
    fileprivate static func nextSuccessor(
        of parent: ReplicaGroupID, after groups: [ReplicaGroupID]
    ) -> UInt32 {
        let isAccounts = storesAccounts(parent)
        let highest = groups.filter(isAccounts ? storesAccounts : storesMessages).max() ?? parent
        return max(isAccounts ? membershipSuccessorsFirst : successorsFirst, highest.rawValue + 1)
    }
}
