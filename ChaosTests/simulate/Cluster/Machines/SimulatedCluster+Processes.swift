import Base
import ClusterNode
import FaultTesting
import LogStorage
import Placement

/// The ways in which a process ends.
enum ProcessEnd: Sendable {
    /// SIGKILL: the kernel keeps written data.
    case kill
    /// Power loss: unsynced data may be lost.
    case powerLoss
    /// The process exits.
    case exit
}

/// Starting, ending, pausing and resuming processes.
extension SimulatedCluster {
    /// Starts a process, which recovers from the disk.
    mutating func start(_ node: Int) {
        guard nodes[node].status == .down else { return }
        guard nodes[node].awayUntil <= now else {
            return events.schedule(.start(node: node), at: nodes[node].awayUntil)
        }
        if nodes[node].damage != nil { _ = correctPlan(of: node) }
        if now < nodes[node].startsFailUntil {
            nodes[node].killAfterDirectives = processRandom.below(8)
        }
        nodes[node].processNumber += 1
        nodes[node].inbox = []
        nodes[node].turnAt = nil
        nodes[node].nextMeasurement = now
        if plan.has(.overload) { nodes[node].shell = LimitedShell() }
        nodes[node].lanes = nodes[node].lanes.map { _ in DiskLane() }
        nodes[node].lanes[StorageLane.log.number].stalledUntil = nodes[node].logStalledUntil
        nodes[node].lanes[StorageLane.bulk.number].stalledUntil = nodes[node].filesStalledUntil
        var directives: [NodeDirective] = []
        let seed = processRandom.next()
        let incarnation = Incarnation(seed >> 8)
        let moment = nodes[node].clock.moment(at: now)
        tally.count("NodeStarts")
        var ordered: NodePlan = plans[node]
        ordered.hasFoundingOrder = isFounding
        do throws(NodeStartFailure) {
            let instance = try NodeInstance.start(
                ordered,
                files: StoredFiles(
                    nodes[node].disk.contents, unreadable: nodes[node].disk.unreadable,
                    freeBytes: nodes[node].space.usableBytes),
                incarnation: incarnation, seed: seed, at: moment, into: &directives)
            _ = correctPlan(of: node)
            checkDamageReport(node, directives)
            checkCoverage(of: instance, on: node)
            raft.processStarted(node: node)
            nodes[node].incarnation = incarnation
            (nodes[node].startedAt, nodes[node].runsSince) = (now, now)
            (nodes[node].locatedPeers, nodes[node].refusal) = (SortedMap(), nil)
            nodes[node].startedGone = growth.state(of: node) == .gone
            coordination.expiries.processStarted(node: node)
            ring.processStarted(node: node)
            nodes[node].process = [instance]
            nodes[node].status = .running
            transcript.record(now, "n\(node + 1) starts process \(nodes[node].processNumber)")
            transcript.mix(0x57A7, UInt64(node))
            network.setListening(node: node, processNumber: nodes[node].processNumber)
            observe(node)
            perform(directives, node)
            resolveSeeds(for: node)
            if nodes[node].isUp { scheduleTurn(node, at: now) }
        } catch {
            refused(node, error)
        }
    }

    private mutating func refused(_ node: Int, _ failure: NodeStartFailure) {
        transcript.record(now, "n\(node + 1) does not start: \(failure)")
        if case .noSpace = failure, nodes[node].capacityBytes ?? nodes[node].capacityFiles != nil {
            return scheduleStart(node, after: 100 * Nanoseconds.millisecond)
        }
        if case .otherLineage = failure, takeAwayAbandonedRuns(from: node) {
            return scheduleStart(node, after: Nanoseconds.second)
        }
        guard let damage = nodes[node].damage else {
            nodes[node].status = .refused
            violations.append(Violation("NodeStarts", "n\(node + 1) does not start: \(failure)"))
            return
        }
        nodes[node].status = .refused
        let text = "\(failure)"
        tally.count("DamageIsNamed")
        if !text.contains(damage.file.text) {
            violations.append(
                Violation(
                    "DamageIsNamed",
                    "n\(node + 1) has damage in \(damage.file) at \(damage.offset)"
                        + " but reports \(text)")
            )
        }
    }

