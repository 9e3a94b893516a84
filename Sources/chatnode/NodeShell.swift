import Base
import CSystem
import ClusterNode
import Configuration
import Glibc
import LogStorage
import Settings
import SystemIO

/// Where a node listens, stores its data, and finds the others.
struct ShellSettings: Sendable {
    var configurationFile: String
    var clientAddress: SocketAddress
    var adminAddress: SocketAddress
    /// For ZooKeeper clients.
    var coordinationAddress: SocketAddress?
    var peerAddress: SocketAddress
    var peers: SortedMap<NodeID, SocketAddress>
    var dataDirectory: Folder
    /// Of yescrypt: 1 to 11, each step twice the time.
    var passwordCost: Int
    var log: ObservationPrinter.Format
    var descriptors: DescriptorBudget
    /// Nil unless a hook needs it.
    var tls: OpenSSL?
}

/// Carries out a node's directives: the only place where a node meets sockets, files and threads.
///
/// One thread waits for sockets and workers, passes what happened to the `NodeInstance`, and
/// carries out its directives at the end of the turn.
final class NodeShell {
    var node: NodeInstance
    var settings: ShellSettings
    /// Whose settings are in force; SIGHUP changes some of them.
    var configuration: ClusterConfiguration
    var printer: ObservationPrinter
    var poll: EventPoll
    let buffer = ReadBuffer()
    let clientListener: ListeningSocket
    let adminListener: ListeningSocket
    let coordinationListener: CoordinationListener?
    let peerListener: ListeningSocket
    let signals: ProcessSignals
    let messages: Mailbox<ShellMessage>
    var disk: DiskScheduler
    var hashing: HashingWorkers
    let encoding: ComputeWorker
    let reading: ComputeWorker
    /// By the names of their hooks.
    var hooks = SortedMap<String, HookWorker>()
    private let lock: LockFile

    var connections = HashTable<ConnectionID, ShellConnection>()
    var counts = ConnectionCounts()
    let descriptors: DescriptorBudget
    var directives: [NodeDirective] = []
    var directiveBuffers = DoubleBuffer<NodeDirective>()
    var dirty: [ShellConnection] = []
    var dirtyPeers: [ShellConnection] = []
    var dirtyBuffers = DoubleBuffer<ShellConnection>()
    /// Connections whose backlog the node learns in the next turn.
    var backlogs: [ShellConnection] = []
    /// Connections that the node closed and whose last bytes are being sent, in the order of their
    /// deadlines. Some are gone by now.
    var draining: [ConnectionID] = []
    var lastAccepted: UInt64 = 1
    /// There was no free descriptor: nothing is accepted before then.
    var acceptsAgainAt: Instant?
    var isFinished = false
    /// `nextDeadline` of the node at the end of the last turn.
    private var deadline: Instant?
    private var received = ContiguousArray<ShellMessage>()
    private var nextMeasurement = Instant(nanoseconds: 0)
    var nextVitalsReading = Instant(nanoseconds: 0)
    var vitals = NodeVitals()

    /// Opens everything and recovers the node from its data directory. Call it on the first thread,
    /// before any other is started.
    init(
        plan: NodePlan, settings: ShellSettings, configuration: ClusterConfiguration
    ) throws(ShellFailure) {
        self.settings = settings
        self.configuration = configuration
        descriptors = settings.descriptors
        printer = ObservationPrinter(node: plan.node, format: settings.log)
        do throws(SystemCallFailure) {
            signals = try ProcessSignals()
            try CrashSockets.endAtOnce(descriptorsLimit: settings.descriptors.limit)
            poll = try EventPoll()
            messages = try Mailbox()
            disk = try DiskScheduler(in: settings.dataDirectory, reporting: messages)
            let hasher = try PasswordHasher(cost: settings.passwordCost)
            hashing = try HashingWorkers(
                count: plan.settings.gateway.passwordWorkersCount, hasher: hasher,
                results: messages)
            encoding = try ComputeWorker(hasher: hasher, results: messages)
            reading = try ComputeWorker(hasher: hasher, results: messages)
            for hook in plan.settings.hooks {
                guard let key = plan.secrets.hooks[hook.name] else {
                    unreachable("hook \(hook.name) has no key")
                }
                hooks[hook.name] = try HookWorker(
                    key: key, library: hook.address.usesTLS ? settings.tls : nil, results: messages)
            }
        } catch {
            throw .system(error)
        }
        lock = try Self.lockDataDirectory(settings.dataDirectory)
        let files: StoredFiles
        do throws(SystemCallFailure) {
            files = try StoredFiles(in: settings.dataDirectory)
        } catch {
            throw .dataDirectory(error)
        }
        node = try Self.recover(plan, files, in: settings.dataDirectory, into: &directives)
        // Last: clients should not wait on an open port during a long recovery, and peers conclude
        // from a closed one that the node is down.
        clientListener = try Self.listen("clientPort", settings.clientAddress)
        adminListener = try Self.listen("adminPort", settings.adminAddress)
        do throws(SystemCallFailure) {
            coordinationListener = try CoordinationListener(on: settings.coordinationAddress)
        } catch {
            throw .listener(setting: "coordinationPort", error)
        }
        peerListener = try Self.listen("peerPort", settings.peerAddress)
    }

