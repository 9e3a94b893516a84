import Base

/// The typing indicators of this node's users that wait for their recipients to be looked up.
///
/// An indicator takes two linearizable reads and a frame to each recipient's node. Sent by itself,
/// it wakes the nodes as often as a message does. So the node passes its indicators on once in each
/// interval, and their queries share frames. An indicator that finds no interval running leaves at
/// once, and begins one.
///
/// Members and blocks are read after the wait, so the wait lets no indicator past a block.
struct TypingQueue: Sendable {
    /// Clients assume that a message can overtake typing by half a second at most. This must stay
    /// well below that.
    private static let interval: Duration = .milliseconds(100)
    /// So many indicators leave at once. More would save little, and would delay the messages that
    /// arrive while the node handles them.
    private static let waitingMaximum: Int = 64

    private var waiting: [PendingSignal] = []
    private var intervalEnd: Instant = Instant(nanoseconds: .min)

    var nextDeadline: Instant? { waiting.isEmpty ? nil : intervalEnd }

    /// Call `takeDue` afterwards.
    mutating func add(_ indicator: PendingSignal) { waiting.append(indicator) }

    /// Removes and returns the indicators that leave now, in the order of their arrival.
    mutating func takeDue(at now: Instant) -> [PendingSignal] {
        guard !waiting.isEmpty, intervalEnd <= now || waiting.count >= Self.waitingMaximum else {
            return []
        }
        intervalEnd = now + Self.interval
        return exchange(&waiting, with: [])
    }

    /// Removes and returns the indicators of one connection, in the order of their arrival.
    mutating func takeAll(of connection: ConnectionID) -> [PendingSignal] {
        let taken: [PendingSignal] = waiting.filter { $0.connection == connection }
        waiting.removeAll { $0.connection == connection }
        return taken
    }
}
