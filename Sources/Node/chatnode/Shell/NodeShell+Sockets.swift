import Base
import ClusterNode
import Configuration
import SystemIO

/// Reads, writes and closes open sockets.
///
/// A connection is dirty if it has new bytes to write. Its backlog is the bytes that its socket has
/// not taken yet. It is handed over while another thread uses its socket. A closed connection first
/// drains, that is, sends its last bytes, and then lingers until the other side closes too.
extension NodeShell {
    // MARK: Reading

    /// The most bytes of one read until the TLS handshake is over. This bounds the bytes that wait
    /// for the handshake threads. It also bounds the plain text that they return, whose handling
    /// does not count towards the time that a loop iteration may spend on clients.
    private static var handshakeReadBytes: Int { 4 << 10 }

    /// Handles the poll's report on a socket. A peer is read at once. A client is only added to the
    /// list that `handleClients` reads later in this iteration.
    func handle(_ item: EventPoll.Ready, of connection: ShellConnection) {
        guard connection.port == .peer else {
            if item.isWritable, connection.queuedBytes > 0 { markDirty(connection) }
            connection.input.add(item)
            return updateInterest(of: connection)
        }
        if connection.phase == .connecting { return finishDialing(connection) }
        if item.isWritable { flush(connection) }
        // The poll reports a broken connection again and again, whatever it waits for.
        if item.isBroken, !connection.wantsBytes { drop(connection) }
        guard connection.phase != .closed, connection.phase != .refused else { return }
        if item.isReadable || item.isBroken { read(peer: connection) }
    }

    /// Reads from a peer. While clients wait to be read, they use their full time in each loop
    /// iteration. With only one read in each, a peer's messages would pile up, and its heartbeats
    /// would be late. So this reads on while the buffer comes back full, until the peers have had
    /// as much time as the clients get.
    private func read(peer: ShellConnection) {
        while read(peer) == buffer.capacity, peer.phase == .open, !waiting.isEmpty {
            let now = SystemClock.instant()
            let end = peersReadEnd ?? now + .nanoseconds(fullTurnNanoseconds)
            peersReadEnd = end
            if end <= now { return }
        }
    }

    /// Reads once from the socket, and returns how many bytes have come.
    func read(_ connection: ShellConnection, bytesMaximum: Int = .max) -> Int {
        let transport = connection.transport
        let isNew = connection.awaitsFirstByte || transport.isInHandshake
        let limit = min(bytesMaximum, isNew ? Self.handshakeReadBytes : buffer.capacity)
        do {
            let outcome = try transport.socket.read(into: buffer, bytesMaximum: limit)
            connection.input.didRead(outcome, of: limit)
            switch outcome {
            case .read(let count):
                if connection.phase != .lingering { try receive(count: count, connection) }
                return count
            case .wouldBlock: break
            case .ended: inputEnded(connection)
            }
        } catch {
            fail(connection, error)
        }
        return 0
    }

    /// Handles the first `count` bytes of `buffer`.
    private func receive(count: Int, _ connection: ShellConnection) throws(TLSFailure) {
        connection.wasRead = true
        if connection.awaitsFirstByte {
            let byte: UInt8 = buffer.withBytes(count) { $0[0] }
            guard try acceptFirstByte(byte, of: connection) else { return }
        }
        if connection.canHandOverHandshake {
            var task = connection.handOver()
            (task.received, task.isFirst) = (buffer.bytes(count), !task.transport.hasWritten)
            return threads.begin(handshake: task)
        }
        if connection.transport.tls != nil { markDirty(connection) }
        deliver(try connection.transport.decrypt(first: count, of: buffer), from: connection)
    }

    func deliver(_ plain: Bytes, from connection: ShellConnection) {
        if connection.phase == .open, !plain.isEmpty {
            let activity = TurnProfile.Activity(reading: connection.port)
            if connection.port == .peer {
                handle(.peerReceived(connection.id, plain), as: activity)
            } else if connection.refusesMessages {
                handle(.overdueClientReceived(connection.id, plain), as: activity)
            } else {
                handle(.clientReceived(connection.id, plain), as: activity)
            }
        }
        if connection.transport.tls?.isEnded == true { inputEnded(connection) }
    }

