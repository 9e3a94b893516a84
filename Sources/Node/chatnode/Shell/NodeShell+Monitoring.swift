import Base
import ClusterNode
import Configuration
import Monitoring
import SystemIO

/// Gives the node's monitor the figures that only the shell can measure, such as the process's
/// memory and CPU time. The code calls them vitals.
extension NodeShell {
    func beginMonitoring() {
        node.beginMonitoring(
            pages: ServedPages.forOperators,
            replicasCount: configuration.replicas)
    }

    /// Takes a sample in the first loop iteration of each second. The node wakes at least once a
    /// second, so this needs no timer.
    func sampleIfDue(at now: Instant) {
        let second = now.nanoseconds / 1_000_000_000
        guard second != sampledSecond else { return }
        // Read /proc only every ten seconds, because that costs more than all the rest.
        if second / 10 != sampledSecond / 10 {
            readVitals()
            readMemoryLimit()
        }
        sampledSecond = second
        readFileVitals(in: second)
        passVitals()
        handle(.sampleRequested(logged: printer.takePrinted()))
    }

    /// Gives the node the last readings, and new ones of what is quick to read.
    func passVitals() {
        vitals.cpu = ProcessorClock.ofThisProcess()
        vitals.syncs = disk.syncs
        vitals.restartObstacles = fileWatch.restartObstacles
        vitals.lacksTrustedNetworks =
            keepsOldRules && configuration.lacksTrustedNetworks(for: settings.node)
        handle(.vitalsMeasured(vitals))
    }

    private func readMemoryLimit() {
        do throws(SystemCallFailure) {
            vitals.memoryBytesMaximum = try settings.share.memoryBytesMaximum(
                residentBytes: Int(vitals.residentBytes))
        } catch {
            printer.print(ShellObservation.usageUnreadable(error))
        }
    }
}
