import LogStorage
import Raft
import Base
import Settings

/// A follower receives a snapshot in pieces, and replaces its state with it.
///
/// The snapshot that is being received is the `arrival`. It goes through these steps:
///
/// - Its pieces are collected. Each answer tells the sender at which offset to continue.
/// - A worker thread decodes (restores) it.
/// - It waits, as `stalled`, until the node has fetched the history files (runs) that it needs.
/// - It is saved as a file, and recorded in the write-ahead log.
/// - When that record is durable, it replaces the state.
extension ReplicaInstance {
    /// The buffer for a snapshot is reserved in full, because growing would copy it. The size comes
    /// from a peer, so the reservation has this limit: four times the size at which a group splits
    /// by default.
    private static var reservedBytesMaximum: UInt64 { 1 << 30 }

    mutating func receive(
        _ piece: SnapshotPiece, from sender: RaftMember, at now: Instant,
        into directives: inout [ReplicaDirective]
    ) {
        guard piece.position.index > raft.commitIndex else {
            return answer(piece, .done, next: 0, to: sender, into: &directives)
        }
        if snapshots.arrival?.isWhole == true {
            return receiveWhileInstalling(piece, from: sender, into: &directives)
        }
        // This snapshot is complete and waits for its history files. The sender gets its answer
        // when it is installed.
        if snapshots.stalled?.arrival.isOf(piece) == true {
            snapshots.stalled?.arrival.from = sender
            return
        }
        guard piece.isIntact else {
            return answer(piece, .goOn, next: heldBytes(of: piece), to: sender, into: &directives)
        }
        if piece.offset == 0, snapshots.arrival?.isOf(piece) != true {
            snapshots.dropArrival(into: &directives)
            let capacity = Int(min(piece.totalBytes, Self.reservedBytesMaximum))
            snapshots.arrival = SnapshotState<Machine>.Arrival(
                from: sender, position: piece.position, totalBytes: piece.totalBytes,
                checksum: piece.checksum, received: ByteWriter(reserving: capacity), lastPiece: now)
        }
        guard piece.offset == heldBytes(of: piece), var arrival = snapshots.arrival,
            arrival.isOf(piece)
        else {
            // Tell the sender at which offset to continue.
            return answer(piece, .goOn, next: heldBytes(of: piece), to: sender, into: &directives)
        }
        // Drop the second reference to the buffer, or appending would copy it.
        snapshots.arrival = nil
        arrival.from = sender
        arrival.lastPiece = now
        arrival.received.writeRaw(piece.bytes)
        arrival.sum = CRC32C.checksum(of: piece.bytes, after: arrival.sum)
        if UInt64(arrival.received.count) == arrival.totalBytes {
            finishArrival(&arrival, into: &directives)
        } else {
            snapshots.arrival = arrival
            answer(piece, .goOn, next: heldBytes(of: piece), to: sender, into: &directives)
        }
    }

    /// How many bytes of the piece's snapshot are here.
    private func heldBytes(of piece: SnapshotPiece) -> UInt64 {
        guard let arrival = snapshots.arrival, arrival.isOf(piece) else { return 0 }
        return UInt64(arrival.received.count)
    }

    /// Handles a piece that arrives while a complete snapshot is being decoded or saved. A sender
    /// of that same snapshot gets its answer when it is installed. Any other snapshot is refused.
    private mutating func receiveWhileInstalling(
        _ piece: SnapshotPiece, from sender: RaftMember, into directives: inout [ReplicaDirective]
    ) {
        guard snapshots.arrival?.isOf(piece) == true else {
            return answer(piece, .refused, next: 0, to: sender, into: &directives)
        }
        snapshots.arrival?.from = sender
    }

    private func answer(
        _ piece: SnapshotPiece, _ outcome: SnapshotPieceResult.Outcome, next: UInt64,
        to sender: RaftMember, into directives: inout [ReplicaDirective]
    ) {
        directives.append(
            .sendPieceResult(
                SnapshotPieceResult(position: piece.position, nextOffset: next, outcome: outcome),
                to: sender))
    }

    /// Checks the complete snapshot, and has a worker decode it. It is saved only if that succeeds.
    private mutating func finishArrival(
        _ arrival: inout SnapshotState<Machine>.Arrival, into directives: inout [ReplicaDirective]
    ) {
        guard arrival.sum == arrival.checksum else {
            let failure = DecodeFailure.invalid(what: "snapshot with a wrong checksum", offset: 0)
            return refuse(arrival, failure, into: &directives)
        }
        let restoration = SnapshotRestoration<Machine>(
            group: group, bytes: arrival.received.take(), checksum: arrival.checksum)
        arrival.isWhole = true
        snapshots.arrival = arrival
        directives.append(.restore(arrival.position, restoration))
    }

    private func refuse(
        _ arrival: SnapshotState<Machine>.Arrival, _ failure: DecodeFailure,
        into directives: inout [ReplicaDirective]
    ) {
        directives += [.observeSnapshotFailure(from: arrival.from, failure), .release(arrival)]
        directives.append(
            .sendPieceResult(
                SnapshotPieceResult(position: arrival.position, nextOffset: 0, outcome: .refused),
                to: arrival.from))
    }

