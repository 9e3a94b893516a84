import Base
import ClusterNode
import FaultTesting
import Settings

/// Faults of networks, clocks and disks.
extension Nemesis {
    mutating func partition(_ cluster: inout SimulatedCluster) {
        let order = random.shuffled(Array(cluster.nodes.indices))
        let cut = random.within(1...max(1, cluster.nodes.count - 1))
        let isLeft = cluster.nodes.indices.map { order.prefix(cut).contains($0) }
        changeLinks(&cluster) { from, to, link in
            if isLeft[from] != isLeft[to] { link.isBlocked = true }
        }
    }

    mutating func isolate(_ node: Int, _ cluster: inout SimulatedCluster) {
        changeLinks(&cluster) { from, to, link in
            if from == node || to == node { link.isBlocked = true }
        }
    }

    /// Makes the node's links refuse connections. Both directions refuse, since the node would
    /// otherwise dial some of its peers again.
    mutating func refuseConnections(of node: Int, _ cluster: inout SimulatedCluster) {
        changeLinks(&cluster) { from, to, link in
            if from == node || to == node { link.isRefusing = true }
        }
        for number in cluster.network.peerConnections(of: node) { cluster.breakConnection(number) }
    }

    mutating func cutOneWay(_ node: Int, _ cluster: inout SimulatedCluster) {
        let cutsIncoming = random.chance(0.5)
        changeLinks(&cluster) { from, to, link in
            if (cutsIncoming ? to : from) == node { link.isBlocked = true }
        }
    }

    mutating func cut(_ node: Int, _ other: Int, _ cluster: inout SimulatedCluster) {
        changeLinks(&cluster) { from, to, link in
            if (from, to) == (node, other) || (from, to) == (other, node) { link.isBlocked = true }
        }
    }

    mutating func makeNoise(_ cluster: inout SimulatedCluster) {
        let loss = Double(random.below(30)) / 100
        let duplication = Double(random.below(50)) / 100
        let reordering = Double(random.below(50)) / 100
        changeLinks(&cluster) { _, _, link in
            link.loss = loss
            link.duplication = duplication
            link.reordering = reordering
        }
    }

    mutating func slowLinks(_ node: Int, _ cluster: inout SimulatedCluster) {
        let mean = random.within(5...100 as ClosedRange<Int64>) * Nanoseconds.millisecond
        changeLinks(&cluster) { from, to, link in
            if from == node || to == node { link.delayMean = mean }
        }
    }

    mutating func changeLinks(
        _ cluster: inout SimulatedCluster,
        _ change: (_ from: Int, _ to: Int, inout LinkCondition) -> Void
    ) {
        cluster.network.changeLinks(change)
        endLater(.links, milliseconds: 200...5_000, &cluster)
    }

    func clearLinks(_ cluster: inout SimulatedCluster) {
        cluster.network.changeLinks { _, _, link in link = LinkCondition() }
        cluster.breakFirstLink()
    }

    mutating func disturbStreams(_ cluster: inout SimulatedCluster, breaks: Bool) {
        let part = Double(1 + random.below(4)) / 4
        for number in cluster.network.openConnections() where random.chance(part) {
            if breaks {
                cluster.breakConnection(number)
            } else {
                let span = random.within(50...2_000 as ClosedRange<Int64>)
                cluster.network.stall(
                    number, until: cluster.now.advanced(by: span * Nanoseconds.millisecond))
            }
        }
    }

    mutating func drift(_ node: Int, _ cluster: inout SimulatedCluster) {
        let drift = step?.value ?? random.within(-500...500 as ClosedRange<Int64>)
        cluster.nodes[node].clock.setDrift(partsPerMillion: drift, at: cluster.now)
        endLater(.drift(node: node), milliseconds: 1_000...10_000, &cluster)
    }

    mutating func jump(_ node: Int, _ cluster: inout SimulatedCluster) {
        let jump: Int64 = step?.value.map { $0 * 1_000 } ?? random.within(-3_600_000...3_600_000)
        cluster.nodes[node].clock.setWall(offsetMilliseconds: weekOffset + jump)
        endLater(.wall(node: node), milliseconds: 500...5_000, &cluster)
    }

