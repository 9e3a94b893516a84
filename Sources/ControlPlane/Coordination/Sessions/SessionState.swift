internal import Base
internal import ZooKeeperWire

/// One ZooKeeper session in the replicated state.
struct SessionState: Sendable {
    /// The session has ended, and its ephemeral znodes are being deleted.
    struct Closing: Sendable {
        /// The request to answer at the end, if the client closed the session.
        let requester: CoordinationRequester?
    }

    var timeoutMilliseconds: Int32
    /// The connection whose requests are accepted.
    var owner: CoordinationOwner
    /// The zxid at which the session was opened or last moved to a new connection.
    var attachment: Zxid
    var openedAt: WallTime
    /// Once `closing` is set, those that are left to delete.
    var ephemerals = EphemeralSet()
    var closing: Closing?

    func described(as id: CoordinationSessionID) -> CoordinationSession {
        CoordinationSession(
            id: id, timeoutMilliseconds: timeoutMilliseconds, owner: owner,
            attachment: attachment, openedAt: openedAt, ephemeralsCount: ephemerals.count,
            isClosing: closing != nil)
    }
}
