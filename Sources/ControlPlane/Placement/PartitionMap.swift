public import Base

/// Maps each partition to a shard, and each shard to the replica group that stores it.
///
/// One replica group cannot store all chats, and a table with a row for each chat would be too
/// large to give to every node. So a hash of a chat's id chooses one of 1,024 partitions, and this
/// map assigns ranges of partitions, called shards, to groups. A chat's partition never changes.
/// Only the map changes, when a group is split, and then its epoch increases.
///
/// For example, with four message groups `g100` stores partitions 0 to 255, and `g101` stores 256
/// to 511. Chat 1 hashes to partition 405, so `g101` stores it. If the cluster's first split
/// divides `g101`, `g2000` gets 256 to 383, and `g2001` gets 384 to 511 and with them chat 1.
///
/// A second map of this type assigns the partitions of accounts to the membership groups.
public struct PartitionMap: Hashable, Sendable {
    /// Increases with every change.
    public let epoch: UInt64
    /// The shard of each partition.
    private let shards: [ShardID]
    /// The replica group of each shard.
    private let groups: [ReplicaGroupID]

    /// - Precondition: `shards` has an element for each partition, and `groups` has one for each
    ///   shard in it.
    public init(epoch: UInt64, shards: [ShardID], groups: [ReplicaGroupID]) {
        invariant(shards.count == Int(Limits.partitionsCount), "\(shards.count) partitions")
        for shard in shards {
            invariant(Int(shard.rawValue) < groups.count, "\(shard) of \(groups.count) groups")
        }
        self.epoch = epoch
        self.shards = shards
        self.groups = groups
    }

    /// - Precondition: `shares` cover each partition once, in ascending order.
    public init(epoch: UInt64, shares: [GroupShare]) {
        let shards = shares.enumerated().flatMap { place, share in
            repeatElement(ShardID(UInt16(place)), count: share.partitions.count)
        }
        self.init(epoch: epoch, shards: shards, groups: shares.map(\.group))
    }

    /// Creates the first map of a cluster, with contiguous shares of partitions in the order of the
    /// shards.
    ///
    /// - Parameter shardsCount: 1 ... `Limits.partitionsCount`.
    public static func balanced(shardsCount: Int) -> PartitionMap {
        let partitions = Int(Limits.partitionsCount)
        invariant(1...partitions ~= shardsCount, "\(shardsCount) shards")
        return PartitionMap(
            epoch: 1,
            shards: (0..<partitions).map { ShardID(UInt16($0 * shardsCount / partitions)) },
            groups: (0..<shardsCount).map { GroupNumbers.messages(of: ShardID(UInt16($0))) })
    }

    /// The map of membership groups with which every cluster begins.
    public static let firstAccounts = PartitionMap(
        epoch: 1, shares: [GroupShare(GroupNumbers.membership, partitions: .allPartitions)])

    /// The partitions that `group` has in the map that `balanced` creates; empty if that map does
    /// not contain the group.
    public static func balancedShare(
        of group: ReplicaGroupID, shardsCount: Int
    ) -> Range<UInt16> {
        let partitions = Int(Limits.partitionsCount)
        invariant(1...partitions ~= shardsCount, "\(shardsCount) shards")
        guard let shard = GroupNumbers.shard(of: group), shard.rawValue < shardsCount else {
            return 0..<0
        }
        func start(of shard: Int) -> UInt16 {
            UInt16((shard * partitions + shardsCount - 1) / shardsCount)
        }
        return start(of: Int(shard.rawValue))..<start(of: Int(shard.rawValue) + 1)
    }

    public func shard(of partition: PartitionID) -> ShardID { shards[Int(partition.rawValue)] }

    public func shard(of chat: ChatID) -> ShardID { shard(of: .of(chat: chat)) }

    /// - Precondition: this map contains the shard.
    public func group(of shard: ShardID) -> ReplicaGroupID { groups[Int(shard.rawValue)] }

    /// Returns the replica group that stores `chat`.
    public func group(of chat: ChatID) -> ReplicaGroupID { group(of: shard(of: chat)) }

