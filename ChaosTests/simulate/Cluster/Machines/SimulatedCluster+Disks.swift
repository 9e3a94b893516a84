import Base
import ClusterNode
import FaultTesting
import LogStorage
import Settings

/// Disks. Each storage lane of a node executes its directives in order.
extension SimulatedCluster {
    mutating func enqueue(_ list: [StorageDirective], _ lane: StorageLane, _ node: Int) {
        if refusesHistory(list, on: node) { return refuseSpace(list, lane, node) }
        if plan.usesBucket { checkRemovedParts(in: list, on: node) }
        if lane == .log, nodes[node].capacityBytes != nil || nodes[node].capacityFiles != nil {
            comparisons.logWritesToSmallDisks += 1
        }
        // A file that this list removes counts as free space at once, although its removal may
        // still wait for a sync.
        var freed = 0
        for directive in list {
            if case .remove(let name) = directive { freed += nodes[node].disk.byteCount(of: name) }
            if lacksSpace(for: directive, lane, node, freed: freed) {
                return refuseSpace(list, lane, node)
            }
            if crashesInTrim(node, before: directive) { return }
            if let left = nodes[node].killAfterDirectives {
                guard left > 0 else {
                    transcript.record(now, "n\(node + 1) is killed before \(directive)")
                    return end(node, by: processRandom.chance(0.5) ? .kill : .powerLoss)
                }
                nodes[node].killAfterDirectives = left - 1
            }
            if case .remove(let name) = directive { checkRemoval(of: name, on: node) }
            transcript.mix(UInt64(lane.number), UInt64(node))
            nodes[node].lanes[lane.number].append(directive)
            if !nodes[node].lanes[lane.number].isBusy { proceed(lane, node) }
        }
    }

    private mutating func proceed(_ lane: StorageLane, _ node: Int) {
        comparisons.diskOperations += 1
        var completed: [StorageToken] = []
        let failure = nodes[node].proceed(lane.number, completed: &completed)
        for token in completed { notify(node, .storageCompleted(token)) }
        if let failure {
            violations.append(
                Violation("DiskIsUsedRightly", "n\(node + 1): \(failure.description)"))
            return notify(node, .storageFailed(failure.description))
        }
        guard nodes[node].lanes[lane.number].isBusy else { return }
        let time = now.advanced(
            by: 50 * Nanoseconds.microsecond + diskRandom.delay(around: nodes[node].syncMean)
                + nodes[node].slowSync)
        events.schedule(
            .disk(node: node, processNumber: nodes[node].processNumber, lane),
            at: max(time, nodes[node].lanes[lane.number].stalledUntil))
    }

    /// Whether the disk has no room for the directive. The log's segments are created at their full
    /// size, so writes to them need no space. Files of the bulk lane grow with each write.
    private func lacksSpace(
        for directive: StorageDirective, _ lane: StorageLane, _ node: Int, freed: Int
    ) -> Bool {
        if case .create = directive, let inodes = nodes[node].capacityFiles {
            let reserved = lane == .bulk ? 0 : LogStorageSettings.reservedInodes
            if nodes[node].disk.filesCount >= inodes + reserved { return true }
        }
        guard nodes[node].capacityBytes != nil else { return false }
        let free = nodes[node].space.freeBytes + freed
        return switch directive {
        case .create(_, let count): count > free
        case .write(_, _, let bytes): lane == .bulk && bytes.count > free
        case .synchronize, .rename, .remove, .synchronizeDirectory, .complete: false
        }
    }

    /// Refuses the rest of the list because the disk is full. A node survives that on the bulk
    /// lane, but must halt if its log cannot write. The log's spare segments should prevent that.
    private mutating func refuseSpace(
        _ list: [StorageDirective], _ lane: StorageLane, _ node: Int
    ) {
        transcript.record(now, "n\(node + 1): disk is full")
        if lane == .bulk {
            if case .complete(let token)? = list.last { notify(node, .storageOutOfSpace(token)) }
            return
        }
        if hasReserve(node), !isLargeSalvage(list, node) {
            violations.append(
                Violation("FullDiskIsSurvived", "n\(node + 1) has used up its log's reserve"))
        }
        nodes[node].isDiskBroken = true
        notify(node, .storageFailed("no space left on the simulated disk"))
    }

