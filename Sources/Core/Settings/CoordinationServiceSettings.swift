public import Base

/// The settings of the coordination service's port.
public struct CoordinationServiceSettings: Sendable {
    /// ZooKeeper's tick. Session timeouts are rounded up to multiples of it. Nodes report active
    /// clients to the leader four times in each tick.
    public var tick: Duration = .seconds(2)
    /// The range of session timeouts that clients can choose from.
    public var sessionTimeoutMinimum: Duration = .seconds(4)
    public var sessionTimeoutMaximum: Duration = .seconds(40)
    /// Connections from one host; further ones are closed. 0 means no limit.
    public var connectionsPerHostMaximum = 60
    /// Sessions outlive their connections, so they need a limit of their own. A host may have this
    /// many more sessions than `connectionsPerHostMaximum` on this node. If that setting is 0,
    /// there is no limit.
    public var extraSessionsPerHostMaximum = 1_000
    /// Memory for the watches of one host; further ones are refused.
    public var watchBytesPerHostMaximum = 256 << 20
    /// Memory for the incomplete requests of one host. The connection that exceeds it is closed.
    public var unfinishedBytesPerHostMaximum = 64 << 20
    /// The longest path of a new znode, without the digits of a sequential name.
    public var pathBytesMaximum = 16 << 10
    /// The most names in the path of a new znode.
    public var pathDepthMaximum = 128
    /// The most unanswered requests of one connection. At this number the node stops reading from
    /// it.
    public var outstandingMaximum = 1_000
    /// Unsent bytes at which the requests of a connection pause.
    public var backlogBytesPausing = 1 << 20
    /// Unsent bytes at which a connection is closed: its client does not read, but its watches
    /// still fire.
    public var backlogBytesMaximum = 64 << 20
    /// How many read barriers may be pending at the same time. A barrier confirms with the leader
    /// that this node's replica is up to date, before reads are answered.
    public var barriersMaximum = 1
    /// How long connections wait while there is no leader. Then they are closed.
    public var leaderlessTimeout: Duration = .seconds(3)
    /// How long a client that has seen a later state waits for this node to catch up.
    public var catchUpTimeout: Duration = .seconds(1)
    /// How long a write that was sent to an earlier leader may stay unanswered. Then its connection
    /// is closed.
    public var lostWriteTimeout: Duration = .seconds(2)
    /// The time limit from the start of a connection to its first frame.
    public var handshakeTimeout: Duration = .seconds(10)
    /// Whether ZooKeeper's read-only mode is on: while there is no leader, clients that allow that
    /// mode may still read.
    public var servesReadOnly = true
    /// Which of ZooKeeper's four-letter words, its commands for monitoring, are answered; nil for
    /// all. They need no log-in, so the default leaves out those that show sessions or paths, or
    /// reset statistics.
    public var wordsAllowed: Set<String>? = Self.words.subtracting([
        "cons", "crst", "dump", "srst", "wchc", "wchp",
    ])
    /// The users that can log in by SASL.
    public var users: [CoordinationUser] = []
    /// The superuser as `user:digest`, like ZooKeeper's `superDigest`.
    public var superDigest: Bytes?
    /// The version that the four-letter word `srvr` reports. Clients expect three numbers, a hyphen
    /// and a name.
    public var versionText = "3.8.0-rookery"
    /// The build date that `srvr` reports, in the only form that clients accept.
    public var builtText = "01/02/2026 15:04 GMT"

    /// All four-letter words.
    public static let words: Set<String> = [
        "conf", "cons", "crst", "dirs", "dump", "envi", "gtmk", "hash", "isro", "mntr", "ruok",
        "srst", "srvr", "stat", "stmk", "wchc", "wchp", "wchs",
    ]

    public init() {}

    /// Checks relations between settings. Throws for the first one that does not hold.
    public func validate() throws(CoordinationServiceSettingsFailure) {
        try expect(tick >= .milliseconds(20), "tick must be at least 20 ms")
        try expect(sessionTimeoutMinimum > .zero, "the shortest session timeout must be above 0")
        try expect(
            sessionTimeoutMaximum >= sessionTimeoutMinimum,
            "the longest session timeout must not be below the shortest")
        // The leader learns of active clients up to a quarter of a tick late, and a client pings
        // every third of its timeout. With a shorter timeout, sessions of live clients would
        // expire.
        try expect(
            sessionTimeoutMinimum >= tick,
            "the shortest session timeout must be at least a tick")
        try expect(connectionsPerHostMaximum >= 0, "connectionsPerHostMaximum must not be negative")
        try expect(outstandingMaximum > 0, "outstandingMaximum must be above 0")
        try expect(
            backlogBytesMaximum > backlogBytesPausing,
            "backlogBytesMaximum must be above backlogBytesPausing")
        try expect(barriersMaximum > 0, "barriersMaximum must be above 0")
    }

    private func expect(
        _ holds: Bool, _ message: String
    ) throws(CoordinationServiceSettingsFailure) {
        guard holds else { throw CoordinationServiceSettingsFailure(message: message) }
    }
}

/// Why settings of the coordination service are invalid.
public struct CoordinationServiceSettingsFailure: Error, Hashable, Sendable {
    public let message: String
}

/// A user that can log in by SASL.
public struct CoordinationUser: Hashable, Sendable {
    public let name: Bytes
    public let password: Bytes

    public init(name: Bytes, password: Bytes) {
        self.name = name
        self.password = password
    }
}
