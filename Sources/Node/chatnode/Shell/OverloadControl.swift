public import Base

/// Decides from the waiting times of unread clients whether the node is overloaded, and which
/// clients are overdue. It holds the same clients as the `FairQueue`.
///
/// The node is behind while many ordinary clients wait, and one of them has waited long. Time spent
/// behind adds to the pressure, and all other time subtracts from it. The pressure gives the stage.
public struct OverloadControl {
    public enum Stage: Comparable, Sendable {
        case normal
        /// The node drops typing and delays receipts.
        case degraded
        /// The node also refuses the messages of overdue clients.
        case refusing
    }

    /// So many clients cannot overload a node, however fast they send and however slow it is.
    private static let toleratedClientsCount = 256
    /// Below `overdueWait`, so that the node still counts as behind while refusals bound the wait.
    private static let toleratedWait: Duration = .milliseconds(100)
    private static let overdueWait: Duration = .milliseconds(200)
    /// A longer turn is a stall of the disk or the process, and says nothing about the load.
    private static let countedTurnMaximum: Duration = .milliseconds(100)
    private static let degradedPressure: Duration = .milliseconds(500)
    private static let refusingPressure: Duration = .seconds(2)
    /// Bounds the time that the node needs to return to normal.
    private static let pressureMaximum: Duration = .seconds(3)

    /// Both queues order their clients by the start of the wait.
    private var ordinary = DeadlineQueue<ConnectionID>()
    private var others = DeadlineQueue<ConnectionID>()
    private var pressure = Duration.zero
    private var lastTurnEnd = Instant(nanoseconds: 0)
    public private(set) var stage = Stage.normal

    public init() {}

    /// - Parameter isOrdinary: false if the client's wait is no sign of overload, because the
    ///   `FairQueue` holds it back on purpose.
    public mutating func add(_ client: ConnectionID, isOrdinary: Bool, at now: Instant) {
        if isOrdinary {
            ordinary.set(client, atNanoseconds: now.nanoseconds)
        } else {
            others.set(client, atNanoseconds: now.nanoseconds)
        }
    }

    public mutating func remove(_ client: ConnectionID) {
        ordinary.cancel(client)
        others.cancel(client)
    }

    /// Removes and returns a client that has waited too long. Nil unless the node is refusing.
    public mutating func nextOverdue(at now: Instant) -> ConnectionID? {
        guard stage == .refusing else { return nil }
        let limit = now.nanoseconds - Self.overdueWait.nanoseconds
        return ordinary.popDue(atNanoseconds: limit) ?? others.popDue(atNanoseconds: limit)
    }

    public mutating func endTurn(at now: Instant) {
        defer { lastTurnEnd = now }
        if ordinary.count > Self.toleratedClientsCount, let oldest = ordinary.earliestNanoseconds,
            now - Instant(nanoseconds: oldest) >= Self.toleratedWait
        {
            let counted = min(now - lastTurnEnd, Self.countedTurnMaximum)
            pressure = min(pressure + counted, Self.pressureMaximum)
        } else if pressure > .zero {
            pressure = max(pressure - (now - lastTurnEnd), .zero)
        } else {
            return
        }
        stage =
            switch pressure {
            case ..<Self.degradedPressure: .normal
            case ..<Self.refusingPressure: .degraded
            default: .refusing
            }
    }
}
