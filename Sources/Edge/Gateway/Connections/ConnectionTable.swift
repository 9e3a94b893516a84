import Base

/// All connections of clients, whatever their protocol. It decides when their output leaves, and
/// keeps one timer for each. A long-polling session counts as a connection too, but has no socket,
/// so its output goes to the `PollTable`.
struct ConnectionTable: Sendable {
    /// A deadline that is further away than this is rounded down to a multiple of
    /// `tickNanoseconds`.
    private static let farNanoseconds: Int64 = 10_000_000_000
    private static let tickNanoseconds: Int64 = 250_000_000

    private var connections = SlotTable<ConnectionID, ClientConnection>()
    private var timers = DeadlineQueue<ConnectionID>()
    /// Connections that got output in this iteration of the event loop. The output of some may have
    /// been sent already.
    private var written: [ConnectionID] = []
    private var deferred = DeferredOutput()

    var count: Int { connections.count }
    var sortedKeys: [ConnectionID] { connections.sortedKeys }

    var nextDeadline: Instant? {
        Instant.earliest(
            timers.earliestNanoseconds.map(Instant.init(nanoseconds:)), deferred.nextDeadline)
    }

    @inline(__always) func contains(_ connection: ConnectionID) -> Bool {
        connections.contains(connection)
    }

    /// Returns a copy of the connection's state. Code that runs for each frame uses `update`
    /// instead.
    subscript(connection: ConnectionID) -> ClientConnection? { connections[connection] }

    /// Reads or changes a connection in place. Returns nil if it is closed.
    @discardableResult @inline(__always)
    mutating func update<Result>(
        _ connection: ConnectionID, _ body: (inout ClientConnection) -> Result
    ) -> Result? {
        connections.update(connection, body)
    }

    mutating func insert(_ state: ClientConnection, as connection: ConnectionID) {
        connections.insert(state, as: connection)
    }

    mutating func remove(_ connection: ConnectionID) {
        if update(connection, { $0.scheduled != nil }) == true { timers.cancel(connection) }
        connections.remove(connection)
    }

    // MARK: - Output

    /// Adds what `body` writes to the output, which `flushWritten` sends.
    @inline(__always) mutating func write(
        _ kind: ClientConnection.OutputKind, to connection: ConnectionID, at now: Instant,
        _ body: (inout ByteWriter) -> Void
    ) {
        let isNew = connections.update(connection) { $0.write(kind, at: now, body) }
        if isNew == true { written.append(connection) }
    }

    /// Sends the output so far, and then `bytes` without a copy.
    mutating func send(
        _ bytes: Bytes, to connection: ConnectionID, at now: Instant, _ polls: inout PollTable,
        into directives: inout [GatewayDirective]
    ) {
        flush(connection, at: now, &polls, into: &directives)
        let sent: Void? = connections.update(connection) { $0.backlog.send(bytes.count, at: now) }
        if sent != nil { Self.emit(bytes, to: connection, &polls, into: &directives) }
    }

    /// Sends the output of this iteration of the event loop. If many connections have output, chat
    /// entries for a socket that was written a moment ago wait briefly, to share one write with
    /// later entries.
    mutating func flushWritten(
        at now: Instant, _ polls: inout PollTable, into directives: inout [GatewayDirective]
    ) {
        guard !written.isEmpty else { return }
        let isBusy = written.count >= DeferredOutput.socketsMinimum
        for connection in written {
            if isBusy, !PollTable.owns(connection),
                connections.update(connection, { $0.deferOutput(at: now) }) == true
            {
                deferred.add(connection, at: now)
            } else {
                flush(connection, at: now, &polls, into: &directives)
            }
        }
        written.removeAll(keepingCapacity: true)
    }

    /// Sends the entries that have waited long enough.
    mutating func flushDeferred(
        at now: Instant, _ polls: inout PollTable, into directives: inout [GatewayDirective]
    ) {
        for due in deferred.takeDue(at: now) { flush(due, at: now, &polls, into: &directives) }
    }

    /// Sends the output that has been written so far.
    mutating func flush(
        _ connection: ConnectionID, at now: Instant, _ polls: inout PollTable,
        into directives: inout [GatewayDirective]
    ) {
        if let bytes = connections.update(connection, { $0.takeOutput(at: now) }) ?? nil {
            Self.emit(bytes, to: connection, &polls, into: &directives)
        }
    }

    private static func emit(
        _ bytes: Bytes, to connection: ConnectionID, _ polls: inout PollTable,
        into directives: inout [GatewayDirective]
    ) {
        guard !PollTable.owns(connection) else { return polls.append(bytes, to: connection) }
        directives.append(.send(connection, bytes))
    }

    // MARK: - Timers

    /// Makes the connection's timer fire at `deadline` or earlier.
    mutating func schedule(_ connection: ConnectionID, by deadline: Instant, at now: Instant) {
        guard let scheduled = connections.update(connection, { $0.scheduled }) else { return }
        if let scheduled, scheduled <= deadline { return }
        var due = deadline.nanoseconds
        // A distant deadline has nearly always moved before its timer fires. Round it down, so that
        // one wake-up checks many such connections.
        if due - now.nanoseconds > Self.farNanoseconds { due -= due % Self.tickNanoseconds }
        connections.update(connection) { $0.scheduled = Instant(nanoseconds: due) }
        timers.set(connection, atNanoseconds: due)
    }

    /// The next connection whose timer has fired.
    mutating func takeDue(at now: Instant) -> ConnectionID? {
        guard let connection = timers.popDue(atNanoseconds: now.nanoseconds) else { return nil }
        connections.update(connection) { $0.scheduled = nil }
        return connection
    }
}