    /// Whether the log's spare segments must carry the node through a full disk. They need not if
    /// they are so small that the writes in flight can fill them, or if there is only one, which a
    /// restart may need. A node that starts for the first time has none yet.
    private func hasReserve(_ node: Int) -> Bool {
        let settings = plans[node].settings.log
        return settings.segmentBytes >= 64 << 10 && settings.spareSegments > 1
            && nodes[node].disk.usedBytes > 0
    }

    /// Whether the node is starting with a damaged log, and copies more intact records than fit
    /// into one segment. The spare segments do not cover such a copy.
    private func isLargeSalvage(_ list: [StorageDirective], _ node: Int) -> Bool {
        guard nodes[node].hasLostData, nodes[node].startedAt == now else { return false }
        let segmentBytes = plans[node].settings.log.segmentBytes
        return list.contains {
            if case .create(_, let count) = $0 { count > segmentBytes } else { false }
        }
    }

    /// A process measures its disk once a second, and at once when the nemesis has changed it.
    mutating func measureDisk(_ node: Int) {
        if nodes[node].staysFull, let capacity = nodes[node].capacityBytes {
            nodes[node].capacityBytes = min(capacity, nodes[node].disk.usedBytes)
        }
        nodes[node].nextMeasurement = now.advanced(by: Nanoseconds.second)
        notify(node, .diskMeasured(nodes[node].space))
    }

    private mutating func failSync(_ node: Int, _ lane: Int) {
        transcript.record(now, "n\(node + 1): a sync fails")
        nodes[node].failsNextSync = false
        nodes[node].isDiskBroken = true
        nodes[node].failSync(lane, random: &diskRandom)
        notify(node, .storageFailed("the simulated disk is broken"))
    }

    mutating func diskDone(_ node: Int, _ processNumber: UInt32, _ lane: StorageLane) {
        guard nodes[node].processNumber == processNumber, nodes[node].isUp else { return }
        let index = lane.number
        if nodes[node].lanes[index].stalledUntil > now {
            return events.schedule(
                .disk(node: node, processNumber: processNumber, lane),
                at: nodes[node].lanes[index].stalledUntil)
        }
        if nodes[node].failsNextSync {
            guard nodes[node].syncsBeforeFailure > 0 else { return failSync(node, index) }
            nodes[node].syncsBeforeFailure -= 1
        }
        if lane == .log, triggeredFaults.contains(.snapshotRecord), syncsSnapshotRecord(node) {
            return crashTwice(node)
        }
        if lane == .log, tearsLog(of: node) { return }
        if let failure = nodes[node].finishSync(index) {
            violations.append(
                Violation("DiskIsUsedRightly", "n\(node + 1): \(failure.description)"))
        }
        // Reports progress as the real worker does, so that the node does not take a list of
        // several slow syncs for a stalled disk.
        if nodes[node].slowSync > 0 { notify(node, .diskProgressed(.lane(lane))) }
        proceed(lane, node)
    }

    /// Cuts the power during this sync of the log, if a fault is waiting to tear a write. Returns
    /// whether it has done so.
    private mutating func tearsLog(of node: Int) -> Bool {
        for (index, fault) in triggeredFaults.enumerated() {
            guard case .logWrite(let cutsAll) = fault else { continue }
            guard !forbidsFaults, nodes[node].disk.canTear(fileStartingWith: "wal-") else {
                return false
            }
            triggeredFaults.remove(at: index)
            nodes[node].disk.losePower(.torn, random: &diskRandom)
            for victim in nodes.indices where cutsAll || victim == node {
                end(victim, by: .powerLoss)
            }
            return true
        }
        return false
    }

    private func syncsSnapshotRecord(_ node: Int) -> Bool {
        let cached = recoverLog(of: node, from: nodes[node].disk.contents) ?? SortedMap()
        return (recoverDurableLog(of: node) ?? SortedMap()).contains { group, durable in
            durable.snapshot != nil && cached[group]?.snapshot?.index != durable.snapshot?.index
        }
    }

    private mutating func crashTwice(_ node: Int) {
        triggeredFaults.removeAll { $0 == .snapshotRecord }
        let cut = now.advanced(by: 100 * Nanoseconds.millisecond)
        end(node, by: .kill)
        nodes[node].logStalledUntil = cut.advanced(by: 1)
        scheduleStart(node, after: 1)
        events.schedule(.powerLoss(node: node), at: cut)
    }
}
