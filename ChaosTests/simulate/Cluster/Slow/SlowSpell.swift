import Base
import FaultTesting

/// A period in which one resource of some nodes is slow. Other faults may come on top.
struct SlowSpell: Sendable, CustomStringConvertible {
    enum Direction: CaseIterable, Sendable { case both, outgoing, incoming }

    /// What a spell slows. Slow syncs and round trips have the most rules, so they are drawn most
    /// often.
    private static let quantities: [WideRange] =
        Array(repeating: .syncMilliseconds, count: 6)
        + Array(repeating: .roundTripMilliseconds, count: 6)
        + [
            .bytesPerSecond, .lostPacketsPerThousand, .turnMilliseconds, .pauseMilliseconds,
            .driftPartsPerMillion,
        ]

    let quantity: WideRange
    let value: Int64
    let nodes: [Int]
    let direction: Direction
    /// The nanoseconds in which a delay builds up, as in a queue; 0 if it is there at once.
    let rise: Int64
    /// Whether the delay is there only for three seconds in every six.
    let isIntermittent: Bool
    /// Whether only the link between its two nodes is slow.
    let isOnePair: Bool
    var began = WorldTime.start
    var ends: WorldTime?

    init(plan: FaultPlan, _ random: inout SeededRandom) {
        let (nodesCount, planned): (Int, Int64) = (plan.nodes, plan.roundTripMilliseconds)
        quantity = planned > 0 ? .roundTripMilliseconds : random.choice(of: Self.quantities)
        let drawn = quantity.draw(&random)
        // Some spells take exactly the tolerated limit. A timeout is most likely to be too short
        // there, and few draws would come near it.
        let limit =
            quantity == .bytesPerSecond
            ? quantity.tolerated.lowerBound : quantity.tolerated.upperBound
        value = planned > 0 ? planned : random.chance(0.15) ? limit : drawn
        let count = random.choice(of: [1, 1, nodesCount / 2 + 1, nodesCount, nodesCount])
        nodes = random.shuffled(Array(0..<nodesCount)).prefix(count).sorted()
        direction = random.choice(of: Direction.allCases)
        rise =
            random.chance(0.5)
            ? 0 : random.within(2...10 as ClosedRange<Int64>) * Nanoseconds.second
        isIntermittent =
            [.syncMilliseconds, .roundTripMilliseconds].contains(quantity) && random.chance(0.2)
        isOnePair =
            quantity == .roundTripMilliseconds && count == 2 && !isIntermittent
            && random.chance(0.5)
    }

    var isTolerated: Bool { quantity.tolerated.contains(value) }
    /// Whether the spell is a constant delay of syncs or round trips, which nodes can measure.
    var isDelay: Bool {
        [.syncMilliseconds, .roundTripMilliseconds].contains(quantity) && !isIntermittent
    }

    var description: String {
        "\(quantity) \(value) on \(nodes.map { NodeID(index: $0) }) (\(direction),"
            + (isIntermittent ? " intermittent," : isOnePair ? " one pair," : "")
            + " rising for \(rise / Nanoseconds.second) s) since \(began)"
    }

    /// The spell's present delay in nanoseconds, if its quantity is in milliseconds.
    func nanoseconds(at now: WorldTime) -> Int64 {
        let passed = now.nanoseconds - began.nanoseconds
        if isIntermittent, passed / Nanoseconds.second % 6 >= 3 { return 0 }
        return passed < rise
            ? value * passed / (rise / Nanoseconds.millisecond) : value * Nanoseconds.millisecond
    }

    func affects(from: Int, to: Int) -> Bool {
        if isOnePair { return nodes.contains(from) && nodes.contains(to) }
        return direction != .incoming && nodes.contains(from)
            || direction != .outgoing && nodes.contains(to)
    }
}

