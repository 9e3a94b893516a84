public import Base
public import ClusterRequests
public import MembershipWire

/// What a gateway wants done. The node carries directives out in array order.
public enum GatewayDirective: Hashable, Sendable {
    /// Send bytes to the client after those sent before.
    case send(ConnectionID, Bytes)
    /// Close the socket after everything has been sent. No further directive uses it.
    case close(ConnectionID)
    /// Send a message to another node's gateway. It may be lost with the link.
    case tell(NodeID, ConnectedUsersMessage)
    /// Like `tell`, but the message may wait briefly to share a write with others to that node.
    case tellSoon(NodeID, ConnectedUsersMessage)
    /// Send this request to a replica group, and answer with one call of
    /// `GatewayInstance.answered`. Commands for one chat must reach its log in array order.
    case ask(RequestID, ClusterRequest)
    /// A query waits for this user's calls that set marks, so propose those marks now.
    case hurryMarks(of: UserID)
    /// Do this on another thread, and answer with one call of `workDone`.
    case work(RequestID, GatewayWork)
    /// The user needs no push notification now: one of their devices was used recently, and has
    /// answered the ping of `GatewayInstance.probe`.
    case recordPresence(UserID)
    /// Add an entry to the audit log.
    case audit(AuditEntry)
    case observe(GatewayObservation)
}
