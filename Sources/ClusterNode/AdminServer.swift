import AdminWire
import Base
import Credentials
import HTTPWire

/// The operators' connections: their HTTP requests, the responses that are ready, and the reads
/// that wait. A connection has one request at a time, so its answers keep their order.
struct AdminServer: Sendable {
    private struct Connection: Sendable {
        var decoder = HTTPRequestDecoder(limits: HTTPLimits(bodyBytesMaximum: 2 << 20))
        /// The request that has no answer yet.
        var current: (method: HTTPMethod, keepsAlive: Bool)?
        /// No more bytes are expected.
        var isEnded = false

        mutating func next() -> Arrival? {
            guard current == nil else { return nil }
            do throws(HTTPFailure) {
                guard let request = try decoder.next() else { return isEnded ? .end : nil }
                current = (request.method, request.keepAlive && !request.isVersion10)
                return .request(request)
            } catch {
                current = (.get, false)
                return .refused(error)
            }
        }
    }

    /// What arrived on a connection.
    enum Arrival: Sendable {
        case request(HTTPRequest)
        /// Respond with this failure and close the connection.
        case refused(HTTPFailure)
        /// Close the connection: no request follows.
        case end
    }

    /// Of the requests that wait behind the current one.
    private static let waitingBytesMaximum = 4 << 20

    /// Until the first whole request, and from each one to the next.
    private static let firstTimeout: Duration = .seconds(10)
    private static let idleTimeout: Duration = .seconds(75)

    var date = HTTPDate()
    /// The first one has the earliest deadline.
    var gatherings = SortedMap<RequestID, Gathering>()
    var lastGathering: UInt64 = 0
    private let token: Bytes
    private var timeouts = DeadlineQueue<ConnectionID>()
    private var connections: SortedMap<ConnectionID, Connection> = SortedMap()
    private var responses: [(ConnectionID, AdminAnswer)] = []
    /// Connections that may have another request.
    private var due: [ConnectionID] = []
    private var treeReads = PendingTreeReads()
    /// Chats that are looked for once more, the earliest first.
    private var chatReads: [(connection: ConnectionID, chat: ChatID, due: Instant)] = []

    init(token: Bytes) { self.token = token }

    func has(_ connection: ConnectionID) -> Bool { connections[connection] != nil }

    /// Whether requests or responses wait for the node.
    var hasWork: Bool { !due.isEmpty || !responses.isEmpty }

    mutating func connected(_ connection: ConnectionID, at now: Instant) {
        connections[connection] = Connection()
        timeouts.set(connection, atNanoseconds: (now + Self.firstTimeout).nanoseconds)
    }

    /// The connection is closed when its whole requests are answered.
    mutating func halfClosed(_ connection: ConnectionID) {
        connections[connection]?.isEnded = true
        due.append(connection)
    }

    mutating func closed(_ connection: ConnectionID) {
        connections.removeValue(forKey: connection)
        timeouts.cancel(connection)
    }

    mutating func timeDidAdvance(to now: Instant) {
        while let silent = timeouts.popDue(atNanoseconds: now.nanoseconds) { halfClosed(silent) }
    }

    /// Returns false, and forgets the connection, if too many bytes wait.
    mutating func received(_ connection: ConnectionID, _ bytes: Bytes) -> Bool {
        guard connections[connection]?.decoder.pendingBytes ?? 0 <= Self.waitingBytesMaximum else {
            closed(connection)
            return false
        }
        connections[connection]?.decoder.append(bytes)
        due.append(connection)
        return true
    }

    mutating func takeArrival(at now: Instant) -> (ConnectionID, Arrival)? {
        guard let connection = due.popLast(),
            let arrival = connections.update(connection, { $0.next() }) ?? nil
        else { return nil }
        timeouts.set(connection, atNanoseconds: (now + Self.idleTimeout).nanoseconds)
        if case .end = arrival { closed(connection) }
        return (connection, arrival)
    }

    /// Ends the current request. Returns how to write its answer; nil if the connection is closed.
    mutating func finish(_ connection: ConnectionID) -> (method: HTTPMethod, keepsAlive: Bool)? {
        guard let current = connections[connection]?.current else { return nil }
        if current.keepsAlive {
            connections[connection]?.current = nil
            due.append(connection)
        } else {
            closed(connection)
        }
        return current
    }

    var nextDeadline: Instant? {
        Instant.earliest(
            Instant.earliest(chatReads.first?.due, gatherings.first?.value.deadline),
            treeReads.nextDeadline,
            timeouts.earliestNanoseconds.map(Instant.init(nanoseconds:)))
    }

    // MARK: Reads of chats

    /// A follower learns of a commit a moment after the client has got its answer.
    private static let chatReadDelay: Duration = .milliseconds(50)

    mutating func readAgain(_ chat: ChatID, for connection: ConnectionID, at now: Instant) {
        chatReads.append((connection, chat, now + Self.chatReadDelay))
    }

    mutating func takeChatRead(at now: Instant) -> (ConnectionID, ChatID)? {
        guard let first = chatReads.first, first.due <= now else { return nil }
        chatReads.removeFirst()
        return (first.connection, first.chat)
    }

    // MARK: Responses

    mutating func respond(_ answer: AdminAnswer, to connection: ConnectionID) {
        responses.append((connection, answer))
    }

    /// The responses to connections that are still open.
    mutating func takeResponses() -> [(ConnectionID, AdminAnswer)] {
        guard !responses.isEmpty else { return [] }
        let taken = responses.filter { has($0.0) }
        responses.removeAll()
        return taken
    }

    // MARK: Reads of the coordination tree

    var hasTreeReads: Bool { !treeReads.pending.isEmpty }

    /// The operator gets an answer when this node has applied everything through `index`.
    mutating func wait(
        _ connection: ConnectionID, for subject: PendingTreeReads.Subject,
        through index: LogIndex, at now: Instant
    ) {
        treeReads.wait(connection, for: subject, through: index, at: now)
    }

    mutating func takeTreeReads(
        where isOver: (PendingTreeReads.Pending) -> Bool
    ) -> [PendingTreeReads.Pending] {
        treeReads.take(where: isOver)
    }

    // MARK: Authorization

    /// Whether the request has the admin token, or a page's token that permits it. The comparison
    /// takes the same time for every wrong token.
    func admits(_ request: HTTPRequest, _ asked: AdminRequest, at now: WallTime) -> Bool {
        guard let given = request.bearerToken, !token.isEmpty else { return false }
        if ConstantTime.equal(Bytes(given), token) { return true }
        guard case .monitor = asked, let page = PageToken(claimedBy: given), now < page.expires
        else { return false }
        return ConstantTime.equal(Bytes(given), Bytes(page.text(signedWith: token)))
    }
}
