import LogStorage
import Raft
import Base
import Settings

/// Snapshots that are kept, so that the log may be cut.
extension ReplicaInstance {
    // MARK: Keeping

    /// Begins a snapshot once the log since the last has outgrown it: so the work spent on
    /// snapshots stays in proportion to the work they stand for.
    mutating func keepSnapshotIfDue(into directives: inout [ReplicaDirective]) {
        let isDue =
            snapshots.isWanted
            || snapshots.bytesSince > max(settings.snapshotLogBytes, snapshots.lastBytes)
            || snapshots.entriesSince >= settings.snapshotLogEntries
        if isDue { keepSnapshot(into: &directives) }
    }

    /// Begins one unless the log since the last is short, compared with the state that the next
    /// start has to read in any case. A byte of the log costs several times as much there, and an
    /// entry as much as several hundred bytes. If an older snapshot or the replay is under way, the
    /// new snapshot follows it.
    mutating func keepSnapshotBeforeStop(into directives: inout [ReplicaDirective]) {
        guard
            snapshots.bytesSince > snapshots.lastBytes / 64
                || snapshots.entriesSince > snapshots.lastBytes / 16_384 || isReplaying
        else { return }
        snapshots.isWanted = true
        keepSnapshot(into: &directives)
    }

    /// Whether a snapshot is being encoded or written, or waits for a run or for committed entries.
    public var isKeepingSnapshot: Bool {
        snapshots.isKeeping
            || snapshots.isWanted && (!flushes.unwritten.isEmpty || applied < raft.commitIndex)
    }

    /// Whether the log with which the replica started still has entries to apply.
    ///
    /// A snapshot shares the state's memory until it is encoded. If one began now, the rest of the
    /// replay would copy each account that it changes, and the node could need twice its memory.
    /// Later entries do not count, or a follower that always lags would never cut its log. An
    /// uncommitted end of the old log does count, because a start cannot know where commits ended.
    var isReplaying: Bool { applied < min(snapshots.replayEnd, raft.lastIndex) }

    /// Begins one if there is anything new to keep. A snapshot stands for its runs, so it waits for
    /// them.
    mutating func keepSnapshot(into directives: inout [ReplicaDirective]) {
        guard canKeepSnapshot(at: applied) else { return }
        var hasAllRuns = flushes.unwritten.isEmpty
        if isPlanted(.snapshotBeforeRun) { hasAllRuns = true }
        guard hasAllRuns else {
            snapshots.isWanted = true
            return
        }
        keep(encodingOfState, at: appliedPosition, flush: machine.lastFlush, into: &directives)
    }

    /// A damaged snapshot is replaced even during the replay, which may wait long for a majority.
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
        let loggedBytes = snapshots.bytesSince
        snapshots.offer?.logBytesLeft -= loggedBytes
        snapshots.bytesSince = 0
        snapshots.entriesSince = 0
        directives.append(.encode(.keep(position), encoding))
    }

    /// The last snapshot found no space. The next one has the newest state.
    mutating func keepPostponedSnapshot(into directives: inout [ReplicaDirective]) {
        (snapshots.keeping, snapshots.isWanted) = (nil, true)
        keepSnapshot(into: &directives)
    }

    mutating func replaceDamagedSnapshot(into directives: inout [ReplicaDirective]) {
        (snapshots.isWanted, snapshots.isDamaged) = (true, true)
        keepSnapshot(into: &directives)
    }

    /// The state as it is now, for a worker.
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

    /// The index of the snapshot that followers are getting. They need the log behind it, or they
    /// would begin again. Nil once that log is so long that a newer snapshot is the shorter way.
    private var transferredIndex: LogIndex? {
        if isPlanted(.logCutUnderTransfer) { return nil }
        guard isLeader else { return nil }
        if let position = snapshots.encoding { return position.index }
        guard let offer = snapshots.offer, offer.logBytesLeft >= 0 else { return nil }
        return offer.position.index
    }

    /// The entries after it are those that stay for followers which lag a little.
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
