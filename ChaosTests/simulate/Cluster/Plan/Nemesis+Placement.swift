import AdminWire
import Base
import ClusterNode
import FaultTesting
import Placement
import Settings

/// Faults and orders that make the controller move voters, or disturb it meanwhile.
extension Nemesis {
    /// Cuts the power of the node's host or zone. Some such outages are shorter than
    /// `replicaGrace`, and some longer. Random ones do not overlap.
    mutating func loseDomain(around node: Int, _ cluster: inout SimulatedCluster) {
        guard step != nil || cluster.nodes.allSatisfy({ $0.awayUntil <= cluster.now }) else {
            return
        }
        let own = cluster.plans[node].own
        let isZone = !own.zone.isEmpty && (step?.value.map { $0 == 1 } ?? random.chance(0.6))
        let span = stepLength ?? random.within(1...16 as ClosedRange<Int64>) * Nanoseconds.second
        for other in cluster.nodes.indices {
            let place = cluster.plans[other].own
            guard isZone ? place.zone == own.zone : place.host == own.host else { continue }
            cluster.nodes[other].awayUntil = cluster.now.advanced(by: span)
            cluster.end(other, by: .powerLoss)
        }
    }

    /// Leaves the disk little free space: so little that it counts as low, or too little for a
    /// further replica, or just enough for one.
    mutating func shrinkDisk(_ node: Int, _ cluster: inout SimulatedCluster) {
        let segment = cluster.plans[node].settings.log.segmentBytes
        let usual: [Int] = [3 * segment, 7 * segment, 7 * segment + (3 << 19)]
        let free: Int = step?.value.map { Int($0) << 20 } ?? random.choice(of: usual)
        cluster.nodes[node].capacityBytes = cluster.nodes[node].disk.usedBytes + free
        cluster.measureDisk(node)
        endLater(.fullDisk(node: node), milliseconds: 2_000...16_000, &cluster)
    }

    mutating func setReplicas(_ node: Int, _ cluster: inout SimulatedCluster) {
        let count: Int = step?.value.map(Int.init) ?? random.choice(of: [1, 2, 3, 3, 3, 4, 5])
        if count < 3 {
            // The controller may not know of a lost disk yet, and could keep only the voter whose
            // disk is lost.
            guard step != nil || cluster.noChangesBefore <= cluster.now else { return }
            cluster.growth.hasOrderedFewReplicas = true
        }
        cluster.orderReplicas(count, at: node)
    }

    /// Orders a move and cancels it later. The target's disk is made slow, so that in different
    /// seeds the cancellation meets each step of the move.
    mutating func moveAndCancel(_ node: Int, _ cluster: inout SimulatedCluster) {
        let named = cluster.growth.groups.first { $0.id == step?.on?.group }
        let group = named ?? random.choice(of: cluster.growth.groups)
        let others = cluster.plans.map(\.node).filter { !group.voters.contains($0) }
        guard !others.isEmpty else { return }
        let move = ReplicaMove(from: random.choice(of: group.voters), to: random.choice(of: others))
        cluster.transcript.record(
            cluster.now, "n\(node + 1): operator orders \(move) of \(group.id)")
        cluster.sendAdminRequest(AdminRoutes.moveReplica(group.id, move), to: node)
        slowDisk(move.to.index, &cluster)
        endLater(.move(group.id, orderedAt: node), milliseconds: 10...1_500, &cluster)
    }

    /// One node, or all of them, start again at new addresses. In a plan with `uneven`, the one
    /// node also gets another zone or host.
    mutating func changeAddresses(
        of node: Int, with named: [Int]? = nil, _ cluster: inout SimulatedCluster
    ) {
        // The first node has no seeds. If it moved while its node list was outdated, it could find
        // no peer, and no peer could find it.
        guard !cluster.plan.joinsFromSeeds || cluster.isSound && cluster.isRosterCurrent else {
            return
        }
        let movers: [Int] =
            named ?? (step?.on == nil && random.chance(0.4) ? Array(cluster.nodes.indices) : [node])
        for mover in movers {
            var moved = cluster.plans[mover].own
            if random.chance(0.5) { cluster.addresses.hanging.insert(moved.peerAddress) }
            cluster.addresses.movesCount += 1
            moved.peerAddress = "\(moved.id)-\(cluster.addresses.movesCount):7081"
            // With regions, a node keeps its zone, because the delays of its links do not change.
            if cluster.plan.isUneven, !cluster.plan.hasRegions, mover == node {
                let neighbour = random.choice(of: cluster.plans).own
                let host = random.chance(0.5) ? neighbour.host : "m\(cluster.addresses.movesCount)"
                (moved.zone, moved.host) = (neighbour.zone, host)
            }
            cluster.relocate(moved)
        }
        cluster.count(movers.count > 1 ? .allAddressesChanged : .oneAddressChanged)
    }
}

extension SimulatedCluster {
    mutating func orderReplicas(_ count: Int, at node: Int) {
        transcript.record(now, "n\(node + 1): operator sets replicas to \(count)")
        let setting = SettingsStatus.Setting(key: SettingsStatus.replicasKey, value: Int64(count))
        sendAdminRequest(AdminRoutes.changeSetting(setting), to: node)
    }

    /// Whether the cluster's node list has the present address, host and zone of each node.
    var isRosterCurrent: Bool {
        growth.records.allSatisfy { id, record in
            let own = plans[id.index].own
            return record.state == .gone
                || (record.peerAddress, record.host, record.zone)
                    == (own.peerAddress, own.host, own.zone)
        }
    }
}