    mutating func arrivalRestored(
        _ result: any Sendable, at position: SnapshotPosition,
        into directives: inout [ReplicaDirective]
    ) {
        guard let arrival = snapshots.arrival, arrival.position == position, arrival.isWhole else {
            return directives.append(.release(result))
        }
        guard let result = result as? SnapshotRestoration<Machine>.Outcome else {
            unreachable("\(group) got the state of another machine")
        }
        switch result {
        case .success(let (restored, body)):
            snapshots.arrival?.restored = restored
            guard let whole = snapshots.arrival.take() else { return }
            if let older = snapshots.stalled { directives.append(.release(older)) }
            snapshots.stalled = (whole, body)
            let flush = restored.machine.lastFlush
            if isPlanted(.installedWithoutRuns) {
                return runsArrived(through: flush, into: &directives)
            }
            guard flush.number > 0 else { return runsArrived(through: flush, into: &directives) }
            directives.append(.awaitRuns(through: flush, awaited(of: restored)))
        case .failure(let failure):
            snapshots.arrival = nil
            refuse(arrival, failure, into: &directives)
            dropStalledArrival(into: &directives)
        }
    }

    /// The files besides history files for which the snapshot must wait, such as attachment parts.
    private func awaited(of restored: SnapshotState<Machine>.Restored) -> FlushedContents {
        if isPlanted(.installedWithoutParts) { return FlushedContents() }
        return restored.contents.value
    }

    /// Saves the received snapshot, now that its history files are here. They must come first,
    /// because a replica may count for a majority only with all its history.
    mutating func runsArrived(
        through flush: HistoryFlush, into directives: inout [ReplicaDirective]
    ) {
        // A newer snapshot that is being restored takes the place of this one.
        guard let (arrival, body) = snapshots.stalled, let restored = arrival.restored,
            restored.machine.lastFlush == flush, snapshots.arrival?.isWhole != true
        else { return }
        // While the snapshot waited for its files, the log may have caught up with it.
        guard flush.number == 0 || arrival.position.index > raft.commitIndex else {
            return dropStalledArrival(into: &directives)
        }
        snapshots.dropArrival(into: &directives)
        (snapshots.stalled, snapshots.arrival) = (nil, arrival)
        directives.append(
            .save(
                SnapshotMaterial(
                    group: group, position: arrival.position, origin: .received(from: arrival.from),
                    configuration: restored.configuration, body: body,
                    bodyChecksum: restored.bodyChecksum)))
    }

    mutating func dropStalledArrival(into directives: inout [ReplicaDirective]) {
        guard let stalled = snapshots.stalled.take() else { return }
        directives.append(.release(stalled))
        giveUp(stalled.arrival, into: &directives)
    }

    /// Stops waiting for the snapshot's history files, and tells the sender that it was refused.
    private func giveUp(
        _ arrival: SnapshotState<Machine>.Arrival, into directives: inout [ReplicaDirective]
    ) {
        if Machine.keepsHistory { directives.append(.awaitRuns(through: nil)) }
        directives.append(
            .sendPieceResult(
                SnapshotPieceResult(position: arrival.position, nextOffset: 0, outcome: .refused),
                to: arrival.from))
    }

    /// The disk has no space for the snapshot. The leader will send another one.
    mutating func dropArrival(
        _ position: SnapshotPosition, into directives: inout [ReplicaDirective]
    ) {
        guard let arrival = snapshots.arrival, arrival.position == position else { return }
        snapshots.dropArrival(into: &directives)
        giveUp(arrival, into: &directives)
    }

    /// Replaces the state with the received snapshot, whose file and log record are both durable.
    mutating func installArrival(
        _ position: SnapshotPosition, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        guard let arrival = snapshots.arrival, arrival.position == position,
            let restored = arrival.restored
        else { return }
        snapshots.arrival = nil
        if restored.machine.lastFlush.number > 0 {
            directives += [
                .keepRuns(through: restored.machine.lastFlush), .awaitRuns(through: nil),
            ]
        }
        if raft.installSnapshot(
            position, configuration: restored.configuration, at: now, into: &raftDirectives)
        {
            directives.append(.release(machine))
            machine = restored.machine
            flushes.unwritten = []
            applied = position.index
            installationsCount += 1
            logTime = restored.logTime
            loggedRules = restored.rules
            followRules()
            snapshots.lastBytes = restored.bytes
            snapshots.bytesSince = 0
            snapshots.entriesSince = 0
            // Answer the commands that this replica proposed as a leader. Up to the snapshot's
            // index, their outcome is unknown. A later one from an earlier term can never commit.
            while let waiting = pending.removeFirst(decidedAt: position.index, position.term) {
                directives.append(
                    .reply(waiting.requester, waiting.index > position.index ? .lost : .unknown))
            }
        } else {
            directives.append(.release(arrival))
        }
        directives.append(
            .sendPieceResult(
                SnapshotPieceResult(position: position, nextOffset: 0, outcome: .done),
                to: arrival.from))
    }
}
