import Base

extension Verdict {
    /// The checkers of service, processes and reports during the faults.
    static func ofService(_ record: RunRecord) -> [Finding] {
        // A simulated run has no fault log. The simulator's own checkers see inside the nodes.
        guard record.log.loadBegan != nil || !record.log.ends.isEmpty else { return [] }
        return [
            MajorityServes.finding(in: record), ReplicasCatchUp.finding(in: record),
            OperatorIsTold.finding(in: record), NodesEndForAReason.finding(in: record),
            ofLoad(record), SendsArePrompt.finding(in: record),
            SlowReadsAreAvoided.finding(in: record),
            SlowNodeCostsNothing.finding(in: record),
        ].compactMap(\.self)
    }

    /// A cluster that serves nothing would pass all other checkers. This one marks such a run as
    /// proving nothing.
    private static func ofLoad(_ record: RunRecord) -> Finding {
        let history = record.history
        let first = record.log.faults.map(\.began).min() ?? FaultLog.never
        // Leave out the attempts at nodes that have not joined yet.
        let early = history.attempts.filter {
            $0.times.upperBound < first && $0.node < record.plan.nodes - record.plan.lateNodes
        }
        // Clients also ask for what a chat's rules forbid. Then a refusal is the right answer.
        let results =
            history.sends.filter { $0.invoked < first }.map { $0.acceptedAt != nil }
            + early.map { $0.status ?? 500 < 400 || [403, 404, 409].contains($0.status) }
        let succeeded = results.count { $0 }
        var finding = Finding(
            "LoadIsServed", count: results.count,
            lookedAt: "\(results.count.groupedDigits) operations before the first fault")
        if succeeded * 2 < results.count {
            finding.doubts.append(
                "only \(succeeded) of \(results.count) operations before the first fault succeeded")
        }
        if !history.sends.contains(where: { $0.acceptedAt != nil }) {
            finding.doubts.append("the cluster accepted no message")
        }
        return finding
    }
}
