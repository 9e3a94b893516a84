public import Base

/// Decides whether the node is overloaded, by how long clients wait until it reads their sockets.
/// It also decides which clients are overdue, that is, have waited so long that they are read
/// before all others. It tracks the same clients as the `FairQueue`, in which they wait to be read.
///
/// The node is behind while many ordinary clients wait, and one of them has waited long. Time spent
/// behind adds to the pressure, and all other time subtracts from it. At a pressure of 0.5 s the
/// node degrades its service, and at 2 s it begins to refuse messages.
public struct OverloadControl {
    public enum Stage: Comparable, Sendable {
        case normal
        /// The node drops typing events, and delays delivery and read receipts.
        case degraded
        /// The node also refuses the messages of overdue clients.
        case refusing
    }

    public enum ClientKind: Int, CaseIterable, Sendable {
        /// A chat client that sends little at a time, or whose recent bytes have caused requests to
        /// the cluster, as messages do (`ReadPattern.isOrdinary`). Only the wait of these clients
        /// is a sign of overload.
        case ordinary
        /// A ZooKeeper client that sends little at a time.
        case quietZooKeeper
        case admin
        /// A connection that has never been read, so it may be the probe of a load balancer.
        case new
        /// Any other client, such as a busy ZooKeeper client, or one that sends a flood of bytes
        /// that cause no request to the cluster. The `FairQueue` may hold it back on purpose.
        case other
    }

    /// A client that has waited too long, and is to be read now.
    public struct OverdueClient {
        public let id: ConnectionID
        /// Whether the node should refuse the messages that it reads.
        public let shouldRefuse: Bool
    }

    /// With this many ordinary clients waiting, throughput matters more than latency.
    private static let backlogClientsCount = 32
    /// Up to this many waiting clients never count as an overload, however fast they send and
    /// however slow the node is.
    private static let toleratedClientsCount = 256
    /// The node is behind only if an ordinary client has waited this long. It is below
    /// `overdueWait`, so that the node still counts as behind while refusals bound the wait.
    private static let toleratedWait: Duration = .milliseconds(100)
    private static let overdueWait: Duration = .milliseconds(200)
    /// The clients that the `FairQueue` has no reason to hold back.
    private static let wellBehavedKinds: [ClientKind] = [.ordinary, .quietZooKeeper]
    /// A longer loop iteration is a stall of the disk or the process, and says nothing about the
    /// load.
    private static let countedTurnMaximum: Duration = .milliseconds(100)
    /// Commands that wait longer in the router show that the node reads more than it passes on.
    private static let toleratedRouterWait: Duration = .milliseconds(100)
    /// After a shorter iteration the node itself keeps up, so a slow leader probably causes the
    /// router's queue.
    private static let longTurn: Duration = .milliseconds(15)
    private static let degradedPressure: Duration = .milliseconds(500)
    private static let refusingPressure: Duration = .seconds(2)
    /// Bounds the time that the node needs to return to normal.
    private static let pressureMaximum: Duration = .seconds(3)
    /// The share of the thread's time for overdue clients. Refused messages come back, so without
    /// a limit their refusals would in the end take the time of all others.
    private static let overduePercent: Int64 = 20
    /// Replaces `overduePercent` for a client with a backlog: several messages wait in its socket.
    /// It is smaller, because refusing these saves little. Messages that arrive together are the
    /// cheapest to store. If they are refused, the client sends them again, and each then needs a
    /// check for duplicates.
    private static let backlogPercent: Int64 = 5
    /// With this many messages in one read, a client has a backlog.
    private static let backlogMessagesCount = 4

    /// One queue for each `ClientKind`, ordered by the start of the wait.
    private var queues = ClientKind.allCases.map { _ in DeadlineQueue<ConnectionID>() }
    private var overdueBudget = TimeBudget()
    /// When overdue clients have used up their share of the time, `nextOverdue` returns none before
    /// this instant.
    private var overdueRestEnd = Instant(nanoseconds: .min)
    private var pressure = Duration.zero
    private var lastTurnEnd = Instant(nanoseconds: 0)
    /// The time from the end of one loop iteration (turn) to the end of the next, including any
    /// wait for events.
    private var lastTurnLength = Duration.zero
    public private(set) var stage = Stage.normal

    public init() {}

