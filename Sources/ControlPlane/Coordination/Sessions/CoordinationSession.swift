public import Base
public import ZooKeeperWire

/// The replicated state of a session. It does not say whether the client is alive: only the leader
/// tracks that.
public struct CoordinationSession: Hashable, Sendable {
    public let id: CoordinationSessionID
    public let timeoutMilliseconds: Int32
    /// The only connection whose requests are accepted.
    public let owner: CoordinationOwner
    /// The change that opened the session or last attached it. An expiry names it, so that a
    /// session that was attached since does not expire.
    public let attachment: Zxid
    /// In the group's log time.
    public let openedAt: WallTime
    public let ephemeralsCount: Int
    /// The session has ended, but some of its ephemeral znodes still wait for `continueClosing`.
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
