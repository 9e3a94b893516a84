import Raft
import Base

/// A replica's snapshots: the one it keeps, the one it offers, those on their way to followers, the
/// one it receives.
struct SnapshotState<Machine: ReplicatedMachine>: Sendable {
    /// Log bytes and entries applied since the last snapshot that was begun.
    var bytesSince = 0
    var entriesSince = 0
    /// How large the last one was.
    var lastBytes = 0
    /// The log with which the replica started ends at this index.
    var replayEnd = LogIndex.zero
    /// One is due whatever has been applied since the last.
    var isWanted = false
    /// One is being encoded or saved, whose last seal this is.
    var keeping: HistoryFlush?
    /// The file of the last one is damaged, so the next may have the same index.
    var isDamaged = false
    /// Of a leader; the next leader starts again.
    var transfers: SortedMap<RaftMember, Transfer> = SortedMap()
    /// What followers get. Kept for a while, so that an interrupted transfer can continue.
    var offer: Offer?
    /// The position of the offer that a worker encodes.
    var encoding: SnapshotPosition?
    var arrival: Arrival?
    /// A restored arrival that waits for its runs. Meanwhile a newer one may come.
    var stalled: (arrival: Arrival, body: Bytes)?

    var isKeeping: Bool { keeping != nil }

    /// encoding ──▶ queued(offset) ◀──▶ sent(offset), until done, refused or too late
    struct Transfer: Sendable {
        enum Phase: Sendable {
            case encoding
            /// The next piece waits for the node's leave.
            case queued(offset: Int)
            /// The follower has to answer.
            case sent(offset: Int, deadline: Instant)
        }

        var position: SnapshotPosition
        var phase: Phase
        /// How often in a row the follower asked for what it had been sent.
        var repeats = 0
    }

    struct Offer: Sendable {
        var position: SnapshotPosition
        var stream: SnapshotStream
        /// A follower has refused it.
        var isRefused = false
        var lastUse: Instant
        /// How much more log the leader keeps behind it, as of its last own snapshot.
        var logBytesLeft: Int
    }

    /// A snapshot that comes in, and once it is whole, the state it stands for.
    struct Arrival: Sendable {
        var from: RaftMember
        var position: SnapshotPosition
        var totalBytes: UInt64
        var checksum: UInt32
        var received: ByteWriter
        /// Over `received`.
        var sum: UInt32 = 0
        var lastPiece: Instant
        /// All pieces are here, and a worker restores the state.
        var isWhole = false
        var restored: Restored?
        /// The log has been told of it; until that is durable, nothing else may happen to the log.
        var isRecorded = false

        /// Whether the piece belongs to this snapshot, from any sender.
        func isOf(_ piece: SnapshotPiece) -> Bool {
            position == piece.position && totalBytes == piece.totalBytes
                && checksum == piece.checksum
        }
    }

    /// Indirect, because the contents have an existential. With one among its fields, the compiler
    /// copies a whole replica to read any of them.
    indirect enum RestoredContents: Sendable {
        case boxed(FlushedContents)

        var value: FlushedContents {
            switch self {
            case .boxed(let contents): contents
            }
        }
    }

    struct Restored: Sendable {
        var machine: Machine
        var contents: RestoredContents
        var logTime: WallTime
        var rules: MachineRules?
        var configuration: RaftConfiguration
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
