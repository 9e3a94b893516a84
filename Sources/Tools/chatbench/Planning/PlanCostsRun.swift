import AdminWire
import Base
import Configuration
import LogStorage
import Placement
import SystemIO

/// Measures unit costs, such as the memory of a connection or the CPU time of a message, one kind
/// of load after the other. `clusterctl plan` multiplies them by a workload to size a cluster.
struct PlanCostsRun {
    private let cluster: BenchCluster
    private let settings: LoadSettings
    private let servers: ServerProcesses
    private var costs = PlanCosts()

    /// Each node has a replica of every group, so this is the number of nodes.
    private var replicas: Double { Double(servers.processes.count) }
    private var textBytes: Double { Double(settings.textBytes) }

    static func measure(
        _ settings: LoadSettings, _ cluster: BenchCluster
    ) throws(BenchFailure) -> FigureLine {
        var run = try PlanCostsRun(settings, cluster)
        // Measure memory first. After a large load, new data would fit into freed memory and seem
        // to cost nothing.
        try run.measureConnections()
        try run.measureMembership()
        try run.measureBytes()
        try run.measureTimes()
        try run.measureLogIns()
        let values = run.costs.values.map { ($0.key.rawValue, $0.value) }
        return FigureLine(
            peer: Comparison.ourName, caseName: "plan_costs",
            values: Dictionary(uniqueKeysWithValues: values))
    }

    private init(_ settings: LoadSettings, _ cluster: BenchCluster) throws(BenchFailure) {
        let nodes = cluster.configuration.nodes
        guard nodes.count <= cluster.configuration.replicas else {
            throw .usage("plan-costs needs a cluster with a replica of each group on every node")
        }
        var builder = try PopulationBuilder(cluster, settings, seed: SystemRandom.seed())
        (self.cluster, self.settings) = (cluster, settings)
        servers = ServerProcesses(try builder.nodeStatuses())
        guard servers.processes.count == nodes.count else {
            throw .unreachable("not every node responds. Is the cluster running?")
        }
    }

    private mutating func measureConnections() throws(BenchFailure) {
        var crowd = settings
        // Each client sends one heartbeat in 30 seconds.
        (crowd.connections, crowd.seconds) = (4_000, 30)
        crowd.place = .node(cluster.configuration.nodes[0].id)
        let figures = try CrowdRun.measure(crowd, cluster)
        costs[.connectionMemory] = try Self.figure("socket_bytes", of: figures)
        // 1 % of a core is 10,000 microseconds a second.
        costs[.connectionTime] =
            try Self.figure("idle_cpu_percent", of: figures) * 10_000 / Double(crowd.connections)
    }

    /// Measures the memory of an account and of a chat.
    private mutating func measureMembership() throws(BenchFailure) {
        var shape = settings
        (shape.accounts, shape.chats, shape.connections) = (30_000, 100, 1)
        let rounds = 100
        var builder = try PopulationBuilder(cluster, shape, seed: SystemRandom.seed())
        let before = try usage()
        for _ in 0..<rounds { _ = try builder.populate() }
        let grown = Double(try usage().residentBytes - before.residentBytes) / replicas
        shape.connections = settings.connections
        costs[.accountMemory] = try Self.figure(
            "account_bytes", of: try AccountsRun.measure(shape, cluster))
        // Each chat came with a new account, so subtract that account's memory.
        costs[.chatMemory] = grown / Double(rounds * shape.chats) - costs[.accountMemory]
    }

    /// Measures the network traffic of a message and of a delivery, and a message's space on disk.
    private mutating func measureBytes() throws(BenchFailure) {
        var shape = settings
        shape.warmUpSeconds = 1
        let single = try networkBytes(shape)
        costs[.messageNetwork] = single / replicas - textBytes

        var fanOut = shape
        fanOut.prepareFanOut()
        fanOut.connections = fanOut.chats
        let (all, audience) = (try networkBytes(fanOut), Double(fanOut.audience))
        costs[.deliveryNetwork] = (all - single) / audience - textBytes

        // Send as many messages as possible, so that nearly all of them are in history files.
        (shape.connections, shape.inFlight, shape.seconds) = (8, 32, 2 * settings.seconds)
        _ = try networkBytes(shape)
        costs[.messageDisk] = try storedBytesPerEntry() - textBytes
    }

