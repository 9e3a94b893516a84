import Base
import Placement
import Settings

/// The tables as they are, and for how long they have said what they say.
///
/// The tree does not tell since when a node is away. If each leader of the coordination group began
/// to count anew, a dead node would never be replaced while that leader keeps changing. So every
/// voter of the group keeps this watch, whether it leads or not.
///
/// The watch has a clock of its own, which stands still while this node may not see the present
/// tree. No node can register without a leader, so that time must not count against an absent one.
struct ClusterWatch: Sendable {
    private(set) var picture: DecodedTables?
    private(set) var nodes: NodeWatch
    private(set) var balance: BalanceWatch
    private(set) var pausedAt: Instant?
    /// How far the watch's clock is behind that of the node.
    private var lag: Duration = .zero

    init(foundation: ControllerFoundation, settings: ControllerSettings, at now: Instant) {
        nodes = NodeWatch(settings: settings, configured: foundation.nodes, startedAt: now)
        balance = BalanceWatch(settings: settings, startedAt: now)
    }

    /// The time with which to ask `nodes` and `balance`.
    func time(at now: Instant) -> Instant { (pausedAt ?? now) + (.zero - lag) }

    mutating func pause(at now: Instant) { pausedAt = pausedAt ?? now }

    mutating func resume(at now: Instant) {
        lag += now - (pausedAt ?? now)
        pausedAt = nil
    }

    /// - Returns: the nodes that began to flap.
    mutating func update(_ facts: ControllerFacts, at now: Instant) -> [NodeID] {
        let next = DecodedTables(facts, after: picture)
        balance.update(next, after: picture, at: time(at: now))
        picture = next
        let voters = next.groups.values.flatMap(\.voters)
        let listed = next.roster.filter { $0.value.state != .gone }.map(\.key)
        let named = Set(voters + listed + (next.ring?.nodes ?? []))
        return nodes.update(next.members, roster: next.roster, named: named, at: time(at: now))
    }

    /// When an answer of `nodes` or `balance` changes by itself, on the node's clock.
    func nextDeadline(after now: Instant) -> Instant? {
        let time = time(at: now)
        return [nodes.nextDeadline(after: time), balance.nextDeadline(after: time)]
            .compactMap(\.self).min().map { $0 + lag }
    }
}
