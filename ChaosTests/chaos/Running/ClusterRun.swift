import AdminWire
import Base
import ClientCore
import Placement
import SystemIO

/// A cluster of real processes, and clients that send messages over real sockets and record the
/// responses.
final class ClusterRun: TurnTaker, SocketOwner {
    let load: LoadPlan
    let files: ClusterFiles
    let turns: Turns
    /// The nodes that should run.
    var nodes: [NodeProcess]
    var random: SeededRandom

    /// The device that each socket belongs to.
    var owners: [UInt64: (device: Int, connection: ConnectionID)] = [:]

    var devices: [Device] = []
    /// When each device, by index, has to act next.
    private var deadlines = DeadlineQueue<Int>()
    /// The members of each chat, as indices of devices.
    var members: SortedMap<ChatID, [Int]> = SortedMap()
    private(set) var isSending = false
    /// All messages, in the order in which they were sent.
    var messages: [SentMessage] = []
    var answeredCount = 0
    var lastAnsweredAt = Instant(nanoseconds: 0)
    var deliveries = DeliveryRecord()
    var silences = Silences()
    /// Reconnections of devices that were connected before.
    var reconnections: [Reconnection] = []
    /// Periods without a connection that have ended.
    var absences: [Absence] = []
    var violations: [LoadViolation] = []
    private var nextCheckAt = Instant(nanoseconds: 0)

    private static let stuckMaximum = Duration.seconds(30)

    convenience init(_ load: LoadPlan, _ files: ClusterFiles, chatnode: String) throws(ChaosFailure)
    {
        self.init(load, files, chatnode: chatnode, sharing: try Turns())
        turns.taker = self
    }

    /// Creates only the clients, for the `steadyClients` of a plan. The plan's run starts the
    /// nodes, and calls `advance`.
    init(_ load: LoadPlan, _ files: ClusterFiles, chatnode: String, sharing turns: Turns) {
        self.load = load
        self.files = files
        self.turns = turns
        random = SeededRandom(seed: load.seed)
        nodes = files.nodes.map {
            NodeProcess($0, program: chatnode, configuration: files.configuration)
        }
    }

    func log(_ text: String) { StandardError.write("chaos: \(text)\n") }

    func startNodes() throws(ChaosFailure) {
        for node in nodes { try node.start() }
        // A node refuses the order if the others have taken it into the new cluster already.
        let orders = nodes.map {
            NodeRequest(AdminRoutes.foundCluster(), to: $0.files.admins, token: files.adminToken)
        }
        _ = try turns.ask(orders, "the order to found the cluster")
        try waitForLeaders()
        log("\(nodes.count) nodes are up; every group has a leader")
    }

    // MARK: The event loop

    var nextDeadline: Instant {
        min(nextCheckAt, deadlines.earliestNanoseconds.map(Instant.init) ?? nextCheckAt)
    }

    func advance() throws(ChaosFailure) {
        let now = SystemClock.instant()
        var due: [Int] = []
        while let index = deadlines.popDue(atNanoseconds: now.nanoseconds) { due.append(index) }
        for index in due {
            advance(index)
            schedule(index)
        }
        guard now >= nextCheckAt else { return }
        nextCheckAt = now + .milliseconds(100)
        for node in nodes { try node.expectAlive() }
    }

    func handle(_ key: UInt64, _ event: SocketLoop.Event) {
        guard let (index, connection) = owners[key] else { return }
        handle(index, connection, key, event)
        schedule(index)
    }

    func schedule(_ index: Int) {
        if let deadline = nextDeadline(of: index) {
            deadlines.set(index, atNanoseconds: deadline.nanoseconds)
        } else {
            deadlines.cancel(index)
        }
    }

    // MARK: Sending

    func beginSending() {
        let start = SystemClock.instant()
        // Spread the first sends over one interval, so that devices do not send in step.
        let interval = Duration.seconds(1) * devices.count / load.sendsPerSecond
        for device in devices.indices {
            devices[device].sendAt = start + interval * random.below(1_000) / 1_000
        }
        isSending = true
        lastAnsweredAt = start
        for device in devices.indices { schedule(device) }
    }

    /// Stops sending. Pending messages are still answered.
    func endSending() { isSending = false }

    var hasUnanswered: Bool { answeredCount < messages.count }

    /// - Throws: if no message has been answered for `stuckMaximum`.
    func expectAnswers() throws(ChaosFailure) {
        guard SystemClock.instant() - lastAnsweredAt < Self.stuckMaximum else {
            throw .timedOut("an answer to \(messages.count - answeredCount) sends")
        }
    }

    // MARK: End of a run

    /// Stops a node and waits until its process has ended.
    func stop(_ node: NodeProcess, within timeout: Duration) throws(ChaosFailure) {
        try node.stop()
        let end = SystemClock.instant() + timeout
        while try !node.hasStopped() {
            let now = SystemClock.instant()
            guard now < end else {
                throw .timedOut("\(node.id) ends within \(timeout) after SIGTERM")
            }
            try turns.turn(until: now + .milliseconds(2))
        }
    }

    /// Reads all chats back and compares them with what senders and devices received.
    func check() throws(ChaosFailure) {
        try waitUntilCaughtUp()
        try waitUntilReplicasAgree()
        let readings = try readEverything()
        try compare(readings)
    }

    /// What became of the messages.
    var outcome: LoadReport {
        var report = LoadReport(messages)
        report.violations = violations
        report.delivered = deliveries.entriesCount
        report.disconnections = devices.reduce(0) { $0 + $1.disconnectionsCount }
        return report
    }

    /// Ascending by time.
    var acknowledgements: [AcknowledgementGaps.Acknowledgement] {
        var found: [AcknowledgementGaps.Acknowledgement] = []
        for message in messages {
            guard case .acknowledged(_, let at) = message.outcome else { continue }
            let group = files.partitions.group(of: message.chat)
            found.append(AcknowledgementGaps.Acknowledgement(at: at, group: group))
        }
        return found.sorted { $0.at < $1.at }
    }
}
