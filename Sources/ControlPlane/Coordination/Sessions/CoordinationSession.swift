public import Base
public import ZooKeeperWire

/// The replicated state of a session. It does not say whether the client is alive: only the leader
/// tracks that.
public struct CoordinationSession: Hashable, Sendable {
    public let id: CoordinationSessionID
    public let timeoutMilliseconds: Int32
    /// The only connection whose requests are accepted.
    public let owner: CoordinationOwner
    /// The zxid at which the session was opened or last moved to a new connection. `expireSessions`
    /// names it, so that a session does not expire if its client has reconnected meanwhile.
    public let attachment: Zxid
    /// When the session was opened, by the time that the leader gave to that log entry.
    public let openedAt: WallTime
    public let ephemeralsCount: Int
    /// The session has ended, but some of its ephemeral znodes are left for a later log entry to
    /// delete.
    public let isClosing: Bool

    public init(
        id: CoordinationSessionID, timeoutMilliseconds: Int32, owner: CoordinationOwner,
        attachment: Zxid, openedAt: WallTime, ephemeralsCount: Int = 0, isClosing: Bool = false
    ) {
        self.id = id
        self.timeoutMilliseconds = timeoutMilliseconds
        self.owner = owner
        self.attachment = attachment
        self.openedAt = openedAt
        self.ephemeralsCount = ephemeralsCount
        self.isClosing = isClosing
    }
}
