import FaultTesting
import Raft
import Base

/// The state machine's state and position in a snapshot.
struct SavedSnapshot: Sendable {
    let position: SnapshotPosition
    let machine: RegisterMachine
    /// The configuration at `position`.
    let configuration: RaftConfiguration
}

/// A write to a replica's disk.
enum DiskWrite: Sendable {
    case raft(RaftWrite)
    /// A snapshot of this replica's own state.
    case saved(SavedSnapshot)
    /// A snapshot from another host.
    case received(SavedSnapshot, from: RaftMember)
}

/// An exact model of one replica's part of a write-ahead log. Batches are durable as a whole or not
/// at all. One is in flight at a time, and the next writes wait in the process.
struct ReplicaDisk: Sendable {
    /// The state that survives a power cut.
    struct DurableState: Sendable {
        var hardState = HardState.initial
        var snapshot: SavedSnapshot?
        /// The configuration before the first entry.
        var initialConfiguration = RaftConfiguration.empty
        /// The entries after the snapshot, or from index 1 on.
        var entries: [LogEntry] = []

        var base: LogIndex { snapshot?.position.index ?? .zero }
        var last: LogIndex { base.advanced(by: entries.count) }

        /// True if the disk has the entry of `term` at `index`, or a snapshot that contains it.
        func holds(_ index: LogIndex, _ term: Term) -> Bool {
            if index <= base { return true }
            guard index <= last else { return false }
            return entries[base.distance(to: index) - 1].term == term
        }

        var lastPosition: SnapshotPosition {
            SnapshotPosition(
                index: last,
                term: entries.last?.term ?? snapshot?.position.term ?? .zero)
        }

        mutating func take(_ write: DiskWrite) {
            switch write {
            case .raft(let write): take(write)
            case .saved(let saved), .received(let saved, _): install(saved)
            }
        }

        private mutating func take(_ write: RaftWrite) {
            if let state = write.hardState { hardState = state }
            guard let first = write.entries.first else { return }
            invariant(
                first.index > base && first.index <= last.next,
                "entries from \(first.index) behind \(base)...\(last)")
            let kept = base.distance(to: first.index) - 1
            if kept < entries.count { entries.removeLast(entries.count - kept) }
            entries.append(contentsOf: write.entries)
        }

        private mutating func install(_ saved: SavedSnapshot) {
            let position = saved.position
            guard position.index > base else { return }
            if position.index <= last,
                entries[base.distance(to: position.index) - 1].term == position.term
            {
                entries.removeFirst(base.distance(to: position.index))
            } else {
                entries = []
            }
            snapshot = saved
        }
    }

    private(set) var durableState = DurableState()
    /// Writes that the running sync will make durable.
    private(set) var inFlight: [DiskWrite] = []
    private(set) var queue: [DiskWrite] = []
    /// Nanoseconds of a sync, on average.
    var syncMean: Int64
    /// No sync ends before this time, in nanoseconds since the run began.
    var stalledUntil: Int64 = 0

    init(syncMean: Int64, initialConfiguration: RaftConfiguration) {
        self.syncMean = syncMean
        durableState.initialConfiguration = initialConfiguration
    }

    mutating func append(_ write: DiskWrite) { queue.append(write) }

    /// Starts a sync of all waiting writes. Returns false if there are none or a sync is running.
    mutating func beginSync() -> Bool {
        guard inFlight.isEmpty, !queue.isEmpty else { return false }
        swap(&inFlight, &queue)
        return true
    }

    /// Ends the running sync. `finished` is emptied and then receives the durable writes.
    mutating func finishSync(into finished: inout [DiskWrite]) {
        finished.removeAll(keepingCapacity: true)
        for write in inFlight { durableState.take(write) }
        swap(&finished, &inFlight)
    }

    /// Ends the process or the machine. Waiting writes are lost; those in flight are kept or lost.
    mutating func stop(keepsInFlight: Bool) {
        if keepsInFlight { for write in inFlight { durableState.take(write) } }
        inFlight.removeAll(keepingCapacity: true)
        queue.removeAll(keepingCapacity: true)
    }

    var recovery: RaftRecovery {
        RaftRecovery(
            hardState: durableState.hardState, snapshot: durableState.snapshot?.position,
            configuration: durableState.snapshot?.configuration
                ?? durableState.initialConfiguration,
            entries: durableState.entries)
    }
}