    private func inputEnded(_ connection: ShellConnection) {
        guard connection.port != .peer, connection.phase != .lingering else {
            return drop(connection)
        }
        connection.isHalfClosed = true
        if connection.phase == .open { handle(.clientHalfClosed(connection.id)) }
        markDirty(connection)
    }

    /// For the node, a broken connection is the same as a closed one.
    func fail(_ connection: ShellConnection, _ error: any Error) {
        if let failure = error as? TLSFailure { return failTLS(of: connection, failure) }
        drop(connection)
    }

    // MARK: Writing

    /// The most clients that this thread writes to in one go. A node that gets fenced closes all
    /// clients at once, and heartbeats must not wait for that many system calls.
    static var socketCallsMaximum: Int { 512 }
    /// The most of these writes that also end the connection, which costs several times as much.
    /// It also limits the drops after a timeout in one iteration. It exceeds what an iteration
    /// accepts, so that closing keeps up.
    static var closesMaximum: Int { 128 }

    func send(_ bytes: Bytes, over id: ConnectionID) {
        guard let connection = connections[id],
            connection.phase == .open || connection.phase == .connecting
        else { return }
        connection.append(bytes)
        markDirty(connection)
    }

    func markDirty(_ connection: ShellConnection) {
        guard !connection.isDirty else { return }
        connection.isDirty = true
        if connection.port == .peer {
            dirtyPeers.append(connection)
        } else {
            dirty.append(connection)
        }
    }

    /// Writes to all connections that have new bytes. Peers come first: they can work while this
    /// node goes on, and there are few.
    func flushDirty() {
        for connection in dirtyPeers {
            connection.isDirty = false
            flush(connection)
        }
        dirtyPeers.removeAll(keepingCapacity: true)
        guard !dirty.isEmpty else { return }
        let clients = dirtyBuffers.take(&dirty)
        flush(clients: clients)
        dirtyBuffers.giveBack(clients)
    }

    /// A connection that is handed over is flushed when it has come back.
    func flush(_ connection: ShellConnection) {
        let isDraining = connection.phase == .draining
        guard isDraining || connection.phase == .open else { return }
        guard !connection.isHandedOver else { return recordBacklog(of: connection) }
        do {
            if isDraining { connection.transport.tls?.end() }
            let count = try connection.transport.flush(isLast: isDraining)
            connection.queuedBytes = connection.transport.queuedBytes
            if isDraining { try continueDraining(connection, hasProgress: count > 0) }
        } catch {
            return fail(connection, error)
        }
        updateInterest(of: connection)
        recordBacklog(of: connection)
    }

    func recordBacklog(of connection: ShellConnection) {
        if connection.backlogBytes != connection.reportedBacklog, connection.phase == .open,
            connection.port != .admin
        {
            backlogs.append(connection)
        }
    }

    func reportBacklogs() {
        guard !backlogs.isEmpty else { return }
        let changed = backlogs
        backlogs.removeAll(keepingCapacity: true)
        for connection in changed where connections[connection.id] != nil {
            connection.reportedBacklog = connection.backlogBytes
            let bytes = connection.reportedBacklog
            handle(
                connection.port == .peer
                    ? .peerBacklog(connection.id, bytes: bytes)
                    : .clientBacklog(connection.id, bytes: bytes))
        }
    }

    /// A paused client is not read until it is resumed: what it sends waits in its own buffers.
    func pause(_ id: ConnectionID, _ isPaused: Bool) {
        guard let connection = connections[id] else { return }
        connection.isPaused = isPaused
        updateInterest(of: connection)
    }

