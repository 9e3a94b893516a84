import Base
import ChatWire
import Configuration
import SystemIO

/// Connects the simulated clients of a benchmark run and keeps them sending, with one thread and
/// one epoll instance.
struct LoadRun: ~Copyable {
    /// A frame that a client has received.
    struct Arrival {
        enum Found {
            case acknowledgement
            /// A chat's entry, with its client id if that was read.
            case pushed(ClientMessageID?, seq: UInt64)
            /// Any frame that the fast `SocketScanner` has not recognized.
            case frame(ServerFrame)
        }

        let connection: Int
        let time: Instant
        let found: Found
    }

    private static let connectTimeout: Duration = .seconds(30)
    private static let drainTimeout: Duration = .seconds(15)
    /// Clients that may be connecting at the same time.
    static let dialsMaximum = 64
    static let pingInterval: Duration = .seconds(15)
    static let redialPause: Duration = .milliseconds(100)

    let settings: LoadSettings
    /// The run's users, and its chats (conversations).
    let population: Population
    var poll: EventPoll
    let buffer = ReadBuffer()
    private var ready: [EventPoll.Ready] = []
    let connections: [LoadConnection]
    /// For each chat, a message that is encoded in advance.
    let templates: [SendTemplate]
    var random: SeededRandom

    /// The record of every message that was sent.
    var ledger: MessageLedger
    var tally = RunTally()
    var openCount = 0
    /// The clients that are connecting now.
    var dialsCount = 0
    /// The clients that wait for their time to connect.
    var waitingCount = 0
    /// Whether each acknowledgement triggers the next message.
    var isSending = false
    var isMeasuring = false
    /// The messages that wait for their acknowledgement.
    var outstandingCount = 0
    /// The numbers of the messages that were rejected for now, and when to retry them.
    var pendingRetries = DeadlineQueue<UInt64>()
    /// Nil unless the caller checks the order of the messages.
    var order: SendOrder?
    /// When all clients ping next; nil if the caller makes them ping.
    var pingAt: Instant?
    /// The frames received since the caller last emptied this array; nil if the caller does not
    /// need them.
    var arrivals: [Arrival]?
    /// Whether sessions ask for summaries of delivery and read receipts, instead of each member's
    /// receipt.
    var asksForSummaries = false
    /// Whether a message that gets `overloaded` is given up, which keeps the offered rate fixed.
    var givesUpOverloaded = false

    private init(
        _ settings: LoadSettings, _ population: Population, connections: [LoadConnection],
        templates: [SendTemplate], poll: consuming EventPoll, seed: UInt64
    ) {
        self.settings = settings
        self.population = population
        self.connections = connections
        self.templates = templates
        self.poll = poll
        random = SeededRandom(seed: seed)
        let now = SystemClock.now()
        ledger = MessageLedger(
            seed: seed, start: now, text: BenchText(bytes: settings.textBytes))
        pingAt = now.monotonic + Self.pingInterval
        waitingCount = connections.count
    }

    /// Makes a run for this population. No client is connected yet.
    static func prepare(
        _ cluster: BenchCluster, _ settings: LoadSettings, _ population: Population, seed: UInt64
    ) throws(BenchFailure) -> LoadRun {
        LoadRun(
            settings, population, connections: try connections(cluster, settings, population),
            templates: try templates(cluster, settings, population),
            poll: try BenchFailure.catching { try EventPoll() }, seed: seed)
    }

    private static func connections(
        _ cluster: BenchCluster, _ settings: LoadSettings, _ population: Population
    ) throws(BenchFailure) -> [LoadConnection] {
        var connections: [LoadConnection] = []
        let chats = population.senders.indices.map { population.conversations(ofSender: $0) }
        for index in 0..<settings.connections {
            let sender = index % population.senders.count
            let person = population.senders[sender]
            let server = try cluster.clientAddress(
                of: settings.place.node(for: person, number: index, in: cluster))
            connections.append(
                LoadConnection(
                    index: index, token: person.token, conversations: chats[sender],
                    server: server, transport: settings.transport))
        }
        for (number, person) in population.receivers.enumerated() {
            let place = settings.place == .any ? LoadSettings.Place.any : .home
            let server = try cluster.clientAddress(
                of: place.node(for: person, number: number, in: cluster))
            connections.append(
                LoadConnection(
                    index: connections.count, token: person.token, conversations: [],
                    server: server, transport: .socket))
        }
        return connections
    }

    private static func templates(
        _ cluster: BenchCluster, _ settings: LoadSettings, _ population: Population
    ) throws(BenchFailure) -> [SendTemplate] {
        let text = BenchText(bytes: settings.textBytes)
        var templates: [SendTemplate] = []
        for conversation in population.conversations {
            guard settings.transport == .http else {
                templates.append(SendTemplate(frameTo: conversation.chat, text: text))
                continue
            }
            let sender = population.senders[conversation.sender]
            let server = try cluster.clientAddress(
                of: settings.place.node(
                    for: sender, number: conversation.sender, in: cluster))
            templates.append(
                SendTemplate(
                    postTo: conversation.chat, host: server.description, token: sender.token,
                    text: text))
        }
        return templates
    }

