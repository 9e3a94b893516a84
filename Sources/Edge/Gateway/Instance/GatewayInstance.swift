public import Base
public import ClientOperations
public import ClusterRequests
public import Credentials
public import Placement
public import Settings

/// The client port of a node: connections, their requests, and the frames that are pushed to them.
///
/// A connection starts with HTTP and can become a WebSocket. The node with the socket does
/// everything for it. It reads the requests, checks their tokens, asks the replica groups and
/// answers. It numbers the pushed frames, and queues those that a slow socket cannot take yet. It
/// also tells the other nodes which users are here, so that they send it those users' entries.
///
/// Like every instance, it is told what happens and returns directives. It does no I/O.
public struct GatewayInstance: Sendable {
    let node: NodeID
    var settings: GatewaySettings
    /// The limits that the state machines enforce. The gateway has them to tell its clients.
    public var limits = MachineLimits()
    /// The cluster's format, which the node sets. A call that needs a later one is unknown.
    public var format: ClusterFormat = .oldestServed
    /// Whether new messages get the error `overloaded`. An overloaded node sets it while it passes
    /// on bytes that it has left unread for too long.
    public var refusesMessages = false
    var random: SeededRandom

    // Connections. The protocol state of each is in `exchanges` for HTTP, or in `sockets` for
    // WebSockets.
    var connections = ConnectionTable()
    var exchanges = SlotTable<ConnectionID, HTTPSession>()
    var sockets = SlotTable<ConnectionID, SocketSession>()
    var closes = PendingCloses()
    /// The sessions of clients that use long polling in place of a WebSocket.
    var polls = PollTable()
    /// Passes a long-polling request on to the node that has its session.
    var relay = PollRelay()
    /// The clients' IP addresses, and the limits that several connections share.
    var clients: ClientTable
    /// Whether the node takes new clients.
    var availability = Availability()

    // Requests.
    var logIns: LogIns
    /// The calls of the HTTP API. Tests can add their own.
    package var calls: OperationTable = .standard
    var operations: OperationFactory
    var pending = PendingRequests()
    var responses = HTTPResponses()
    var rowWriter: RowWriter = RowWriter()
    /// The files that the client port serves: the web client and the manual.
    var pages = StaticPages()
    /// The messages that wait for the app's check, which accepts, changes or refuses them.
    var checks = MessageChecks()
    /// Sends codes (such as for a password reset) and security notices (such as of a new log-in) to
    /// users, through the operator's webhooks and the mail server.
    var notices: NoticeSender
    /// Spaces out the attachment parts of uploads.
    var uploads = UploadPace<PendingPart>()
    /// The downloads that wait until their client has read the previous bytes.
    var waitingDownloads = HashTable<ConnectionID, (Download, RequestContext)>()

    // Sessions.
    var sessions = SessionTable()
    /// Which users have a session on which node. The leaders of message groups on this node use it
    /// to choose the nodes that get an entry.
    public internal(set) var connected: ConnectedUsers
    /// The changes of this node's sessions that the other nodes have not been told yet.
    var unannounced = SessionChangeBatch()
    /// Finds the chats in which a user may have missed pushed entries. For that it also knows the
    /// replica groups that stream to this node, and their partitions.
    var gaps: StreamGaps
    var presence = PresenceTracker()
    /// The delivery and read receipts that wait to be sent.
    var receipts = ReceiptQueue()
    var typingQueue: TypingQueue = TypingQueue()
    /// Notices when a message brings a chat back from a user's archive.
    var archives = ArchiveWatch()
    /// Each user's home node, which is where the user's devices are asked to connect.
    var homes: HomeNodes
    /// The clients that are to be sent to their home nodes.
    var relocations: RelocationQueue

    /// The call of the API that began last, for the log line about a slow iteration.
    var newestCall: (type: any Operation.Type, at: Instant)?

    public internal(set) var counters = GatewayCounters()
    public internal(set) var traffic = GatewayTraffic()
    public var checkStatistics: CheckStatistics { checks.statistics }
    /// How many requests the gateway has made to groups and workers, or has dropped under overload.
    public var requestsCount: UInt64 { pending.addedCount + traffic.shedByGatewayCount }

