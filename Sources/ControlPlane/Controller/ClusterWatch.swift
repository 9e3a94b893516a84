import Base
import Placement
import Settings

/// The decoded tables, and how long each node and group has been in its present state.
///
/// The tree does not record since when a node has been away. If each new leader of the coordination
/// group began to count from zero, a dead node would never be replaced while the leader keeps
/// changing. So every voter of the group keeps this watch, whether it leads or not.
///
/// The watch has its own clock, which is paused while this node's replica of the tree may be
/// outdated. No node can register while the group has no leader, so that time must not count
/// against an absent node.
///
/// A controller whose process has just started has measured nothing, so it waits the whole grace
/// period for each absent node.
struct ClusterWatch: Sendable {
    private(set) var tables: DecodedTables?
    /// Since when each node has been registered in the tree as running, or has been absent.
    private(set) var nodes: NodeWatch
    /// The times on which moves of replicas and splits depend, such as since when a node's disk has
    /// been low.
    private(set) var balance: BalanceWatch
    private(set) var pausedAt: Instant?
    /// How far the watch's clock is behind that of the node.
    private var lag: Duration = .zero

    init(foundation: ControllerFoundation, settings: ControllerSettings, at now: Instant) {
        nodes = NodeWatch(settings: settings, configured: foundation.nodes, startedAt: now)
        balance = BalanceWatch(settings: settings, startedAt: now)
    }

    /// Converts the node's time to the watch's time, which `nodes` and `balance` expect.
    func time(at now: Instant) -> Instant { (pausedAt ?? now) + (.zero - lag) }

    mutating func pause(at now: Instant) { pausedAt = pausedAt ?? now }

    mutating func resume(at now: Instant) {
        lag += now - (pausedAt ?? now)
        pausedAt = nil
    }

    /// Decodes the tables from the present tree, and records what has changed.
    ///
    /// - Returns: the nodes that began to flap, that is, to disconnect too often.
    mutating func update(_ facts: ControllerFacts, at now: Instant) -> [NodeID] {
        let next = DecodedTables(facts, after: tables)
        balance.update(next, after: tables, at: time(at: now))
        tables = next
        let voters = next.groups.values.flatMap(\.voters)
        let listed = next.roster.filter { $0.value.state != .gone }.map(\.key)
        let named = Set(voters + listed + (next.ring?.nodes ?? []))
        return nodes.update(next.members, roster: next.roster, named: named, at: time(at: now))
    }

    /// The next time at which a grace period or delay of `nodes` or `balance` ends, on the node's
    /// clock.
    func nextDeadline(after now: Instant) -> Instant? {
        let time = time(at: now)
        return [nodes.nextDeadline(after: time), balance.nextDeadline(after: time)]
            .compactMap(\.self).min().map { $0 + lag }
    }
}