    /// Tells the poll which events a connection waits for, and adds a client with input to
    /// `readyClients`. Call it after each change of the connection's state.
    func updateInterest(of connection: ShellConnection) {
        guard connection.phase != .closed else { return }
        if connection.needsListing {
            connection.isListed = true
            readyClients.append(connection)
        }
        let interest = connection.wantedInterest
        guard interest != connection.interest else { return }
        connection.interest = interest
        do throws(SystemCallFailure) {
            try poll.change(connection, key: connection.id.rawValue, to: interest)
        } catch {
            unreachable("\(connection.id) is in the poll: \(error)")
        }
    }

    // MARK: Closing

    /// Closes a client's connection when everything is sent, or after 30 s without progress.
    func close(_ id: ConnectionID) {
        guard let connection = connections[id] else { return }
        if connection.phase == .connecting { drop(connection) }
        guard connection.phase == .open, !holdIfUnwelcome(connection) else { return }
        connection.phase = .draining
        guard connection.port == .peer else { return markDirty(connection) }
        flush(connection)
        drop(connection)
    }

    /// Closing a peer or a ZooKeeper client that was never answered is a refusal. This delays it,
    /// so that the other side cannot come back at once. Returns false if the caller must close it.
    func holdIfUnwelcome(_ connection: ShellConnection) -> Bool {
        guard connection.isUnwelcome, let end = delayOfRefusal() else { return false }
        counts.change(connection.port, of: connection.host, by: -1)
        hold(connection, until: end)
        return true
    }

    /// Until when a connection that is refused now stays open; nil if it is closed at once.
    func delayOfRefusal() -> Instant? {
        guard hasLimits, counts.hasRoomForRefused(in: descriptors) else { return nil }
        return refusals.next(at: SystemClock.instant())
    }

    /// Keeps a refused connection open until `end`, so that its client cannot come back at once.
    ///
    /// - Precondition: the connection is in the poll, and `counts` does not include it.
    func hold(_ connection: ShellConnection, until end: Instant) {
        connection.phase = .refused
        counts.refused += 1
        closing.set(connection.id, atNanoseconds: end.nanoseconds)
        updateInterest(of: connection)
    }

    private func continueDraining(_ connection: ShellConnection, hasProgress: Bool)
        throws(SystemCallFailure)
    {
        let isSent = connection.queuedBytes == 0
        if isSent, connection.isHalfClosed { return drop(connection) }
        if isSent, !connection.awaitsHandshake {
            // Ends only the sending direction, so that the other side can read everything first.
            try connection.transport.socket.endWriting()
            connection.phase = .lingering
        }
        guard hasProgress || !closing.contains(connection.id) else { return }
        // Drop the connection after 2 s of lingering, or after 30 s of draining without progress.
        let end = SystemClock.instant() + .seconds(isSent ? 2 : 30)
        closing.set(connection.id, atNanoseconds: end.nanoseconds)
    }

    func closeDrained(at now: Instant) {
        for _ in 0..<Self.closesMaximum {
            guard let id = closing.popDue(atNanoseconds: now.nanoseconds) else { return }
            guard let connection = connections[id] else { continue }
            if connection.isHandedOver {
                closing.set(id, atNanoseconds: (now + .seconds(1)).nanoseconds)
            } else {
                drop(connection)
            }
        }
    }

    /// Closes the socket at once. Tells the node if it still considers the connection open.
    func drop(_ connection: ShellConnection) {
        guard connections.removeValue(forKey: connection.id) != nil else { return }
        let wasOpen = connection.phase == .open
        if let attempt = connection.dial { peers.failed(attempt) }
        if connection.phase == .refused {
            counts.refused -= 1
        } else {
            counts.change(connection.port, of: connection.host, by: -1)
        }
        connection.phase = .closed
        closing.cancel(connection.id)
        oldConnections.remove(connection.id)
        do throws(SystemCallFailure) { try poll.remove(connection.transport.socket) } catch {
            unreachable("\(connection.id) was in the poll: \(error)")
        }
        guard wasOpen else { return }
        handle(connection.port == .peer ? .peerClosed(connection.id) : .clientClosed(connection.id))
    }

    /// Sends what still waits before the process ends.
    func flushAll() {
        awaitWrites()
        for id in connections.sortedKeys() {
            if let connection = connections[id] { flush(connection) }
        }
    }
}
