import LogStorage
import Raft
import Base
import Settings

/// A replica saves snapshots of its own state, so that its log can be compacted. The code says that
/// it *keeps* a snapshot. During the *replay*, the replica applies the log that it found at its
/// start.
extension ReplicaInstance {
    // MARK: Keeping

    /// Begins a snapshot once the log since the last snapshot is larger than that snapshot. So the
    /// cost of snapshots stays in proportion to the cost of the log.
    mutating func keepSnapshotIfDue(into directives: inout [ReplicaDirective]) {
        let isDue =
            snapshots.isWanted
            || snapshots.bytesSince > max(settings.snapshotLogBytes, snapshots.lastBytes)
            || snapshots.entriesSince >= settings.snapshotLogEntries
        if isDue { keepSnapshot(into: &directives) }
    }

    /// Begins a snapshot before a graceful stop, to shorten the next start. If an older snapshot or
    /// the replay is under way, the new snapshot follows it.
    ///
    /// It is skipped if the log since the last snapshot is short compared with that snapshot, which
    /// the start must read in any case. Replaying a byte of the log costs several times as much as
    /// reading a byte of a snapshot, and an entry as much as several hundred bytes.
    mutating func keepSnapshotBeforeStop(into directives: inout [ReplicaDirective]) {
        guard
            snapshots.bytesSince > snapshots.lastBytes / 64
                || snapshots.entriesSince > snapshots.lastBytes / 16_384 || isReplaying
        else { return }
        snapshots.isWanted = true
        keepSnapshot(into: &directives)
    }

    /// Whether a snapshot is being encoded or written, or waits for a history file or for committed
    /// entries.
    public var isKeepingSnapshot: Bool {
        snapshots.isKeeping
            || snapshots.isWanted && (!flushes.unwritten.isEmpty || applied < raft.commitIndex)
    }

    /// Whether the log with which the replica started still has entries to apply.
    ///
    /// A snapshot shares the state's memory until it is encoded. If one began now, the rest of the
    /// replay would copy each account that it changes, and the node could need twice its memory.
    /// Later entries do not count, or a follower that always lags would never compact its log. An
    /// uncommitted end of the old log does count, because a start cannot know where commits ended.
    var isReplaying: Bool { applied < min(snapshots.replayEnd, raft.lastIndex) }

    /// Begins a snapshot if anything was applied since the last one. A snapshot leaves out the
    /// flushed entries, so it waits until their history files are written.
    mutating func keepSnapshot(into directives: inout [ReplicaDirective]) {
        guard canKeepSnapshot(at: applied) else { return }
        var hasAllFiles = flushes.unwritten.isEmpty
        if isPlanted(.snapshotBeforeRun) { hasAllFiles = true }
        guard hasAllFiles else {
            snapshots.isWanted = true
            return
        }
        keep(encodingOfState, at: appliedPosition, flush: machine.lastFlush, into: &directives)
    }

    /// Whether a snapshot at `index` may begin now. None may while another one is being saved, or
    /// while a received one is being installed. A snapshot must also be newer than the last one,
    /// and wait for the end of the replay. These last two rules do not apply to the replacement of
    /// a damaged snapshot, because the replay may wait long for a majority.
    func canKeepSnapshot(at index: LogIndex) -> Bool {
        let last = raft.snapshotPosition?.index ?? .zero
        return !snapshots.isKeeping && snapshots.arrival?.isWhole != true
            && (snapshots.isDamaged ? index >= last : index > last && !isReplaying)
    }

    mutating func keep(
        _ encoding: SnapshotEncoding, at position: SnapshotPosition, flush: HistoryFlush,
        into directives: inout [ReplicaDirective]
    ) {
        snapshots.keeping = flush
        (snapshots.isWanted, snapshots.isDamaged) = (false, false)
        // The leader keeps only a limited amount of log for followers that are getting a snapshot
        // (the `offer`).
        let loggedBytes = snapshots.bytesSince
        snapshots.offer?.logBytesLeft -= loggedBytes
        snapshots.bytesSince = 0
        snapshots.entriesSince = 0
        directives.append(.encode(.keep(position), encoding))
    }

