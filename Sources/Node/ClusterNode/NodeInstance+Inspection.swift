import AdminWire
public import Base
import ClusterRequests
public import Coordination
import Gateway
public import HistoryStorage
import LogStorage
import Membership
public import MessageWire
import Messages
import NodeReplicas
public import Placement
public import Raft
public import Replication

/// Read-only views of a node, mostly for the simulator, which checks a node from outside.
extension NodeInstance {
    /// The number of the last durable frame, or unit of writing, in this node's write-ahead log.
    public var durableFrame: UInt64 { storage.durableFrame }
    /// The last frame of the peer's log that this node has heard of.
    public func heardFrame(of node: NodeID) -> UInt64? { rollback.remembered(of: node)?.mark.frame }

    /// The map by which this node routes requests about chats.
    public var partitions: PartitionMap { tables.partitions }
    /// The map by which this node routes requests about accounts.
    public var accounts: PartitionMap { tables.accounts }
    /// The number of cross-partition commands that wait in this node's replica of a membership
    /// group.
    public func queuedCommandsCount(of group: ReplicaGroupID) -> Int {
        replicas.withMembership(of: group) { $0.queuedCommandsCount } ?? 0
    }
    /// The groups with a replica here.
    public var groups: [ReplicaGroupID] { replicas.groups }
    /// The Raft state of the group's replica.
    public func consensus(of group: ReplicaGroupID) -> RaftInstance? { replicas.raft(of: group) }
    /// The last log index that the group's replica has applied.
    public func applied(of group: ReplicaGroupID) -> LogIndex { replicas.applied(of: group) }
    /// A hash over the whole state of the group's replica. Slow.
    public func digest(of group: ReplicaGroupID) -> UInt64 { replicas.digest(of: group) }
    /// The answer of this node's own replica, without asking the leader.
    public func localAnswer(to query: Bytes, in group: ReplicaGroupID) -> Bytes? {
        replicas.answer(query, of: group)
    }

    /// The state of the group's replica, as a backup takes it.
    public func captured(_ group: ReplicaGroupID) -> CapturedState? { replicas.captured(group) }

    /// Stops the process if a state machine, the history store or the tables break one of their
    /// invariants. Slow, so `chatnode` never calls it.
    public func checkInvariants() {
        replicas.checkInvariants()
        history.checkInvariants()
        tables.checkInvariants(against: replicas.tree)
    }

    /// Calls `body` with the Raft state of each replica, in order of groups.
    public func forEachReplica(_ body: (RaftInstance) -> Void) {
        for group in replicas.groups { replicas.readRaft(of: group, body) }
    }

    /// Calls `body` with the Raft state and the state machine of the coordination group, if this
    /// node has a replica of it.
    public func withCoordination(_ body: (RaftInstance, CoordinationMachine) -> Void) {
        replicas.readCoordination { body($0.raft, $0.machine) }
    }

    /// Sessions of clients that are connected to this node.
    public var sessionsCount: Int { gateway.read { $0.counters.sessions } }

    /// The format by which the gateway decides which calls exist.
    public var gatewayFormat: ClusterFormat { gateway.read { $0.format } }

    /// The number of chat messages that this process has refused because it was overloaded.
    public var shedMessagesCount: Int { gateway.read { Int($0.traffic.messagesShed) } }

    /// The bytes of the table in which this node records who is connected where.
    public var connectedUsersBytes: Int { gateway.read { $0.connected.allocatedBytes } }

    /// Tells the shell whether a client's bytes have brought work for the cluster.
    public var gatewayRequestsCount: UInt64 { gateway.read { $0.requestsCount } }

    /// Tells the shell which call of the API a slow step began: see `GatewayInstance.lastCall`.
    public func lastCall(since start: Instant) -> String? {
        gateway.read { $0.lastCall(since: start) }
    }

    /// Tells the shell since when commands have been queued: see
    /// `RequestRouter.commandsQueuedSince`.
    public var commandsQueuedSince: Instant? { router.commandsQueuedSince }

    /// The peer to which this connection leads; nil if it is a relay between other nodes.
    public func peer(over connection: ConnectionID) -> NodeID? { peers.peer(over: connection) }

    /// The time that this node tells its clients.
    public func clientTime(at moment: Moment) -> WallTime {
        gateway.read { $0.agreedTime(at: moment) }
    }

    /// Whether the node tells load balancers that it serves clients.
    public var isReadyForClients: Bool { state == .ready }

    /// The history files from which the group's replica reads.
    public func runs(of group: ReplicaGroupID) -> [Run] { history.runs(of: group) }

    /// The group's flushes that have no intact history file here.
    public func missingFlushes(of group: ReplicaGroupID) -> [ClosedRange<UInt64>] {
        history.missingFlushes(of: group)
    }

    /// The flushed attachment parts that the replica needs on its disk. Slow.
    public func parts(of group: ReplicaGroupID) -> [AttachmentPart] {
        replicas.withMachine(of: group) { $0.flushedContents.parts } ?? []
    }

    /// The replica's state of the S3 bucket for attachments. Nil if it has no bucket.
    public func bucketState(of group: ReplicaGroupID) -> BucketSummary? {
        replicas.withMachine(of: group) { $0.bucket } ?? nil
    }

    /// The attachment parts that are only in the bucket. Slow.
    public func coldParts(of group: ReplicaGroupID) -> [AttachmentPart] {
        replicas.withMachine(of: group) { $0.coldParts } ?? []
    }

    /// The parts of deleted attachments that the leader still has to delete from the bucket. Slow.
    public func partsPendingDeletion(of group: ReplicaGroupID) -> [AttachmentPart] {
        replicas.withMachine(of: group) { $0.partsPendingDeletion } ?? []
    }

    /// What the replica's state says about the part's object in the bucket, such as that it must
    /// exist.
    public func standing(of part: AttachmentPart, in group: ReplicaGroupID) -> PartStanding? {
        replicas.withMachine(of: group) { $0.standing(of: part) }
    }

    /// Whether a replica of the deleted chat's message group has freed it here.
    public func hasFreed(_ chat: ChatID) -> Bool {
        replicas.groups.contains { (group: ReplicaGroupID) -> Bool in
            let isFreed: Bool? = replicas.withMachine(of: group) { $0.hasFreed(chat) }
            return isFreed == true
        }
    }

    /// Whether a replica here still has the deleted chat's row or record.
    public func keepsDeleted(_ chat: ChatID) -> Bool {
        replicas.groups.contains { (group: ReplicaGroupID) -> Bool in
            let version: UInt64? = replicas.withMachine(of: group) { $0.membersVersion(of: chat) }
            let isKept: Bool? = replicas.withMembership(of: group) { $0.hasRecordOfDeleted(chat) }
            return (version ?? 0) > 0 || isKept == true
        }
    }
}
