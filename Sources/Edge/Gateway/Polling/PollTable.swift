import Base
import ClientOperations

/// The long-polling sessions of this node. Each has a connection id, although it has no socket.
struct PollTable: Sendable {
    typealias Answer = (PollCaller, OperationResult)

    /// The connection ids of real sockets are below this number, and those of polled sessions above
    /// it.
    private static let firstConnection: UInt64 = 1 << 63

    private var sessions = HashTable<ConnectionID, PollSession>()
    /// When waiting requests are answered in any case.
    private var deadlines = DeadlineQueue<ConnectionID>()
    /// The sessions that may have an answer at the end of this iteration of the event loop.
    private var woken: [ConnectionID] = []
    /// Empty answers for the `GET`s that a newer one has replaced in this iteration.
    private var replaced: [Answer] = []
    private var lastConnection = firstConnection

    /// Whether the id belongs to a polled session, and not to a socket.
    static func owns(_ connection: ConnectionID) -> Bool { connection.rawValue >= firstConnection }

    var nextDeadline: Instant? { deadlines.earliestNanoseconds.map(Instant.init(nanoseconds:)) }

    /// Adds a session. `request` is the HTTP request that brought the client's `hello`.
    mutating func add(greetedBy request: RequestContext) -> ConnectionID {
        lastConnection += 1
        sessions[ConnectionID(lastConnection)] = PollSession(greetedBy: request)
        return ConnectionID(lastConnection)
    }

    mutating func append(_ bytes: Bytes, to connection: ConnectionID) {
        sessions[connection]?.append(bytes)
        woken.append(connection)
    }

    func contains(_ connection: ConnectionID) -> Bool { sessions[connection] != nil }

    func backlogBytes(of connection: ConnectionID) -> Int? { sessions[connection]?.backlogBytes }

    /// Remembers that the pushed frame with the number `push` has this entry, so that `withdraw`
    /// can find the frame.
    mutating func record(_ entry: PushedEntry, push: UInt64, on connection: ConnectionID) {
        sessions[connection]?.record(entry, push: push)
    }

    /// These texts were edited or deleted. The client gets a `gap` in place of each waiting frame
    /// that has one of them.
    mutating func withdraw(_ texts: OutdatedTexts, from connection: ConnectionID) {
        if Self.owns(connection) { sessions[connection]?.withdraw(texts) }
    }

    /// Lets a `GET` wait for frames, in place of an earlier one. `ack` is the number of frames that
    /// the client has received. Returns false if there is no such session, or if the session has
    /// not had that many frames.
    mutating func receive(
        on connection: ConnectionID, for caller: PollCaller, ack: UInt64, within wait: Duration,
        at now: Instant
    ) -> Bool {
        guard sessions[connection]?.acknowledge(ack) == true else { return false }
        if let session = sessions[connection], let older = session.waiting {
            replaced.append((older, session.emptyAnswer))
        }
        sessions[connection]?.waiting = caller
        sessions[connection]?.isDue = wait == .zero
        deadlines.set(connection, atNanoseconds: (now + wait).nanoseconds)
        woken.append(connection)
        return true
    }

    /// Makes sure that the waiting request is answered in this iteration of the event loop, even
    /// without frames.
    mutating func wake(_ connection: ConnectionID) {
        sessions[connection]?.isDue = true
        woken.append(connection)
    }

    mutating func wakeDue(at now: Instant) {
        while let connection = deadlines.popDue(atNanoseconds: now.nanoseconds) { wake(connection) }
    }

    /// The sessions that may have an answer now, and the answers to replaced requests.
    mutating func takeWoken() -> ([ConnectionID], [Answer])? {
        guard !woken.isEmpty else { return nil }
        defer { (woken, replaced) = ([], []) }
        return (woken, replaced)
    }

    /// - Parameter state: nil once the connection is closed, which ends the session.
    mutating func takeAnswer(
        on connection: ConnectionID, in state: ClientConnection?, at now: WallTime
    ) -> Answer? {
        let answer = sessions[connection]?.takeAnswer(of: state, at: now)
        if answer != nil { deadlines.cancel(connection) }
        if state == nil { sessions[connection] = nil }
        return answer
    }
}
