public import Base
public import Raft

extension RaftInstance: ObservedReplica {
    public var group: ReplicaGroupID { identity.group }
    public var replicaID: ReplicaID { identity.replica }
}
