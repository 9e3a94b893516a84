public import LogStorage
public import Raft
public import Base

/// What a replica wants done, in array order.
///
/// A worker is a thread beside that of the node's event loop. *Runs* are history files. Each
/// "report with" names a `ReplicaEvent`. Large cases and those with existentials are `indirect`, so
/// that the frequent ones are cheap to move.
public enum ReplicaDirective: Sendable {
    /// For the node's write-ahead log.
    case record(WriteAheadLogRecord)
    /// Report with `recordsPersisted` once everything recorded so far is durable.
    case awaitDurability(AwaitedRecords)
    /// A `ReplicaEnvelope` with a Raft message; may be lost.
    case send(Bytes, to: RaftMember)
    /// Ask the node's rate limiter for permission to send this many bytes of a snapshot. Report it
    /// with `pieceAllowed`.
    case wantPiece(bytes: Int, to: RaftMember)
    /// Send a piece of a snapshot. Pieces arrive in order, unless the link breaks.
    indirect case sendPiece(SnapshotPiece, to: RaftMember)
    /// Send the answer to a piece of a snapshot.
    indirect case sendPieceResult(SnapshotPieceResult, to: RaftMember)
    case reply(Requester, RequestResult)
    /// A worker answers a query from the history files. Its result is the reply.
    indirect case read(any HistoryReading, for: Requester)
    /// A worker reads in the history files what a command needs; report with `lookedUp`.
    indirect case lookUp(RequestID, any HistoryReading)
    /// Write the history file of a flush; report with `historyFlushWritten`.
    indirect case flushHistory(any PendingFlush)
    /// The durable snapshot now includes this flush, so the history files up to it may be merged.
    /// Later files may not, because a restart trusts files only as far as its snapshot reaches.
    case keepRuns(through: HistoryFlush)
    /// A received snapshot needs the history files up to this flush; report with `runsArrived` or
    /// `runsOutdated`. Nil means that no snapshot waits any more.
    indirect case awaitRuns(through: HistoryFlush?, FlushedContents = FlushedContents())
    /// A worker encodes the state; the bytes come back with `snapshotEncoded`.
    indirect case encode(SnapshotPurpose, any MachineSnapshot)
    /// A worker decodes a received snapshot; the state comes back with `snapshotRestored`.
    indirect case restore(SnapshotPosition, any MachineRestoration)
    /// The group has ended in a split, and this replica has written all its history files.
    indirect case ended(GroupEnd)
    /// This replica is an initial voter of a group that the split creates. A worker makes that
    /// group's first state (`SuccessorImage`), unless the node has had a replica of it before.
    indirect case makeSuccessor(ReplicaGroupID, any MachineRestoration)
    /// A worker frees this value. Freeing a large state would stall the event loop.
    indirect case release(any Sendable)
    /// Make a snapshot file; report with `snapshotSaved`.
    indirect case save(SnapshotMaterial)
    indirect case observe(RaftObservation)
    /// A snapshot from a peer has a wrong checksum, or cannot be decoded.
    indirect case observeSnapshotFailure(from: RaftMember, DecodeFailure)
    /// Log time was ahead of the voters' clocks and has been set back.
    case observeCorrectedTime(from: WallTime, to: WallTime)
    /// The entry at this index sets rules that this program does not know. The replica has stopped.
    indirect case observeUnknownRules(at: LogIndex, DecodeFailure)
}

/// What waits for records to be durable.
public enum AwaitedRecords: Hashable, Sendable {
    /// The records of a write that Raft has asked for, such as log entries or a vote.
    case write(WriteToken)
    /// The record of a snapshot that this node has made.
    case kept(SnapshotPosition)
    /// The record of a received snapshot, which may then replace the state.
    case arrived(SnapshotPosition)
}

/// Identifies a waiting request: its number on the node that made it.
public struct Requester: Hashable, Sendable {
    public var node: NodeID
    /// Whether the request may wait briefly, to share a batch with later ones.
    public var isDeferrable: Bool
    public var request: RequestID

    public init(node: NodeID, request: RequestID, isDeferrable: Bool = false) {
        self.node = node
        self.isDeferrable = isDeferrable
        self.request = request
    }
}

/// Why a state is being encoded.
public enum SnapshotPurpose: Hashable, Sendable {
    /// To save it on this node, so that the log before it can be compacted.
    case keep(SnapshotPosition)
    /// For followers whose next entry is gone from the log.
    case transfer(SnapshotPosition)
}

/// All that a snapshot file holds.
public struct SnapshotMaterial: Hashable, Sendable {
    public enum Origin: Hashable, Sendable { case own, received(from: RaftMember) }

    public var group: ReplicaGroupID
    public var position: SnapshotPosition
    public var origin: Origin
    /// The group's configuration as of `position`.
    public var configuration: RaftConfiguration
    /// The log time and the rules at `position`, and the state machine's bytes.
    public let body: Bytes
    /// A worker has computed this CRC-32C of `body`.
    public let bodyChecksum: UInt32
    /// The oldest format that can express the body.
    public var format: ClusterFormat { SnapshotBody.format(of: body) }

    /// Without `bodyChecksum` this computes the checksum of the whole body. That is slow, so only a
    /// worker may do it.
    public init(
        group: ReplicaGroupID, position: SnapshotPosition, origin: Origin,
        configuration: RaftConfiguration, body: Bytes, bodyChecksum: UInt32? = nil
    ) {
        self.group = group
        self.position = position
        self.origin = origin
        self.configuration = configuration
        self.body = body
        self.bodyChecksum = bodyChecksum ?? CRC32C.checksum(of: body)
    }
}