    /// Creates the data directory if it is missing, and keeps every other process out of it.
    private static func lockDataDirectory(_ folder: Folder) throws(ShellFailure) -> LockFile {
        do throws(SystemCallFailure) {
            try folder.create()
            if let lock = try LockFile.take(folder.path(of: "lock")) { return lock }
        } catch {
            throw .dataDirectory(error)
        }
        throw .dataDirectoryInUse(folder)
    }

    /// - Parameter setting: names the port in the configuration, for the error.
    private static func listen(
        _ setting: String, _ address: SocketAddress
    ) throws(ShellFailure) -> ListeningSocket {
        do throws(SystemCallFailure) {
            return try ListeningSocket(on: address)
        } catch {
            throw .listener(setting: setting, error)
        }
    }

    private static func recover(
        _ plan: NodePlan, _ files: StoredFiles, in folder: Folder,
        into directives: inout [NodeDirective]
    ) throws(ShellFailure) -> NodeInstance {
        let now = SystemClock.now()
        // Probably new; the log replaces it by a larger number if it has seen this one.
        let incarnation = Incarnation(UInt64(max(1, now.wall.milliseconds)))
        do throws(NodeStartFailure) {
            return try NodeInstance.start(
                plan, files: files, incarnation: incarnation, seed: SystemRandom.seed(), at: now,
                into: &directives)
        } catch {
            throw .node(error, in: folder)
        }
    }

    // MARK: The loop

    /// Runs until the node has stopped.
    func run() throws(SystemCallFailure) {
        try openEverything()
        var ready: [EventPoll.Ready] = []
        while !isFinished {
            try poll.wait(timeout: waitingTime, into: &ready)
            let turnStart = SystemClock.instant()
            try runTurn(ready)
            vitals.longestTurn = max(vitals.longestTurn, SystemClock.instant() - turnStart)
        }
        flushAll()
        printer.print(ShellObservation.stopped)
    }

    private func openEverything() throws(SystemCallFailure) {
        vitals.pid = getpid()
        vitals.startedAt = SystemClock.instant()
        try poll.add(clientListener, key: Key.clients, for: .reading)
        try poll.add(adminListener, key: Key.admins, for: .reading)
        if let coordinationListener {
            try poll.add(
                coordinationListener.socket, key: Key.coordinationClients, for: .reading)
        }
        try poll.add(peerListener, key: Key.peers, for: .reading)
        try poll.add(messages.wakeUp, key: Key.mailbox, for: .reading)
        try poll.add(signals, key: Key.signals, for: .reading)
        try hashing.start()
        _ = try WorkerThread.start(name: "encoding", urgency: .patient, encoding)
        _ = try WorkerThread.start(name: "reading", reading)
        for worker in hooks.values { _ = try WorkerThread.start(name: "hook", worker) }
        try disk.start()
        perform()
        deadline = Self.deadline(of: &node)
    }

    /// Poll keys of everything that is not a connection. They are above all connection ids.
    enum Key {
        static let clients = UInt64.max
        static let admins = UInt64.max - 1
        static let peers = UInt64.max - 2
        static let mailbox = UInt64.max - 3
        static let signals = UInt64.max - 4
        static let coordinationClients = UInt64.max - 5
        static let lowest = coordinationClients
    }

