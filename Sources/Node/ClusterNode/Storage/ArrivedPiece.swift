import Base
import Raft
import Replication

/// A piece of a snapshot, on its way from a leader to the replica on this node.
struct ArrivedPiece: Sendable {
    let group: ReplicaGroupID
    let snapshotBytes: Int
    let event: ReplicaEvent

    init(_ envelope: ReplicaEnvelope<SnapshotPiece>, of group: ReplicaGroupID, from node: NodeID) {
        self.group = group
        snapshotBytes = Int(clamping: envelope.content.totalBytes)
        let sender = RaftMember(node: node, replica: envelope.from)
        event = .receivedPiece(envelope.content, from: sender, to: envelope.to)
    }
}

extension NodeStorage {
    /// Whether the disk has room for the piece's snapshot. If not, the newest piece of each group
    /// waits for room. Its leader sends no other until `snapshotAnswerTimeout` has passed.
    mutating func admit(_ piece: ArrivedPiece) -> Bool {
        waitingPieces.removeAll { $0.group == piece.group }
        guard !hasRoom(for: piece.snapshotBytes) else { return true }
        waitingPieces.append(piece)
        return false
    }

    mutating func takePiecesThatFit() -> [ArrivedPiece] {
        guard !waitingPieces.isEmpty else { return [] }
        let pieces = waitingPieces
        return pieces.filter { admit($0) }
    }
}
