import AdminWire
import Base
import Configuration
import FaultTesting

/// An operator changes the longest text of a message: in the cluster, or in one node's file.
final class LimitSteps: RunPart {
    static let nemeses = [
        Nemesis(
            .setLimit, .operators, on: .nobody, keys: [.value],
            "`clusterctl set chats.textScalarsMaximum` limits a text to `value` Unicode scalars"),
        Nemesis(
            .otherLimits, .operators,
            "a node restarts with another limit in its file, which the cluster must ignore"),
    ]

    private static let key = "chats.textScalarsMaximum"
    private static let usualValues: [Int64] = [
        500, 2_000, 20_000, Int64(Limits.textScalarsMaximum),
    ]
    /// The limit that `otherLimits` writes into a file. `setLimit` cannot set this value, so a
    /// cluster that has it must have taken it from a file.
    private static let valueInFiles: Int64 = 499

    private unowned let run: PlanRun
    private var nodesWithOtherFiles: [NodeID] = []
    private var lastValue = Int64(Limits.textScalarsMaximum)

    init(_ run: PlanRun) { self.run = run }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        plan.problemsOfRestarts(by: [.otherLimits])
    }

    func configure(_ configuration: inout ClusterFiles.Configuration) {
        guard let node = configuration.reader, nodesWithOtherFiles.contains(node) else { return }
        configuration.ownSettings += SettingTable.keys.filter { $0.fullName == Self.key }.map {
            FaultPlan.Setting($0, Self.valueInFiles)
        }
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        let acting = Operator(run, fault)
        if fault.kind == .setLimit { return try setLimit(fault) }
        guard fault.nodes.allSatisfy({ acting.readyStatus(of: $0) != nil }) else {
            return fault.refuse("the node is not ready")
        }
        nodesWithOtherFiles += fault.nodes
        guard try acting.restart(fault.nodes),
            let settings = try acting.insist(["settings", "--json"])?.shape(SettingsStatus.self)
        else { return true }
        fault.tookEffect = true
        let value = settings.settings.first { $0.key == Self.key }?.value
        run.report(
            FilesSetNoLimits.violation(of: Self.key, inForce: value, valueInFile: Self.valueInFiles)
        )
        return true
    }

    private func setLimit(_ fault: Fault) throws(ChaosFailure) -> Bool {
        let others = Self.usualValues.filter { $0 != lastValue }
        let value = fault.step.value ?? fault.random.choice(of: others)
        fault.step.value = value
        let result = try run.clusterctl(["set", Self.key, "\(value)", "--json"])
        let settings = try result.shape(SettingsStatus.self)?.settings ?? []
        guard settings.contains(.init(key: Self.key, value: value)) else {
            try run.turns.pause(Operator.retryDelay)
            return fault.refuse("clusterctl set: \(result.summary)")
        }
        lastValue = value
        (fault.tookEffect, fault.detail) = (true, "\(Self.key) is \(value)")
        return true
    }
}
