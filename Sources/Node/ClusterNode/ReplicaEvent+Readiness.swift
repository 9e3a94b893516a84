import Replication

extension ReplicaEvent {
    /// Whether a replica may get this event before the node is ready. A starting node syncs the
    /// write-ahead log that it has read, and checks that its disk was not replaced by an older
    /// copy. Until then, a replica must neither vote nor answer.
    var isAllowedBeforeReady: Bool {
        switch self {
        case .recordsPersisted, .snapshotEncoded, .snapshotRestored, .snapshotSaved,
            .snapshotPossible, .arrivalDropped, .leadershipAllowed, .snapshotDamaged, .lookedUp,
            .historyFlushWritten, .runsArrived, .runsOutdated, .succeeded, .haltOrdered:
            true
        case .received, .receivedPiece, .receivedPieceResult, .pieceAllowed, .timeAdvanced,
            .turnEnded, .peerUnreachable, .peerRefused, .bulkLinkLost, .snapshotWanted,
            .recoveryOrdered, .groupRecovered, .rulesWanted, .bootstrapAllowed, .stopBegan,
            .endWanted, .retired:
            false
        }
    }
}
