import AdminWire
import Base
import Credentials
import Gateway
import HTTPWire
import Settings

/// The operators' connections: their HTTP requests, the operations that wait, and the responses
/// that are ready. A connection has one request at a time, so its answers keep their order.
///
/// An operation is the small state machine that serves one request (`AdminSteps`). The node takes
/// it from here and runs it. While it waits for something, this server keeps it.
public struct AdminServer: Sendable {
    public enum Directive: Sendable {
        case send(ConnectionID, Bytes)
        case close(ConnectionID)
    }

    @usableFromInline struct Connection: Sendable {
        var decoder = HTTPRequestDecoder(
            limits: HTTPLimits(bodyBytesMaximum: 2 << 20), apiPrefix: "/admin/")
        /// The request that has no answer yet.
        var current: (method: HTTPMethod, keepsAlive: Bool)?
        /// No more bytes are expected.
        var isEnded = false
        /// Set if the network can read this connection. It then gets only what monitoring needs.
        var refusal: String?

        fileprivate mutating func next() -> Arrival? {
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
    fileprivate enum Arrival: Sendable {
        case request(HTTPRequest)
        /// Respond with this failure and close the connection.
        case refused(HTTPFailure)
        /// Close the connection: no request follows.
        case end
    }

    /// The most bytes of requests that may wait behind a connection's current request.
    private static let waitingBytesMaximum = 4 << 20

    /// The time allowed for the first whole request. `idleTimeout` applies between later requests.
    private static let firstTimeout: Duration = .seconds(10)
    private static let idleTimeout: Duration = .seconds(75)
    /// The delay of an operation that asks to start a little later (`AdminDirective.runSoon`). It
    /// is long enough for a follower to learn of the latest commit.
    private static let postponement: Duration = .milliseconds(50)
    /// The `Content-Security-Policy` of the operator's web page.
    private static let pagePolicy =
        "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

    private let operations: [ServedRoute]
    private var date = HTTPDate()
    private let token: Bytes
    private let metricsToken: Bytes?
    @usableFromInline var timeouts = DeadlineQueue<ConnectionID>()
    @usableFromInline var connections: SortedMap<ConnectionID, Connection> = SortedMap()
    @usableFromInline var responses: [(ConnectionID, AdminAnswer)] = []
    /// Connections that may have another request.
    @usableFromInline var due: [ConnectionID] = []
    /// The operations that wait for a replica group's response. They outlast their connections, so
    /// that a change is audited even if the operator has left.
    private var waiting: SortedMap<ConnectionID, any AdminSteps> = SortedMap()
    /// The operations that wait for the nodes' status reports, the coordination tree or the bucket.
    /// They outlast their connections, too.
    private var suspended: SortedMap<ConnectionID, any ResumedSteps> = SortedMap()
    /// Operations that start later, the earliest first.
    @usableFromInline var postponed:
        [(connection: ConnectionID, steps: any AdminSteps, start: Instant)] = []
    /// The postponed operations whose time has come, and the resumed ones.
    @usableFromInline var ready: [(ConnectionID, any AdminSteps)] = []
    /// The connection that waits for each list of a user's chats, by the number of the request for
    /// it. The gateway asks for such lists too, and counts its numbers up. So these numbers count
    /// down from the highest.
    private var lists: SortedMap<RequestID, ConnectionID> = SortedMap()
    private var lastList = UInt64.max
    /// Requests to the S3 bucket that the node has not taken yet.
    private var objectRequests: [(ConnectionID, ObjectRequest)] = []
    public var digests = DigestRequests()
    public var pushTests = PushTests()
    public var mailTest: MailTest?
    public var readiness: ReplicaReadiness

    /// - Parameter beganEmpty: whether the process found no replica on its disk.
    public init(serving operations: [ServedRoute], secrets: NodeSecrets, beganEmpty: Bool) {
        self.operations = operations
        readiness = ReplicaReadiness(beganEmpty: beganEmpty)
        token = secrets.admin
        metricsToken = secrets.metrics
    }

    // The node calls `has`, `hasWork` and `nextDeadline` in every iteration of the event loop. They
    // are inlined, so that it need not copy the server to pass it to this module.

    @inlinable public func has(_ connection: ConnectionID) -> Bool {
        connections[connection] != nil
    }

    /// Whether requests or responses wait for the node.
    @inlinable public var hasWork: Bool {
        !due.isEmpty || !responses.isEmpty || !ready.isEmpty || pushTests.hasWork
            || mailTest?.hasWork == true || digests.hasWork
    }

    public mutating func connected(_ connection: ConnectionID, at now: Instant) {
        connections[connection] = Connection()
        timeouts.set(connection, atNanoseconds: (now + Self.firstTimeout).nanoseconds)
    }

    public mutating func distrust(_ connection: ConnectionID, _ client: UntrustedClient) {
        connections[connection]?.refusal = client.refusal
    }

    /// The operator has stopped sending. The connection is closed once its complete requests are
    /// answered.
    public mutating func halfClosed(_ connection: ConnectionID) {
        connections[connection]?.isEnded = true
        due.append(connection)
    }

    public mutating func closed(_ connection: ConnectionID) {
        connections.removeValue(forKey: connection)
        timeouts.cancel(connection)
    }

    public mutating func timeDidAdvance(to now: Instant) {
        while let silent = timeouts.popDue(atNanoseconds: now.nanoseconds) { halfClosed(silent) }
        while let first = postponed.first, first.start <= now {
            ready.append((first.connection, first.steps))
            postponed.removeFirst()
        }
    }

    /// Returns false, and forgets the connection, if too many bytes wait.
    public mutating func received(_ connection: ConnectionID, _ bytes: Bytes) -> Bool {
        guard connections[connection]?.decoder.pendingBytes ?? 0 <= Self.waitingBytesMaximum else {
            closed(connection)
            return false
        }
        connections[connection]?.decoder.append(bytes)
        due.append(connection)
        return true
    }

    private mutating func takeArrival(at now: Instant) -> (ConnectionID, Arrival)? {
        guard let connection = due.popLast(),
            let arrival = connections.update(connection, { $0.next() }) ?? nil
        else { return nil }
        timeouts.set(connection, atNanoseconds: (now + Self.idleTimeout).nanoseconds)
        if case .end = arrival { closed(connection) }
        return (connection, arrival)
    }

    /// Ends the current request. Returns how to write its answer; nil if the connection is closed.
    private mutating func finish(_ connection: ConnectionID) -> (
        method: HTTPMethod, keepsAlive: Bool
    )? {
        guard let current = connections[connection]?.current else { return nil }
        if current.keepsAlive {
            connections[connection]?.current = nil
            due.append(connection)
        } else {
            closed(connection)
        }
        return current
    }

    @inlinable @inline(__always) public var nextDeadline: Instant? {
        Instant.earliest(
            postponed.first?.start,
            timeouts.earliestNanoseconds.map(Instant.init(nanoseconds:)))
    }

    // MARK: Operations

    /// Takes the next request. Returns its operation, unless the request has its answer already.
    public mutating func takeOperation(
        pages: [StaticPage], at now: Moment, into directives: inout [Directive]
    ) -> (ConnectionID, any AdminSteps)? {
        if let first = ready.popLast() { return first }
        if let (connection, test) = pushTests.takeComplete() {
            return (connection, ReportPushTest(test: test))
        }
        if case .ended(let failure, let connection) = mailTest {
            mailTest = nil
            return (connection, ReportMailTest(failure: failure))
        }
        guard let (connection, arrival) = takeArrival(at: now.monotonic) else { return nil }
        switch arrival {
        case .end: directives.append(.close(connection))
        case .refused(let failure):
            let message = failure.message(under: HTTPLimits(bodyBytesMaximum: 2 << 20))
            respond(.refusal(failure.status, "malformed", message), to: connection)
        case .request(let request):
            do throws(AdminAnswer) {
                if let refusal = connections[connection]?.refusal, !isMonitoring(request) {
                    throw AdminAnswer.refusal(403, "not_allowed", refusal)
                }
                return (connection, try operation(for: request, pages: pages, at: now.wall))
            } catch {
                respond(error, to: connection)
            }
        }
        return nil
    }

    private func operation(for request: HTTPRequest, pages: [StaticPage], at now: WallTime)
        throws(AdminAnswer) -> any AdminSteps
    {
        let method = request.method == .head ? .get : request.method
        if method == .get, let page = pages.first(where: { $0.path == request.path }) {
            // The files hold nothing about the cluster, so they need no token.
            var answer = AdminAnswer(status: 200, body: page.body)
            answer.headers = [
                "Content-Type": page.contentType, "Content-Security-Policy": Self.pagePolicy,
            ]
            return Respond(answer: answer)
        }
        let (steps, access) = try AdminOperations.find(
            method: method.rawValue, target: request.target.text, body: request.body,
            among: operations)
        guard admits(request, to: access, at: now) else {
            var answer = AdminAnswer.refusal(
                401, "unauthenticated", "this request needs the cluster's admin token")
            answer.headers.append("WWW-Authenticate", "Bearer")
            throw answer
        }
        return steps
    }

    private struct Respond: AdminSteps {
        let answer: AdminAnswer

        func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
            [.respond(answer)]
        }
    }

