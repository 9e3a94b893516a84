import Base
import FaultTesting
import Placement
import Raft

/// Records until when each node was affected by a fault, so that checkers of deadlines know when
/// they may demand an answer. It follows what was done to machines and links, and never relies on a
/// node's own view.
public struct HarmLedger: Sendable {
    /// After a fault, a node needs this long to connect again and to catch up.
    private static let recovery: Int64 = 2 * Nanoseconds.second

    private var harmedUntil: [WorldTime]
    /// The time of the last fault of any kind, plus `recovery`. Some faults, such as a broken
    /// connection, leave no state that `recordHarms` could find.
    private var disturbedUntil: WorldTime = .start

    public init(nodes: Int) { harmedUntil = Array(repeating: .start, count: nodes) }

    public mutating func recordHarm(to node: Int, at time: WorldTime) {
        harmedUntil[node] = max(harmedUntil[node], time.advanced(by: Self.recovery))
    }

    public mutating func recordNemesis(at now: WorldTime) {
        disturbedUntil = now.advanced(by: Self.recovery)
    }

    /// Since when there has been no fault at all. It may lie in the future.
    public var allSoundSince: WorldTime { harmedUntil.reduce(disturbedUntil, max) }

    /// Since when the same majority of `voters` has been sound. It may lie in the future.
    public func majoritySoundSince(of voters: [Int]) -> WorldTime {
        voters.isEmpty ? FaultLog.never : voters.map { harmedUntil[$0] }.sorted()[voters.count / 2]
    }
}

extension SimulatedCluster {
    /// After a refused write, a node takes its disk for full this long, whatever the disk reports.
    private static let fullDiskMemory: Int64 = 10 * Nanoseconds.second

    /// The voters of the coordination group, as last committed.
    var coordinators: [Int] {
        configurations[GroupNumbers.coordination]?.configuration.voters.map {
            Int($0.node.rawValue) - 1
        } ?? []
    }

    /// Records which nodes are affected by a fault now. Call it at short intervals.
    mutating func recordHarms() {
        let voters: [Int] = coordinators
        // A slow or lossy link counts against all nodes. It delays every request that passes it,
        // even if a majority does not need that link.
        var isSlow: Bool =
            network.hasStall(at: now) || !slow.spells.isEmpty || now < lag.lagsUntil
            || now < heldLink?.endsAt ?? .start
        var reached: [Int] = nodes.indices.map { voters.contains($0) ? 1 : 0 }
        for from in nodes.indices {
            for to in nodes.indices where to != from {
                let link: LinkCondition = network[from: .node(from), to: .node(to)]
                let back: LinkCondition = network[from: .node(to), to: .node(from)]
                if link.isBlocked || link.isRefusing || back.isBlocked || back.isRefusing {
                    continue
                }
                if link != LinkCondition() { isSlow = true }
                if voters.contains(to) { reached[from] += 1 }
            }
        }
        for node in nodes.indices where nodes[node].status != .outside {
            let isHarmed: Bool = isSlow || reached[node] * 2 <= voters.count || hasFault(node)
            let stalls: [WorldTime] = nodes[node].lanes.map(\.stalledUntil)
            let last: WorldTime =
                isHarmed ? now : min(now, stalls.reduce(nodes[node].runsSince, max))
            coordination.harms.recordHarm(to: node, at: last)
            if nodes[node].capacityBytes != nil || nodes[node].capacityFiles != nil {
                coordination.harms.recordHarm(to: node, at: now.advanced(by: Self.fullDiskMemory))
            }
        }
    }

    private func hasFault(_ node: Int) -> Bool {
        nodes[node].status != .running || nodes[node].hasLostData || badDay?.node == node
            || nodes[node].syncMean != syncMean || nodes[node].slowSync > 0
            || nodes[node].turnGap > 0 || slowReadFault(on: node) != nil
    }
}