    /// Whether throughput now matters more than latency.
    ///
    /// While a few clients wait, the event loop shortens the time for which each iteration reads
    /// sockets, so that answers leave sooner. But every iteration has a fixed cost, so with short
    /// ones a slow machine might never work off its queue. While this is true, iterations therefore
    /// read for their full time, unless `hasReadTooMuch`.
    public var needsThroughput: Bool {
        stage != .normal || queues[ClientKind.ordinary.rawValue].count >= Self.backlogClientsCount
    }

    /// Whether an overloaded node has accepted more than it can pass on. It should then leave new
    /// messages in the sockets, where it can still refuse them early.
    ///
    /// - Parameter queuedSince: see `RequestRouter.commandsQueuedSince`.
    public func hasReadTooMuch(queuedSince: @autoclosure () -> Instant?, at now: Instant) -> Bool {
        guard stage != .normal, lastTurnLength >= Self.longTurn, let since = queuedSince() else {
            return false
        }
        return now - since >= Self.toleratedRouterWait
    }

    public mutating func add(_ client: ConnectionID, as kind: ClientKind, at now: Instant) {
        queues[kind.rawValue].set(client, atNanoseconds: now.nanoseconds)
    }

    public mutating func remove(_ client: ConnectionID) {
        for index in queues.indices where queues[index].cancel(client) { return }
    }

    /// Removes and returns the client of this kind that has waited longest.
    public mutating func next(_ kind: ClientKind) -> ConnectionID? {
        queues[kind.rawValue].popDue(atNanoseconds: .max)
    }

    /// Removes and returns the client that has waited longest, if that is too long. Returns nil
    /// while overdue clients have used up their share of the time. In the stage `refusing`, the
    /// client may be of any kind. In the other stages it is `ordinary` or `quietZooKeeper`, and its
    /// messages are accepted.
    ///
    /// The other stages need this because the `FairQueue` can starve a client even if too few wait
    /// to count as an overload. For example, a client is charged up to 20 ms if the kernel pauses
    /// the process during its read. If 200 other clients are busy, the queue then gives each of
    /// them 20 ms first, which takes 4 s.
    ///
    /// A node that is not refusing returns nil while more than `toleratedClientsCount` ordinary
    /// clients wait. It will begin to refuse if that lasts, and saves the overdue clients' share of
    /// the time for those refusals.
    public mutating func nextOverdue(at now: Instant) -> OverdueClient? {
        let isRefusing = stage == .refusing
        let hasFewWaiting = queues[ClientKind.ordinary.rawValue].count <= Self.toleratedClientsCount
        guard overdueRestEnd <= now, isRefusing || hasFewWaiting else { return nil }
        let kinds = isRefusing ? ClientKind.allCases : Self.wellBehavedKinds
        let limit = now.nanoseconds - Self.overdueWait.nanoseconds
        guard let oldest = kinds.min(by: { waitStart(of: $0) < waitStart(of: $1) }),
            let id = queues[oldest.rawValue].popDue(atNanoseconds: limit)
        else { return nil }
        return OverdueClient(id: id, shouldRefuse: isRefusing)
    }

    /// When the first client of this kind began to wait, in nanoseconds; `.max` if none waits.
    private func waitStart(of kind: ClientKind) -> Int64 {
        queues[kind.rawValue].earliestNanoseconds ?? .max
    }

    /// Counts the time for reading an overdue client, and for refusing its messages.
    public mutating func chargeOverdue(_ cost: Duration, refusedCount: Int, at now: Instant) {
        let hasBacklog = refusedCount >= Self.backlogMessagesCount
        let percent = hasBacklog ? Self.backlogPercent : Self.overduePercent
        overdueRestEnd = overdueBudget.spend(cost, percent: percent, at: now) ?? now
    }

    public mutating func endTurn(at now: Instant) {
        (lastTurnLength, lastTurnEnd) = (now - lastTurnEnd, now)
        let ordinary = ClientKind.ordinary.rawValue
        if queues[ordinary].count > Self.toleratedClientsCount,
            let oldest = queues[ordinary].earliestNanoseconds,
            now - Instant(nanoseconds: oldest) >= Self.toleratedWait
        {
            let counted = min(lastTurnLength, Self.countedTurnMaximum)
            pressure = min(pressure + counted, Self.pressureMaximum)
        } else if pressure > .zero {
            pressure = max(pressure - lastTurnLength, .zero)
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
