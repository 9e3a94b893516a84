public import ZooKeeperWire

/// The result of a command.
public struct CoordinationReply: Hashable, Sendable {
    /// The command's log index, whether or not it was refused.
    public let zxid: Zxid
    /// The request to answer; nil for commands that the cluster proposed itself.
    public let requester: CoordinationRequester?
    public let outcome: CoordinationOutcome

    public init(zxid: Zxid, requester: CoordinationRequester?, outcome: CoordinationOutcome) {
        self.zxid = zxid
        self.requester = requester
        self.outcome = outcome
    }
}

public enum CoordinationOutcome: Hashable, Sendable {
    case sessionOpened(timeoutMilliseconds: Int32)
    /// The session has moved to the requester's connection.
    case sessionAttached(timeoutMilliseconds: Int32)
    /// The session has ended, and all its ephemeral znodes are deleted.
    case sessionClosed
    /// The session has ended, but some of its ephemeral znodes are left. An effect answers the
    /// requester once the command `continueClosing` has deleted the last one.
    case sessionClosing
    /// The result of `create`.
    case created(ZnodePath)
    /// The result of `create2`, `createContainer` and `createTTL`.
    case createdWithStat(ZnodePath, ZnodeStat)
    case deleted
    case dataSet(ZnodeStat)
    case accessSet(ZnodeStat)
    /// One result per operation. If one failed, nothing was changed.
    case multi([MultiResult])
    case sessionsExpired(count: Int)
    case closingContinued
    /// This many empty containers and expired znodes were deleted.
    case reaped(count: Int)
    case refused(ZooKeeperError)
}
