import AdminWire
import Base
import CrossGroup
import LogStorage
import Monitoring
internal import NodeRoster
import Peering
import Placement
import Replication
import Settings

extension NodeInstance {
    /// Collects the node's current measurements and state for the monitor, which makes metrics and
    /// symptoms (signs of trouble) from them.
    func readings(at moment: Moment) -> NodeReadings {
        let (status, now) = (NodeStatus(of: self, at: moment), moment.monotonic)
        let bucket: [BucketReport] = bucketMaintenance.read { $0.reports }
        var readings: NodeReadings = gateway.read {
            NodeReadings(
                status, gateway: $0, hooks: hooks, replicas: replicas, history: history,
                bucket: bucket, at: moment)
        }
        (readings.settings, readings.formats) = (plan.settings, plan.formats)
        (readings.commit, readings.vitals) = (plan.commit, vitals)
        (readings.isFenced, readings.requestsWaiting) = (isFenced, router.waitingCount)
        readDisk(into: &readings, at: now)
        readPeers(into: &readings, at: moment)
        // Without any backup, count from when one was first expected: from the cluster's creation
        // if the configuration file says so, and otherwise from the first attempt.
        let expected: WallTime? =
            plan.settings.expectsBackups ? tables.began : tables.firstBackupAttempt
        if let since = tables.lastBackup ?? (isCurrent ? expected : nil),
            BackupTable(completed: since).overdueAge(at: readings.agreedTime, plan.settings) != nil
        {
            readings.withoutBackupSince = since
        }
        readings.lastBackup = tables.lastBackup
        readings.rosterState = tables.roster[plan.node]?.state ?? .active
        (readings.planned, readings.groupsOfFile) = (tables.plannedGroups, plan.groups)
        readings.changes = RunningChange.all(on: self)
        readings.findings =
            Symptom.largeGroups(on: self) + PlacementReview(on: self).symptoms
            + peers.delays.linkSymptoms(places: tables.nodes)
            + roster.read { $0.otherClusters.recent(at: now) }.map {
                Symptom(.otherCluster, detail: "\($0)")
            }
        if let symptom = unfinishedUpgrade { readings.findings.append(symptom) }
        return readings
    }

    private func readDisk(into readings: inout NodeReadings, at now: Instant) {
        if let space = storage.space {
            // `.low` selects the higher limit, which a low disk must reach to be ample again.
            let isShort: Bool = space.lacksBytes(
                segmentBytes: plan.settings.log.segmentBytes, after: .low)
            readings.space = (space.freeBytes, space.usedBytes, space.usableBytes, isShort)
        }
        readings.spaceLevel = NodeStatus.Disk(storage.level)
        readings.segmentsCount = storage.segmentsCount
        readings.filesBytes = storage.log.fileBytes + replicas.storedBytes(with: history)
        readings.refusesUploads = refusesUploadsForLowDisk
        readings.scarceInodes = storage.scarceInodes
        readings.stalls = storage.watch.stalls.map { ($0.work.description, $0.since) }
        readings.slowReads = storage.watch.slowReads?.symptom(on: plan.node, at: now)
        readings.slowSyncs = peers.delays.diskSymptom
    }

    private func readPeers(into readings: inout NodeReadings, at moment: Moment) {
        let (nodes, links, now) = (tables.nodes.map(\.id), peers.statuses, moment.monotonic)
        readings.links = links.filter { nodes.contains($0.peer) }
        for node in nodes where node != plan.node {
            if let time = peers.silence(of: node, at: now) {
                readings.silences.append((node, time))
            }
        }
        readings.heardPeers = links.map(\.peer).filter { peers.silence(of: $0, at: now) == nil }
        (readings.roundTrips, readings.dropped) = (peers.roundTrips, peers.droppedCounts)
        readings.longestRoundTrip = peers.delays.table.longestRoundTrip
        readings.clockOffsetMilliseconds = peers.agreedOffset(at: moment)
        readings.onlyOtherClock = peers.onlyOtherClock(at: moment)
    }
}
