public import Base
import ChatWire
import ClientCore

/// A device that was connected before starts to connect again.
public struct Reconnection: Hashable, Sendable {
    public enum Cause: Hashable, Sendable {
        /// The node sent the device to its user's home node.
        case ring
        /// The node was about to stop.
        case stop
        /// The connection broke, or the node rejected it.
        case lost

        init(_ reason: Disconnection) {
            self =
                switch reason {
                case .goneAway(.ring), .closed(code: 4008): .ring
                case .goneAway(.drain), .goneAway(.restart), .closed(code: 4000): .stop
                case .unreachable, .lost, .timedOut, .malformed, .unavailable, .closed, .refused,
                    .stopped:
                    .lost
                }
        }
    }

    public let at: Instant
    public let cause: Cause
    /// The node of the previous connection.
    public let from: NodeID
    /// Nil for an address that belongs to no node.
    public let to: NodeID?

    public init(at: Instant, cause: Cause, from: NodeID, to: NodeID?) {
        self.at = at
        self.cause = cause
        self.from = from
        self.to = to
    }
}

/// A period in which a device had no connection.
public struct Absence: Hashable, Sendable {
    public let from: Instant
    public let duration: Duration

    public init(from: Instant, duration: Duration) {
        self.from = from
        self.duration = duration
    }
}
