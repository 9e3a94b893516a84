import Base
import ClusterNode
import FaultTesting
import HistoryStorage
import LogStorage
import Settings

/// One long fault of one node, with no other fault beside it. The other nodes are sound, so the
/// cluster must serve its clients meanwhile, and say what is wrong: see `BadDayChecks`.
struct BadDay: Sendable {
    static let length = 40 * Nanoseconds.second
    /// How long `fallBehind` keeps the node away.
    static let absence = 10 * Nanoseconds.second

    let kind: NemesisKind
    let node: Int
    let began: WorldTime
    /// The only peer whose link has the fault; nil if all have it.
    var peer: Int?
    /// When the fault first delayed an operation. Until then the node cannot know of the fault.
    var firstWait: WorldTime?
    var lastLostLink = WorldTime.start
    /// Whether only reads for clients hang, while the node goes on flushing and merging.
    var sparesMaintenance = false
    /// Whether the node led a message group when the day began.
    var ledMessages = false
    /// The last log index of each of the node's replicas, after its last turn.
    var lastIndexes = SortedMap<ReplicaGroupID, LogIndex>()
    /// Whether the node that fell behind has caught up.
    var hasCaughtUp = false
    var space = ReportedSpace()

    var ends: WorldTime { began.advanced(by: Self.length) }
}

extension Nemesis {
    /// A link with a wrong MTU passes frames up to this size.
    static let smallFrameBytes = 1_400

    mutating func beginBadDay(_ kind: NemesisKind, on node: Int, _ cluster: inout SimulatedCluster)
    {
        let day = BadDay(kind: kind, node: node, began: cluster.now)
        guard day.ends < cluster.earliestEndOfFaults, cluster.badDay == nil, cluster.isSound,
            cluster.aim.fullUntil.isEmpty
        else { return }
        // A bad day must be the only fault, so a random one must not overlap a step of the plan.
        guard step != nil || !cluster.hasStep(in: day.began...day.ends) else { return }
        cluster.badDay = day
        let led = cluster.growth.groups.filter { cluster.leads(node, $0.id) }
        cluster.badDay?.ledMessages = led.contains { $0.kind == .messages }
        cluster.quietUntil = day.ends
        clearLinks(&cluster)
        cluster.transcript.record(cluster.now, "n\(node + 1) has a bad day until \(day.ends)")
        if kind == .filesHang || kind == .logHangs {
            let lane: StorageLane = kind == .logHangs ? .log : .bulk
            cluster.nodes[node].lanes[lane.number].stalledUntil = day.ends
        }
        if kind == .readsHang { cluster.badDay?.sparesMaintenance = random.chance(0.6) }
        if kind == .linksStick { stickLinks(of: node, &cluster) }
        if kind == .largeFramesLost {
            let other = random.below(cluster.nodes.count)
            if other != node, random.chance(0.5) { cluster.badDay?.peer = other }
            changeLinks(of: node, &cluster) { $0.frameBytesMaximum = Self.smallFrameBytes }
        }
        if kind == .fallBehind {
            cluster.nodes[node].awayUntil = cluster.now.advanced(by: BadDay.absence)
            // A stalled disk lets the leaders take many new snapshots while the node is still
            // saving the one that it has received.
            let stall = random.choice(of: [0, 6]) * Nanoseconds.second
            cluster.nodes[node].filesStalledUntil = cluster.nodes[node].awayUntil.advanced(
                by: stall)
            cluster.end(node, by: .kill)
            changeLinks(of: node, &cluster) { $0.delayMinimum = 5 * Nanoseconds.millisecond }
        }
        cluster.events.schedule(.badDayEnds, at: day.ends)
    }

    mutating func endBadDay(_ cluster: inout SimulatedCluster) {
        BadDayChecks.checkEnd(&cluster)
        cluster.badDay = nil
        clearLinks(&cluster)
    }

    /// Makes all or some of the node's connections stop delivering without closing, in both
    /// directions or in one.
    private mutating func stickLinks(of node: Int, _ cluster: inout SimulatedCluster) {
        let share = random.choice(of: [0.3, 1])
        let sides: [Side] = random.choice(of: [[.dialler], [.acceptor], [.dialler, .acceptor]])
        for number in cluster.network.peerConnections(of: node) where random.chance(share) {
            for side in sides { cluster.network.connections[number][side].isStuck = true }
        }
    }

    private func changeLinks(
        of node: Int, _ cluster: inout SimulatedCluster, _ change: (inout LinkCondition) -> Void
    ) {
        let peer = cluster.badDay?.peer
        cluster.network.changeLinks { from, to, link in
            if [from, to].contains(node), [from, to].contains(peer ?? node) { change(&link) }
        }
    }
}

extension SimulatedCluster {
    /// Whether all nodes serve clients, and have all their history.
    var isSound: Bool {
        nodes.filter { isInCluster($0.index) }.allSatisfy {
            $0.status == .running && $0.process.first?.isReadyForClients == true
                && hasAllRuns($0.index)
        }
    }

    /// Whether a bad day leaves no space for these writes.
    func refusesHistory(_ list: [StorageDirective], on node: Int) -> Bool {
        guard badDay?.kind == .filesRefused, badDay?.node == node,
            case .complete(let token)? = list.last, token.purpose == .history
        else { return false }
        return list.contains { if case .write = $0 { true } else { false } }
    }

    /// When a read of the node's history files or attachment parts returns, if a bad day delays it.
    mutating func endOfHanging(_ step: HistoryWork, on node: Int) -> WorldTime? {
        guard let day = badDay, day.kind == .readsHang, day.node == node, now < day.ends,
            step.urgency == .reading || !day.sparesMaintenance
        else {
            return nil
        }
        badDay?.firstWait = day.firstWait ?? now
        return day.ends
    }
}

extension SimulatedCluster {
    fileprivate func hasStep(in times: ClosedRange<WorldTime>) -> Bool {
        guard let began = planClock.began else { return false }
        return plan.steps.contains {
            times.contains(began.advanced(by: $0.atMilliseconds * Nanoseconds.millisecond))
        }
    }
}
