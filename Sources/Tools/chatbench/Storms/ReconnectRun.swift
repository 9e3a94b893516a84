import Base
import ChatWire
import ClientCore
import Configuration
import SystemIO

/// Many clients of the client library live through a restart of all nodes. One of each pair writes
/// a message meanwhile, so that there is something to sync.
struct ReconnectRun: ~Copyable {
    private static let timeout: Duration = .seconds(120)
    /// At the start, a further client is added only while at most this many are still connecting.
    private static let connectingMaximum = 128
    private static let text: Bytes = "Are you back?"

    private let population: Population
    /// The clients. Those with even numbers write, each to the next client.
    private var crowd: Crowd
    /// The clients that have lost their connection. Nil until all have connected for the first
    /// time.
    private var lost: Set<Int>?
    private var firstLossAt: Instant?
    /// The clients that have caught up, and have not lost their node since.
    private var synced: Set<Int> = []
    /// The clients that have got their partner's message.
    private var readers: Set<Int> = []
    /// How often a client got the message again after it already had it.
    private var doubledCount = 0
    /// The failed attempts to connect again.
    private var failuresCount = 0

    static func measure(_ settings: LoadSettings, _ cluster: BenchCluster) throws(BenchFailure)
        -> FigureLine
    {
        let count = settings.connections
        guard count.isMultiple(of: 2) else { throw .usage("--connections must be even") }
        var builder = try PopulationBuilder(cluster, settings, seed: SystemRandom.seed())
        var population = try builder.populateUsers(count)
        try builder.makeChats(of: 2, in: &population)
        var run = ReconnectRun(population: population, crowd: try Crowd())
        try run.connect(to: cluster.configuration.nodes)

        run.lost = []
        StandardError.write("chatbench: \(count) clients are connected; restart all nodes now\n")
        try run.wait { $0.firstLossAt != nil }
        guard let start = run.firstLossAt else { throw .unreachable("no node has stopped") }
        try run.wait {
            $0.lost?.count == count && $0.synced.count == count && $0.readers.count == count / 2
        }
        let counts = [
            "sockets": count, "disconnected": run.lost?.count ?? 0, "synced": run.synced.count,
            "lost": count / 2 - run.readers.count, "doubled": run.doubledCount,
            "failed_attempts": run.failuresCount,
            "reconnect_us": Int(LoadRun.microseconds(SystemClock.instant() - start)),
        ]
        return FigureLine(
            peer: Comparison.ourName, caseName: "reconnect\(count)",
            values: counts.mapValues { Double($0) })
    }

    private mutating func connect(to nodes: [NodeConfiguration]) throws(BenchFailure) {
        let servers = nodes.map { ServerAddress(host: $0.host, port: $0.clientPort) }
        var order = SeededRandom(seed: SystemRandom.seed())
        for person in population.senders {
            var client = ChatClientSettings(
                nodes: servers.shuffled(using: &order), token: person.token)
            client.home = nodes.firstIndex { $0.id == person.home }.map { servers[$0] }
            crowd.add(client)
            let isLast = crowd.count == population.senders.count
            let allowed = isLast ? 0 : Self.connectingMaximum
            guard try wait(until: { $0.crowd.count - $0.synced.count <= allowed }) else {
                throw .unreachable("only \(synced.count) clients connected in time")
            }
        }
    }

    /// Runs the clients until `isOver`. Returns false after the timeout.
    @discardableResult
    private mutating func wait(until isOver: (borrowing ReconnectRun) -> Bool)
        throws(BenchFailure) -> Bool
    {
        let end = SystemClock.instant() + Self.timeout
        while !isOver(self) {
            guard SystemClock.instant() < end else { return false }
            for (client, report) in try crowd.takeTurn() { try handle(report, of: client) }
        }
        return true
    }

    private mutating func handle(_ report: ChatClientReport, of client: Int) throws(BenchFailure) {
        let isWriter = client.isMultiple(of: 2)
        switch report {
        case .caughtUp: synced.insert(client)
        // The node has only sent the client to its home node, which is no loss.
        case .disconnected(.goneAway(.ring)): break
        case .disconnected:
            synced.remove(client)
            guard let isFirst = lost?.insert(client).inserted else { return }
            firstLossAt = firstLossAt ?? SystemClock.instant()
            if !isFirst { failuresCount += 1 }
            if isFirst, isWriter {
                crowd.send(Self.text, to: population.conversations[client / 2].chat, by: client)
            }
        case .entry(let entry) where !isWriter && entry.text == Self.text:
            if !readers.insert(client).inserted { doubledCount += 1 }
        case .stopped(let reason): throw .answer("a client has given up: \(reason)")
        case .refused(_, _, let error): throw .answer("a message was refused: \(error.message)")
        case .welcomed, .acknowledged, .entry, .skipped, .left, .changed, .receipt, .presence,
            .notice:
            break
        }
    }
}
