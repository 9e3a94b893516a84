import AdminWire
import Base
import Configuration
import SystemIO

/// Measures what the work of a messenger costs: many sockets, small chats, typing and receipts.
///
/// In the names of the figures, `srv` stands for the servers and `gen` for this program, the load
/// generator. A node's first thread runs its event loop.
struct MessengerRun: ~Copyable {
    /// Descriptors for other things than the users' sockets.
    private static let spareDescriptorsCount = 200
    /// How many users write their first message per second during the warm-up.
    private static let openingRate = 1_500.0
    private static let idleSampleTime: Duration = .seconds(3)

    private let cluster: BenchCluster
    private let settings: MessengerSettings
    private let servers: ServerProcesses
    private var users: MessengerUsers
    private var figures: [String: Double]
    /// The servers' memory when a third of the sockets was open, and how many sockets were opened
    /// afterwards.
    private let baseline: (usage: ServerProcesses.Usage?, socketsCount: Int)

    static func measure(
        _ settings: MessengerSettings, _ cluster: BenchCluster
    ) throws(BenchFailure) -> FigureLine {
        var run = try connect(settings, cluster)
        if let factor = settings.overloadFactor {
            try run.warmUp()
            let measured = try run.users.measureOverload(factor: factor)
            for (name, value) in measured { run.figures[name] = value }
        } else if settings.rate == 0 {
            try run.measureIdling()
        } else {
            try run.measureMessages()
        }
        if settings.hasPhones {
            // Also measure syncs of chat lists and push notifications.
            var day = try PhoneDay(settings, run.servers)
            let measured = try day.measure(with: &run.users.load)
            for (name, value) in measured { run.figures[name] = value }
        }
        run.figures["sockets"] = Double(settings.connections)
        run.figures["retries"] = Double(run.users.load.tally.retriesCount)
        run.figures["reconnects"] = Double(run.users.load.tally.reconnectsCount)
        return FigureLine(peer: Comparison.ourName, caseName: settings.name, values: run.figures)
    }

    /// Creates the users and their chats, and connects them to all nodes in turn.
    private static func connect(
        _ settings: MessengerSettings, _ cluster: BenchCluster
    ) throws(BenchFailure) -> MessengerRun {
        let needed = settings.connections + Self.spareDescriptorsCount
        guard try BenchFailure.catching({ try DescriptorLimit.raise() }) >= needed else {
            throw .usage("\(settings.name) needs \(needed) file descriptors: raise ulimit -Hn")
        }
        let trust = settings.usesTLS ? try Self.trust(cluster.configuration) : nil
        var shape = LoadSettings()
        (shape.connections, shape.place) = (settings.connections, .any)
        let (seed, nodes) = (SystemRandom.seed(), cluster.configuration.nodes)
        var builder = try PopulationBuilder(cluster, shape, seed: seed)
        let servers = ServerProcesses(try builder.nodeStatuses())
        guard servers.processes.count == nodes.count else {
            throw .unreachable("not every node responds. Is the cluster running?")
        }
        var population = try builder.populateUsers(settings.connections)
        if settings.rate > 0 { try builder.makeChats(of: settings.members, in: &population) }
        if settings.hasPhones {
            try builder.addAbsentUsers(chatsEach: PhoneDay.absentChatsPerUser, to: &population)
        }
        var load = try LoadRun.prepare(cluster, shape, population, seed: seed)
        // An array, unlike nil, makes the load keep received frames, to which the users react.
        load.arrivals = []
        load.asksForSummaries = settings.receipts == .summary
        for connection in load.connections {
            connection.tls = trust.map { (nodes[connection.index % nodes.count].host, $0) }
        }

        // Measure only the last two thirds of the sockets. The first third reuses memory that the
        // nodes have freed before, so it would seem to cost nothing.
        try load.connect(atLeast: settings.connections / 3)
        let baseline = (
            usage: servers.usage(), socketsCount: max(1, settings.connections - load.openCount)
        )
        let before = servers.threadTimes()
        try load.connect()
        var figures: [String: Double] = [:]
        if let used = servers.threadTimes(since: before) {
            figures["connect_cpu_us"] = used.microseconds / Double(baseline.socketsCount)
            figures["connect_first_thread_pct"] = used.firstThreadPercent
        }
        return MessengerRun(
            cluster: cluster, settings: settings, servers: servers,
            users: MessengerUsers(settings, load), figures: figures, baseline: baseline)
    }

    private static func trust(
        _ configuration: ClusterConfiguration
    ) throws(BenchFailure) -> TLSTrust {
        guard let tls = configuration.tls else {
            throw .usage("this load uses TLS, but the configuration has no section tls")
        }
        do throws(TLSFailure) { return try TLSTrust(OpenSSL(), file: tls.authority) } catch {
            throw .usage("\(error)")
        }
    }

