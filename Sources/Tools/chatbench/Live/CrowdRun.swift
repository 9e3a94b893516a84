import AdminWire
import Base
import ClientCore
import Configuration
import Glibc
import SystemIO

/// Many users connect to one node and stay idle. Then a node may be killed while some of them talk.
///
/// One process cannot open enough sockets for a whole cluster. So one process runs for each node,
/// and the processes wait for each other between their steps.
struct CrowdRun: ~Copyable {
    /// How many users send messages while a node is killed. They are the first clients, and each
    /// has a chat with one partner.
    private static let talkersCount = 16
    private static let talkInterval: Duration = .milliseconds(50)
    private static let timeout: Duration = .seconds(120)

    private let settings: LoadSettings
    private let nodes: [NodeConfiguration]
    /// The node to which this process connects its users.
    private let own: NodeStatus
    private let population: Population
    private var crowd: Crowd
    /// The clients that have a session.
    private var welcomed: Set<Int> = []
    /// How many sessions have lost their connection.
    private var lossesCount = 0
    /// When the talking users send their next messages; nil while all users are idle.
    private var nextTalk: Instant?
    /// When each talker's partner last got a message.
    private var heardAt = SortedMap<Int, Instant>()
    private var longestSilence = Duration.zero

    static func measure(_ settings: LoadSettings, _ cluster: BenchCluster) throws(BenchFailure)
        -> FigureLine
    {
        var shape = LoadSettings()
        (shape.connections, shape.chats, shape.receivers) = (talkersCount, talkersCount, .online)
        var builder = try PopulationBuilder(cluster, shape, seed: SystemRandom.seed())
        guard
            let own = try builder.nodeStatuses().first(where: { .node($0.node) == settings.place })
        else {
            throw .usage("--at must be the number of a running node")
        }
        let population = try builder.populate()
        var people = population.senders + population.receivers
        // The remaining users have no chats. Their accounts are created in batches.
        while people.count < settings.connections {
            people += try builder.makePeople(min(48, settings.connections - people.count))
        }
        var run = CrowdRun(
            settings: settings, nodes: cluster.configuration.nodes, own: own,
            population: population, crowd: try Crowd())
        try run.meet("accounts")
        let before = try run.usage()
        try run.connect(people)
        try run.meet("sockets")
        let figures =
            settings.victim == nil ? try run.measureIdle(since: before) : try run.measureLoss()
        return FigureLine(
            peer: Comparison.ourName,
            caseName: "\(settings.victim == nil ? "idle" : "loss")\(settings.connections)",
            values: figures)
    }

    private mutating func connect(_ people: [Population.Person]) throws(BenchFailure) {
        let servers = nodes.map { ServerAddress(host: $0.host, port: $0.clientPort) }
        let home = nodes.map(\.id).firstIndex(of: own.node) ?? 0
        var order = SeededRandom(seed: SystemRandom.seed())
        for person in people {
            var client = ChatClientSettings(
                nodes: servers.shuffled(using: &order), token: person.token)
            (client.home, client.following) = (servers[home], .pushes)
            crowd.add(client)
            // Let at most 128 clients connect at a time.
            try wait("to connect") { $0.crowd.count - $0.welcomed.count < 128 }
        }
        try wait("to connect") { $0.welcomed.count == people.count }
    }

    private mutating func measureIdle(since before: ServerProcesses.Usage) throws(BenchFailure)
        -> [String: Double]
    {
        // Wait until the timers of the handshakes have fired, so that they do not count as idle
        // work.
        try pass(.seconds(5))
        let connected = try usage()
        try pass(.seconds(settings.seconds))
        let after = try usage()
        try expectNoLosses()
        try meet("end")
        return [
            "socket_bytes": Double(after.residentBytes - before.residentBytes)
                / Double(crowd.count),
            "idle_cpu_percent": 100
                * BenchProgram.seconds(after.processorTime - connected.processorTime)
                / Double(settings.seconds),
        ]
    }

    /// Measures the loss of the node `settings.victim`. The `chatbench` process whose users are on
    /// that node kills it, and measures how soon they are connected again. The other processes
    /// measure the longest time in which a talker's partner got no message.
    private mutating func measureLoss() throws(BenchFailure) -> [String: Double] {
        guard settings.victim == own.node else {
            nextTalk = SystemClock.instant()
            try meet("end")
            try expectNoLosses()
            guard heardAt.count == Self.talkersCount else {
                throw .answer("some users got no message")
            }
            return ["silence_us": Double(longestSilence.nanoseconds / 1_000)]
        }
        try pass(.seconds(1))
        let killedAt = SystemClock.instant()
        guard kill(own.pid, SIGKILL) == 0 else {
            throw .unreachable("\(SystemCallFailure("kill", code: errno))")
        }
        welcomed = []
        try wait("to connect again") { $0.welcomed.count == $0.crowd.count }
        let span = SystemClock.instant() - killedAt
        // The users of the other nodes keep talking until the killed node's registration has ended
        // and the ring has changed.
        try pass(.seconds(settings.seconds) - span)
        try meet("end")
        return ["reconnect_us": Double(span.nanoseconds / 1_000)]
    }

    private func expectNoLosses() throws(BenchFailure) {
        guard lossesCount == 0 else { throw .answer("\(own.node) lost \(lossesCount) connections") }
    }

    private func usage() throws(BenchFailure) -> ServerProcesses.Usage {
        guard let usage = ServerProcesses([own]).usage() else {
            throw .unreachable("\(own.node) does not run on this machine")
        }
        return usage
    }

    // MARK: Waiting

    /// Waits until the processes of all nodes have come to this step.
    private mutating func meet(_ step: String) throws(BenchFailure) {
        guard let meeting = settings.meeting else { return }
        do throws(SystemCallFailure) {
            try Folder("\(meeting)/\(step)-\(own.node)").create()
        } catch {
            throw .usage("\(error)")
        }
        try wait("to meet at \(step)") {
            $0.nodes.allSatisfy { access("\(meeting)/\(step)-\($0.id)", F_OK) == 0 }
        }
    }

    /// Runs the clients for this time.
    private mutating func pass(_ span: Duration) throws(BenchFailure) {
        let end = SystemClock.instant() + span
        while SystemClock.instant() < end { try takeTurn() }
    }

    private mutating func wait(_ what: String, until isOver: (borrowing CrowdRun) -> Bool)
        throws(BenchFailure)
    {
        let end = SystemClock.instant() + Self.timeout
        while !isOver(self) {
            guard SystemClock.instant() < end else {
                throw .unreachable("the clients failed \(what)")
            }
            try takeTurn()
        }
    }

    /// Runs one iteration of the clients' event loop, and sends the messages that are due.
    private mutating func takeTurn() throws(BenchFailure) {
        let reports = try crowd.takeTurn()
        let now = SystemClock.instant()
        longestSilence = max(longestSilence, now - (heardAt.values.min() ?? now))
        for (client, report) in reports {
            if case .welcomed = report { welcomed.insert(client) }
            if case .disconnected = report, welcomed.remove(client) != nil { lossesCount += 1 }
            if case .entry = report, client >= Self.talkersCount { heardAt[client] = now }
        }
        guard let due = nextTalk, due <= now else { return }
        nextTalk = now + Self.talkInterval
        for talk in population.conversations {
            crowd.send("Still here", to: talk.chat, by: talk.sender)
        }
    }
}
