import Base
import FaultTesting
import SystemIO

/// Faults of the links between nodes. They work by passing all connections through `Relays`, which
/// a run has only if it needs them, since they cost processor time.
final class LinkFaults: RunPart {
    private unowned let run: PlanRun
    let relays: Relays?
    private var active: [(fault: Fault, rule: LinkRule)] = []
    /// The rule of the key `brokenLink`.
    private var brokenLink: LinkRule?

    init(_ run: PlanRun) throws(ChaosFailure) {
        self.run = run
        let kinds = run.schedule.kinds + run.plan.steps.map(\.kind)
        let isNeeded =
            run.plan.hasBrokenLink || run.plan.hasRegions || kinds.contains(.isolateNextLeader)
            || kinds.contains(.suspend) || kinds.contains(.holdLink)
            || Self.nemeses.contains { kinds.contains($0.kind) }
        relays = isNeeded ? try Relays(run) : nil
        if run.plan.hasRegions { separateRegions() }
        guard run.plan.hasBrokenLink else { return }
        let link = Link(from: run.machines[0].id, to: run.machines[1].id)
        let rule = LinkRule([link, link.reversed], random: run.chance.stream(.network))
        rule.condition.isBlocked = true
        brokenLink = rule
        relays?.rules.append(rule)
    }

    private func separateRegions() {
        let places = Array(zip(run.machines.map(\.id), run.plan.places(run.chance)))
        for (from, here) in places {
            for (to, there) in places where here.zone != there.zone {
                let rule = LinkRule([Link(from: from, to: to)], random: run.chance.stream(.network))
                rule.condition.delayMinimum = here.delay(to: there)
                relays?.rules.append(rule)
            }
        }
    }

    func configure(_ configuration: inout ClusterFiles.Configuration) {
        relays?.configure(&configuration)
    }

    func processEnded(_ end: FaultLog.ProcessEnd) throws(ChaosFailure) { try relays?.updatePorts() }