/// The running spells, and what their checks need to know of the run.
struct SlowLedger: Sendable {
    var spells: [SlowSpell] = []
    var random: SeededRandom
    /// When each node was last fenced.
    var fencedAt = SortedMap<Int, WorldTime>()
    var subscriptionsCount = 0
    /// The node that has last sent a request to the coordination group.
    var treeReader: Int?
}

extension SimulatedCluster {
    mutating func begin(_ drawn: SlowSpell) {
        var spell = drawn
        spell.began = now
        transcript.record(now, "slow: \(spell)")
        slow.spells.append(spell)
        applySpells()
    }

    mutating func endSpells() {
        for index in slow.spells.indices { slow.spells[index].ends = now }
        applySpells()
    }

    /// Whether a node is still paused or a connection stalled. These last their full time, even
    /// after the faults have ended.
    var hasStall: Bool { network.hasStall(at: now) || nodes.contains { $0.busyUntil > now } }

    /// Sets all machines and links to what the spells say now. Call it at each sweep.
    mutating func applySpells() {
        guard !slow.spells.isEmpty else { return }
        for node in nodes.indices {
            (nodes[node].slowSync, nodes[node].turnGap) = (0, 0)
            nodes[node].clock.setDrift(partsPerMillion: 0, at: now)
        }
        network.changePaths { _, _, path in
            (path.delay, path.loss, path.bytesPerSecond, path.sharedPort) = (0, 0, nil, nil)
        }
        slow.spells.removeAll { [now] in $0.ends.map { $0 <= now } ?? false }
        for spell in slow.spells {
            for node in spell.nodes { apply(spell, to: node) }
            applyToLinks(spell)
        }
    }

    private mutating func apply(_ spell: SlowSpell, to node: Int) {
        let time = spell.nanoseconds(at: now)
        switch spell.quantity {
        case .syncMilliseconds: nodes[node].slowSync = time
        case .turnMilliseconds: nodes[node].turnGap = time
        case .pauseMilliseconds:
            let hasRun = nodes[node].busyUntil.advanced(by: Nanoseconds.second) < now
            if hasRun, slow.random.chance(0.1) { nodes[node].busyUntil = now.advanced(by: time) }
        case .driftPartsPerMillion:
            let drift = node.isMultiple(of: 2) ? spell.value : -spell.value
            nodes[node].clock.setDrift(partsPerMillion: drift, at: now)
            coordination.expiries.allow(driftPartsPerMillion: drift)
        case .roundTripMilliseconds, .bytesPerSecond, .lostPacketsPerThousand, .faultMilliseconds:
            break
        }
    }

    private mutating func applyToLinks(_ spell: SlowSpell) {
        let (time, peersCount) = (spell.nanoseconds(at: now), Int64(nodes.count - 1))
        network.changePaths { from, to, path in
            guard spell.affects(from: from, to: to) else { return }
            if spell.quantity == .roundTripMilliseconds {
                path.delay = spell.affects(from: to, to: from) ? time / 2 : time
            }
            if spell.quantity == .bytesPerSecond {
                path.sharedPort = spell.nodes.count == 1 ? spell.nodes[0] : nil
                path.bytesPerSecond = spell.value * (path.sharedPort == nil ? 1 : peersCount)
            }
            if spell.quantity == .lostPacketsPerThousand { path.loss = Double(spell.value) / 1_000 }
        }
    }

    /// Begins random spells in a plan that has other faults too: one at the start if faults strike
    /// the founding, and then one about every five seconds.
    mutating func beginSpellByChance() {
        guard planClock.allowsFaults, now == .start || slow.random.chance(0.05) else { return }
        var spell = SlowSpell(plan: plan, &slow.random)
        let length = WideRange.faultMilliseconds.draw(&slow.random) * Nanoseconds.millisecond
        spell.ends = now.advanced(by: spell.rise + length)
        begin(spell)
    }
}

extension FaultPlan {
    /// Whether one spell is the only fault, so that `SlowService` can check what holds meanwhile.
    var checksSlowService: Bool { (hasWideRanges || hasRegions) && nemeses == [] && steps.isEmpty }
}
