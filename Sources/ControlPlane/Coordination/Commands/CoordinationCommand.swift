public import Base
public import ZooKeeperWire

/// A command in the log of the coordination group.
public enum CoordinationCommand: Hashable, Sendable {
    /// Opens a session. `owner` is the client's connection. If the id is `none`, the state machine
    /// derives one from the log index; any other id must never have been used.
    case openSession(
        CoordinationSessionID, timeoutMilliseconds: Int32, owner: CoordinationOwner)
    /// Moves a session to a new connection, perhaps on another node, because its client has
    /// reconnected. From now on only requests of this connection are accepted.
    case attachSession(
        CoordinationSessionID, timeoutMilliseconds: Int32, owner: CoordinationOwner)
    case closeSession(CoordinationRequester)
    /// Expires sessions that the leader of `term` has not heard from within their timeout.
    case expireSessions([ExpiringSession], term: Term)
    /// Deletes more ephemeral znodes of ended sessions that had too many for one entry. The leader
    /// proposes it while `CoordinationMachine.closingSessionsCount` is not 0.
    case continueClosing
    /// Deletes containers that have become empty and znodes whose time to live is over. `apply`
    /// checks each path again.
    case reap([ZnodePath])
    /// Sets the data of `/zookeeper/config`. The requester is the client whose `reconfig` caused
    /// it, if there is one.
    case publishConfiguration(Bytes, requester: CoordinationRequester?)
    case write(CoordinationWrite)
}

/// A session to expire. `attachment` is the zxid at which the session was opened or last moved to a
/// connection. If the client has reconnected since, the zxids differ and the session stays.
public struct ExpiringSession: Hashable, Sendable {
    public var session: CoordinationSessionID
    public var attachment: Zxid

    public init(_ session: CoordinationSessionID, attachment: Zxid) {
        self.session = session
        self.attachment = attachment
    }
}
