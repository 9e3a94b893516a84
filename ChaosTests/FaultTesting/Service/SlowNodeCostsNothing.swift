import Base

/// When one node's disk or link has been slow for 25 s, the median probe at the other nodes takes
/// at most twice as long as without faults.
enum SlowNodeCostsNothing {
    private static let name = "SlowNodeCostsNothing"
    private static let settling = 25 * Nanoseconds.second
    /// The run notices the answer to a probe up to this much later.
    private static let noise = 20 * Nanoseconds.millisecond

    /// It looks only at faults that overlap no other one. Nil for plans without `wideRanges`.
    static func finding(in record: RunRecord) -> Finding? {
        guard record.plan.hasWideRanges, record.plan.nodes >= 3, !record.plan.hasRegions else {
            return nil
        }
        let (faults, probes) = (
            record.log.faults, record.history.calls.filter { $0.op == Probe.op }
        )
        let calm = probes.filter { probe in !faults.contains { $0.times.contains(probe.invoked) } }
        guard let usual = median(of: calm) else { return nil }
        var (figures, violations) = ([String](), [Violation]())
        for fault in faults where faults.count(where: { $0.times.overlaps(fault.times) }) == 1 {
            guard let node = slowNode(of: fault) else { continue }
            let others = probes.filter {
                $0.node != Int(node.rawValue) - 1 && fault.times.contains($0.invoked)
                    && $0.invoked >= fault.began.advanced(by: settling)
            }
            guard let time = median(of: others) else { continue }
            let figure = "\(text(time)) beside \(fault.step.kind) \(fault.step.value ?? 0)"
            figures.append(figure)
            guard time > 2 * usual + noise else { continue }
            var violation = Violation(
                name, "the median send took \(figure) on \(node), and \(text(usual)) without faults"
            )
            violation.times = fault.times
            violations.append(violation)
        }

        return Finding(
            name, count: figures.count,
            lookedAt: (["median \(text(usual))"] + figures).joined(separator: ", "),
            violations)
    }

    /// The one node that the fault makes so slow that it must hand over its leaderships. Nodes keep
    /// leading with syncs or round trips of up to 200 ms.
    private static func slowNode(of fault: FaultLog.Fault) -> NodeID? {
        let (step, value) = (fault.step, fault.step.value ?? 0)
        guard step.kind == .slowDisk && value >= 250 || step.kind == .slowLinks && value >= 125,
            step.to == nil, fault.harmed.count == 1
        else { return nil }
        return fault.harmed[0]
    }

    /// A probe that has failed counts as a long one.
    private static func median(of probes: [Call]) -> Int64? {
        guard !probes.isEmpty else { return nil }
        let times = probes.map { probe in
            guard probe.outcome == .ok, let end = probe.completed else { return settling }
            return end.nanoseconds - probe.invoked.nanoseconds
        }
        return times.sorted()[times.count / 2]
    }

    private static func text(_ nanoseconds: Int64) -> String {
        "\(Double(nanoseconds / 100_000) / 10) ms"
    }
}
