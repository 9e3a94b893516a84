import Raft
import Base
import Settings

/// A leader sends a snapshot to followers that need entries which it has compacted.
///
/// The leader encodes its state once for all followers that wait. The code calls that encoded
/// snapshot the *offer*. Each follower gets it in pieces. The next piece is sent when the one
/// before was answered and the node's rate limit allows it. The answer names the offset at which to
/// continue, so an interrupted transfer resumes.
extension ReplicaInstance {
    /// If a follower asks this often in a row for bytes that it was sent, the transfer ends. Raft
    /// starts another one later.
    private static var repeatsMaximum: Int { 8 }

    mutating func prepareTransfer(
        to member: RaftMember, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        if let offer = snapshots.offer {
            // A follower refuses a snapshot whose history files have been merged with later ones,
            // so a refused snapshot must be made anew.
            let isOutdated = offer.isRefused && machine.lastFlush.number > 0
            if logContinues(from: offer.position), !isOutdated {
                return begin(offer.position, to: member, at: now, into: &directives)
            }
            for (other, transfer) in snapshots.transfers
            where other != member && transfer.position == offer.position {
                endTransfer(to: other, succeeded: false, at: now)
            }
        }
        snapshots.dropOffer(into: &directives)
        let position = snapshots.encoding ?? appliedPosition
        snapshots.transfers[member] = SnapshotState<Machine>.Transfer(
            position: position, phase: .encoding)
        guard snapshots.encoding == nil else { return }
        snapshots.encoding = position
        directives.append(.encode(.transfer(position), encodingOfState))
    }

    /// Whether the log still holds what follows `position`.
    private func logContinues(from position: SnapshotPosition) -> Bool {
        raft.firstIndex <= position.index.next
    }

    /// A worker has encoded the state. Starts the transfer to each follower that waits for it.
    mutating func offer(
        _ stream: SnapshotStream, at position: SnapshotPosition, _ now: Instant,
        into directives: inout [ReplicaDirective]
    ) {
        guard snapshots.encoding == position else { return directives.append(.release(stream)) }
        snapshots.encoding = nil
        guard isLeader else { return directives.append(.release(stream)) }
        snapshots.offer = SnapshotState<Machine>.Offer(
            position: position, stream: stream, lastUse: now,
            logBytesLeft: snapshots.bytesSince + stream.bytes.count + settings.keptBytesMaximum)
        for (member, transfer) in snapshots.transfers where transfer.position == position {
            begin(position, to: member, at: now, into: &directives)
        }
    }

    private mutating func begin(
        _ position: SnapshotPosition, to member: RaftMember, at now: Instant,
        into directives: inout [ReplicaDirective]
    ) {
        snapshots.transfers[member] = SnapshotState<Machine>.Transfer(
            position: position, phase: .queued(offset: 0))
        wantPiece(to: member, from: 0, at: now, into: &directives)
    }

    /// Asks the node's rate limiter for permission to send the piece at `offset`.
    private mutating func wantPiece(
        to member: RaftMember, from offset: Int, at now: Instant,
        into directives: inout [ReplicaDirective]
    ) {
        guard let total = snapshots.offer?.stream.bytes.count else { return }
        snapshots.offer?.lastUse = now
        snapshots.transfers.update(member) { $0.phase = .queued(offset: offset) }
        let bytes = min(settings.snapshotPartBytes, total - offset)
        directives.append(.wantPiece(bytes: bytes, to: member))
    }

    mutating func sendPiece(
        to member: RaftMember, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        guard let transfer = snapshots.transfers[member], let offer = snapshots.offer,
            case .queued(let offset) = transfer.phase, offer.position == transfer.position
        else { return }
        let stream = offer.stream
        let end = min(offset + settings.snapshotPartBytes, stream.bytes.count)
        let deadline = now + settings.snapshotAnswerTimeout
        snapshots.transfers.update(member) { $0.phase = .sent(offset: offset, deadline: deadline) }
        directives.append(
            .sendPiece(
                SnapshotPiece(
                    position: transfer.position, offset: UInt64(offset),
                    totalBytes: UInt64(stream.bytes.count), checksum: stream.checksum,
                    bytes: stream.bytes.slice(offset..<end)),
                to: member))
    }

    mutating func receive(
        _ result: SnapshotPieceResult, from member: RaftMember, at now: Instant,
        into directives: inout [ReplicaDirective]
    ) {
        guard let transfer = snapshots.transfers[member], transfer.position == result.position,
            case .sent(let offset, _) = transfer.phase,
            let total = snapshots.offer?.stream.bytes.count
        else { return }
        switch result.outcome {
        case .goOn where result.nextOffset < UInt64(total):
            let next = Int(result.nextOffset)
            let repeats = next <= offset ? transfer.repeats + 1 : 0
            if repeats > Self.repeatsMaximum {
                endTransfer(to: member, succeeded: false, at: now)
            } else {
                snapshots.transfers.update(member) { $0.repeats = repeats }
                wantPiece(to: member, from: next, at: now, into: &directives)
            }
        case .goOn: break
        case .done, .refused:
            if result.outcome == .refused { snapshots.offer?.isRefused = true }
            endTransfer(to: member, succeeded: result.outcome == .done, at: now)
        }
        translate(at: now, into: &directives)
    }

    // MARK: Ending transfers

    /// The connection for large transfers to `node` broke. Raft asks for a snapshot again when the
    /// follower responds. Both sides keep their bytes, so the transfer then resumes.
    mutating func bulkLinkLost(
        to node: NodeID, at now: Instant, into directives: inout [ReplicaDirective]
    ) {
        for member in snapshots.transfers.keys where member.node == node {
            endTransfer(to: member, succeeded: false, at: now)
        }
        translate(at: now, into: &directives)
    }

    /// Ends transfers to silent followers. It also drops an offer that is no longer used, and on a
    /// follower a partly received snapshot (`arrival`) that gets no more pieces.
    mutating func giveUpLateTransfers(at now: Instant, into directives: inout [ReplicaDirective]) {
        for (member, transfer) in snapshots.transfers {
            guard case .sent(_, let deadline) = transfer.phase, deadline <= now else { continue }
            endTransfer(to: member, succeeded: false, at: now)
        }
        if let offer = snapshots.offer, snapshots.transfers.isEmpty,
            now - offer.lastUse >= settings.snapshotResumeTimeout
        {
            snapshots.dropOffer(into: &directives)
        }
        if let arrival = snapshots.arrival, !arrival.isWhole,
            now - arrival.lastPiece >= settings.snapshotResumeTimeout
        {
            snapshots.dropArrival(into: &directives)
        }
    }

    /// Drops all transfers, because this replica no longer leads.
    mutating func forgetTransfers(into directives: inout [ReplicaDirective]) {
        snapshots.transfers = SortedMap()
        snapshots.dropOffer(into: &directives)
    }

    /// Replicas outside the configuration get nothing more; Raft does not track them either.
    mutating func forgetTransfers(outside configuration: RaftConfiguration) {
        for member in snapshots.transfers.keys where !configuration.contains(member) {
            snapshots.transfers.removeValue(forKey: member)
        }
    }

    mutating func endTransfer(to member: RaftMember, succeeded: Bool, at now: Instant) {
        guard let transfer = snapshots.transfers.removeValue(forKey: member) else { return }
        snapshots.offer?.lastUse = now
        raft.snapshotSendDidEnd(
            to: member, position: transfer.position, succeeded: succeeded, at: now,
            into: &raftDirectives)
    }
}