    /// How many milliseconds the time that the nodes agree on is ahead of this node's clock.
    /// Clients are told the agreed time, and tokens are checked by it.
    public var clockOffsetMilliseconds: Int64 = 0
    /// The time of the current event. Its wall time is the one that the nodes agree on.
    private(set) var now = Moment(
        monotonic: Instant(nanoseconds: 0), wall: WallTime(milliseconds: 0))
    /// The directives for the current event. Empty between events.
    var directives: [GatewayDirective] = []

    /// - Parameter urls: the address of each node for clients, as `http://host:port`.
    public init(
        node: NodeID, groups: StreamingGroups, ring: Ring, urls: SortedMap<NodeID, String>,
        tokens: TokenSigner, settings: GatewaySettings, random: SeededRandom,
        push: PushOffer = PushOffer()
    ) {
        self.node = node
        homes = HomeNodes(ring: ring, urls: urls)
        self.settings = settings
        self.random = random
        operations = OperationFactory(push: push)
        connected = ConnectedUsers(smallClusterNodesMaximum: settings.smallClusterNodesMaximum)
        gaps = StreamGaps(groups)
        relocations = RelocationQueue(settings)
        var secrets = random.stream(Self.secretsStream)
        logIns = LogIns(
            tokens: tokens, seed: secrets.next(), workersCount: settings.passwordWorkersCount)
        clients = ClientTable(settings, seed: secrets.next())
        notices = NoticeSender(node: node, seed: secrets.next())
    }

    /// The id of a separate sequence of random numbers, for secret seeds. These must not come from
    /// `random` itself, because clients see its numbers.
    private static let secretsStream: UInt64 = 1
    /// The id of the sequence of random numbers for `checks`.
    static let checksStream: UInt64 = 2

    // MARK: - Clients

    /// A socket was accepted on the client port.
    public mutating func clientConnected(
        _ connection: ConnectionID, from client: ClientAddress, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        clients[connection] = client
        accept(connection)
        end(&directives)
    }

    /// The connection comes from outside the trusted networks. Call this before its first bytes.
    public mutating func clientDistrusted(
        _ connection: ConnectionID, _ client: UntrustedClient, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        distrust(connection, client)
        end(&directives)
    }

    public mutating func clientReceived(
        _ connection: ConnectionID, _ bytes: Bytes, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        receive(bytes, from: connection)
        end(&directives)
    }

    /// Reports how many bytes the shell could not write yet. The shell must call this whenever the
    /// number differs from the last one after an attempt to write.
    public mutating func clientBacklogChanged(
        _ connection: ConnectionID, queuedBytes: Int, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        backlogChanged(connection, queuedBytes: queuedBytes)
        reschedule(connection)
        end(&directives)
    }

    /// The client has shut down its sending side. It still gets the answers to its HTTP requests
    /// (RFC 9112 §9.6).
    public mutating func clientHalfClosed(
        _ connection: ConnectionID, at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        if exchanges.contains(connection) {
            exchanges[connection]?.isHalfClosed = true
            pumpRequests(connection)
        } else if connections.contains(connection) {
            suspendSession(of: connection)
            close(connection)
        }
        end(&directives)
    }

    /// The socket was closed by the client or by this node.
    public mutating func clientClosed(
        _ connection: ConnectionID, at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        suspendSession(of: connection)
        forget(connection)
        end(&directives)
    }

    // MARK: - Answers

    /// Whether `request` may wait briefly to be batched with others. Queries for typing indicators
    /// and for receipts may, unless a batch of receipts is full.
    ///
    /// A `signal` frame carries an app's own data to the members of a chat, for example to set up a
    /// voice call, so its queries may not wait. Typing indicators take the same path as signals,
    /// and `isTyping` tells the two apart.
    public func isDeferrable(_ request: RequestID) -> Bool {
        let operation = pending[request]
        if case .signal(let signal)? = operation { return signal.isTyping }
        if case .audience(let signal, _)? = operation { return signal.isTyping }
        if case .receipts(let batch)? = operation { return !batch.isFull }
        return false
    }

    public mutating func answered(
        _ request: RequestID, _ answer: ClusterResponse, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        if let operation = pending.take(request) {
            if case .list(let found) = answer {
                let completed: ClusterResponse = completeList(found, for: operation)
                resume(operation, with: completed)
            } else {
                resume(operation, with: answer)
            }
        }
        end(&directives)
    }

