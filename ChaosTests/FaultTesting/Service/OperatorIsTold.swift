import Base

/// `clusterctl problems` names each node that a fault has harmed for 90 s. After the healing it
/// lists no problem that a fault has caused.
public enum OperatorIsTold {
    private static let name = "OperatorIsTold"
    /// The manual allows a problem at most `delay` to appear. The checker then looks for it in the
    /// lists of the next `window`.
    private static let delay = 60 * Nanoseconds.second
    private static let window = 30 * Nanoseconds.second

    /// Faults that stop a node or a link. Others, such as a slow link, may be too mild to be
    /// reported.
    private static let severe: Set<NemesisKind> = [
        .killOne, .killLeader, .killSeveral, .killAll, .stayAway, .gracefulRestart, .pause,
        .powerOffOne, .powerOffAll, .partition, .isolate, .isolateLeader, .oneWay, .suspend,
        .partialPartition, .refusingPartition, .diskStall, .logStall, .logHangs, .diskFull,
        .loseDomain, .loseReplies,
    ]

    /// Problems that outlast their cause by 30 s or more, or come from the machine or the plan.
    private static let lasting = [
        "disk_slow", "clients_refused", "disk_full_soon", "memory_full_soon", "hook_parked",
        "backup_old", "certificate_ends", "versions_mixed", "node_notice", "purge_waits",
        "other_cluster", "single_point", "check_failing", "upgrade_unfinished", "key_suspended",
    ]

    /// The problems of a listing that a healed cluster must not have.
    public static func leftovers(in listing: FaultLog.Listing, of plan: FaultPlan)
        -> [FaultLog.Problem]
    {
        listing.problems.filter { !lasting.contains($0.code) && !isPermanent($0, in: plan) }
    }

    /// Whether the plan causes the problem from its start to its end.
    public static func isPermanent(_ problem: FaultLog.Problem, in plan: FaultPlan) -> Bool {
        let nodes = plan.nodeIDs
        return problem.code == "link_broken"
            ? plan.hasBrokenLink && problem.nodes.allSatisfy(nodes.prefix(2).contains)
            : problem.code == "clock_off" && plan.wrongClockMinutes != 0
    }

    static func finding(in record: RunRecord) -> Finding {
        let long = record.log.faults.filter {
            $0.tookEffect && $0.ended != nil && $0.times.nanoseconds >= delay + window
                && !$0.harmed.isEmpty
        }
        var finding = Finding(
            name, count: record.log.listings.isEmpty ? 0 : long.count,
            lookedAt: "\(record.log.listings.count.groupedDigits) lists of problems, \(long.count)"
                + (long.count == 1 ? " fault" : " faults") + " of 90 s or more")
        for fault in long { check(fault, record.log, into: &finding) }
        checkHealing(record, into: &finding)
        finding.count = max(finding.count, finding.violations.count)
        return finding
    }

    /// The problem must appear in time, and must still be there at the end of the fault.
    private static func check(_ fault: FaultLog.Fault, _ log: FaultLog, into finding: inout Finding)
    {
        let ends = [fault.began.advanced(by: delay + window), fault.times.upperBound]
        for node in fault.harmed {
            for end in ends where isEvident(fault, on: node, until: end, log) {
                let times = end.advanced(by: -window)...end
                let listings = log.listings.filter { $0.times.overlaps(times) }
                guard !listings.isEmpty else {
                    finding.doubts.append("clusterctl problems never ran \(times.inWords)")
                    return
                }
                if listings.contains(where: { $0.problems.contains { $0.nodes.contains(node) } }) {
                    continue
                }
                var violation = Violation(
                    name, "no problem named \(node) \(times.inWords), during \(fault.step.summary)")
                violation.times = times
                violation.operations = listings.map(sentence)
                finding.violations.append(violation)
                break
            }
        }
    }

    /// Whether the fault is of a severe kind, or has kept the node from being ready for 90 s.
    private static func isEvident(
        _ fault: FaultLog.Fault, on node: NodeID, until end: WorldTime, _ log: FaultLog
    ) -> Bool {
        // The run needs a moment to see that a node suffers.
        let since = end.advanced(by: -delay - window + 5 * Nanoseconds.second)
        let states = log.states(of: node).overlapping(since...end).map(\.value)
        guard !states.contains(.absent) else { return false }
        // A fault of some files begins only when the node uses one of them.
        if severe.contains(fault.step.kind), fault.step.files == nil { return true }
        return !states.isEmpty && states.allSatisfy { $0 != .ready && $0 != .behind }
    }

    private static func checkHealing(_ record: RunRecord, into finding: inout Finding) {
        guard let healing = record.log.healing, healing.complaints.isEmpty else { return }
        let listings = record.log.listings.filter { $0.times.lowerBound >= healing.at }
        guard let last = listings.last else {
            return finding.doubts.append("clusterctl problems never ran after the healing")
        }
        guard listings.allSatisfy({ !leftovers(in: $0, of: record.plan).isEmpty }) else { return }
        for problem in leftovers(in: last, of: record.plan) {
            var violation = Violation(
                name, "\(problem.code) is still listed after the healing: \(problem.text)")
            violation.times = healing.at...last.times.upperBound
            violation.operations = listings.map(sentence)
            finding.violations.append(violation)
        }
    }

    private static func sentence(_ listing: FaultLog.Listing) -> String {
        let problems = listing.problems.map { "\($0.code) (\($0.text))" }.joined(separator: ", ")
        return
            "clusterctl problems at \(Nanoseconds.inSeconds(listing.times.upperBound.nanoseconds))"
            + ": \(problems.isEmpty ? "none" : problems)"
    }
}
