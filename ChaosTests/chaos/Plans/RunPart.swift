import Base
import FaultTesting
import SystemIO

/// A component of a run. It injects faults, adds clients beside the workload, or observes the
/// cluster.
///
/// Most methods are called from within the event loop (`Turns`), and must not wait. Only `start`,
/// `finish`, and `begin` of a nemesis that is not `lasting` may wait, by running the loop
/// themselves.
protocol RunPart: AnyObject {
    static var nemeses: [Nemesis] { get }
    /// Lists what the plan asks of this component that it cannot do.
    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem]

    /// Called before any node starts. Keep `run` unowned.
    init(_ run: PlanRun) throws(ChaosFailure)

    /// Called whenever a configuration file is written: before each start of its node.
    func configure(_ configuration: inout ClusterFiles.Configuration)
    func prepare(_ launch: inout Machine.Launch) throws(ChaosFailure)
    /// Called as soon as a node's process has ended, before the next one starts.
    func processEnded(_ end: FaultLog.ProcessEnd) throws(ChaosFailure)

    /// Called when the workload's users exist, before the faults.
    func start() throws(ChaosFailure)

    /// Fills in the keys of `fault.step` that it draws.
    ///
    /// - Returns: false if the fault is not possible now; `fault.detail` says why.
    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool
    /// Ends a lasting fault. Then the run starts the nodes that the fault has held down.
    func end(_ fault: Fault) throws(ChaosFailure)

    /// When `advance` is due. Even without a deadline, `advance` is called every 20 ms.
    var nextDeadline: Instant? { get }
    func advance() throws(ChaosFailure)

    /// Whether the workload must go on although the cluster has healed. It must eventually become
    /// false, because the run waits for that without a limit.
    var needsLoad: Bool { get }

    /// Called when the clients have read everything, before a nemesis that ends the run.
    func finish() throws(ChaosFailure)
    /// Called last, also after a failure, while the nodes still run.
    func close() throws(ChaosFailure)
}

extension RunPart {
    static var nemeses: [Nemesis] { [] }
    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] { [] }
    func configure(_ configuration: inout ClusterFiles.Configuration) {}
    func prepare(_ launch: inout Machine.Launch) throws(ChaosFailure) {}
    func processEnded(_ end: FaultLog.ProcessEnd) throws(ChaosFailure) {}
    func start() throws(ChaosFailure) {}
    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool { unreachable("it has no nemeses") }
    func end(_ fault: Fault) throws(ChaosFailure) {}
    var nextDeadline: Instant? { nil }
    func advance() throws(ChaosFailure) {}
    var needsLoad: Bool { false }
    func finish() throws(ChaosFailure) {}
    func close() throws(ChaosFailure) {}
}