    /// Returns the group that stores the user's account. Only for a map of membership groups.
    public func accountsGroup(of user: UserID) -> ReplicaGroupID {
        group(of: PartitionID.inAccounts(user))
    }

    /// Returns the group that decides the chat's members. Only for a map of membership groups.
    public func accountsGroup(of chat: ChatID) -> ReplicaGroupID {
        group(of: PartitionID.inAccounts(chat))
    }

    public func group(of partition: PartitionID) -> ReplicaGroupID {
        group(of: shard(of: partition))
    }

    /// Returns the groups that store `partitions`, each group once, in the order of the shards.
    ///
    /// - Precondition: no partition occurs twice.
    public func groups(of partitions: [PartitionID]) -> [ReplicaGroupID] {
        guard partitions.count < Limits.partitionsCount else { return groups }
        var found = SortedMap<ShardID, ReplicaGroupID>()
        var last: ShardID?
        for partition in partitions {
            let shard = shard(of: partition)
            // Skip a partition that is in the same shard as the one before.
            guard exchange(&last, with: shard) != shard else { continue }
            found[shard] = group(of: shard)
            if found.count == shardsCount { break }
        }
        return found.values
    }

    /// Each group with its range of partitions, in the order of the partitions.
    public var shares: [GroupShare] { shares(in: .allPartitions) }

    /// The groups that store partitions of `range`, each with its partitions within that range.
    public func shares(in range: PartitionRange) -> [GroupShare] {
        var shares: [GroupShare] = []
        var start = range.lowerBound
        for next in (start + 1)...range.upperBound
        where next == range.upperBound || shards[Int(next)] != shards[Int(start)] {
            shares.append(GroupShare(group(of: PartitionID(start)), partitions: start..<next))
            start = next
        }
        return shares
    }

    /// Returns a map with the same epoch in which `successors` have their partitions. A partition
    /// stays where it is if a newer group, which has a higher number, has it already.
    public func succeeded(by successors: [GroupShare]) -> PartitionMap {
        var owners = shards.map { group(of: $0) }
        for successor in successors {
            for partition in successor.partitions.map(Int.init) {
                owners[partition] = max(owners[partition], successor.group)
            }
        }
        var (shards, groups) = ([ShardID](), [ReplicaGroupID]())
        for owner in owners {
            if groups.last != owner { groups.append(owner) }
            shards.append(ShardID(UInt16(groups.count - 1)))
        }
        return PartitionMap(epoch: epoch, shards: shards, groups: groups)
    }

    /// The groups that have taken over all partitions of `share` by splits; nil if some of these
    /// partitions have not been taken over.
    public func successors(of share: GroupShare) -> [GroupShare]? {
        guard group(of: PartitionID(share.partitions.lowerBound)) > share.group else { return nil }
        let found = shares(in: share.partitions)
        return found.divide(share) ? found : nil
    }

    public func contains(_ group: ReplicaGroupID) -> Bool { groups.contains(group) }

    public var shardsCount: Int { groups.count }

    /// The groups of all shards, in the order of the shards.
    public var messageGroups: [ReplicaGroupID] { groups }

    /// The groups of all shards, under the name that suits a map of membership groups.
    public var membershipGroups: [ReplicaGroupID] { groups }

    /// Returns the partitions of `shard`, in ascending order.
    public func partitions(of shard: ShardID) -> [PartitionID] {
        shards.indices.filter { shards[$0] == shard }.map { PartitionID(UInt16($0)) }
    }
}

extension MachineRules {
    /// The partitions of `group`, whose log has these rules; nil if the rules do not determine
    /// them.
    public func partitions(of group: ReplicaGroupID) -> PartitionRange? {
        // The rules of a group that a split has created name its partitions.
        if let descent { return descent.share.partitions }
        if group == GroupNumbers.membership { return .allPartitions }
        guard shardsCount > 0 else { return nil }
        return PartitionMap.balancedShare(of: group, shardsCount: Int(shardsCount))
    }
}
