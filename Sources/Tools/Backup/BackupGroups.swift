public import Base
import Placement

/// The groups that a backup has: the membership groups, then the message groups, each kind in the
/// order of its partitions.
public struct BackupGroups: Hashable, Sendable {
    let accounts: PartitionMap
    let messages: PartitionMap

    /// Returns nil unless the groups of each kind cover each partition once, in order.
    ///
    /// - Parameter accounts: the membership groups; empty if `g1` was never split.
    public init?(_ messages: [GroupShare], accounts: [GroupShare] = []) {
        let first = PartitionMap.firstAccounts.shares
        let accounts = accounts.isEmpty ? first : accounts
        // Whether the groups are of one kind, and together have each partition once. `divide`
        // checks that against a parent with a lower id, so `g0` stands in for the parent.
        func divideAll(_ shares: [GroupShare], _ isOfKind: (ReplicaGroupID) -> Bool) -> Bool {
            shares.divide(GroupShare(GroupNumbers.coordination, partitions: .allPartitions))
                && shares.allSatisfy { isOfKind($0.group) && !$0.partitions.isEmpty }
        }
        // Apart from an unsplit `g1`, each membership group must come from a split.
        guard divideAll(messages, GroupNumbers.storesMessages),
            divideAll(accounts, GroupNumbers.storesAccounts),
            accounts == first || accounts.allSatisfy({ GroupNumbers.isSuccessor($0.group) })
        else { return nil }
        self.init(valid: messages, accounts: accounts)
    }

    /// Creates the value without checking the partitions.
    init(valid messages: [GroupShare], accounts: [GroupShare]) {
        self.accounts = PartitionMap(epoch: 1, shares: accounts)
        self.messages = PartitionMap(epoch: 1, shares: messages)
    }

    public var ids: [ReplicaGroupID] { shares.map(\.group) }

    private var shares: [GroupShare] { accounts.shares + messages.shares }

    /// Combines the views of two nodes, which may have learnt of different splits so far. Each
    /// partition goes to the newer group.
    public func merged(with other: BackupGroups) -> BackupGroups {
        BackupGroups(
            valid: messages.succeeded(by: other.messages.shares).shares,
            accounts: accounts.succeeded(by: other.accounts.shares).shares)
    }

    func share(of group: ReplicaGroupID) -> GroupShare {
        shares.first { $0.group == group } ?? GroupShare(group, partitions: 0..<0)
    }
}
