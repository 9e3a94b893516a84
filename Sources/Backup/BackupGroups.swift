public import Base
import Placement

/// The groups that a backup has: the membership group, then the message groups in the order of
/// their partitions.
public struct BackupGroups: Hashable, Sendable {
    public static let membership = GroupNumbers.membership

    let map: PartitionMap

    /// Those of a cluster that has split no group.
    ///
    /// - Parameter shardsCount: 1 ... `Limits.partitionsCount`.
    public init(shardsCount: Int) {
        self.init(valid: PartitionMap.balanced(shardsCount: shardsCount).shares)
    }

    /// Nil unless the shares are those of message groups, and have each partition once, in order.
    public init?(_ shares: [GroupShare]) {
        guard shares.divide(GroupShare(GroupNumbers.membership, partitions: .allPartitions)),
            shares.allSatisfy({ GroupNumbers.storesMessages($0.group) && !$0.partitions.isEmpty })
        else { return nil }
        self.init(valid: shares)
    }

    init(valid shares: [GroupShare]) { map = PartitionMap(epoch: 1, shares: shares) }

    public var ids: [ReplicaGroupID] { [GroupNumbers.membership] + map.messageGroups }

    /// Nodes learn of a split one after the other. This gives each partition to the newer group.
    public func merged(with other: BackupGroups) -> BackupGroups {
        BackupGroups(valid: map.succeeded(by: other.map.shares).shares)
    }

    /// The membership group has no partitions of chats.
    func share(of group: ReplicaGroupID) -> GroupShare {
        map.shares.first { $0.group == group } ?? GroupShare(group, partitions: 0..<0)
    }
}