    public mutating func keepWaiting(_ steps: any AdminSteps, of connection: ConnectionID) {
        waiting[connection] = steps
    }

    public mutating func takeWaiting(of connection: ConnectionID) -> (any AdminSteps)? {
        waiting.removeValue(forKey: connection)
    }

    public mutating func suspend(_ steps: any ResumedSteps, of connection: ConnectionID) {
        suspended[connection] = steps
    }

    public mutating func send(_ request: ObjectRequest, for connection: ConnectionID) {
        objectRequests.append((connection, request))
        // Listing the connection as due makes `hasWork` true. So `hasWork`, which every loop
        // iteration reads, need not check `objectRequests` too.
        due.append(connection)
    }

    public mutating func takeObjectRequest() -> (ConnectionID, ObjectRequest)? {
        objectRequests.popLast()
    }

    /// Returns false if no operation of the connection is suspended.
    @discardableResult
    public mutating func resume(_ connection: ConnectionID, with result: AwaitedResult) -> Bool {
        guard var steps = suspended.removeValue(forKey: connection) else { return false }
        steps.result = result
        ready.append((connection, steps))
        return true
    }

    /// Returns the number under which the connection's operation waits for a chat list.
    public mutating func beginList(for connection: ConnectionID) -> RequestID {
        lastList -= 1
        lists[RequestID(lastList)] = connection
        return RequestID(lastList)
    }