    // MARK: Phases of a run

    /// Connects all clients and waits until each has received its `welcome`.
    ///
    /// - Parameter count: return as soon as this many clients are connected.
    mutating func connect(atLeast count: Int? = nil) throws(BenchFailure) {
        var deadline = SystemClock.instant() + Self.connectTimeout
        var mostOpenCount = openCount
        while openCount < count ?? connections.count {
            // Restart the timeout on each progress, because thousands of TLS handshakes may take
            // long.
            if openCount > mostOpenCount {
                (mostOpenCount, deadline) = (openCount, SystemClock.instant() + Self.connectTimeout)
            }
            guard SystemClock.instant() < deadline else {
                throw .unreachable(
                    "only \(openCount) of \(connections.count) clients connected in time")
            }
            try turn()
        }
    }

    /// Loads the cluster for a time. Only a measured load counts in the figures.
    mutating func load(until end: Instant, isMeasured: Bool) throws(BenchFailure) {
        let start = SystemClock.instant()
        isMeasuring = isMeasured
        if !isSending {
            isSending = true
            for connection in connections where !connection.isReceiver {
                for _ in 0..<settings.inFlight { sendNext(on: connection, at: start) }
                flush(connection)
            }
        }
        while SystemClock.instant() < end { try turn() }
        isMeasuring = false
        if isMeasured { tally.duration += SystemClock.instant() - start }
    }

    /// Sends the messages that are due at a fixed rate, whether or not earlier ones are
    /// acknowledged, and runs one iteration of the event loop.
    mutating func pace(every interval: Duration, next dueAt: inout Instant) throws(BenchFailure) {
        isMeasuring = true
        let senders = connections.filter { !$0.isReceiver }
        while dueAt <= SystemClock.instant() {
            let connection = senders[ledger.count % senders.count]
            sendNext(on: connection, at: SystemClock.instant())
            flush(connection)
            dueAt = dueAt + interval
        }
        try turn(timeout: interval)
    }

    /// Stops sending new messages and waits for the outstanding acknowledgements.
    mutating func drain() throws(BenchFailure) {
        isSending = false
        let deadline = SystemClock.instant() + Self.drainTimeout
        while outstandingCount > 0, SystemClock.instant() < deadline { try turn() }
        tally.unansweredCount = outstandingCount
    }

    // MARK: One iteration of the event loop

    mutating func turn(timeout: Duration = .milliseconds(50)) throws(BenchFailure) {
        do throws(SystemCallFailure) {
            let isWaiting = waitingCount > 0 || !pendingRetries.isEmpty
            try poll.wait(
                timeout: isWaiting ? min(timeout, .milliseconds(5)) : timeout, into: &ready)
        } catch {
            throw .unreachable(error.description)
        }
        for event in ready { try handle(event) }
        let now = SystemClock.instant()
        if waitingCount > 0 { dialWaiting(at: now) }
        if !pendingRetries.isEmpty { sendRetries(at: now) }
        if let due = pingAt, now >= due {
            pingAt = now + Self.pingInterval
            for connection in connections where connection.transport == .socket {
                if connection.isOpen { ping(connection) }
            }
        }
    }

    private mutating func handle(_ event: EventPoll.Ready) throws(BenchFailure) {
        // The lower half of a key is the client's index. The whole key tells its sockets apart.
        let connection = connections[Int(event.key & 0xFFFF_FFFF)]
        guard let link = connection.link, link.key == event.key else { return }
        if case .connecting = connection.phase {
            try connected(connection, link)
        } else if event.isReadable || event.isBroken {
            try read(connection, link)
        }
        flush(connection)
    }

    private mutating func sendRetries(at now: Instant) {
        var written: [LoadConnection] = []
        while let number = pendingRetries.popDue(atNanoseconds: now.nanoseconds) {
            guard let record = ledger.record(number) else { continue }
            let connection = connections[Int(record.connection)]
            // A connection that is not open yet sends all its unacknowledged messages when it
            // opens.
            guard connection.isOpen else { continue }
            send(number, on: connection)
            if written.last !== connection { written.append(connection) }
        }
        for connection in written { flush(connection) }
    }
}

extension LoadSettings.Place {
    /// The node to which a connection goes.
    ///
    /// - Parameter number: the connection's number, from 0.
    func node(for person: Population.Person, number: Int, in cluster: BenchCluster) -> NodeID {
        switch self {
        case .home, .leaders: person.home
        case .any: cluster.configuration.nodes[number % cluster.configuration.nodes.count].id
        case .node(let node): node
        case .nodes(let nodes): nodes[number % nodes.count]
        }
    }
}
