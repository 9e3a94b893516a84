import Base
import NodeReplicas
import Peering
import Raft
import Replication

/// Passes the Raft messages and snapshot pieces that peers send to this node's replicas. Each
/// arrives as one *section* of a peer's frame.
extension NodeInstance {
    mutating func handleConsensus(
        _ section: PeerSection, from node: NodeID, at moment: Moment
    ) throws(DecodeFailure) {
        let envelope = try ReplicaEnvelope<RaftMessage>(decoding: section.body)
        // The sender wants to create a new group, and asks whether this node has data of it. Ignore
        // that for now: this node creates its replica a moment later.
        if case .bootstrapProbe = envelope.content, !replicas.hasReplica(of: section.group) {
            return
        }
        guard accepts(envelope.to, in: section.group) else {
            // The leader sends to a replica of this node that is gone: the disk was wiped, or
            // another leader had it removed. This node creates an empty one, which then tells the
            // leader its id. The exception is a successor of a split whose replica the node can
            // still make from its replica of the parent (`canBegin`).
            if envelope.content.isFromLeader, envelope.to != .none,
                replicas.lacksReplica(of: section.group, forLeaderIn: envelope.content.term),
                !replicas.canBegin(section.group, as: envelope.to, tables: tables)
            {
                createReplica(of: section.group, for: nil, at: moment)
            }
            return
        }
        // A full or hanging disk takes only a part of the message, or nothing.
        guard let message = fitting(envelope.content, from: node, in: section.group) else {
            return peers.drop(.diskFull)
        }
        let sender = RaftMember(node: node, replica: envelope.from)
        drive(section.group, .received(message, from: sender, to: envelope.to), at: moment)
    }

    mutating func handleSnapshotPiece(
        _ section: PeerSection, from node: NodeID, at moment: Moment
    ) throws(DecodeFailure) {
        let envelope = try ReplicaEnvelope<SnapshotPiece>(decoding: section.body)
        guard accepts(envelope.to, in: section.group) else { return }
        let piece = ArrivedPiece(envelope, of: section.group, from: node)
        guard storage.admit(piece) else { return peers.drop(.diskFull) }
        drive(piece.group, piece.event, at: moment)
    }

    mutating func handleSnapshotResult(
        _ section: PeerSection, from node: NodeID, at moment: Moment
    ) throws(DecodeFailure) {
        let envelope = try ReplicaEnvelope<SnapshotPieceResult>(decoding: section.body)
        guard accepts(envelope.to, in: section.group) else { return }
        let sender = RaftMember(node: node, replica: envelope.from)
        drive(
            section.group, .receivedPieceResult(envelope.content, from: sender, to: envelope.to),
            at: moment)
    }

    /// Whether this node has a replica of the group. A message for another replica id is counted as
    /// dropped, but still goes to Raft, which tells the sender the current id.
    private mutating func accepts(_ replica: ReplicaID, in group: ReplicaGroupID) -> Bool {
        guard let own = replicas.replicaID(of: group) else {
            peers.drop(.unknownGroup)
            return false
        }
        if replica != own, replica != .none { peers.drop(.otherReplica) }
        return true
    }
}