    public mutating func workDone(
        _ request: RequestID, _ result: GatewayWorkResult, at now: Moment,
        into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        if let operation = pending.take(request) { resume(operation, with: result) }
        end(&directives)
    }

    // MARK: - Delivery

    /// A message group's stream has brought something for users of this node, such as a
    /// committed entry or a read position.
    public mutating func delivered(
        _ delivery: Delivery, at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        deliver(delivery)
        end(&directives)
    }

    // MARK: - The ring

    /// The ring has changed. Sessions stay; clients whose home is another node now are sent there
    /// one after the other. A ring that is not newer than the present one is ignored.
    public mutating func ringDidChange(
        _ ring: Ring, at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        if homes.adopt(ring) { reviewHomes(from: 0) }
        end(&directives)
    }

    // MARK: - Time and shutdown

    /// The node stops: clients are sent to other nodes, and new ones are rejected. This is complete
    /// when no connection is left.
    public mutating func drain(at now: Moment, into directives: inout [GatewayDirective]) {
        begin(at: now, &directives)
        sendAllClientsAway()
        end(&directives)
    }

    /// How long `drain` needs to send all clients to other nodes at the configured rate.
    public var drainDuration: Duration { availability.drainDuration }

    public mutating func timeDidAdvance(
        to now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        handleDeadlines()
        startArchiveReviews()
        if let due = notices.nextDeadline, due <= now.monotonic {
            carryOut(notices.takeDue(at: now.monotonic))
        }
        end(&directives)
    }

    /// Ends an iteration of the event loop. Each connection's output is sent in one write. If many
    /// connections have output, pushed entries may wait to share a later write.
    public mutating func endTurn(into directives: inout [GatewayDirective]) {
        swap(&self.directives, &directives)
        // Refuse the requests whose password hashing was dropped from the full queue.
        refuseDroppedJobs()
        repeat {
            connections.flushWritten(at: now.monotonic, &polls, into: &self.directives)
        } while answerPolls()
        end(&directives)
    }

    /// When `timeDidAdvance` must be called next. It may be too early, but never too late.
    public var nextDeadline: Instant? {
        var earliest = connections.nextDeadline
        func consider(_ other: Instant?) {
            if let other { earliest = min(earliest ?? other, other) }
        }
        consider(closes.nextDeadline)
        consider(gaps.nextDeadline)
        consider(polls.nextDeadline)
        consider(relay.nextDeadline)
        consider(sessions.suspended.earliestNanoseconds.map(Instant.init(nanoseconds:)))
        consider(unannounced.deadline)
        consider(connected.nextDeadline)
        consider(presence.nextDeadline)
        consider(receipts.nextDeadline)
        consider(typingQueue.nextDeadline)
        consider(archives.nextDeadline)
        consider(relocations.nextDeadline)
        consider(uploads.nextDeadline)
        consider(notices.nextDeadline)
        return earliest
    }

    /// The route of the last call, such as `PUT /v1/blocks/{id}`; nil if it began before `start`.
    public func lastCall(since start: Instant) -> String? {
        guard let newestCall, start <= newestCall.at else { return nil }
        return newestCall.type.endpoint.description
    }

    /// This node's clock, corrected to the time that the nodes agree on. Clients are told this
    /// time.
    public func agreedTime(at now: Moment) -> WallTime {
        WallTime(milliseconds: now.wall.milliseconds &+ clockOffsetMilliseconds)
    }

    /// The time against which a queued entry's expiry is checked: the agreed time or this node's
    /// own, whichever is later. Expiring too early is harmless, since the client then fetches the
    /// entry.
    var pushTime: WallTime {
        WallTime(milliseconds: now.wall.milliseconds &- min(0, clockOffsetMilliseconds))
    }

    // MARK: - One event

    /// Begins to handle an event. It borrows the caller's array of directives, and `end` returns
    /// it.
    mutating func begin(at now: Moment, _ directives: inout [GatewayDirective]) {
        self.now = Moment(monotonic: now.monotonic, wall: agreedTime(at: now))
        swap(&self.directives, &directives)
    }

    mutating func end(_ directives: inout [GatewayDirective]) {
        swap(&self.directives, &directives)
    }

    /// Sends a request to the cluster. `operation` says what to do with the answer.
    mutating func ask(_ request: consuming ClusterRequest, _ operation: consuming PendingOperation)
    {
        let id = pending.add(operation)
        directives.append(.ask(id, request))
    }

}