    /// Advances all wall clocks by about seven days, which is how long message ids are remembered.
    mutating func passWeek(_ cluster: inout SimulatedCluster) {
        weekOffset += 7 * 86_400_000 + random.within(-60_000...60_000 as ClosedRange<Int64>)
        for index in cluster.nodes.indices {
            cluster.nodes[index].clock.setWall(offsetMilliseconds: weekOffset)
        }
        cluster.wallOffsetMilliseconds = weekOffset
    }

    /// Moves the wall clocks of some or all nodes one to eight weeks ahead, for a while.
    mutating func moveClocksAhead(of named: [Int]? = nil, _ cluster: inout SimulatedCluster) {
        let days = step?.value ?? random.within(7...56 as ClosedRange<Int64>)
        let count = random.within(1...cluster.nodes.count)
        for node in named ?? Array(random.shuffled(Array(cluster.nodes.indices)).prefix(count)) {
            cluster.nodes[node].clock.setWall(offsetMilliseconds: weekOffset + days * 86_400_000)
            endLater(.wall(node: node), milliseconds: 1_000...4_000, &cluster)
        }
    }

    /// Moves one node's wall clock ahead, preferably that of a message group's leader. It is the
    /// same node throughout the run: nodes remember a peer's clock for some seconds, so a second
    /// node would make them see two wrong clocks.
    mutating func moveOneClockAhead(_ cluster: inout SimulatedCluster) {
        let order = random.shuffled(Array(cluster.nodes.indices))
        let groups = cluster.growth.messageGroups
        let leader = order.first { node in groups.contains { cluster.leads(node, $0) } }
        let node = wrongClockNode ?? leader ?? order[0]
        wrongClockNode = node
        let seconds: Int64 = step?.value ?? random.choice(of: [4, 40, 600, 3_600, 3 * 86_400])
        cluster.transcript.record(cluster.now, "n\(node + 1): the clock is \(seconds) s ahead")
        cluster.nodes[node].clock.setWall(offsetMilliseconds: weekOffset + seconds * 1_000)
        endLater(.wall(node: node), milliseconds: 500...8_000, &cluster)
    }

    mutating func stallDisk(_ node: Int, _ cluster: inout SimulatedCluster) {
        let span = random.within(100...3_000 as ClosedRange<Int64>)
        let end = cluster.now.advanced(by: stepLength ?? span * Nanoseconds.millisecond)
        for lane in cluster.nodes[node].lanes.indices {
            cluster.nodes[node].lanes[lane].stalledUntil = end
        }
    }

    mutating func stallLog(_ node: Int, _ cluster: inout SimulatedCluster) {
        let span = random.within(100...2_000 as ClosedRange<Int64>)
        let end = cluster.now.advanced(by: stepLength ?? span * Nanoseconds.millisecond)
        cluster.nodes[node].logStalledUntil = end
        cluster.nodes[node].lanes[StorageLane.log.number].stalledUntil = end
    }

    /// Fills the disk as another program might: all its space, all but a few segments, or all its
    /// inodes.
    mutating func fillDisk(_ node: Int, _ cluster: inout SimulatedCluster) {
        let segment = cluster.plans[node].settings.log.segmentBytes
        let free = random.choice(of: [0, segment / 4, segment, 3 * segment])
        if random.chance(0.2) {
            cluster.nodes[node].capacityFiles = cluster.nodes[node].disk.filesCount
        } else {
            cluster.nodes[node].capacityBytes = cluster.nodes[node].disk.usedBytes + free
        }
        cluster.measureDisk(node)
        endLater(.fullDisk(node: node), milliseconds: 500...5_000, &cluster)
    }

    mutating func slowDisk(_ node: Int, _ cluster: inout SimulatedCluster) {
        let mean: Int64 = (step?.value ?? random.within(2...60)) * Nanoseconds.millisecond
        cluster.nodes[node].syncMean = mean
        endLater(.slowDisk(node: node), milliseconds: 500...8_000, &cluster)
    }
}
