import Base
public import Raft
import Settings

/// What a replica knows of its seals.
struct FlushState: Sendable {
    /// An applied seal without a run, with what a snapshot there needs.
    struct Unwritten: Sendable {
        let flush: HistoryFlush
        let position: SnapshotPosition
        let configuration: RaftConfiguration
        let time: WallTime
        let rules: MachineRules?
    }

    /// The oldest first. The run of the first one is being written.
    var unwritten: [Unwritten] = []
    /// A leader proposes no command before it has applied this index: a seal or the end may
    /// stand there.
    var barrier = LogIndex.zero
    /// The end that this leader has proposed. Without history, commands wait only for that.
    var proposedEnd = LogIndex.zero
    /// The indexes of the last snapshots that were kept after a seal, the oldest first.
    var recentSnapshots: [LogIndex] = []
}

/// Entries leave the state at a seal, which is a command, so all replicas make the same runs.
extension ReplicaInstance {
    /// A leader keeps its log behind this many snapshots for a follower that needs it.
    private static var snapshotsBehindMaximum: Int { 3 }

    /// Applied seals whose runs are not written yet. Each holds its entries in memory.
    public var unwrittenFlushesCount: Int { flushes.unwritten.count }

    var isBackedUp: Bool { flushes.unwritten.count >= 3 }

    /// The other replicas that have the runs which this one needs.
    public var runSources: [RaftMember] {
        let arrival = snapshots.stalled?.arrival
        let members = arrival?.restored?.configuration.members ?? raft.configuration.members
        let sender = arrival.map(\.from).flatMap { members.contains($0) ? nil : [$0] } ?? []
        return (members + sender).filter { $0.node != raft.identity.member.node }
    }

    /// Whether commands wait for a seal or an end in flight.
    var awaitsFlush: Bool {
        if isPlanted(.commandPassesSeal) { return false }
        return applied < (Machine.keepsHistory ? flushes.barrier : flushes.proposedEnd) && isLeader
    }

    /// A seal waits for the rules, like any other command.
    mutating func proposeFlushIfDue(at now: Instant, into directives: inout [ReplicaDirective]) {
        guard Machine.keepsHistory, machine.openBytes >= settings.sealBytes || machine.wantsFlush,
            isLeader, applied >= flushes.barrier, loggedRules != nil, end == nil, !awaitsTimeline,
            !awaitsServedRules
        else { return }
        let time = stamped
        let words = [term.rawValue, raft.lastIndex.rawValue, UInt64(bitPattern: time.milliseconds)]
        let stamp = words.reduce(raft.identity.replica.rawValue) { XXH64.hash($1, seed: $0) }
        let payload = CommandEnvelope.wrap(machine.flushCommand(stamp: stamp), at: time)
        guard case .accepted(let index, _) = raft.propose([payload], at: now, into: &raftDirectives)
        else { return }
        flushes.barrier = index
        translate(at: now, into: &directives)
    }

    /// The entry that was just applied is a seal.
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

    /// The run is durable. The state at the seal has no entries, so it makes the smallest snapshot.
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
        let isDue = snapshots.bytesSince > adopted.rowBytes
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

    /// How far the log may be cut after a snapshot at `index`, at most to `usual`.
    ///
    /// Seals make snapshots frequent. A follower that is a moment behind, or that installs an
    /// earlier snapshot, must not need a new one each time.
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