    public func awaitsList(_ number: RequestID) -> Bool { lists[number] != nil }

    /// Returns the connection that waits for this chat list; nil if the gateway asked for the list.
    public mutating func endList(_ number: RequestID) -> ConnectionID? {
        lists.removeValue(forKey: number)
    }

    public mutating func postpone(
        _ steps: any AdminSteps, of connection: ConnectionID, at now: Instant
    ) {
        postponed.append((connection, steps, now + Self.postponement))
    }

    // MARK: Responses

    public mutating func respond(_ answer: AdminAnswer, to connection: ConnectionID) {
        suspended[connection] = nil
        responses.append((connection, answer))
    }

    /// Sends the waiting responses, and drops those whose connections are closed.
    ///
    /// - Parameter answerer: this node's id and the cluster id, which go into headers.
    public mutating func sendResponses(
        as answerer: Answerer, at now: WallTime, into directives: inout [Directive]
    ) {
        date.advance(to: now)
        for (connection, answer) in responses {
            guard let (method, keepsAlive) = finish(connection) else { continue }
            var response = HTTPResponse(
                status: answer.status, headers: answer.headers, body: answer.body)
            if answer.headers["Content-Type"] == nil {
                response.headers.append("Content-Type", "application/json")
            }
            response.headers.append("Date", date.text)
            response.headers.append(Answerer.nodeHeader, answerer.node.digits)
            response.headers.append(Answerer.clusterIDHeader, "\(answerer.clusterID)")
            response.headers.append("Cache-Control", "no-store")
            response.headers.append("X-Content-Type-Options", "nosniff")
            if !keepsAlive { response.headers.append("Connection", "close") }
            directives.append(.send(connection, response.encoded(answering: method)))
            if !keepsAlive { directives.append(.close(connection)) }
        }
        responses.removeAll()
    }

    // MARK: Authorization

    /// Whether the request's token permits it. That may be the admin token, the token for
    /// `/metrics`, or a short-lived, read-only token of the operator's web page (`PageToken`). The
    /// comparison takes the same time for every wrong token.
    private func admits(_ request: HTTPRequest, to access: AdminPath.Access, at now: WallTime)
        -> Bool
    {
        if access == .anybody { return true }
        guard let given = request.bearerToken, !token.isEmpty else { return false }
        if ConstantTime.equal(Bytes(given), token) { return true }
        if isScrape(request) { return true }
        guard let page = PageToken(claimedBy: given), page.permits(access), now < page.expires
        else { return false }
        return ConstantTime.equal(Bytes(given), Bytes(page.text(signedWith: token)))
    }

    /// Whether the request is a health check, or asks for the metrics with their own token.
    private func isMonitoring(_ request: HTTPRequest) -> Bool {
        ["/healthz", "/readyz"].contains(request.undecodedPath) || isScrape(request)
    }

    private func isScrape(_ request: HTTPRequest) -> Bool {
        guard let metricsToken, let given = request.bearerToken else { return false }
        return request.undecodedPath == "/metrics" && ConstantTime.equal(Bytes(given), metricsToken)
    }
}

extension HTTPRequest {
    /// The path as it was sent, because that is what chooses the operation.
    fileprivate var undecodedPath: Substring { target.text.prefix { $0 != "?" } }
}
