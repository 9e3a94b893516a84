import AdminWire
import Base
import FaultTesting
import HTTPWire

/// Holds back one direction between a leader and a follower, and meanwhile transfers the group to
/// a third voter and back. Then messages of the leader's old term arrive in its new one.
final class HeldLinks: RunPart {
    private struct Hold {
        let fault: Fault
        let group: ReplicaGroupID
        let rule: LinkRule
        /// The leadership transfers that are not done yet.
        var transfers: [Link]
        var exchange: Exchange?
    }

    // The hold is short, because nodes give up a link after five seconds of silence.
    static let nemeses: [Nemesis] = [
        Nemesis(
            .holdLink, .lasting(1_500...3_500), on: .leader, keys: [.on, .value],
            """
            the link from the leader `on` to a follower (`value` 0), or the way back (1), holds \
            its bytes while the leadership moves to a third voter and back. Messages of an old \
            term then arrive in a new one. Keep `seconds` below 5, or the nodes give the link up
            """)
    ]

    /// The wait before the first transfer, in which the link collects some heartbeats of the old
    /// term, or their responses.
    private static let firstTransferDelay: Int64 = 150 * Nanoseconds.millisecond

    private unowned let run: PlanRun
    private var hold: Hold?

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        plan.problemsOfHeldLinks
    }

    init(_ run: PlanRun) { self.run = run }

    private var relays: Relays {
        guard let relays = run.part(LinkFaults.self).relays else {
            unreachable("a run with holdLink has no relays")
        }
        return relays
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard hold == nil else { return fault.refuse("another link is held") }
        guard let group = fault.step.on?.group, let voters = run.watch.voters(of: group) else {
            return fault.refuse("the group has no leader")
        }
        let leader: NodeID = fault.nodes[0]
        let others: [NodeID] = fault.random.shuffled(
            run.watch.followers(of: group).filter(voters.contains))
        guard others.count >= 2 else { return fault.refuse("fewer than two voters follow") }
        if fault.step.value == nil { fault.step.value = fault.random.within(0...1) }
        let (outgoing, away) = (
            Link(from: leader, to: others[0]), Link(from: leader, to: others[1])
        )
        let link: Link = fault.step.value == 0 ? outgoing : outgoing.reversed
        let rule: LinkRule = LinkRule([link], random: fault.random)
        (rule.condition.isBlocked, rule.isAcknowledging) = (true, true)
        relays.rules.append(rule)
        fault.detail = "from \(link.from) to \(link.to), while \(away.to) leads in between"
        hold = Hold(fault: fault, group: group, rule: rule, transfers: [away, away.reversed])
        return true
    }

    /// Makes the next transfer. It retries a failed one, because a leader refuses a transfer until
    /// the target has responded.
    func advance() {
        guard let held = hold, held.exchange?.isOver ?? true,
            run.now >= held.fault.record.began.advanced(by: Self.firstTransferDelay)
        else { return }
        if held.exchange?.response?.status == 200 { hold?.transfers.removeFirst() }
        let next: Exchange? = hold?.transfers.first.map { transfer in
            let call = AdminRoutes.changeGroup(held.group, GroupChange(.transfer, transfer.to))
            return Exchange(
                run.request(call, to: transfer.from), within: .seconds(2), run.turns.sockets)
        }
        hold?.exchange = next
    }

    func end(_ fault: Fault) throws(ChaosFailure) {
        guard let held = hold else { unreachable("holdLink has not begun") }
        hold = nil
        fault.tookEffect = held.transfers.isEmpty && held.rule.hitsCount > 0
        if !fault.tookEffect { fault.detail = "the link held nothing across two elections" }
        relays.rules.removeAll { $0 === held.rule }
        try relays.advance()
    }
}
