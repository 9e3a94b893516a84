import FaultTesting
import Raft
import Base

/// Snapshots: saved, sent in pieces, received, and installed once they are durable.
extension RaftWorld {
    mutating func saveSnapshot(_ host: Int) {
        guard !hosts[host].isSaving, hosts[host].incomingSnapshot == nil,
            let saved = currentState(host),
            saved.position.index > hosts[host].raft.snapshotPosition?.index ?? .zero
        else { return }
        hosts[host].isSaving = true
        hosts[host].entriesSinceSnapshot = 0
        appendToDisk(.saved(saved), host)
    }

    private func currentState(_ host: Int) -> SavedSnapshot? {
        let applied = hosts[host].machine.applied
        guard applied > .zero, let term = hosts[host].raft.term(at: applied) else { return nil }
        return SavedSnapshot(
            position: SnapshotPosition(index: applied, term: term), machine: hosts[host].machine,
            configuration: hosts[host].raft.configuration(at: applied))
    }

    mutating func snapshotSaved(_ saved: SavedSnapshot, _ host: Int) {
        hosts[host].isSaving = false
        guard saved.position.index > hosts[host].raft.snapshotPosition?.index ?? .zero else {
            return
        }
        let moment = hosts[host].clock.monotonic(at: now)
        hosts[host].raft.snapshotDidSave(saved.position, at: moment, into: &directives)
        let index = hosts[host].raft.compactionIndex(keeping: layout.keptEntries)
        hosts[host].raft.compact(through: index)
    }

    // MARK: Sending

    mutating func beginSnapshotTransfer(from host: Int, to member: RaftMember) {
        let peer = Int(member.node.rawValue) - 1
        guard let saved = currentState(host) else {
            let moment = hosts[host].clock.monotonic(at: now)
            hosts[host].raft.snapshotSendDidEnd(
                to: member, position: .zero, succeeded: false, at: moment, into: &directives)
            return
        }
        // Only one replica of a node is sent a snapshot at a time.
        if hosts[host].outgoingSnapshots[peer] != nil { endTransfer(host, peer, nil) }
        hosts[host].outgoingSnapshots[peer] = RaftHost.OutgoingSnapshot(
            snapshot: saved, receiver: member)
        sendPart(from: host, to: peer)
    }

    private mutating func sendPart(from host: Int, to peer: Int) {
        guard let transfer = hosts[host].outgoingSnapshots[peer] else { return }
        send(
            SnapshotMessage(
                from: host, to: peer, fromReplica: hosts[host].replica,
                toReplica: transfer.receiver.replica, toIncarnation: hosts[peer].incarnation,
                position: transfer.snapshot.position,
                kind: .part(
                    transfer.snapshot, part: transfer.nextPart, parts: layout.snapshotParts)))
    }

    /// Snapshots have a connection of their own. Pieces are delayed but not lost, unless the
    /// connection breaks; then both ends notice.
    private mutating func send(_ message: SnapshotMessage) {
        let delay = layout.delayMean * 4
        let time = now.advanced(
            by: LinkTable.delayMinimum + networkRandom.delay(around: delay))
        guard hosts[message.to].isUp, !links[message.from, message.to].isBlocked else {
            return breakConnection(message)
        }
        events.schedule(.snapshotMessage(message), at: time)
    }

    private mutating func breakConnection(_ message: SnapshotMessage) {
        for (host, peer) in [(message.from, message.to), (message.to, message.from)] {
            let time = now.advanced(
                by: Nanoseconds.millisecond * networkRandom.within(5...60 as ClosedRange<Int64>))
            events.schedule(.connectionLost(host: host, peer: peer, refused: false), at: time)
        }
    }

    /// Ends the transfers whose connection has broken.
    mutating func transferConnectionLost(_ host: Int, _ peer: Int) {
        if let incomingSnapshot = hosts[host].incomingSnapshot,
            incomingSnapshot.from.node == hosts[peer].node,
            !incomingSnapshot.isRecorded
        {
            hosts[host].incomingSnapshot = nil
        }
        if hosts[host].outgoingSnapshots[peer] != nil { endTransfer(host, peer, nil) }
    }

