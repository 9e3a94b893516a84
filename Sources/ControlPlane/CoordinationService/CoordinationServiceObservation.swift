public import Base
public import ZooKeeperWire

/// What happened to ZooKeeper clients and sessions, for operators.
public enum CoordinationServiceObservation: Hashable, Sendable {
    /// The host has as many connections as it may have.
    case connectionRefused(host: Bytes)
    /// The host asked for more than the setting of this name allows.
    case hostLimited(host: Bytes, setting: String)
    /// The subtree is larger than a soft limit of its quota.
    case quotaExceeded(ZnodePath)
    /// A client sent bytes that are no frame of the ZooKeeper protocol.
    case strangeBytes(ConnectionID)
    /// A client announced a request of more than `ZooKeeperFrame.requestBytesMaximum`.
    case requestTooLarge(ConnectionID, bytes: Int)
    /// A client does not read its replies.
    case clientStuck(ConnectionID)
    /// A connection was closed because the leader has not confirmed its session in time.
    case sessionUnconfirmed(ConnectionID)
    /// This process did not run for that long, so all deadlines of sessions were postponed.
    case pauseNoticed(milliseconds: Int64)
    case sessionsExpiring(count: Int)
    /// A client gave a password that is not the session's.
    case wrongPassword(CoordinationSessionID)
    /// A write was refused because the tree is as large as it may be.
    case treeFull
    case readOnlyBegan
    case readOnlyEnded
}

extension CoordinationServiceObservation: Loggable {
    public var logLine: LogLine {
        switch self {
        case .connectionRefused(let host):
            .warn(
                "coordination.rejected_connection",
                "rejected connection from \(LogLine.foreign(host)): it has too many",
                .address(LogLine.foreign(host)), .reason("too many connections")
            ).oncePerMinute
        case .hostLimited(let host, let setting):
            .warn(
                "coordination.limited_address",
                "rejected a request from \(LogLine.foreign(host)): it has reached"
                    + " coordination.\(setting)",
                .address(LogLine.foreign(host)), .reason(setting)
            ).oncePerMinute
        case .quotaExceeded(let path):
            .warn(
                "coordination.exceeded_quota",
                "\(LogLine.foreign(path.bytes)) is larger than its soft quota"
            ).oncePerMinute
        case .strangeBytes(let connection):
            .warn(
                "coordination.received_invalid_frame",
                "closed connection \(connection): it does not speak the ZooKeeper"
                    + " protocol", .connection(connection)
            ).oncePerMinute
        case .requestTooLarge(let connection, let bytes):
            .warn(
                "coordination.received_invalid_frame",
                "closed connection \(connection): its request has \(bytes) bytes, and the"
                    + " limit is \(ZooKeeperFrame.requestBytesMaximum)", .connection(connection)
            ).oncePerMinute
        case .clientStuck(let connection):
            .warn(
                "coordination.closed_slow_client",
                "closed connection \(connection): the client does not read its"
                    + " replies", .connection(connection)
            ).oncePerMinute
        case .sessionUnconfirmed(let connection):
            .warn(
                "coordination.closed_unconfirmed_client",
                "closed connection \(connection): its session was not confirmed in time",
                .connection(connection)
            ).oncePerMinute
        case .pauseNoticed(let milliseconds):
            .warn(
                "coordination.detected_pause",
                "this process did not run for \(milliseconds) ms, extended all"
                    + " sessions", .milliseconds(milliseconds))
        case .sessionsExpiring(let count):
            .info(
                "coordination.expired_sessions", "expiring \(count) silent sessions",
                .count(count))
        case .wrongPassword(let session):
            .warn(
                "coordination.rejected_session",
                "a client gave a wrong password for session \(session)"
            ).oncePerMinute
        case .treeFull:
            .warn(
                "coordination.rejected_write",
                "rejected a write: the coordination tree is as large as"
                    + " coordination.treeBytesMaximum and coordination.znodesMaximum allow",
                .reason("tree full")
            ).oncePerMinute
        case .readOnlyBegan:
            .warn(
                "coordination.became_read_only",
                "no leader, serving only reads from clients that allow it")
        case .readOnlyEnded:
            .info("coordination.became_writable", "has a leader, serving writes again")
        }
    }
}
