import Base
import CSystem
import ClusterNode
import Configuration
import Glibc
import LogStorage
import Monitoring
import PushSender
import Settings
import SystemIO

/// Where a node listens and stores its data.
struct ShellSettings: Sendable {
    var node: NodeID
    /// The path on the command line. The node's own `NodeFile` may be another file.
    var configurationFile: String
    var addresses: [(NodePort, SocketAddress)]
    var dataDirectory: Folder
    /// The cost of yescrypt: 1 to 11, and each step doubles the time.
    var passwordCost: Int
    var log: ObservationPrinter.Format
    var descriptors: DescriptorBudget
    var threads: ConnectionThreads.Options
    /// This node's share of a machine that may run several nodes.
    var share: MachineShare
    var tls: OpenSSL
    /// Nil unless a hook is the app's check, which sees messages before they are stored.
    var curl: Curl?
    /// The credentials of the push providers that are on.
    var push: [PushCredentials] = []
    var mail: MailServer?
    var proxy: HTTPProxy?
    /// Where the workers may send requests without TLS. `updatePlainTextRule` keeps it current.
    let plainText: PlainTextRule = PlainTextRule()
    /// The identity providers whose users may log in.
    var issuers: [IssuerKeySource] = []
}

/// Carries out a node's directives: the only place where a node meets sockets, files and threads.
///
/// One thread waits for sockets and workers, passes what happened to the `NodeInstance`, and
/// carries out its directives at the end of each iteration of this event loop (a turn). It hands
/// large fan-outs and TLS handshakes to the `ConnectionThreads`.
final class NodeShell {
    /// The most events of one poll. It exceeds what an iteration can read. So clients wait in the
    /// node's queue, where their wait is measured, and not in the kernel's, where they would be
    /// ahead of peers.
    static let eventsMaximum = 2_048

    var node: NodeInstance
    var settings: ShellSettings
    /// The configuration in force. SIGHUP changes some of its settings.
    var configuration: ClusterConfiguration
    var printer: ObservationPrinter
    var poll: EventPoll
    let buffer = ReadBuffer()
    let listeners: [Listener]
    var peers: PeerAddresses
    var lookUps: NameLookUps
    var certificates: Certificates?
    /// The keys of TLS session tickets. They are the same on all nodes, so that the clients of a
    /// failed node resume their sessions elsewhere.
    let tickets: TLSTicketKeys
    /// The pre-shared keys of other nodes, and of `clusterctl`.
    let clusterKey: TLSKey
    let adminKey: TLSKey
    var oldConnections = OldConnections()
    /// False until a node that began with an empty or restored disk first serves. Meanwhile it has
    /// earlier formats, of the log that it replays or of the backup, which are not the cluster's.
    var knowsFormat = false
    var fileWatch: FileWatch
    let signals: ProcessSignals
    /// The queue through which all worker threads report to this one.
    let messages: Mailbox<ShellMessage>
    var disk: DiskScheduler
    var threads: ConnectionThreads
    var workers: Workers
    private let watchdog: Watchdog
    private let lock: LockFile
    /// How much later than its deadline a timer may fire.
    private let timerSlack: Duration

    var connections = HashTable<ConnectionID, ShellConnection>()
    var counts = ConnectionCounts()
    var descriptors: DescriptorBudget
    var directives: [NodeDirective] = []
    var directiveBuffers = DoubleBuffer<NodeDirective>()
    /// The clients and the peers that have new bytes to write.
    var dirty: [ShellConnection] = []
    var dirtyPeers: [ShellConnection] = []
    /// The clients that the next iteration writes to, because this one had too many.
    var postponed: [ShellConnection] = []
    var dirtyBuffers = DoubleBuffer<ShellConnection>()
    /// The connections whose backlog, the bytes that the socket has not taken, has changed. The
    /// node learns of it in the next iteration.
    var backlogs: [ShellConnection] = []
    /// When connections that the node closed are dropped.
    var closing = DeadlineQueue<ConnectionID>()
    /// When each throttled ("resting") connection has time in its budget again.
    var resting = DeadlineQueue<ConnectionID>()
    /// Clients that `handleClients` has to read or drop.
    var readyClients: [ShellConnection] = []
    var readyBuffers = DoubleBuffer<ShellConnection>()
    /// Until this time the current iteration may read a peer more than once. Nil until it first
    /// needs to.
    var peersReadEnd: Instant?
    /// The clients with input for which the iterations have had no time yet.
    var waiting = FairQueue()
    var overload = OverloadControl()
    /// The common time budget of clients that send faster than they are read.
    var floodBudget = FloodBudget()
    /// Delays the closing of refused connections, to slow their retries.
    var refusals = RefusalPace()
    /// Makes a busy node pause briefly between iterations, so that each iteration handles a larger
    /// batch of input.
    private var pace = TurnPace()
    var profile = TurnProfile()
    /// The id of the last accepted connection. These ids are odd, and those of dialled connections
    /// are even.
    var lastAccepted: UInt64 = 1
    /// Until then some listeners pause, for want of descriptors or of time for handshakes.
    var acceptsAgainAt: Instant?
    var isFinished = false
    /// The node's `nextDeadline` at the end of the last iteration.
    private var deadline: Instant?
    private var received = ContiguousArray<ShellMessage>()
    private var nextMeasurement = Instant(nanoseconds: 0)
    var nextVitalsReading = Instant(nanoseconds: 0)
    /// The process's figures for operators, such as its memory and CPU time.
    var vitals = NodeVitals()
    /// The second, by the monotonic clock, in which the node last recorded its measurements for
    /// monitoring.
    var sampledSecond = Int64.min

