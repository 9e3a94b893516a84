public import ZooKeeperWire

/// What an applied command causes outside of the tree, in order. Every replica gets all effects and
/// acts on those that are relevant to its own connections and watches.
public enum CoordinationEffect: Hashable, Sendable {
    /// Fires watches. It comes before the reply that shows the change.
    case changed(ZnodeChange)
    case sessionOpened(CoordinationSession)
    /// The session has moved to a new connection. `from` is the old one, which is closed.
    case sessionMoved(CoordinationSession, from: CoordinationOwner)
    /// The session was closed or expired. It comes after the deletions of the session's znodes, or
    /// after the first of them if they are too many for one entry.
    case sessionClosed(CoordinationSessionID, owner: CoordinationOwner, CoordinationEnd)
    /// The reply to the requester. Only the node that has the requester's connection acts on it.
    case replied(CoordinationReply)
}

/// Why a session ended.
public enum CoordinationEnd: Hashable, Sendable {
    case closed
    case expired
}
