import Base
import Coordination
import Placement
import Settings

// Rules that hold between two iterations of the event loop:
//
// - The groups are in order, because they are found by binary search. No node is listed twice.
// - `nodes` has every node of the node list that has not been removed (`gone`), and none that has.
// - The partition map of chats names only message groups, and that of accounts only membership
//   groups.
// - Once this node has read the partition map from the tree (`publishedPartitions`), each group
//   with an assignment is in `groups`, with the assigned voters.
// - Reading the whole tree again changes nothing, so the node has missed nothing by reading only
//   the changed znodes (`TableScope`).
extension ClusterTables {
    /// Stops the process if one of the rules above is broken. Slow; for simulations and tests.
    ///
    /// - Parameter tree: this node's replica, if it has one.
    func checkInvariants(against tree: CoordinationMachine?) {
        invariant(groups.map(\.id).isAscending, "the groups are \(groups.map(\.id))")
        let listed = nodes.map(\.id)
        invariant(listed.sorted().isAscending, "the nodes are \(listed)")
        for (node, record) in roster {
            invariant(
                listed.contains(node) == (record.state != .gone),
                "\(node) is \(record.state), and the nodes are \(listed)")
        }
        invariant(
            partitions.messageGroups.allSatisfy(GroupNumbers.storesMessages),
            "chats are routed to \(partitions.messageGroups)")
        invariant(
            accounts.membershipGroups.allSatisfy(GroupNumbers.storesAccounts),
            "accounts are routed to \(accounts.membershipGroups)")
        for (group, assignment) in assignments where publishedPartitions != nil {
            invariant(plan(of: group)?.voters == assignment.voters, "\(group) has another plan")
        }
        if let tree, areComplete { checkIsCurrent(with: tree) }
    }

    private func checkIsCurrent(with tree: CoordinationMachine) {
        var again = self
        let changes = again.read(tree)
        invariant(changes.isEmpty, "the tables have missed \(changes)")
        invariant(
            again.assignments == assignments && again.voters == voters
                && again.recoveries == recoveries, "the tables have missed a change of a group")
    }
}