    /// Opens everything and recovers the node from its data directory. Call it on the first thread,
    /// before any other is started.
    init(
        plan: NodePlan, settings: ShellSettings, configuration: ClusterConfiguration,
        certificates: Certificates?, inspection: FileInspection
    ) throws(ShellFailure) {
        self.settings = settings
        self.configuration = configuration
        self.certificates = certificates
        timerSlack = min(.milliseconds(2), plan.settings.replica.raft.heartbeatInterval / 25)
        tickets = TLSTicketKeys(secret: plan.secrets.cluster)
        do throws(TLSFailure) {
            clusterKey = try TLSKey(.cluster, secret: plan.secrets.cluster, settings.tls)
            adminKey = try TLSKey(.admin, secret: plan.secrets.admin, settings.tls)
        } catch {
            throw .tls(error)
        }
        vitals.secrets = plan.secrets.fingerprints
        descriptors = settings.descriptors
        printer = ObservationPrinter(node: plan.node, format: settings.log)
        do throws(SystemCallFailure) {
            signals = try ProcessSignals()
            try CrashSockets.endAtOnce(descriptorsLimit: settings.descriptors.limit)
            _ = try WorkerThread.start(name: "pages", ServedPages.Preparation())
            poll = try EventPoll(eventsMaximum: Self.eventsMaximum)
            messages = try Mailbox()
            peers = PeerAddresses(seeds: configuration.seeds, nodes: configuration.nodes)
            lookUps = NameLookUps(results: messages)
            fileWatch = try FileWatch(inspection, results: messages)
            disk = try DiskScheduler(in: settings.dataDirectory, reporting: messages)
            watchdog = try Watchdog(node: plan.node, format: settings.log)
            threads = try ConnectionThreads(settings.threads, results: messages)
            workers = try Workers(plan: plan, settings: settings, results: messages)
        } catch {
            throw .system(error)
        }
        lock = try Self.lockDataDirectory(settings.dataDirectory)
        let files: StoredFiles
        do throws(SystemCallFailure) {
            files = try StoredFiles(in: settings.dataDirectory, keptLog: plan.keptLog)
        } catch {
            throw .dataDirectory(error)
        }
        node = try Self.recover(plan, files, in: settings.dataDirectory, into: &directives)
        try Self.reserveInodes(in: settings.dataDirectory)
        node.serve(ServedPages.forClients)
        // Open the ports last. Clients should not wait on an open port during a long recovery, and
        // peers conclude from a closed one that the node is down.
        listeners = try settings.addresses.map { (port, address) throws(ShellFailure) in
            try Listener(port, on: address)
        }
        knowsFormat = node.beganInFoundedCluster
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

    private static func reserveInodes(in folder: Folder) throws(ShellFailure) {
        do throws(SystemCallFailure) {
            try InodeReserve(folder: folder).fill()
        } catch {
            throw .dataDirectory(error)
        }
    }

    private static func recover(
        _ plan: NodePlan, _ files: StoredFiles, in folder: Folder,
        into directives: inout [NodeDirective]
    ) throws(ShellFailure) -> NodeInstance {
        let now = SystemClock.now()
        // Each start needs a higher incarnation number, and the clock usually gives one. If the log
        // already has this number or a higher one, its recovery chooses a number above that.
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
        // Return memory to the system. The start has freed the snapshots and the names of all
        // files, which is more than the state takes.
        ProcessHeap.trim()
        updatePlainTextRule()
        try openEverything()
        var ready: [EventPoll.Ready] = []
        while !isFinished {
            beginLookUps()
            let isInterrupted = try wait(into: &ready)
            let turnStart = SystemClock.instant()
            profile.beginTurn(at: turnStart, processorTime: ProcessorClock.ofThisThread)
            if isInterrupted { receiveMessages() }
            try runTurn(ready)
            let turnEnd = SystemClock.instant()
            vitals.longestTurn = max(vitals.longestTurn, turnEnd - turnStart)
            if let slow = profile.endTurn(at: turnEnd, processorTime: ProcessorClock.ofThisThread) {
                printer.print(slow)
            }
        }
        flushAll()
        printer.print(ShellObservation.stopped)
    }

    /// Waits until the next iteration has something to do. During a pause of the `TurnPace`, no
    /// sockets are polled, but the workers' messages are still handled, such as the end of a sync.
    ///
    /// - Returns: whether a worker's message has interrupted a pause. `ready` is empty then.
    private func wait(into ready: inout [EventPoll.Ready]) throws(SystemCallFailure) -> Bool {
        if let end = pace.pauseEnd, waiting.isEmpty, SystemClock.instant() < end {
            ready.removeAll(keepingCapacity: true)
            guard waitingTime != .zero else { return false }
            if messages.wakeUp.wait(timeout: end - SystemClock.instant()) { return true }
        }
        try poll.wait(timeout: waitingTime, into: &ready)
        pace.recordPoll(at: SystemClock.instant())
        if ready.count == Self.eventsMaximum { pace.skipPause() }
        return false
    }

    /// Adds the listeners to the poll, and starts all threads.
    private func openEverything() throws(SystemCallFailure) {
        vitals.pid = getpid()
        vitals.startedAt = SystemClock.instant()
        for (key, listener) in zip(Key.lowest..., listeners) {
            try poll.add(listener.socket, key: key, for: .reading)
        }
        try poll.add(messages.wakeUp, key: Key.mailbox, for: .reading)
        try poll.add(signals, key: Key.signals, for: .reading)
        try threads.start()
        try workers.start()
        _ = try WorkerThread.start(name: "files", fileWatch.worker)
        try disk.start()
        _ = try WorkerThread.start(name: "watchdog", watchdog)
        beginMonitoring()
        perform()
        deadline = Self.deadline(of: &node)
    }

    /// Poll keys of everything that is not a connection. They are above all connection ids.
    enum Key {
        static let mailbox = UInt64.max
        static let signals = UInt64.max - 1
        /// The key of the first listener. Those of the others follow.
        static let lowest = UInt64.max - 16
    }

    private var hasClientsToRead: Bool { !readyClients.isEmpty || !waiting.isEmpty }

    /// How long the poll may wait; nil for no limit.
    private var waitingTime: Duration? {
        guard backlogs.isEmpty, postponed.isEmpty, !hasClientsToRead, disk.reports.isEmpty else {
            return .zero
        }
        let earliest = Instant.earliest(
            Instant.earliest(deadline, acceptsAgainAt, printer.nextDeadline),
            closing.earliestNanoseconds.map(Instant.init(nanoseconds:)),
            resting.earliestNanoseconds.map(Instant.init(nanoseconds:)))
        guard let remaining = earliest.map({ $0 - SystemClock.instant() }) else { return nil }
        // Waking up costs more than most iterations. A timer that may be a little late often shares
        // the iteration of the next event instead.
        return remaining > .zero ? remaining + timerSlack : .zero
    }

    /// Runs one iteration of the event loop. Workers and peers come first, because heartbeats must
    /// not wait behind many clients.
    private func runTurn(_ ready: [EventPoll.Ready]) throws(SystemCallFailure) {
        let now = SystemClock.instant()
        lookAtFiles(at: now)
        reviewOldConnections(at: now)
        if !postponed.isEmpty { (dirty, postponed) = (postponed + dirty, []) }
        reportBacklogs()
        for report in disk.takeReports() { handle(message: ShellMessage(report)) }
        for item in ready where item.key >= Key.lowest { try handleSpecial(item) }
        peersReadEnd = nil
        for item in ready where item.key < Key.lowest {
            if let connection = connections[ConnectionID(item.key)] { handle(item, of: connection) }
        }
        if hasClientsToRead { handleClients() }
        endTurn()
    }

    /// Once a second, starts a measurement of the disk and an inspection of the configuration's
    /// files. It also tells the watchdog that the event loop does not hang.
    private func lookAtFiles(at now: Instant) {
        guard nextMeasurement <= now else { return }
        nextMeasurement = now + .seconds(1)
        if !node.isFenced { knowsFormat = true }
        updatePlainTextRule()
        fileWatch.ask(at: now, needsOldLinks: keepsOldRules)
        watchdog.signs.post(.running)
        disk.isStalled = !node.diskStalls.isEmpty
        if disk.beginMeasurement() { handle(.diskProgressed(.measurementBegan)) }
    }

    private func endTurn() {
        sampleIfDue(at: SystemClock.instant())
        var now = SystemClock.now()
        if let deadline, deadline <= now.monotonic {
            beginStep(.timers, at: now.monotonic)
            node.timeDidAdvance(to: now, into: &directives)
            now = SystemClock.now()
        }
        if let again = acceptsAgainAt, again <= now.monotonic { acceptAgain() }
        if let due = printer.nextDeadline, due <= now.monotonic { printer.timeDidAdvance(to: now) }
        beginStep(.batches, at: now.monotonic)
        node.endTurn(at: now, into: &directives)
        beginStep(.output, at: SystemClock.instant())
        perform()
        closeDrained(at: now.monotonic)
        wakeRested(at: now.monotonic)
        reviewOverload(at: now.monotonic)
        deadline = Self.deadline(of: &node)
    }

    /// Takes the node by reference: reading a property of a class would copy this large value.
    private static func deadline(of node: inout NodeInstance) -> Instant? { node.nextDeadline }

    private func handleSpecial(_ item: EventPoll.Ready) throws(SystemCallFailure) {
        switch item.key {
        case Key.signals:
            while let signal = try signals.next() {
                switch signal {
                case .stop:
                    watchdog.signs.post(.stopping)
                    handle(.shutdownRequested)
                case .reload: readConfigurationAgain()
                }
            }
        case Key.mailbox: receiveMessages()
        default: accept(from: listeners[Int(item.key - Key.lowest)])
        }
    }

    private func receiveMessages() {
        messages.drain(into: &received)
        for message in received {
            if case .storageCompleted(let token) = message, token.purpose == .log {
                disk.logThreadCompleted()
            }
            handle(message: message)
        }
        received.removeAll(keepingCapacity: true)
    }

    private func handle(message: ShellMessage) {
        switch message {
        case .storageCompleted(let token): handle(.storageCompleted(token))
        case .storageOutOfSpace(let token): handle(.storageOutOfSpace(token))
        case .storageFailed(let reason): handle(.storageFailed(reason))
        case .diskProgressed(let progress): handle(.diskProgressed(progress))
        case .diskMeasured(let result):
            disk.measurementEnded()
            switch result {
            case .success(let space): handle(.diskMeasured(space))
            case .failure(let failure): printer.print(ShellObservation.usageUnreadable(failure))
            }
        case .workCompleted(let work, let result):
            workers.finished(work)
            handle(.workCompleted(work, result))
        case .connectionsReturned(let outcomes): takeBack(outcomes)
        case .hashingFailed(let work, let failure):
            printer.print(ShellObservation.hashingFailed(reason: "\(failure)"))
            handle(message: .workCompleted(work, .failed))
        case .codeUnexchanged(let issuer, let reason):
            printer.print(ShellObservation.codeUnexchanged(issuer: issuer, reason: reason))
        case .keysUnread(let issuer, let reason):
            printer.print(ShellObservation.keysUnread(issuer: issuer, reason: reason))
        case .lookedUp(let endpoint, let result): lookedUp(endpoint, result)
        case .filesInspected(let report): filesInspected(report)
        }
    }

    /// Passes an event to the node. The clock is read after the event has been read: if the process
    /// was paused in between, an old time could otherwise let the node answer a new request
    /// although it should be fenced.
    ///
    /// - Parameter activity: what the event counts as, if the caller knows better than the event.
    func handle(_ event: NodeEvent, as activity: TurnProfile.Activity? = nil) {
        switch event {
        case .clientReceived(let connection, let bytes),
            .overdueClientReceived(let connection, let bytes):
            pace.recordRead(from: connection)
            pace.recordRead(bytes: bytes.count)
        case .peerReceived(_, let bytes): pace.recordRead(bytes: bytes.count)
        default: break
        }
        let now = SystemClock.now()
        beginStep(activity ?? TurnProfile.Activity(handling: event), at: now.monotonic)
        node.handle(event, at: now, into: &directives)
    }
}
