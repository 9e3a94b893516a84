/// Within `healSeconds` after the faults, and under load, `clusterctl status` reports nothing
/// wrong.
enum ReplicasCatchUp {
    private static let name = "ReplicasCatchUp"

    static func finding(in record: RunRecord) -> Finding {
        guard let healing = record.log.healing, let ended = record.log.faultsEnded else {
            return Finding(name, count: 0, lookedAt: "nothing: the run ended earlier")
        }
        let times = ended...max(ended, healing.at)
        let taken = record.log.workingTime(within: times)
        let lookedAt = "the status \(Nanoseconds.inSeconds(taken)) after the faults"
        let limit = record.plan.healSeconds
        if healing.complaints.isEmpty, taken <= limit * Nanoseconds.second {
            return Finding(name, count: 1, lookedAt: lookedAt)
        }
        var violation = Violation(
            name,
            "the cluster had not recovered \(limit) s after the faults"
                + (healing.complaints.first.map { ": \($0)" } ?? ""))
        violation.times = times
        violation.operations = healing.complaints.map { "clusterctl status: \($0)" }
        return Finding(name, count: 1, lookedAt: lookedAt, [violation])
    }
}
