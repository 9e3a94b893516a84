import Base
import NodeReplicas
import Placement
import Settings

/// What the operations of this module may read of the node, at the moment of one step.
public struct AdminFacts: Sendable {
    let id: NodeID
    let settings: NodeSettings
    let replicas: ReplicaSet
    let ring: Ring
    /// The maps by which the node sends requests about chats and about accounts.
    let partitions: PartitionMap
    let accounts: PartitionMap
    let limits: MachineLimits
    public var clusterID: ClusterID?
    /// The wall time that the nodes agree on.
    public var agreedTime: WallTime = WallTime(milliseconds: 0)
    /// The time by which tokens and codes expire.
    public var clientTime: WallTime = WallTime(milliseconds: 0)
    public var isTestingMail: Bool = false
    public var hasAllPushTests: Bool = false

    public init(
        of id: NodeID, _ settings: NodeSettings, replicas: ReplicaSet, ring: Ring,
        partitions: PartitionMap, accounts: PartitionMap, limits: MachineLimits
    ) {
        (self.id, self.settings, self.replicas, self.ring) = (id, settings, replicas, ring)
        (self.partitions, self.accounts, self.limits) = (partitions, accounts, limits)
    }
}
