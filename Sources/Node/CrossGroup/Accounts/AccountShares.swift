import Base
import Placement

/// The membership groups, each with its range of partitions (its share). Listing them takes a pass
/// over all partitions, so the list is cached until the node's map changes.
struct AccountShares: Sendable {
    private var map: PartitionMap?
    /// In the order of their partitions.
    private(set) var all: [GroupShare] = []

    /// Brings the list up to date with the node's map from partitions to membership groups.
    mutating func follow(_ accounts: PartitionMap) {
        if map != accounts { (map, all) = (accounts, accounts.shares) }
    }

    /// - Precondition: `follow` was called.
    func share(of partition: PartitionID) -> GroupShare {
        var (low, high) = (0, all.count - 1)
        while low < high {
            let middle = (low + high) / 2
            if all[middle].partitions.upperBound <= partition.rawValue {
                low = middle + 1
            } else {
                high = middle
            }
        }
        return all[low]
    }

    /// Whether the group has partitions now, which it has not after its split.
    func serves(_ group: ReplicaGroupID) -> Bool { all.contains { $0.group == group } }
}