    private var waitingTime: Duration? {
        guard backlogs.isEmpty, dirty.isEmpty, dirtyPeers.isEmpty, disk.reports.isEmpty else {
            return .zero
        }
        var earliest = deadline
        func consider(_ other: Instant?) {
            guard let other else { return }
            earliest = earliest.map { min($0, other) } ?? other
        }
        consider(acceptsAgainAt)
        consider(printer.nextDeadline)
        if let id = draining.first, case .draining(let until) = connections[id]?.phase {
            consider(until)
        }
        return earliest.map { max(.zero, $0 - SystemClock.instant()) }
    }

    /// Workers and peers come first: heartbeats must not wait behind many clients. Clients get 2
    /// ms; sockets that are not read by then are still readable in the next turn.
    private func runTurn(_ ready: [EventPoll.Ready]) throws(SystemCallFailure) {
        measureDisk()
        reportBacklogs()
        for report in disk.takeReports() { handle(ShellMessage(report).event) }
        for item in ready where item.key >= Key.lowest { try handleSpecial(item) }
        var hasClients = false
        for item in ready where item.key < Key.lowest {
            guard let connection = connections[ConnectionID(item.key)] else { continue }
            if connection.kind == .peer {
                handle(item, of: connection)
            } else {
                hasClients = true
            }
        }
        if hasClients { handleClients(ready) }
        endTurn()
    }

    /// Tells the node once a second how full its disk is.
    private func measureDisk() {
        let now = SystemClock.instant()
        guard nextMeasurement <= now else { return }
        nextMeasurement = now + .seconds(1)
        do throws(SystemCallFailure) {
            let space = try settings.dataDirectory.space()
            handle(
                .diskMeasured(
                    DiskSpace(freeBytes: space.freeBytes, totalBytes: space.totalBytes)))
        } catch {
            printer.print(ShellObservation.usageUnreadable(error))
        }
    }

    private func handleClients(_ ready: [EventPoll.Ready]) {
        let budgetEnd = SystemClock.instant() + .milliseconds(2)
        var count = 0
        for item in ready where item.key < Key.lowest {
            guard let connection = connections[ConnectionID(item.key)], connection.kind != .peer
            else { continue }
            handle(item, of: connection)
            count += 1
            if count.isMultiple(of: 16), SystemClock.instant() > budgetEnd { break }
        }
    }

    private func endTurn() {
        var now = SystemClock.now()
        if let deadline, deadline <= now.monotonic {
            node.timeDidAdvance(to: now, into: &directives)
            now = SystemClock.now()
        }
        if let again = acceptsAgainAt, again <= now.monotonic { acceptAgain() }
        if let due = printer.nextDeadline, due <= now.monotonic { printer.timeDidAdvance(to: now) }
        node.endTurn(at: now, into: &directives)
        perform()
        closeDrained(at: now.monotonic)
        deadline = Self.deadline(of: &node)
    }

    /// Takes the node by reference: reading a property of a class would copy this large value.
    private static func deadline(of node: inout NodeInstance) -> Instant? { node.nextDeadline }

    private func handleSpecial(_ item: EventPoll.Ready) throws(SystemCallFailure) {
        switch item.key {
        case Key.clients: accept(.chat)
        case Key.admins: accept(.admin)
        case Key.coordinationClients: accept(.coordination)
        case Key.peers: accept(.peer)
        case Key.signals:
            while let signal = try signals.next() {
                switch signal {
                case .stop: handle(.shutdownRequested)
                case .reload: readConfigurationAgain()
                }
            }
        case Key.mailbox: receiveMessages()
        default: unreachable("nothing has the key \(item.key)")
        }
    }

    private func receiveMessages() {
        messages.drain(into: &received)
        for message in received {
            if case .storageCompleted(let token) = message, token.purpose == .log {
                disk.logThreadCompleted()
            }
            if case .workCompleted(let work, _) = message { hashing.finished(work) }
            handle(message.event)
        }
        received.removeAll(keepingCapacity: true)
    }

    /// Passes an event to the node. The clock is read after the event was: if the process was
    /// paused in between, an old time could otherwise let the node answer a new request with an old
    /// lease.
    func handle(_ event: NodeEvent) {
        node.handle(event, at: SystemClock.now(), into: &directives)
    }
}