    /// Measures CPU times with the loads of `chatbench messenger`. Clients that write to a few
    /// chats as fast as they can cause larger batches than real users do, so their times would be
    /// too low.
    private mutating func measureTimes() throws(BenchFailure) {
        let group = try runMessenger(.group)
        let busy = try runMessenger(.directBusy)
        let direct = try runMessenger(.direct)
        costs[.deliveryTime] = try Self.figure("delivery_cpu_us", of: group)
        costs[.connectTime] = try Self.figure("connect_cpu_us", of: direct)
        costs[.firstThreadPercent] = try Self.figure("first_thread_pct", of: busy)
        let time = { (line) throws(BenchFailure) in try Self.figure("message_cpu_us", of: line) }
        let plainShare = try time(try runMessenger(.directPlain)) / time(direct)
        costs.divideDirectMessage(
            microseconds: try time(busy), plainShare: plainShare, replicas: replicas)
    }

    private func runMessenger(_ load: MessengerSettings) throws(BenchFailure) -> FigureLine {
        let line = try MessengerRun.measure(
            try load.with(\.seconds, settings.seconds).checked(), cluster)
        guard line.isComplete else { throw .answer("messages were lost or doubled: \(line.text)") }
        return line
    }

    /// Measures only the password hash, which is nearly all of a log-in's CPU time.
    private mutating func measureLogIns() throws(BenchFailure) {
        let (count, before) = (20, try BenchProgram.ownProcessorTime())
        for _ in 0..<count { _ = try BenchPassword() }
        let time = try BenchProgram.ownProcessorTime() - before
        costs[.logInTime] = time / .microseconds(count)
    }

    /// The traffic for one message of this load, with all its replicas and deliveries.
    private func networkBytes(_ shape: LoadSettings) throws(BenchFailure) -> Double {
        let seed = SystemRandom.seed()
        var builder = try PopulationBuilder(cluster, shape, seed: seed)
        var run = try LoadRun.prepare(cluster, shape, try builder.populate(), seed: seed)
        try run.connect()
        try run.load(
            until: SystemClock.instant() + .seconds(shape.warmUpSeconds), isMeasured: false)
        let sentBefore = try Self.loopbackBytes()
        try run.load(until: SystemClock.instant() + .seconds(shape.seconds), isMeasured: true)
        let sent = try Self.loopbackBytes()
        try run.drain()
        let count = Double(run.tally.latencies.count)
        guard count > 0 else { throw .answer("the cluster acknowledged no message") }
        return (sent - sentBefore) / count
    }

    /// The bytes on disk for each log entry of the message groups. Nearly every entry is one
    /// message.
    private func storedBytesPerEntry() throws(BenchFailure) -> Double {
        let node = cluster.configuration.nodes[0]
        let groups = cluster.configuration.partitions.messageGroups
        var newest = SortedMap<ReplicaGroupID, LogIndex>()
        var bytes = 0
        for name in try node.files() {
            if let (group, index) = FileName(name).flatMap(SnapshotFile.identify) {
                if groups.contains(group) { newest[group] = max(index, newest[group] ?? index) }
            } else if name.hasPrefix("history-"), !name.hasSuffix(".unfinished") {
                bytes += try node.size(of: name)
            }
        }
        let entries = newest.values.reduce(0) { $0 + $1.rawValue }
        guard bytes > 0, entries > 0 else {
            throw .usage("too few messages for a history file: raise --seconds")
        }
        return Double(bytes) / Double(entries)
    }

    private func usage() throws(BenchFailure) -> ServerProcesses.Usage {
        guard let usage = servers.usage() else {
            throw .unreachable("not every node runs on this machine")
        }
        return usage
    }

    /// All traffic on the loopback interface, with the headers of its packets.
    private static func loopbackBytes() throws(BenchFailure) -> Double {
        let text: String
        do throws(SystemCallFailure) {
            text = try ProcessUsage.text(of: "dev", in: Folder("/proc/net"))
        } catch {
            throw .unreachable("\(error)")
        }
        let words = text.split(whereSeparator: \.isWhitespace).drop { $0 != "lo:" }
        guard let bytes = words.dropFirst().first.flatMap({ Double($0) }) else {
            throw .unreachable("/proc/net/dev does not list the loopback interface")
        }
        return bytes
    }

    private static func figure(_ name: String, of line: FigureLine) throws(BenchFailure) -> Double {
        guard let value = line.values[name] else { throw .unreachable("cannot measure \(name)") }
        return value
    }
}
