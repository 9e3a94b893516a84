public import Base

/// If `clusterctl status --may-stop` allows a node to stop, the node exits with status 0 and
/// becomes ready again after its restart.
public enum StopsAreSafe {
    /// What came of one stop.
    public struct Stop: Sendable {
        /// Whether the process ended in time, with status 0.
        public var endedWell = false
        /// Whether the next process was ready in time. Nil if the node left for good.
        public var cameBack: Bool?
        /// Whether another fault came during the stop, which `--may-stop` could not foresee.
        public var wasDisturbed = false

        public init() {}

        public var output: JSONValue {
            [
                "ended_well": .bool(endedWell), "came_back": cameBack.map { .bool($0) } ?? .null,
                "disturbed": .bool(wasDisturbed),
            ]
        }
    }

    private static let name = "StopsAreSafe"
    private static let op = "may-stop"

    /// The record of a stop that `--may-stop` has allowed. It is completed with `Stop.output`.
    public static func call(_ node: NodeID, at now: WorldTime) -> Call {
        Call(op, key: node.digits, by: "operator", at: now)
    }

    /// Nil if the operator stopped no node.
    public static func finding(in history: History) -> Finding? {
        let stops = history.calls.filter { $0.op == op && $0.outcome == .ok }
        guard !stops.isEmpty else { return nil }
        let judged = stops.filter { $0.output["disturbed"]?.bool != true }
        let violations = judged.compactMap { call -> Violation? in
            let endedWell = call.output["ended_well"]?.bool == true
            if endedWell, call.output["came_back"]?.bool != false { return nil }
            let what = endedWell ? "did not come back" : "did not end with status 0"
            var violation = Violation(name, "n\(call.key) might be stopped, but \(what) in time")
            violation.times = call.invoked...max(call.invoked, call.completed ?? call.invoked)
            return violation
        }
        let lookedAt = "\(judged.count) of \(stops.count) stops: those without another fault"
        return Finding(name, count: judged.count, lookedAt: lookedAt, violations)
    }
}
