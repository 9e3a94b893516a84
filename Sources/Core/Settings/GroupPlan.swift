public import Base

/// The planned members of a replica group, from the cluster's tables or, in a new cluster, from the
/// configuration file.
public struct GroupPlan: Hashable, Sendable {
    public enum Kind: String, Hashable, Sendable { case coordination, membership, messages }

    public var id: ReplicaGroupID
    public var kind: Kind
    /// A message group's number in the map from partitions to message groups, such as 4 for `g104`.
    /// Nil for other kinds of group, and for a message group that is not in that map.
    public var shard: ShardID?
    /// The initial voters. Later the group's own log determines them.
    public var voters: [NodeID]
    /// The node that should lead; one of `voters`.
    public var preferredLeader: NodeID

    /// - Parameter preferredLeader: nil for the first voter.
    public init(
        id: ReplicaGroupID, kind: Kind, shard: ShardID?, voters: [NodeID],
        preferredLeader: NodeID? = nil
    ) {
        invariant(!voters.isEmpty, "\(id) has no voters")
        self.preferredLeader = preferredLeader ?? voters[0]
        self.id = id
        self.kind = kind
        self.shard = shard
        self.voters = voters
    }

    /// The voters. The first one bootstraps the group, so it also is its first leader.
    public var initialVoters: [NodeID] {
        [preferredLeader] + voters.filter { $0 != preferredLeader }
    }
}
