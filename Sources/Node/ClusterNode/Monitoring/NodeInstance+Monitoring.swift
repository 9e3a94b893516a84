public import AdminWire
public import Base
public import Gateway
import Monitoring
import NodeReplicas
import Settings

/// Gives the monitor, which makes the metrics and finds signs of trouble, what it needs to know of
/// the other components.
extension NodeInstance {
    /// Turns the monitor on. Call it before the event loop starts.
    ///
    /// - Parameters:
    ///   - pages: the files of the operator's web page.
    ///   - replicasCount: `replicas` of the configuration file.
    public mutating func beginMonitoring(pages: [StaticPage], replicasCount: Int) {
        monitor.call { $0.begin(pages: pages, replicasCount: replicasCount) }
    }

    /// Starts to time a commit, if the group's leader has just proposed a batch.
    ///
    /// Here and in `endTiming`, the monitor gets only numbers. A closure that used `replicas` would
    /// copy them for each batch.
    mutating func beginTiming(_ group: ReplicaGroupID, at now: Instant) {
        guard monitor.read({ $0.isOn && !$0.commits.isTiming(group) }) else { return }
        let last = replicas.lastIndex(of: group)
        guard replicas.applied(of: group) < last else { return }
        monitor.call { $0.commits.begin(group, through: last, at: now) }
    }

    /// Records the commit time, if the replica has applied the timed batch by now.
    mutating func endTiming(_ group: ReplicaGroupID, at now: Instant) {
        guard monitor.read({ $0.commits.isTiming(group) }) else { return }
        let applied = replicas.isLeader(of: group) ? replicas.applied(of: group) : nil
        monitor.call { $0.commits.end(group, applied: applied, at: now) }
    }

    /// Has the monitor record the node's current measurements, with the lines that were logged
    /// since the last sample.
    mutating func sample(logged: [(time: WallTime, line: LogLine)], at moment: Moment) {
        let readings = readings(at: moment)
        monitor.call { $0.sample(readings, logged: logged, registrations: \.registrations) }
    }

    var state: NodeStatus.State { NodeStatus.State(of: self) }

    public mutating func report(at moment: Moment) -> StatusReport {
        let readings = readings(at: moment)
        var report = StatusReport(
            cluster: plan.cluster, node: readings.status,
            groups: GroupStatus.list(replicas, plan: plan, tables: tables, at: moment.monotonic))
        report.health = monitor.call { $0.health(readings) }
        report.holdings = NodeHoldings(of: self)
        return report
    }
}
