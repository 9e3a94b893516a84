import AdminWire
public import Base
public import Gateway
import Placement
import Settings

/// The node watches itself when the shell tells it to. Nothing here changes what the node does.
extension NodeInstance {
    /// - Parameters:
    ///   - pages: the operator's page.
    ///   - replicasCount: `replicas` of the configuration file.
    public mutating func beginMonitoring(pages: [StaticPage], replicasCount: Int) {
        (monitor.isOn, monitor.pages, monitor.replicasCount) = (true, pages, replicasCount)
    }

    /// Call it once a second, after setting `vitals`, with the lines that were logged since.
    public mutating func sample(logged: [(time: WallTime, line: LogLine)], at moment: Moment) {
        for line in logged { monitor.lines.append(line) }
        let refusals = gateway.instance.traffic.refusals
        var totals = totals
        totals[.refused] = refusals.reduce(0) { $0 + Double($1.count) }
        totals[.failed] = refusals.reduce(0) { $0 + ($1.isFailure ? Double($1.count) : 0) }
        monitor.refusals.append(refusals.map(\.count))
        monitor.history.add(totals, at: moment.monotonic)
        if monitor.nextVersionCheck <= moment.monotonic {
            monitor.nextVersionCheck = moment.monotonic + .seconds(60)
            monitor.hasMixedVersions = hasMixedVersions
        }
        _ = noteSymptoms(at: moment)
    }

    private var totals: Figures {
        let (counters, traffic) = (gateway.instance.counters, gateway.instance.traffic)
        var totals = Figures()
        totals.count(sends: traffic.sends)
        totals[.requests] = Double(counters.requests + counters.frames)
        totals[.pushes] = Double(counters.delivered)
        totals[.reconnects] = Double(traffic.reconnects)
        totals[.cpuSeconds] = vitals.cpu.seconds
        totals[.syncs] = Double(vitals.syncs.count)
        totals[.syncSeconds] = Double(vitals.syncs.sumMicroseconds) / 1e6
        totals[.users] = Double(traffic.usersCount)
        totals[.sessions] = Double(counters.sessions)
        totals[.memoryBytes] = Double(vitals.residentBytes)
        totals[.diskFreeBytes] = Double(storage.space?.freeBytes ?? 0)
        totals[.diskUsedBytes] = Double(storage.space?.usedBytes ?? 0)
        return totals
    }

    /// Decodes all registrations.
    private var hasMixedVersions: Bool {
        registrations?.values.contains { $0.version != plan.version || $0.formats != plan.formats }
            ?? false
    }

    mutating func report(at moment: Moment) -> StatusReport {
        var report = StatusReport(
            cluster: plan.cluster, node: status(at: moment),
            groups: groups(digests: false, at: moment.monotonic))
        guard monitor.isOn else { return report }
        var health = NodeHealth()
        health.symptoms = noteSymptoms(at: moment)
        health.figures = recentFigures
        health.refusals = recentRefusals.map(\.code)
        health.digested = monitor.digested.filter { $0.replica == replicas.replicaID(of: $0.group) }
        report.health = health
        return report
    }

    var recentFigures: Figures {
        monitor.history.figures(overSeconds: NodeMonitor.recentSeconds) ?? Figures()
    }

    var recentRefusals: [(code: String, isFailure: Bool)] {
        zip(gateway.instance.traffic.refusals, monitor.refusals.first ?? [])
            .filter { now, earlier in now.count > earlier }
            .map { now, _ in (now.code, now.isFailure) }
    }

    // MARK: Commits

    /// The group's leader may have proposed a batch.
    mutating func beginTiming(_ group: ReplicaGroupID, at now: Instant) {
        guard monitor.isOn, monitor.timedBatches[group] == nil else { return }
        let last = replicas.lastIndex(of: group)
        if replicas.applied(of: group) < last { monitor.timedBatches[group] = (last, now) }
    }

    /// The replica may have applied entries.
    mutating func endTiming(_ group: ReplicaGroupID, at now: Instant) {
        guard let (last, since) = monitor.timedBatches[group] else { return }
        if replicas.isLeader(of: group) {
            guard last <= replicas.applied(of: group) else { return }
            let nanoseconds = now.nanoseconds - since.nanoseconds
            monitor.commits.record(microseconds: UInt64(clamping: nanoseconds / 1_000))
        }
        monitor.timedBatches.removeValue(forKey: group)
    }
}
