import Raft
import Base

/// A replica's work on snapshots: saving its own, sending one to followers, and receiving one from
/// its leader.
struct SnapshotState<Machine: ReplicatedMachine>: Sendable {
    /// Log bytes and entries applied since the last snapshot that was begun.
    var bytesSince = 0
    var entriesSince = 0
    /// The size of the last snapshot.
    var lastBytes = 0
    /// The last index of the log with which the replica started. Applying the entries up to it is
    /// the replay.
    var replayEnd = LogIndex.zero
    /// A snapshot is due, however little has been applied since the last one.
    var isWanted = false
    /// Set while the replica encodes or saves ("keeps") a snapshot of its own: the last history
    /// flush that the snapshot includes.
    var keeping: HistoryFlush?
    /// The file of the last snapshot is damaged, so the next snapshot may have the same index.
    var isDamaged = false
    /// On a leader: the running transfers to followers.
    var transfers: SortedMap<RaftMember, Transfer> = SortedMap()
    /// The encoded snapshot that followers get. It is kept for a while, so that an interrupted
    /// transfer can continue.
    var offer: Offer?
    /// While a worker encodes the next `offer`: the index and term of its last log entry.
    var encoding: SnapshotPosition?
    /// On a follower: the snapshot that is being received or installed.
    var arrival: Arrival?
    /// A received and decoded snapshot that waits for its history files. A newer one may arrive
    /// meanwhile.
    var stalled: (arrival: Arrival, body: Bytes)?

    var isKeeping: Bool { keeping != nil }

    /// The sending of the offer to one follower. After the encoding, each piece is queued and then
    /// sent, until the follower has all, refuses the snapshot or answers too late.
    struct Transfer: Sendable {
        enum Phase: Sendable {
            case encoding
            /// The next piece waits for the node's `SnapshotRateLimiter`.
            case queued(offset: Int)
            /// The follower has to answer.
            case sent(offset: Int, deadline: Instant)
        }

        var position: SnapshotPosition
        var phase: Phase
        /// How often in a row the follower has asked again for bytes that it had been sent. Too
        /// many such answers end the transfer.
        var repeats = 0
    }

    /// A snapshot that the leader has encoded once, for all followers that need one.
    struct Offer: Sendable {
        var position: SnapshotPosition
        var stream: SnapshotStream
        /// A follower has refused it.
        var isRefused = false
        var lastUse: Instant
        /// How many more bytes of log the leader keeps for the followers that get this snapshot.
        /// Whenever the leader saves a snapshot of its own, it subtracts the bytes logged since the
        /// previous one. Below 0, the leader compacts its log without regard to these followers.
        var logBytesLeft: Int
    }

    /// A snapshot that is being received, and then its decoded state.
    struct Arrival: Sendable {
        var from: RaftMember
        var position: SnapshotPosition
        var totalBytes: UInt64
        var checksum: UInt32
        var received: ByteWriter
        /// The CRC-32C of `received`.
        var sum: UInt32 = 0
        var lastPiece: Instant
        /// All pieces are here, and a worker restores the state.
        var isWhole = false
        var restored: Restored?
        /// The log has a record of the snapshot. Until that record is durable, the replica must not
        /// change its log.
        var isRecorded = false

        /// Whether the piece belongs to this snapshot, from any sender.
        func isOf(_ piece: SnapshotPiece) -> Bool {
            position == piece.position && totalBytes == piece.totalBytes
                && checksum == piece.checksum
        }
    }

    /// A box for `FlushedContents`, which contains an existential. If a replica stored one
    /// directly, the compiler would copy the whole replica to read any of its fields.
    indirect enum RestoredContents: Sendable {
        case boxed(FlushedContents)

        var value: FlushedContents {
            switch self {
            case .boxed(let contents): contents
            }
        }
    }

    /// A received snapshot that a worker has decoded.
    struct Restored: Sendable {
        var machine: Machine
        /// What the state needs on the disk besides its history files, such as attachment parts.
        var contents: RestoredContents
        var logTime: WallTime
        var rules: MachineRules?
        var configuration: RaftConfiguration
        /// The size of the snapshot's body.
        var bytes: Int
        var bodyChecksum: UInt32
    }

    /// Gives the offer's bytes to a worker, which frees them.
    mutating func dropOffer(into directives: inout [ReplicaDirective]) {
        if let dropped = offer.take() { directives.append(.release(dropped)) }
    }

    /// Gives the received bytes and the restored state to a worker, which frees them.
    mutating func dropArrival(into directives: inout [ReplicaDirective]) {
        if let dropped = arrival.take() { directives.append(.release(dropped)) }
    }

    /// When a transfer has waited too long for its follower.
    var nextDeadline: Instant? {
        var earliest: Instant?
        for transfer in transfers.values {
            guard case .sent(_, let deadline) = transfer.phase else { continue }
            earliest = earliest.map { min($0, deadline) } ?? deadline
        }
        return earliest
    }
}
