public import Base

/// The numbering of replica groups, which tells operators what a group stores.
public enum GroupNumbers {
    public static let coordination = ReplicaGroupID(0)
    /// The first membership group: users, chats and the members of chats.
    public static let membership = ReplicaGroupID(1)
    /// The number of a new cluster's first message group. Lower numbers are reserved for the
    /// coordination group and for membership groups.
    public static let messagesFirst: UInt32 = 100

    /// Message groups that a split creates are numbered from here. No number is used twice.
    public static let successorsFirst: UInt32 = 2_000

    /// Membership groups that a split creates are numbered from here.
    public static let membershipSuccessorsFirst: UInt32 = 100_000

    public static func storesMessages(_ group: ReplicaGroupID) -> Bool {
        (messagesFirst..<membershipSuccessorsFirst).contains(group.rawValue)
    }

    public static func storesAccounts(_ group: ReplicaGroupID) -> Bool {
        group != coordination && !storesMessages(group)
    }

    /// Whether a split created the group. Such a group starts from its parent's state, so no node
    /// ever bootstraps it.
    public static func isSuccessor(_ group: ReplicaGroupID) -> Bool {
        group.rawValue >= successorsFirst
    }

    /// The message group of a shard. The shards are the message groups with which a cluster begins,
    /// numbered from 0: shard 4 is `g104`.
    public static func messages(of shard: ShardID) -> ReplicaGroupID {
        ReplicaGroupID(messagesFirst + UInt32(shard.rawValue))
    }

    /// Returns the shard that `group` stores, or nil unless it is one of the message groups with
    /// which a cluster begins.
    public static func shard(of group: ReplicaGroupID) -> ShardID? {
        guard storesMessages(group), !isSuccessor(group) else { return nil }
        return UInt16(exactly: group.rawValue - messagesFirst).map { ShardID($0) }
    }
}
