import FaultTesting
import Raft
import Base

/// One machine with one replica. Its clock and its disk outlive its process.
struct RaftHost: Sendable {
    enum Status: Hashable, Sendable {
        /// No process runs; a start may be scheduled.
        case down
        case running
        /// The process is suspended, and its events wait.
        case paused
    }

    /// A proposal of a client that waits for the outcome.
    struct PendingWrite: Sendable {
        let index: LogIndex
        let term: Term
        let client: Int
        let operation: UInt32
    }

    /// A snapshot that is being sent.
    struct OutgoingSnapshot: Sendable {
        let snapshot: SavedSnapshot
        let receiver: RaftMember
        var nextPart = 0
    }

    /// A snapshot that is being received.
    struct IncomingSnapshot: Sendable {
        let from: RaftMember
        let position: SnapshotPosition
        var parts = 0
        /// Whether the snapshot's record is being written. The log on disk then already continues
        /// after the snapshot.
        var isRecorded = false
    }

    let index: Int
    var clock: VirtualClock
    var disk: ReplicaDisk
    /// The id of the replica on the disk. Each wipe creates another one.
    var replica: ReplicaID
    /// Whether a replica on this host was removed from the group. The host's next replica then
    /// takes no part in a bootstrap.
    var wasRemoved = false
    var status = Status.down
    /// Counts processes. Events for an earlier one are dropped.
    var incarnation: UInt32 = 0
    /// The instance of the current process, or of the last one.
    var raft: RaftInstance
    var machine: RegisterMachine
    /// Events that arrived while the process was suspended.
    var backlog: [RaftEvent] = []
    /// When the pending wake event is due; nil if there is none.
    var wakeAt: Int64?
    var pendingWrites: [PendingWrite] = []
    var waitingReads: [(index: LogIndex, read: RequestID)] = []
    var outgoingSnapshots: [OutgoingSnapshot?]
    var incomingSnapshot: IncomingSnapshot?
    var isSaving = false
    var entriesSinceSnapshot = 0

    init(
        index: Int, clock: VirtualClock, disk: ReplicaDisk, raft: RaftInstance, layout: RaftLayout
    ) {
        self.index = index
        replica = raft.identity.replica
        self.clock = clock
        self.disk = disk
        self.raft = raft
        machine = RegisterMachine(clients: layout.clients)
        outgoingSnapshots = Array(repeating: nil, count: layout.hosts)
    }

    var isUp: Bool { status != .down }
    var node: NodeID { NodeID(UInt16(index + 1)) }
    var member: RaftMember { RaftMember(node: node, replica: replica) }

    /// Drops everything that was only in the memory of the process.
    mutating func forgetProcess() {
        backlog = []
        wakeAt = nil
        pendingWrites = []
        waitingReads = []
        incomingSnapshot = nil
        isSaving = false
        entriesSinceSnapshot = 0
        for peer in outgoingSnapshots.indices { outgoingSnapshots[peer] = nil }
    }
}
