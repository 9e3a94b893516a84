import FaultTesting
import Raft
import Base
public import Settings

/// The shape of one run, drawn from its seed: hosts, settings, faults and load.
///
/// Tiny windows, batches and logs make rare code paths common. Which of them are tiny differs from
/// seed to seed, as do the faults (swarm testing).
public struct RaftLayout: Sendable {
    /// Hosts whose replicas are the first voters.
    public var initialVoters = 3
    /// Hosts that can be added later.
    public var spares = 0
    /// The group is bootstrapped as in a real cluster. Otherwise all hosts start with its
    /// configuration.
    public var usesBootstrap = true
    /// How much a drifting clock may run fast or slow, in parts per million.
    ///
    /// A tenth either way is far more than any real clock drifts.
    public var driftMaximum: Int64 = 100_000
    public var settings = RaftSettings()
    public var faults: [RaftFaultKind] = []
    /// Simulated seconds with faults.
    public var faultSeconds: Int64 = 60
    /// Nanoseconds between two faults, on average.
    public var faultInterval: Int64 = 800 * Nanoseconds.millisecond
    public var clients = 3
    /// Nanoseconds between a response and the client's next request, on average.
    public var thinkTime: Int64 = 200 * Nanoseconds.millisecond
    /// Percentage of requests that only read.
    public var readPercent = 30
    /// Applied entries between two snapshots.
    public var snapshotEntries = Int.max
    /// Entries that stay in the log although a snapshot includes them.
    public var keptEntries = 50
    /// The number of pieces in which a snapshot is sent.
    public var snapshotParts = 1
    /// Nanoseconds of a sync, on average.
    public var syncMean: Int64 = 500 * Nanoseconds.microsecond
    /// Nanoseconds of a message's delay, on average.
    public var delayMean: Int64 = 400 * Nanoseconds.microsecond
    /// Whether a message to one process never reaches the next process on its host, as with TCP.
    public var connectionsEndWithProcess = true

    public init() {}

    var hosts: Int { initialVoters + spares }

    public init(random: SeededRandom) {
        var random = random
        initialVoters = random.choice(of: [
            1, 2, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 5, 5, 6, 7, 7,
        ])
        faults = Self.swarm(&random)
        if faults.contains(where: \.needsSpares) { spares = random.within(0...3) }
        usesBootstrap = random.chance(0.6)
        faultSeconds = random.choice(of: [20, 40, 60, 120])
        faultInterval = random.choice(of: [150, 400, 800, 2_000]) * Nanoseconds.millisecond
        clients = random.within(1...5)
        thinkTime = random.choice(of: [30, 100, 300, 1_000]) * Nanoseconds.millisecond
        readPercent = random.choice(of: [0, 30, 60])
        snapshotEntries = random.choice(of: [4, 20, 100, Int.max])
        keptEntries = random.choice(of: [0, 2, 50])
        snapshotParts = random.within(1...4)
        syncMean = random.choice(of: [100, 500, 2_000, 8_000]) * Nanoseconds.microsecond
        delayMean = random.choice(of: [200, 400, 2_000]) * Nanoseconds.microsecond
        connectionsEndWithProcess = random.chance(0.75)
        drawTimes(&random)
        if random.chance(0.6) { shrink(&random) }
        settings.commitNoticeDelay = .milliseconds(random.choice(of: [0, 10, 10, 40]))
    }

    /// A random half of all faults. A few seeds get all of them, or none. `RaftRun` adds
    /// `refusingLeader`.
    private static func swarm(_ random: inout SeededRandom) -> [RaftFaultKind] {
        let all = RaftFaultKind.allCases.filter { $0 != .refusingLeader }
        switch random.below(20) {
        case 0: return []
        case 1: return all
        default: return Array(random.shuffled(all).prefix((all.count + 1) / 2))
        }
    }

    private mutating func drawTimes(_ random: inout SeededRandom) {
        let heartbeat = random.choice(of: [20, 50, 50, 50, 100])
        let minimum = heartbeat * random.choice(of: [4, 8, 8, 10])
        settings.heartbeatInterval = .milliseconds(heartbeat)
        settings.electionTimeoutMinimum = .milliseconds(minimum)
        settings.electionTimeoutMaximum = .milliseconds(
            minimum * random.choice(of: [5, 8, 8, 12]) / 4)
        settings.jointTimeout = .milliseconds(minimum * random.choice(of: [4, 25]))
        settings.diskStallTimeout = .milliseconds(minimum * random.choice(of: [1, 2, 8]))
        settings.quorumTimeout = .milliseconds(minimum * random.choice(of: [4, 6, 6, 8]) / 4)
    }

    private mutating func shrink(_ random: inout SeededRandom) {
        settings.appendEntriesMaximum = random.choice(of: [1, 2, 16])
        settings.appendBytesMaximum = random.choice(of: [1, 64, 64 << 10])
        settings.windowAppendsMaximum = random.choice(of: [1, 2, 8])
        settings.windowEntriesMaximum = random.choice(of: [1, 4, 1_000])
        settings.applyEntriesMaximum = random.choice(of: [1, 3, 64])
        settings.uncommittedEntriesMaximum = random.choice(of: [2, 20, 1_000])
        settings.readsWaitingMaximum = random.choice(of: [1, 8])
    }

    /// One line for transcripts.
    var summary: String {
        "\(initialVoters) initial voters, \(spares) spares, \(clients) clients, heartbeat"
            + " \(settings.heartbeatInterval), election"
            + " \(settings.electionTimeoutMinimum)-\(settings.electionTimeoutMaximum), snapshot"
            + " each \(snapshotEntries), faults: "
            + faults.map(\.rawValue).joined(separator: " ")
    }
}
