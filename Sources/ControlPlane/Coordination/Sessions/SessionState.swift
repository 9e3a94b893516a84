internal import Base
internal import ZooKeeperWire

/// One session in the replicated state.
struct SessionState: Sendable {
    struct Closing: Sendable {
        /// The slots of the ephemeral znodes left to delete, in descending order of path, so that
        /// the next one is the last element.
        var remaining: [UInt32]
        /// The request to answer at the end, if the client closed the session.
        let requester: CoordinationRequester?
    }

    var timeoutMilliseconds: Int32
    var owner: CoordinationOwner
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
