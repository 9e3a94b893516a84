import Base
import ChatWire
import FaultTesting
import SystemIO

/// The nemesis `overload`: users of its own send as fast as they can, to the nodes that `on` names
/// or to all. Their messages are not in the history.
final class Overload: RunPart {
    static let nemeses = [
        Nemesis(
            .overload, .lasting(3_000...8_000), on: .nobody, keys: [.on, .value],
            """
            `value` connections (1 to 256, by default 24) to the nodes `on`, by default all, keep \
            1,500 sends unacknowledged each. One at a time, and not with `live`
            """)
    ]
    private static let usualConnections: Int64 = 24

    private unowned let run: PlanRun
    private var users: [ExtraUser] = []
    private var fault: Fault?
    private var connections: [FloodConnection] = []

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        var found = plan.problems(withConnectionsOf: .overload, maximum: 256)
        if plan.has(.overload), plan.isLive {
            let text = "\"overload\" does not go with \"live\": the hook would get the whole flood"
            found.append(plan.problem(with: "live", text))
        }
        return found
    }

    init(_ run: PlanRun) { self.run = run }

    func start() throws(ChaosFailure) {
        guard run.plan.has(.overload) else { return }
        let values = run.plan.steps.filter { $0.kind == .overload }.compactMap(\.value)
        let count = values.reduce(Self.usualConnections, max)
        users = try ExtraUser.register(Int(count), named: "flood", in: run)
    }

    func begin(_ fault: Fault) -> Bool {
        guard self.fault == nil else { return fault.refuse("another overload lasts") }
        let named: [Machine] = fault.nodes.map { run[$0] }
        let nodes = (named.isEmpty ? run.machines.filter(\.isWanted) : named).map(\.files)
        let count = fault.step.value ?? Self.usualConnections
        connections = users.prefix(Int(count)).enumerated().map { index, user in
            FloodConnection(user, to: nodes[index % nodes.count].clients, run)
        }
        fault.step.value = count
        fault.harmed = run.machines.map(\.id)
        self.fault = fault
        return true
    }

    func advance() {
        guard let fault else { return }
        for connection in connections { connection.advance(&fault.random) }
    }

    func end(_ fault: Fault) {
        func sum(_ count: KeyPath<FloodConnection, Int>) -> Int {
            connections.reduce(0) { $0 + $1[keyPath: count] }
        }
        let errors = Set(connections.flatMap(\.errors))
        let calm = medianLatency(during: .start...(run.log.faultsBegan ?? .start))
        let flooded = medianLatency(during: fault.record.began...run.now)
        // A flood of which no message was accepted cannot be the cause of the workload's delays.
        let wasPushedBack = !errors.isDisjoint(with: [.overloaded, .rateLimited])
        let wasSlowed = calm.map { (flooded ?? 0) >= 4 * $0 } ?? false
        fault.tookEffect = sum(\.acceptedCount) > 0 && (wasPushedBack || wasSlowed)
        let latencies = [calm, flooded].map { $0.map { "\($0 / Nanoseconds.millisecond)" } ?? "?" }
        fault.detail =
            "\(sum(\.sentCount)) sends, \(sum(\.repeatedCount)) of them repeats,"
            + " \(sum(\.acceptedCount)) accepted, \(sum(\.refusedCount)) refused"
            + (errors.isEmpty ? "" : " (\(errors.map(\.rawValue).sorted().joined(separator: " ")))")
            + "; the workload's median latency went from \(latencies[0]) to \(latencies[1]) ms"
        for connection in connections { connection.close() }
        (self.fault, connections) = (nil, [])
    }

    var needsLoad: Bool { !users.isEmpty && GoodputReturns.needsLoad(run.record, at: run.now) }

    /// The median latency of the workload's messages, in nanoseconds. Unanswered messages count
    /// with their age.
    private func medianLatency(during period: ClosedRange<WorldTime>) -> Int64? {
        let now = run.now
        let latencies = run.history.sends.filter { period.contains($0.invoked) }
            .map { ($0.completed ?? now).nanoseconds - $0.invoked.nanoseconds }.sorted()
        return latencies.isEmpty ? nil : latencies[latencies.count / 2]
    }
}

extension FaultPlan {
    /// Names the steps of this kind with too many or too few connections as their `value`.
    func problems(withConnectionsOf kind: NemesisKind, maximum: Int64) -> [PlanFailure.Problem] {
        steps.filter { $0.kind == kind && !(1...maximum).contains($0.value ?? 1) }.map {
            PlanFailure.Problem(
                line: $0.line, "\"value\" of \"\(kind)\" must be 1 to \(maximum) connections")
        }
    }
}