    private mutating func endTransfer(
        _ host: Int, _ peer: Int, _ position: SnapshotPosition?
    ) {
        guard let transfer = hosts[host].outgoingSnapshots[peer] else { return }
        hosts[host].outgoingSnapshots[peer] = nil
        let moment = hosts[host].clock.monotonic(at: now)
        hosts[host].raft.snapshotSendDidEnd(
            to: transfer.receiver, position: transfer.snapshot.position, succeeded: position != nil,
            at: moment, into: &directives)
    }

    // MARK: Receiving

    mutating func deliver(_ message: SnapshotMessage) {
        let host = message.to
        guard hosts[host].incarnation == message.toIncarnation, hosts[host].isUp,
            hosts[host].replica == message.toReplica
        else {
            return breakConnection(message)
        }
        if hosts[host].status == .paused {
            return hosts[host].backlog.append(.snapshotMessage(message))
        }
        transcript.mix(UInt64(bitPattern: now.nanoseconds), 0x9A2C << 32 | UInt64(host))
        switch message.kind {
        case .part(let saved, let part, let parts): receivePart(message, saved, part, of: parts)
        case .received(let count):
            guard hosts[host].outgoingSnapshots[message.from]?.snapshot.position == message.position
            else {
                return
            }
            hosts[host].outgoingSnapshots[message.from]?.nextPart = count
            sendPart(from: host, to: message.from)
        case .done(let succeeded):
            guard hosts[host].outgoingSnapshots[message.from]?.snapshot.position == message.position
            else {
                return
            }
            endTransfer(host, message.from, succeeded ? message.position : nil)
        }
        finishStep(host)
    }

    private mutating func receivePart(
        _ message: SnapshotMessage, _ saved: SavedSnapshot, _ part: Int, of parts: Int
    ) {
        let host = message.to
        let sender = RaftMember(node: hosts[message.from].node, replica: message.fromReplica)
        guard message.position.index > hosts[host].raft.commitIndex else {
            return answer(message, .done(succeeded: true))
        }
        if part == 0, hosts[host].incomingSnapshot?.isRecorded != true {
            hosts[host].incomingSnapshot = RaftHost.IncomingSnapshot(
                from: sender, position: message.position)
        }
        guard let incomingSnapshot = hosts[host].incomingSnapshot, incomingSnapshot.from == sender,
            incomingSnapshot.position == message.position, !incomingSnapshot.isRecorded,
            incomingSnapshot.parts == part
        else { return answer(message, .done(succeeded: false)) }
        hosts[host].incomingSnapshot?.parts = part + 1
        guard part + 1 == parts else { return answer(message, .received(part + 1)) }
        hosts[host].incomingSnapshot?.isRecorded = true
        appendToDisk(.received(saved, from: sender), host)
    }

    private mutating func answer(_ message: SnapshotMessage, _ kind: SnapshotMessage.Kind) {
        send(
            SnapshotMessage(
                from: message.to, to: message.from, fromReplica: hosts[message.to].replica,
                toReplica: message.fromReplica, toIncarnation: hosts[message.from].incarnation,
                position: message.position, kind: kind))
    }

    /// The snapshot and its record are durable, so it can be installed.
    mutating func install(_ saved: SavedSnapshot, from sender: RaftMember, _ host: Int) {
        guard hosts[host].incomingSnapshot?.position == saved.position else { return }
        hosts[host].incomingSnapshot = nil
        let moment = hosts[host].clock.monotonic(at: now)
        let isInstalled = hosts[host].raft.installSnapshot(
            saved.position, configuration: saved.configuration, at: moment, into: &directives)
        if isInstalled {
            hosts[host].machine = saved.machine
            hosts[host].entriesSinceSnapshot = 0
            let last = hosts[host].raft.lastIndex
            invariants.recordInstall(saved, of: host, last: last)
            hosts[host].pendingWrites = []
            transcript.record(now, "n\(host + 1) installs \(saved.position) of \(sender)")
        }
        let peer = Int(sender.node.rawValue) - 1
        send(
            SnapshotMessage(
                from: host, to: peer, fromReplica: hosts[host].replica,
                toReplica: sender.replica, toIncarnation: hosts[peer].incarnation,
                position: saved.position,
                kind: .done(succeeded: true)))
    }
}
