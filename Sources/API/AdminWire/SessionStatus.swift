public import Base

/// One ZooKeeper session of the coordination service.
public struct SessionStatus: AdminShape {
    /// The session's id as ZooKeeper prints it, such as `0x100000000000001`.
    public var session: String
    /// The node that its client is or was last connected to.
    public var node: NodeID
    public var timeoutMilliseconds: Int32
    public var openedAt: WallTime
    /// The number of the session's ephemeral znodes.
    public var ephemerals: UInt64
    /// The session has ended, and its last ephemeral znodes are being deleted.
    public var isClosing: Bool

    public init(
        session: String, node: NodeID, timeoutMilliseconds: Int32, openedAt: WallTime,
        ephemerals: UInt64, isClosing: Bool = false
    ) {
        self.session = session
        self.node = node
        self.timeoutMilliseconds = timeoutMilliseconds
        self.openedAt = openedAt
        self.ephemerals = ephemerals
        self.isClosing = isClosing
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("session", session)
        json.member("node", numbered: node)
        json.member("timeout_milliseconds", Int64(timeoutMilliseconds))
        json.member("opened_at", openedAt.milliseconds)
        json.member("ephemerals", ephemerals)
        json.member("closing", isClosing)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "session")
        session = try fields.text("session")
        node = try fields.numbered("node")
        timeoutMilliseconds = try fields.number("timeout_milliseconds")
        openedAt = WallTime(milliseconds: try fields.number("opened_at"))
        ephemerals = try fields.number("ephemerals")
        isClosing = try fields.flag("closing")
    }
}

/// The sessions of the coordination service at one log index.
public struct SessionsReport: AdminShape {
    /// The largest number of sessions listed: those with the lowest ids.
    public static let sessionsMaximum = 10_000

    /// The log index up to which the state was applied.
    public var through: LogIndex
    /// The time of the answering node.
    public var now: WallTime
    /// The number of all sessions, including those not listed.
    public var count: UInt64
    /// Ascending by id.
    public var sessions: [SessionStatus]

    public init(through: LogIndex, now: WallTime, count: UInt64, sessions: [SessionStatus]) {
        self.through = through
        self.now = now
        self.count = count
        self.sessions = sessions
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("through", through.rawValue)
        json.member("now", now.milliseconds)
        json.member("count", count)
        json.member("sessions", sessions)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "sessions")
        through = LogIndex(try fields.number("through", UInt64.self))
        now = WallTime(milliseconds: try fields.number("now"))
        count = try fields.number("count")
        sessions = try fields.list("sessions")
    }
}