    /// Checks that a node with an intact disk reports no damage. It would discard intact replicas,
    /// which weakens their groups' quorums.
    private mutating func checkNoDamageReport(_ node: Int, _ directives: [NodeDirective]) {
        // A node that was killed before it had recorded earlier damage reports that damage again.
        guard !nodes[node].hasLostData else { return }
        tally.count("DamageIsReal")
        for directive in directives {
            guard case .observe(.damaged(let report)) = directive else { continue }
            violations.append(
                Violation("DamageIsReal", "n\(node + 1) has no damage but reports \(report)"))
        }
    }

    /// Checks that a node that starts with a damaged disk reports the damage. It then continues
    /// with new replicas, which the other nodes fill.
    private mutating func checkDamageReport(_ node: Int, _ directives: [NodeDirective]) {
        guard let damage = nodes[node].damage else { return checkNoDamageReport(node, directives) }
        let isReported = directives.contains { directive in
            switch directive {
            case .observe(.damaged(let report)): report.file == damage.file
            default: false
            }
        }
        tally.count("DamageIsNoticed")
        guard !isReported else {
            nodes[node].damage = nil
            return recordLostData(node)
        }
        violations.append(
            Violation(
                "DamageIsNoticed",
                "n\(node + 1) ignored the damage in \(damage.file) at \(damage.offset)"))
    }

    mutating func end(_ node: Int, by end: ProcessEnd) {
        guard nodes[node].isUp else { return }
        transcript.record(now, "n\(node + 1) ends by \(end)")
        transcript.mix(0xE4D, UInt64(node))
        nodes[node].process = []
        (nodes[node].status, nodes[node].stoppedAt) = (.down, now)
        nodes[node].inbox = []
        nodes[node].turnAt = nil
        nodes[node].killAfterDirectives = nil
        nodes[node].isDiskBroken = false
        network.setListening(node: node, processNumber: nil)
        network.breakConnections(of: .node(node), at: now, into: &events)
        switch end {
        case .kill, .exit: break
        case .powerLoss: nodes[node].disk.losePower(random: &diskRandom)
        }
        if end == .powerLoss, !bucketWatch.cooled.isEmpty { count(.powerCutsWithColdParts) }
        // The process restarts, soon or later.
        let scale =
            processRandom.chance(0.5) ? Nanoseconds.millisecond : 30 * Nanoseconds.millisecond
        scheduleStart(node, after: 1 + processRandom.within(1...100 as ClosedRange<Int64>) * scale)
    }

    mutating func pause(_ node: Int) {
        guard nodes[node].status == .running else { return }
        transcript.record(now, "n\(node + 1) is paused")
        (nodes[node].status, nodes[node].stoppedAt) = (.paused, now)
        nodes[node].stoppedClock = nil
        nodes[node].turnAt = nil
    }

    mutating func resume(_ node: Int) {
        guard nodes[node].status == .paused else { return }
        transcript.record(now, "n\(node + 1) resumes")
        if let shown = nodes[node].stoppedClock { nodes[node].clock.resume(from: shown, at: now) }
        (nodes[node].status, nodes[node].runsSince) = (.running, now)
        coordination.expiries.resumed(node: node, at: now)
        scheduleTurn(node, at: now)
    }

    /// Schedules the addition of the late nodes to the configuration files. The running nodes
    /// restart with the new file one after the other, and then the late nodes start together.
    mutating func growLater() {
        let firstCount: Int = plan.nodes - plan.lateNodes
        // The last restart must come before the end of the faults.
        let interval: Int64 = min(
            3 * Nanoseconds.second, plan.faultSeconds * Nanoseconds.second / Int64(firstCount + 2))
        for node in nodes.indices {
            let turns = Int64(min(node, firstCount) + 1)
            events.schedule(
                .grow(node: node), at: now.advanced(by: turns * interval))
        }
    }

    mutating func grow(_ node: Int) {
        transcript.record(now, "n\(node + 1) has a configuration with \(nextPlans.count) nodes")
        _ = correctPlan(of: node)
        nextPlans[node].formats = plans[node].formats
        plans[node] = nextPlans[node]
        if nodes[node].isUp { notify(node, .shutdownRequested) } else { start(node) }
    }

    mutating func scheduleStart(_ node: Int, after nanoseconds: Int64) {
        events.schedule(.start(node: node), at: now.advanced(by: nanoseconds))
    }
}
