import Base
public import Raft
import Settings

/// A replica's progress with its history flushes.
struct FlushState: Sendable {
    /// A flush that is applied but whose history file is not written yet, with what a snapshot at
    /// its index needs.
    struct Unwritten: Sendable {
        let flush: HistoryFlush
        let position: SnapshotPosition
        let configuration: RaftConfiguration
        let time: WallTime
        let rules: MachineRules?
    }

    /// The oldest first. The file of the first one is being written.
    var unwritten: [Unwritten] = []
    /// A leader proposes no command before it has applied this index, because the entry there may
    /// be a flush or the group's end.
    var barrier = LogIndex.zero
    /// The index at which this leader has proposed the group's end. In a group that stores no chat
    /// history, such as a membership group, commands wait for this instead of `barrier`.
    var proposedEnd = LogIndex.zero
    /// The indexes of the last few snapshots since the group's first flush, the oldest first.
    var recentSnapshots: [LogIndex] = []
}

/// History flushes, which move a message group's entries from memory into a history file. A flush
/// is a command in the log, so all replicas flush at the same index and write the same file.
extension ReplicaInstance {
    /// For a follower that lags, a leader keeps its log back to the oldest of this many snapshots.
    private static var snapshotsBehindMaximum: Int { 3 }

    /// Applied flushes whose files are not written yet. Each holds its entries in memory.
    public var unwrittenFlushesCount: Int { flushes.unwritten.count }

    /// Whether so many flushes wait for the disk that the replica must take no more commands, to
    /// bound its memory.
    var isBackedUp: Bool { flushes.unwritten.count >= 3 }

    /// The other replicas from which this one can fetch history files (runs). While a received
    /// snapshot waits for its files, these are the snapshot's sender and the replicas in the
    /// snapshot's configuration.
    public var runSources: [RaftMember] {
        let arrival = snapshots.stalled?.arrival
        let members = arrival?.restored?.configuration.members ?? raft.configuration.members
        let sender = arrival.map(\.from).flatMap { members.contains($0) ? nil : [$0] } ?? []
        return (members + sender).filter { $0.node != raft.identity.member.node }
    }

    /// Whether commands must wait for an uncommitted flush, or for the group's end.
    var awaitsFlush: Bool {
        if isPlanted(.commandPassesSeal) { return false }
        return applied < (Machine.keepsHistory ? flushes.barrier : flushes.proposedEnd) && isLeader
    }

    /// Proposes a flush if the entries in memory have reached `sealBytes`, or if the state machine
    /// wants one. Like any other command, it waits until the log has rules in a format that this
    /// program serves, and a current timeline.
    mutating func proposeFlushIfDue(at now: Instant, into directives: inout [ReplicaDirective]) {
        guard Machine.keepsHistory, machine.openBytes >= settings.sealBytes || machine.wantsFlush,
            isLeader, applied >= flushes.barrier, loggedRules != nil, end == nil, !awaitsTimeline,
            !awaitsServedRules
        else { return }
        let time = stamped
        // The stamp is the flush's random id. It tells this flush from one with the same number in
        // another history, such as the one before a restore.
        let words = [term.rawValue, raft.lastIndex.rawValue, UInt64(bitPattern: time.milliseconds)]
        let stamp = words.reduce(raft.identity.replica.rawValue) { XXH64.hash($1, seed: $0) }
        let payload = CommandEnvelope.wrap(machine.flushCommand(stamp: stamp), at: time)
        guard case .accepted(let index, _) = raft.propose([payload], at: now, into: &raftDirectives)
        else { return }
        flushes.barrier = index
        translate(at: now, into: &directives)
    }

    /// Starts writing the history file for the flush that was just applied, or queues it.
    mutating func recordFlush(of entry: LogEntry, into directives: inout [ReplicaDirective]) {
        flushes.unwritten.append(
            FlushState.Unwritten(
                flush: machine.lastFlush,
                position: SnapshotPosition(index: entry.index, term: entry.term),
                configuration: raft.configuration(at: entry.index), time: logTime,
                rules: loggedRules))
        if flushes.unwritten.count == 1, let pendingFlush = machine.pendingFlush {
            directives.append(.flushHistory(pendingFlush))
        }
    }

    /// The flush's history file is durable. If a snapshot is due, it is taken of the state at the
    /// flush, which has no entries in memory and so is the smallest.
    ///
    /// - Parameter rows: the packed state of each chat without the flushed entries.
    mutating func historyFlushWritten(
        _ flush: HistoryFlush, rows: any Sendable, into directives: inout [ReplicaDirective]
    ) {
        // A received snapshot may have replaced the state since.
        guard flushes.unwritten.first?.flush == flush else {
            return directives.append(.release(rows))
        }
        let written = flushes.unwritten.removeFirst()
        let adopted = machine.adopt(rows: rows)
        directives.append(.release(adopted.released))
        if let pendingFlush = machine.pendingFlush {
            directives.append(.flushHistory(pendingFlush))
        }
        // A snapshot is due if the log since the last one is larger than the chats' packed state.
        let isDue = snapshots.bytesSince > adopted.rowBytes
        // A snapshot that is due while the replica replays its log after a start is remembered,
        // because it must wait for the end of the replay.
        if adopted.wantsSnapshot || isDue && isReplaying { snapshots.isWanted = true }
        if snapshots.isWanted || isDue, canKeepSnapshot(at: written.position.index) {
            let encoding = SnapshotEncoding(
                configuration: written.configuration, time: written.time, rules: written.rules,
                state: adopted.snapshot, bytesEstimate: 2 * snapshots.lastBytes)
            keep(encoding, at: written.position, flush: flush, into: &directives)
        }
        reportEndIfDue(into: &directives)
        keepSnapshotIfDue(into: &directives)
    }

    /// The index up to which the log may be compacted after a snapshot at `index`. It is at most
    /// `usual`, which is the index without regard to followers.
    ///
    /// Flushes make snapshots frequent. A follower that is a moment behind, or that installs an
    /// earlier snapshot, would need a new snapshot each time. So the leader keeps the entries that
    /// such a follower lacks.
    mutating func compaction(after index: LogIndex, usually usual: LogIndex) -> LogIndex {
        guard machine.lastFlush.number > 0 else { return usual }
        defer {
            flushes.recentSnapshots = (flushes.recentSnapshots + [index]).suffix(
                Self.snapshotsBehindMaximum)
        }
        guard isLeader, let floor = flushes.recentSnapshots.first else { return usual }
        let needed = raft.followers.map(\.match) + [snapshots.offer?.position.index ?? usual]
        return needed.filter { $0 >= floor }.reduce(usual, min)
    }
}
