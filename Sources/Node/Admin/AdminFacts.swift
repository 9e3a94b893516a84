import Base
import NodeReplicas
import Placement
import Settings

/// What the code that serves an operator's request may read of the node. It is taken anew for each
/// step of the request.
public struct AdminFacts: Sendable {
    let id: NodeID
    let settings: NodeSettings
    let replicas: ReplicaSet
    let ring: Ring
    /// The map from partitions of chats to message groups.
    let partitions: PartitionMap
    /// The map from partitions of accounts to membership groups.
    let accounts: PartitionMap
    let limits: MachineLimits
    public var clusterID: ClusterID?
    public var format: ClusterFormat = .oldestServed
    /// This node's wall time, corrected to the time on which the nodes' clocks agree.
    public var agreedTime: WallTime = WallTime(milliseconds: 0)
    /// The same time, as clients are told it. Tokens and mailed codes expire by it.
    public var clientTime: WallTime = WallTime(milliseconds: 0)
    /// Whether an operator's test mail is on its way.
    public var isTestingMail: Bool = false
    /// Whether the node already runs as many test notifications as it allows.
    public var hasAllPushTests: Bool = false

    public init(
        of id: NodeID, _ settings: NodeSettings, replicas: ReplicaSet, ring: Ring,
        partitions: PartitionMap, accounts: PartitionMap, limits: MachineLimits
    ) {
        (self.id, self.settings, self.replicas, self.ring) = (id, settings, replicas, ring)
        (self.partitions, self.accounts, self.limits) = (partitions, accounts, limits)
    }
}
