public import LogStorage
public import Raft
public import Base

/// What happened to a replica; the same type for all state machines.
public enum ReplicaEvent: Sendable {
    /// `to` is the replica that it was sent to, `.none` for any replica on this node.
    case received(RaftMessage, from: RaftMember, to: ReplicaID)
    case receivedPiece(SnapshotPiece, from: RaftMember, to: ReplicaID)
    case receivedPieceResult(SnapshotPieceResult, from: RaftMember, to: ReplicaID)
    /// The rate limiter lets the next piece of the snapshot go to this follower.
    case pieceAllowed(to: RaftMember)
    case timeAdvanced
    /// An iteration of the node's event loop has ended. Requests that are marked as deferrable may
    /// wait for up to `deferral`, to share a batch with later ones. With zero, nothing waits.
    case turnEnded(clock: GroupClock, deferral: Duration)
    case recordsPersisted(AwaitedRecords)
    case snapshotEncoded(Bytes, SnapshotPurpose)
    /// A worker has decoded a received snapshot. The value is what its `MachineRestoration`
    /// returned.
    case snapshotRestored(any Sendable, SnapshotPosition)
    case snapshotSaved(SnapshotMaterial, as: FileName)
    /// The disk had no space for the last snapshot that this replica took, and now has space again.
    case snapshotPossible
    /// A received snapshot had no space on the disk.
    case arrivalDropped(SnapshotPosition)
    /// The file of the replica's snapshot is damaged.
    case snapshotDamaged
    /// A worker has read what a command needs from the history files (the directive `lookUp`). The
    /// bytes are the command with that result added or, if `isRefusal`, the reply that refuses it.
    case lookedUp(RequestID, Bytes, isRefusal: Bool)
    /// The flush's history file is durable. `rows` is the encoded state of each chat without the
    /// flushed entries, which the state machine adopts.
    case historyFlushWritten(HistoryFlush, rows: any Sendable)
    /// The history files (runs) that a received snapshot needs are on the disk.
    case runsArrived(through: HistoryFlush)
    /// On the other replicas, the history files that the received snapshot needs have been merged
    /// with files of later flushes. The snapshot does not know those flushes, so this replica needs
    /// a newer one.
    case runsOutdated
    case peerUnreachable(NodeID)
    /// The node's port refuses connections, so its process is probably gone.
    case peerRefused(NodeID)
    /// The connection for large transfers to this node, such as snapshots, has broken.
    case bulkLinkLost(NodeID)
    /// The write-ahead log needs a snapshot of this replica, so that it can recycle old segments.
    case snapshotWanted
    /// Go on as the only voter of the group, which has lost its majority for good.
    case recoveryOrdered(in: Era)
    /// The node has just started, and the operator says that this entry crashes the program.
    case haltOrdered(at: LogIndex, in: Era)
    /// Another replica has recovered the group.
    case groupRecovered(in: Era)
    /// No node is known to have data of the group: these nodes may create it. An empty list
    /// withdraws the permission.
    case bootstrapAllowed(by: [NodeID])
    /// The node is about to stop. A snapshot saves the next start from applying a long log.
    case stopBegan
    /// Whether this replica may lead.
    case leadershipAllowed(Bool)
    /// The cluster's tables ask for these rules.
    case rulesWanted(MachineRules)
    /// The cluster's tables say that the group, which has these partitions, shall end in a split.
    case endWanted(GroupShare, successors: [GroupShare], clock: GroupClock)
    /// This replica was just made by a split, from the state of the parent group. If `campaigns`,
    /// it asks for votes at once.
    case succeeded(campaigns: Bool)
    /// The cluster no longer has the group.
    case retired
}

extension ReplicaInstance {
    public mutating func handle(
        _ event: ReplicaEvent, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        guard !isStopped else { return abandon(into: &directives) }
        switch event {
        case .received(let message, let member, let replica):
            receive(message, from: member, to: replica, at: now, into: &directives)
        case .receivedPiece(let piece, let member, let replica):
            guard replica == raft.identity.replica, raft.haltIndex == nil else { return }
            receive(piece, from: member, at: now, into: &directives)
        case .pieceAllowed(let member): sendPiece(to: member, at: now, into: &directives)
        case .receivedPieceResult(let result, let member, let replica):
            guard replica == raft.identity.replica else { return }
            receive(result, from: member, at: now, into: &directives)
        case .timeAdvanced: timeDidAdvance(to: now, into: &directives)
        case .turnEnded(let clock, let deferral):
            endTurn(clock: clock, deferral: deferral, at: now, into: &directives)
        case .recordsPersisted(let awaited):
            recordsDidPersist(awaited, at: now, into: &directives)
        case .snapshotEncoded(let bytes, let purpose):
            snapshotEncoded(bytes, purpose, at: now, into: &directives)
        case .snapshotSaved(let material, let file):
            snapshotSaved(material, as: file, into: &directives)
        case .snapshotPossible: keepPostponedSnapshot(into: &directives)
        case .snapshotRestored(let result, let position):
            arrivalRestored(result, at: position, into: &directives)
        case .arrivalDropped(let position): dropArrival(position, into: &directives)
        case .snapshotDamaged: replaceDamagedSnapshot(into: &directives)
        case .lookedUp(let lookup, let bytes, let isRefusal):
            lookupEnded(lookup, with: bytes, isRefusal: isRefusal, into: &directives)
        case .historyFlushWritten(let flush, let rows):
            historyFlushWritten(flush, rows: rows, into: &directives)
        case .runsArrived(let flush): runsArrived(through: flush, into: &directives)
        case .runsOutdated: dropStalledArrival(into: &directives)
        case .peerUnreachable(let node): peerBecameUnreachable(node, at: now, into: &directives)
        case .peerRefused(let node): peerRefusedConnection(node, at: now, into: &directives)
        case .bulkLinkLost(let node): bulkLinkLost(to: node, at: now, into: &directives)
        case .snapshotWanted: keepSnapshot(into: &directives)
        case .recoveryOrdered(let era):
            dropStalledArrival(into: &directives)
            raft.recover(in: era, at: now, into: &raftDirectives)
            translate(at: now, into: &directives)
        case .haltOrdered(let index, let era): raft.halt(at: index, in: era)
        case .groupRecovered(let era):
            raft.groupDidRecover(in: era, at: now, into: &raftDirectives)
            translate(at: now, into: &directives)
        case .bootstrapAllowed(let initialVoters):
            raft.allowBootstrap(by: initialVoters, at: now)
        case .stopBegan: keepSnapshotBeforeStop(into: &directives)
        case .leadershipAllowed(let isAllowed):
            raft.setMayLead(isAllowed, at: now, into: &raftDirectives)
            translate(at: now, into: &directives)
        case .rulesWanted(let rules): wantRules(rules, at: now, into: &directives)
        case .endWanted(let parent, let successors, let clock):
            proposeEnd(of: parent, for: successors, clock: clock, at: now, into: &directives)
        case .succeeded(let campaigns): raft.beginGroup(campaigns: campaigns, at: now)
        case .retired: directives.append(.observe(.removedFromGroup))
        }
    }
}
