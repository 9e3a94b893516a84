public import Base
import MessageWire
import Messages
public import NodeReplicas

/// Decides when the leader of a message group orders a purge, which removes deleted and expired
/// texts from disk. It also orders ticks: commands that only advance log time, which would stand
/// still in a quiet group.
///
/// A purge rewrites history files, so the leader lets work collect for it. A purge is due
/// `purgeDelay` after a text was deleted, or the expiry delay after a message has expired. The
/// expiry delay is `purgeDelay`, but at most 23 hours, so that the purge of an expired message
/// begins within a day. The expiry delay has two roles:
///
/// - It lets expired messages collect. This is no safety margin for any of them, because a purge
///   removes all that has expired, however recently.
/// - It is the grace time: a purge obeys the operator's retention setting only after that setting
///   has been in force for so long. This is a safety margin, in which the operator can undo a wrong
///   value.
///
/// One wrong clock must not destroy messages, so expiry goes by the clocks of most nodes. While too
/// few of these are known, only deleted texts are purged.
struct PurgeOrders {
    /// The current time as the nodes agree on it. It decides when deleted texts and ticks are due.
    let now: WallTime
    /// The time that the clocks of most nodes have reached, which decides what has expired. Nil if
    /// too few of these clocks are known.
    let reached: WallTime?
    /// The setting `history.purgeDelaySeconds`.
    let purgeDelay: Duration

    func directives(for machine: borrowing MessageMachine) -> [SweepRound.Directive] {
        let group = machine.group
        let command = purge(of: machine) ?? (machine.wantsTick(at: now) ? .expiry(.tick) : nil)
        return command.map { [.propose($0, group)] } ?? []
    }

    private func purge(of machine: borrowing MessageMachine) -> MessageCommand? {
        let hasDeleted = machine.unpurgedSince.map { $0 <= now.earlier(by: purgeDelay) } == true
        guard let reached, let first = machine.firstUnpurgedExpiry else {
            return hasDeleted ? .purge : nil
        }
        let delay = min(purgeDelay, Limits.expiryDelayMaximum)
        guard hasDeleted || first <= reached.earlier(by: delay) else { return nil }
        let grace = UInt32(clamping: delay.components.seconds)
        let order = ExpiryOrder(through: reached, graceSeconds: grace)
        return .expiry(hasDeleted ? .purge(order) : .purgeExpired(order))
    }
}

extension ReplicaSet {
    /// If the group's log time has jumped ahead by more than a day, the clocks may be wrong, so
    /// purges of expired messages wait for the operator. This is the time before that jump. Nil if
    /// there was none, or if this node does not lead the group.
    public func timeBeforeJump(of group: ReplicaGroupID) -> WallTime? {
        guard isCaughtUpLeader(of: group), end(of: group) == nil else { return nil }
        return withMachine(of: group) { $0.timeBeforeJump } ?? nil
    }
}
