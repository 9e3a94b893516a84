import Base
import Peering
import Raft
import Replication

/// A message about a group's leader or replicas, for another node. It travels as one *section* of a
/// frame, over the connection for Raft's messages (`consensus`). Only a new leader's announcement
/// of itself takes the connection for requests (`bulk`).
struct GroupMessage: Sendable {
    let section: PeerSection
    let node: NodeID

    init(_ kind: PeerSection.Kind, of group: ReplicaGroupID, body: Bytes = Bytes(), to node: NodeID)
    {
        section = PeerSection(kind: kind, group: group, body: body)
        self.node = node
    }

    /// Tells `node` who leads the group.
    static func leader(_ leader: NodeID, of group: ReplicaGroupID, to node: NodeID) -> GroupMessage
    {
        var writer = ByteWriter(reserving: 2)
        writer.write(leader.rawValue)
        return GroupMessage(.leads, of: group, body: writer.take(), to: node)
    }

    /// Tells the leader on `node` that this node has a new replica, which it may add as a learner.
    static func created(
        _ replica: ReplicaID, of group: ReplicaGroupID, to node: NodeID
    ) -> GroupMessage {
        var writer = ByteWriter(reserving: 8)
        writer.write(replica.rawValue)
        return GroupMessage(.replicaCreated, of: group, body: writer.take(), to: node)
    }

    /// Tells the leader which replica this node has. The leader adds it, has it removed, or knows
    /// it already.
    static func report(_ raft: RaftInstance, to leader: NodeID) -> GroupMessage {
        guard raft.isOrWasMember else {
            return .created(raft.identity.replica, of: raft.identity.group, to: leader)
        }
        let envelope = ReplicaEnvelope(
            from: raft.identity.replica, to: .none,
            content: RaftMessage.announcement(.init(term: raft.term)))
        return GroupMessage(
            .consensus, of: raft.identity.group, body: envelope.encoded(), to: leader)
    }

    /// Answers a leader that asks for a new replica although this node has one.
    ///
    /// Normally the node reports that replica. But if the replica was a member before, the leader
    /// no longer counts it: it has been removed and will learn that soon. Its id must not become a
    /// learner again, so the node stays silent. The exception is a replica that leads or is
    /// superseded by a later recovery, as when two replicas have recovered the group. It is
    /// reported, so that the later era wins.
    static func existing(_ raft: RaftInstance, for requester: NodeID?) -> [GroupMessage] {
        guard let requester, !raft.isOrWasMember || raft.role == .leader || raft.isSuperseded
        else { return [] }
        return [.report(raft, to: requester)]
    }
}

extension RaftInstance {
    /// Whether the replica is or was in the group's configuration. After a start its own log shows
    /// this, even before it knows what is committed.
    fileprivate var isOrWasMember: Bool {
        wasInConfiguration || configuration.contains(identity.member)
    }
}

extension RaftMessage {
    /// Whether only a current or former leader sends this message.
    var isFromLeader: Bool {
        switch self {
        case .append, .heartbeat: true
        case .preVoteRequest, .preVoteResponse, .voteRequest, .voteResponse, .appendResponse,
            .heartbeatResponse, .timeoutNow, .announcement, .removalNotice, .bootstrapProbe,
            .bootstrapProbeResponse:
            false
        }
    }
}

extension PeerSection {
    /// The body of a message that names one node or replica.
    func number<ID: Identifier>() throws(DecodeFailure) -> ID {
        var reader = ByteReader(body)
        let id = ID(rawValue: try reader.read())
        try reader.expectEnd()
        return id
    }
}
