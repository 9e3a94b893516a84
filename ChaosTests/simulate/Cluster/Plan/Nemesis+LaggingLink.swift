import Base
import FaultTesting
import Placement

/// What the nemesis `laggingLink` has done in a run.
struct LagLedger: Sendable {
    var lagsUntil: WorldTime = .start
    /// Both ends of each link that has lagged.
    var touchedNodes: [Int] = []
}

extension Nemesis {
    /// Lets a link fall behind. Only one link lags at a time, and it has caught up when the faults
    /// end.
    mutating func lagLink(_ node: Int, to other: Int? = nil, _ cluster: inout SimulatedCluster) {
        let endsAt: WorldTime = cluster.earliestEndOfFaults
        guard cluster.nodes.count > 1, cluster.lag.lagsUntil <= cluster.now, cluster.now < endsAt
        else { return }
        let (near, far): (Int, Int) = other.map { (node, $0) } ?? drawLaggingLink(node, cluster)
        let usual: Int64 = random.within(LinkLag.lengthMilliseconds) * Nanoseconds.millisecond
        let ends: WorldTime = min(endsAt, cluster.now.advanced(by: stepLength ?? usual))
        let drawn: Int64 =
            random.chance(0.5)
            ? LinkLag.peakMilliseconds.upperBound : random.within(LinkLag.peakMilliseconds)
        let peak: Int64 = step?.value ?? drawn
        let lag: LinkLag = LinkLag(peakMilliseconds: peak, during: cluster.now...ends)
        let direction: SlowSpell.Direction = random.choice(of: SlowSpell.Direction.allCases)
        cluster.network.changePaths { from, to, path in
            if (from, to) == (near, far), direction != .incoming { path.lag = lag }
            if (from, to) == (far, near), direction != .outgoing { path.lag = lag }
        }
        cluster.lag.lagsUntil = ends
        cluster.lag.touchedNodes += [near, far]
        cluster.recordLine(
            "n\(near + 1): the link to n\(far + 1) lags (\(direction)) by up to \(peak) ms"
                + " until \(ends)")
    }

    /// Chooses the two ends of a lagging link. Mostly it is a link over which a node gets token
    /// revocations, but not the confirmations of its registration. That is the dangerous case,
    /// because such a node has no reason to fence itself.
    private mutating func drawLaggingLink(_ node: Int, _ cluster: SimulatedCluster) -> (Int, Int) {
        let order: [Int] = random.shuffled(Array(cluster.nodes.indices))
        let group: ReplicaGroupID = random.choice(of: cluster.growth.membershipGroups)
        if step?.on == nil, random.chance(0.75),
            let leader = order.first(where: { cluster.leads($0, group) }),
            let other = order.first(where: {
                $0 != leader && !cluster.leads($0, GroupNumbers.coordination)
            })
        {
            return (leader, other)
        }
        return (node, order[0] == node ? order[1] : order[0])
    }
}