    // MARK: Faults

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard let relays else { unreachable("a run with \(fault.kind) has no relays") }
        drawMissingKeys(of: fault)
        let links = links(of: fault)
        guard !links.isEmpty else { return fault.refuse("no node is on the other side") }
        let rule = LinkRule(links, random: fault.random.stream(fault.random.next()))
        if fault.kind == .laggingLink {
            let length: Int64 = (fault.step.milliseconds ?? 0) * Nanoseconds.millisecond
            rule.lag = LinkLag(
                peakMilliseconds: fault.step.value ?? 0,
                during: run.now...run.now.advanced(by: length))
        } else {
            Self.shape(rule, as: fault.kind, value: fault.step.value ?? 0)
        }
        if hasSteadyDelay(fault) {
            // If only one direction is slow, it gets twice the delay, so that the round trip is the
            // same.
            let share: Int64 = links.allSatisfy { links.contains($0.reversed) } ? 1 : 2
            rule.condition.delayMinimum = share * (fault.step.value ?? 0) * Nanoseconds.millisecond
            rule.condition.delayMean = 0
        }
        // These faults choose single connections. `loseReplies` must not, because a connection's
        // own rule would block both of its directions.
        if rule.isAcknowledging && fault.kind != .loseReplies || rule.damage != nil {
            let open = relays.all.filter { $0.isEstablished && links.contains($0.link) }
            guard !open.isEmpty else { return fault.refuse("the node has no connections") }
            let count = (open.count * Int(fault.step.value ?? 100) + 99) / 100
            for relay in fault.random.shuffled(open).prefix(count) { relay.ownRules.append(rule) }
            fault.detail = "\(count) of \(open.count) connections"
        } else {
            relays.rules.append(rule)
        }
        let rest = run.machines.map(\.id).filter { !fault.nodes.contains($0) }
        fault.harmed = Link.cover(of: links, among: fault.nodes + rest)
        active.append((fault, rule))
        try relays.advance()
        return true
    }

    func end(_ fault: Fault) throws(ChaosFailure) {
        guard let relays, let index = active.firstIndex(where: { $0.fault === fault }) else {
            unreachable("\(fault.kind) has not begun")
        }
        let rule = active.remove(at: index).rule
        fault.tookEffect = rule.hitsCount > 0
        if !fault.tookEffect { fault.detail = "the nodes sent nothing that it would have harmed" }
        relays.rules.removeAll { $0 === rule }
        if fault.kind == .loseReplies {
            for relay in relays.all
            where rule.links.contains(relay.link) || rule.links.contains(relay.link.reversed) {
                relay.close()
            }
        }
        // With `linksStick` the connections stay stuck, like those that a tunnel has forgotten. The
        // nodes must replace them.
        if fault.kind != .linksStick {
            for relay in relays.all { relay.ownRules.removeAll { $0 === rule } }
        }
        try relays.advance()
    }

    /// Whether the delay must be constant. With `wideRanges` it must, because the checkers compare
    /// it with the round trips that the manual allows.
    private func hasSteadyDelay(_ fault: Fault) -> Bool {
        run.plan.hasWideRanges && fault.kind == .slowLinks
    }

    private func drawMissingKeys(of fault: Fault) {
        let present = run.machines.filter(\.isWanted).map(\.id)
        let others = fault.random.shuffled(present.filter { !fault.nodes.contains($0) })
        if fault.kind == .partition, fault.step.on == nil {
            fault.nodes = others.prefix(fault.random.within(1...max(1, others.count / 2))).sorted()
            fault.step.on = .nodes(fault.nodes)
        }
        let isOneLink: Bool = fault.kind == .partialPartition || fault.kind == .laggingLink
        if isOneLink, fault.step.to == nil, let other = others.first {
            fault.others = [other]
            fault.step.to = .nodes(fault.others)
        }
        if fault.step.value == nil, let usual = Self.usualValues[fault.kind] {
            fault.step.value = fault.random.within(usual)
        }
    }

    /// The links between `on` and `to`. Without `to`, all links of `on`; a partition spares those
    /// within `on`.
    private func links(of fault: Fault) -> Set<Link> {
        let spared = fault.kind == .partition ? fault.nodes : []
        let far = fault.others.isEmpty ? run.machines.map(\.id) : fault.others
        let outgoing = fault.nodes.flatMap { from in
            far.filter { $0 != from && !spared.contains($0) }.map { Link(from: from, to: $0) }
        }
        let incoming = outgoing.map(\.reversed)
        if fault.kind == .loseReplies { return Set(incoming) }
        if hasSteadyDelay(fault) && fault.nodes.count == 1 || fault.kind == .laggingLink {
            return Set(fault.random.choice(of: [outgoing, incoming, outgoing + incoming]))
        }
        guard fault.kind == .oneWay else { return Set(outgoing + incoming) }
        return Set(fault.step.value == 0 ? outgoing : incoming)
    }

    private static func shape(_ rule: LinkRule, as kind: NemesisKind, value: Int64) {
        if kind == .slowLinks {
            rule.condition.delayMinimum = value * Nanoseconds.millisecond / 2
            rule.condition.delayMean = value * Nanoseconds.millisecond / 2
        } else if kind == .noise {
            rule.condition.loss = Double(value) / 100
            rule.condition.reordering = 2 * rule.condition.loss
        } else if kind == .narrowLinks {
            rule.bytesPerSecond = value
        } else if kind == .largeFramesLost {
            rule.condition.frameBytesMaximum = Int(value)
        } else if kind == .refusingPartition {
            rule.condition.isRefusing = true
        } else if kind == .loseReplies {
            (rule.condition.isBlocked, rule.isAcknowledging) = (true, true)
        } else if kind == .breakConnections || kind == .flippedByte {
            rule.damage = kind == .flippedByte ? .flipsBit : .breaks
        } else {
            rule.condition.isBlocked = true
            rule.isAcknowledging = kind == .stallConnections || kind == .linksStick
        }
    }

    // MARK: The event loop

    var nextDeadline: Instant? { relays?.nextDue.map(run.instant) }

    func advance() throws(ChaosFailure) {
        for (fault, rule) in active {
            fault.tookEffect = rule.hitsCount > 0
            guard fault.kind == .flap, let turn = fault.step.value else { continue }
            let passed = run.now.nanoseconds - fault.record.began.nanoseconds
            rule.condition.isBlocked = (passed / (turn * Nanoseconds.millisecond)).isMultiple(of: 2)
        }
        try relays?.advance()
    }

    func finish() {
        guard brokenLink?.hitsCount == 0 else { return }
        run.log.doubts.append("\"brokenLink\" never took effect: the two nodes did not dial")
    }
}