    private mutating func measureIdling() throws(BenchFailure) {
        try users.pass(until: SystemClock.instant() + .seconds(settings.warmUpSeconds))
        let before = servers.threadTimes()
        try users.pass(until: SystemClock.instant() + .seconds(settings.seconds))
        guard let used = servers.threadTimes(since: before), let after = servers.usage(),
            let first = baseline.usage
        else { throw .unreachable("not every node runs on this machine") }
        // 1 % of a core is 10,000 microseconds a second.
        figures["srv_cpu_pct"] = used.microseconds / Double(settings.seconds) / 10_000
        figures["socket_kb"] =
            max(0, Double(after.residentBytes - first.residentBytes))
            / Double(baseline.socketsCount) / 1_024
    }

    private mutating func measureMessages() throws(BenchFailure) {
        try warmUp()
        let senders = randomSenders(forSeconds: settings.seconds)
        let entriesBefore = try committedEntriesCount()
        let (before, ownBefore) = (servers.threadTimes(), ProcessorClock.ofThisProcess())
        let start = SystemClock.instant()
        let tally = try users.talk(senders)
        let duration = SystemClock.instant() - start
        let (messages, deliveries) = (Double(tally.messagesCount), Double(tally.expectedCount))
        if let used = servers.threadTimes(since: before) {
            figures["message_cpu_us"] = used.microseconds / messages
            figures["delivery_cpu_us"] = used.microseconds / deliveries
            // Seconds for 100,000 deliveries.
            figures["srv_cpu_s_100k"] = used.microseconds / deliveries / 10
            figures["first_thread_pct"] = used.firstThreadPercent
        }
        let own = BenchProgram.seconds(ProcessorClock.ofThisProcess() - ownBefore)
        figures["gen_cpu_s_100k"] = own * 100_000 / deliveries
        figures["messages_s"] = settings.rate
        figures["ops_s"] = settings.rate * Double(tally.deliveries.count) / messages
        figures["message_frames"] = Double(tally.framesCount) / messages
        figures["message_calls"] = Double(tally.callsCount) / messages
        figures["lost"] = Double(tally.missingCount)
        figures["doubled"] = Double(tally.doubledCount)
        let times =
            BenchReport.percentiles(of: tally.deliveries, named: "")
            + BenchReport.percentiles(of: tally.receipts, named: "receipt_")
        for (name, value) in times { figures[name] = value }
        figures["message_entries"] = Double(try committedEntriesCount() - entriesBefore) / messages
        if settings.members > 2, settings.receipts != .off {
            try measureIdleShare(ofMessagesEvery: duration / tally.messagesCount)
        }
    }

    /// The committed log entries of all message groups and membership groups, each group counted
    /// once.
    private func committedEntriesCount() throws(BenchFailure) -> Int {
        var builder = try PopulationBuilder(cluster, LoadSettings(), seed: 0)
        let replicas = try builder.replicas().filter { $0.kind != .coordination }
        let commits = replicas.map { ($0.group, Int($0.commit.rawValue)) }
        return Dictionary(commits, uniquingKeysWith: max).values.reduce(0, +)
    }

    /// Splits the CPU time of a message into the cluster's idle use and the rest. The members of a
    /// group chat take seconds to read one message, so the idle share is large.
    private mutating func measureIdleShare(
        ofMessagesEvery interval: Duration
    ) throws(BenchFailure) {
        let (start, before) = (SystemClock.instant(), servers.threadTimes())
        try users.pass(until: start + Self.idleSampleTime)
        guard let used = servers.threadTimes(since: before), let all = figures["message_cpu_us"]
        else { return }
        let idle = used.microseconds * (interval / (SystemClock.instant() - start))
        figures["message_idle_cpu_us"] = idle
        figures["message_net_cpu_us"] = max(0, all - idle)
    }

    /// A new chat is a chat request for its other members, and accepting it costs a second commit.
    /// A read mark accepts a group chat, but only a message accepts a direct chat. So each group
    /// chat first gets one message that all members read, and both members of a direct chat write.
    /// Then the load itself runs for the time of the warm-up.
    private mutating func warmUp() throws(BenchFailure) {
        users.settings = settings.with(\.rate, Self.openingRate).with(\.hasTyping, false)
        (users.settings.receipts, users.settings.marks) = (.summary, .frames)
        let step: Int = settings.members == 2 ? 1 : settings.members
        try warmUp(Array(stride(from: 0, to: settings.connections, by: step)))
        users.settings = settings
        try warmUp(randomSenders(forSeconds: settings.warmUpSeconds))
    }

    private mutating func warmUp(_ senders: [Int]) throws(BenchFailure) {
        let tally = try users.talk(senders)
        guard tally.missingCount + tally.doubledCount == 0 else {
            throw .answer(
                "in the warm-up \(tally.missingCount) deliveries were lost, and"
                    + " \(tally.doubledCount) doubled")
        }
    }

    private mutating func randomSenders(forSeconds seconds: Int) -> [Int] {
        var random = SeededRandom(seed: users.load.random.next())
        let count = settings.connections
        return (0..<settings.messagesCount(inSeconds: seconds)).map { _ in random.below(count) }
    }
}
