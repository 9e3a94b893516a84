import Base
import FaultTesting
import SystemIO

/// Reads the logs of nodes that have lost power, for `SyncedDataSurvives`.
///
/// If one node loses synced data, clients do not notice, because the other replicas have it. If all
/// nodes lose it, the cluster stays down and the run shows nothing more. So this class looks at the
/// logs, and stops the run at the first loss.
final class LossWatch: RunPart {
    private unowned let run: PlanRun
    private var logs = LogFollower()
    private var nextReading = WorldTime.start

    init(_ run: PlanRun) { self.run = run }

    func advance() throws(ChaosFailure) {
        guard run.hasLoad, run.now >= nextReading else { return }
        nextReading = run.now.advanced(by: 500 * Nanoseconds.millisecond)
        for node in run.files.nodes.dropLast(run.plan.lateNodes) {
            let faults = run.schedule.faults.filter {
                $0.nodes.isEmpty || $0.nodes.contains(node.id)
            }
            let violation = try SyncedDataSurvives.violation(
                of: node.id, after: faults.map(\.record), at: run.now
            ) { () throws(ChaosFailure) in
                try system { () throws(SystemCallFailure) in try logs.newLines(of: node) }
            }
            guard let violation else { continue }
            run.report(violation)
            throw .answered("\(node.id) has lost data that it had synced")
        }
    }
}