    /// The disk had no space for the last snapshot, and has space again. Begins a new snapshot, of
    /// the present state.
    mutating func keepPostponedSnapshot(into directives: inout [ReplicaDirective]) {
        (snapshots.keeping, snapshots.isWanted) = (nil, true)
        keepSnapshot(into: &directives)
    }

    mutating func replaceDamagedSnapshot(into directives: inout [ReplicaDirective]) {
        (snapshots.isWanted, snapshots.isDamaged) = (true, true)
        keepSnapshot(into: &directives)
    }

    /// The state as it is now, for a worker thread to encode.
    var encodingOfState: SnapshotEncoding {
        SnapshotEncoding(
            configuration: raft.configuration(at: applied), time: logTime, rules: loggedRules,
            state: machine.snapshot, bytesEstimate: 2 * stateBytes)
    }

    var appliedPosition: SnapshotPosition {
        guard let term = raft.term(at: applied) else {
            unreachable("\(group) does not know the term of \(applied), which it has applied")
        }
        return SnapshotPosition(index: applied, term: term)
    }

    mutating func snapshotEncoded(
        _ bytes: Bytes, _ purpose: SnapshotPurpose, at now: Instant,
        into directives: inout [ReplicaDirective]
    ) {
        let stream: SnapshotStream
        do throws(DecodeFailure) {
            stream = try SnapshotStream(encoded: bytes)
        } catch {
            unreachable("\(group) can not read its own snapshot: \(error)")
        }
        switch purpose {
        case .keep(let position):
            directives.append(
                .save(
                    SnapshotMaterial(
                        group: group, position: position, origin: .own,
                        configuration: stream.configuration, body: stream.body,
                        bodyChecksum: stream.bodyChecksum)))
        case .transfer(let position): offer(stream, at: position, now, into: &directives)
        }
    }

    /// The file with the snapshot is durable, under `file`.
    mutating func snapshotSaved(
        _ material: SnapshotMaterial, as file: FileName, into directives: inout [ReplicaDirective]
    ) {
        switch material.origin {
        case .own: snapshots.lastBytes = material.body.count
        case .received:
            guard snapshots.arrival?.position == material.position else { return }
            snapshots.arrival?.isRecorded = true
        }
        directives.append(
            .record(
                .snapshotInstalled(
                    group, index: material.position.index, term: material.position.term, file: file)
            ))
        switch material.origin {
        case .own: directives.append(.awaitDurability(.kept(material.position)))
        case .received: directives.append(.awaitDurability(.arrived(material.position)))
        }
    }

    /// The log's record of the snapshot is durable. So the history files up to the snapshot's last
    /// flush may be merged (`keepRuns`), and the log may be compacted.
    mutating func snapshotIsKept(
        _ position: SnapshotPosition, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        if let flush = snapshots.keeping.take(), flush.number > 0 {
            directives.append(.keepRuns(through: flush))
        }
        guard position.index > (raft.snapshotPosition?.index ?? .zero) else { return }
        raft.snapshotDidSave(position, at: now, into: &raftDirectives)
        let usual = lastDropped(before: position.index)
        let index = compaction(after: position.index, usually: usual)
        raft.compact(through: min(index, transferredIndex ?? index))
    }

    /// The index of the snapshot that followers are getting. They need the entries after it, or
    /// they would need another snapshot at once. Nil when those entries are so many that a newer
    /// snapshot would be less to send.
    private var transferredIndex: LogIndex? {
        if isPlanted(.logCutUnderTransfer) { return nil }
        guard isLeader else { return nil }
        if let position = snapshots.encoding { return position.index }
        guard let offer = snapshots.offer, offer.logBytesLeft >= 0 else { return nil }
        return offer.position.index
    }

    /// The index up to which the log is usually compacted after a snapshot at `index`. Some entries
    /// before the snapshot stay, for followers that lag a little.
    private func lastDropped(before index: LogIndex) -> LogIndex {
        let floor = LogIndex(index.rawValue - min(UInt64(settings.keptEntries), index.rawValue))
        let first = max(floor.next, raft.firstIndex)
        guard first <= index else { return floor }
        var bytes = 0
        for entry in raft.entries(from: first, through: index).reversed() {
            bytes += entry.payload.count
            if bytes > settings.keptBytesMaximum { return entry.index }
        }
        return floor
    }
}
