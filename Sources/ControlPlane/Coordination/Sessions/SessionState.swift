internal import Base
internal import ZooKeeperWire

/// One ZooKeeper session in the replicated state.
struct SessionState: Sendable {
    /// The session has ended, and its ephemeral znodes are being deleted.
    struct Closing: Sendable {
        /// The slots (indexes in the tree) of the ephemeral znodes left to delete, in descending
        /// order of path, so that the next one is the last element.
        var remaining: [UInt32]
        /// The request to answer at the end, if the client closed the session.
        let requester: CoordinationRequester?
    }

    var timeoutMilliseconds: Int32
    /// The connection whose requests are accepted.
    var owner: CoordinationOwner
    /// The zxid at which the session was opened or last moved to a new connection.
    var attachment: Zxid
    var openedAt: WallTime
    /// Empty once `closing` is set.
    var ephemerals = SlotSet()
    var closing: Closing?

    var ephemeralsCount: Int { closing?.remaining.count ?? ephemerals.count }

    func described(as id: CoordinationSessionID) -> CoordinationSession {
        CoordinationSession(
            id: id, timeoutMilliseconds: timeoutMilliseconds, owner: owner,
            attachment: attachment, openedAt: openedAt, ephemeralsCount: ephemeralsCount,
            isClosing: closing != nil)
    }
}
