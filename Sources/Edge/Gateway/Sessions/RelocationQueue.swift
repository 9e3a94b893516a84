import Base
import Settings

/// Clients to send to their home nodes. They leave one after the other, so that they do not
/// overload a node when many of them move.
///
/// The client stays while this node has no link to its home. A client that stays keeps its socket,
/// and gets a further `goaway` only if its home changes. None is sent if the home has this node's
/// own URL.
struct RelocationQueue: Sendable {
    private var waiting: [ConnectionID] = []
    /// The index of the first client in `waiting` that is not taken yet.
    private var front = 0
    /// Gives each client a slot: the time at which it should leave.
    private var pace: Pace
    /// After a change of the ring, the gateway checks for each WebSocket whether its user has a new
    /// home node. This is the index in the `SlotTable` of sockets at which the check continues.
    var reviewed = Int.max
    /// When that check continues; nil if it is done.
    var reviewAt: Instant?

    /// How long before its time to leave a client gets the `goaway` frame, which tells it to move.
    /// If this were longer, the client's home could change in the meantime.
    private static let notice: Duration = .seconds(1)

    init(_ settings: GatewaySettings) { pace = Pace(perSecond: settings.goawayPerSecondMaximum) }

    mutating func change(_ settings: GatewaySettings) {
        pace = Pace(perSecond: settings.goawayPerSecondMaximum)
    }

    /// When something is due; nil if no client waits or must be looked at.
    var nextDeadline: Instant? {
        guard front < waiting.count else { return reviewAt }
        let slot = pace.slot(at: Instant(nanoseconds: 0))
        let goawayAt = Instant(nanoseconds: slot.nanoseconds - Self.notice.nanoseconds)
        return reviewAt.map { min($0, goawayAt) } ?? goawayAt
    }

    mutating func append(_ connection: ConnectionID) { waiting.append(connection) }

    /// Removes and returns the next client, if the first free slot is at most `notice` away.
    mutating func next(at now: Instant) -> ConnectionID? {
        guard front < waiting.count, pace.slot(at: now) - now <= Self.notice else { return nil }
        let next = waiting[front]
        front += 1
        if front == waiting.count {
            waiting.removeAll(keepingCapacity: true)
            front = 0
        }
        return next
    }

    /// Reserves the first free slot, for a client that gets its `goaway` frame now. Returns the
    /// time until that slot.
    mutating func takeSlot(at now: Instant) -> Duration { pace.take(at: now) - now }

    /// The time between two slots.
    var interval: Duration { pace.interval }
}
