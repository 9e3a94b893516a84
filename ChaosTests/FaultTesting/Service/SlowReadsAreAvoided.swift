import Base
import Placement

/// What must hold during `slowDiskReads`, from 20 s after a client has first waited for a read:
///
/// - While only one node has had slow reads, no request at any node takes a second.
/// - A problem names a slow node and its reads.
///
/// And however many nodes are slow, no message group moves more often than it has voters.
public enum SlowReadsAreAvoided {
    private static let name: String = "SlowReadsAreAvoided"
    private static let settling: Int64 = 20 * Nanoseconds.second
    /// A request that takes this long has waited for a read. Shorter reads are hard to tell from a
    /// busy machine, so their faults are judged only by the moves.
    private static let waitMilliseconds: Int64 = 1_000

    /// Nil unless `slowDiskReads` is the plan's only fault, since others delay requests too. It
    /// looks only at faults that overlap no other one.
    public static func finding(in record: RunRecord) -> Finding? {
        let kinds: [NemesisKind] = record.plan.steps.map(\.kind) + (record.plan.nemeses ?? [])
        guard Set(kinds) == [.slowDiskReads], record.plan.nodes >= 3 else { return nil }
        let faults: [FaultLog.Fault] = record.log.faults
        var violations: [Violation] = []
        var judgedCount: Int = 0
        for fault in faults where faults.count(where: { $0.times.overlaps(fault.times) }) == 1 {
            violations += excessMoves(during: fault, record.log)
            guard let settled = settledTimes(of: fault, record) else { continue }
            if let silence = silence(about: fault, during: settled, record.log) {
                violations.append(silence)
            }
            let slowed: Set<NodeID> = Set(
                faults.filter { $0.began <= fault.began }.flatMap(\.harmed))
            guard slowed.count == 1 else { continue }
            let attempts: [History.Attempt] = attempts(beginningIn: settled, record)
            judgedCount += attempts.count
            guard let late = attempts.first(where: { hasWaited($0, record.log) }) else { continue }
            violations.append(
                violation(
                    "a request at n\(late.node + 1) still waited", late.times, during: fault))
        }
        return Finding(
            name, count: judgedCount,
            lookedAt: "\(judgedCount.groupedDigits) requests beside a node with slow reads",
            violations)
    }

    /// The period in which the cluster must have reacted to the fault. A node cannot notice the
    /// fault before it reads, so the period begins 20 s after the first slow request. Nil if there
    /// was no such request, or if the fault ended before those 20 s.
    private static func settledTimes(of fault: FaultLog.Fault, _ record: RunRecord)
        -> ClosedRange<WorldTime>?
    {
        let waits: [WorldTime] = attempts(beginningIn: fault.times, record)
            .filter { hasWaited($0, record.log) }.map(\.times.lowerBound)
        guard fault.step.value ?? 0 >= waitMilliseconds,
            let start = waits.min()?.advanced(by: settling), start < fault.times.upperBound
        else { return nil }
        return start...fault.times.upperBound
    }

    private static func attempts(beginningIn times: ClosedRange<WorldTime>, _ record: RunRecord)
        -> [History.Attempt]
    {
        record.history.attempts.filter { times.contains($0.times.lowerBound) }
    }

    private static func hasWaited(_ attempt: History.Attempt, _ log: FaultLog) -> Bool {
        log.workingTime(within: attempt.times) >= waitMilliseconds * Nanoseconds.millisecond
    }

    /// Returns a violation if no problem names the node's reads. Reads of several seconds may be
    /// reported as `disk_stalled` instead of `disk_slow`.
    private static func silence(
        about fault: FaultLog.Fault, during times: ClosedRange<WorldTime>, _ log: FaultLog
    ) -> Violation? {
        guard let listing = log.listings.last(where: { $0.times.clamped(to: times) == $0.times })
        else { return nil }
        let isTold: Bool = listing.problems.contains { problem in
            ["disk_slow", "disk_stalled"].contains(problem.code)
                && problem.text.split(separator: " ").contains { $0.hasPrefix("read") }
                && problem.nodes.contains(where: fault.harmed.contains)
        }
        return isTold ? nil : violation("no problem named the reads", listing.times, during: fault)
    }

    private static func excessMoves(during fault: FaultLog.Fault, _ log: FaultLog) -> [Violation] {
        let groups: Set<ReplicaGroupID> = Set(log.groupSightings.map(\.group))
        return groups.sorted().filter(GroupNumbers.storesMessages).compactMap { group in
            let seen: [FaultLog.GroupSighting] =
                log.sightings(of: group).overlapping(fault.times).map(\.value)
            let leaders: [NodeID] = seen.compactMap(\.leader)
            let movesCount: Int = zip(leaders, leaders.dropFirst()).count { $0 != $1 }
            guard movesCount > seen.map(\.voters.count).max() ?? 0 else { return nil }
            return violation("\(group) moved \(movesCount) times", fault.times, during: fault)
        }
    }

    private static func violation(
        _ what: String, _ times: ClosedRange<WorldTime>, during fault: FaultLog.Fault
    ) -> Violation {
        var violation: Violation = Violation(
            name, "\(what) \(times.inWords), during \(fault.step.summary)")
        violation.times = times
        return violation
    }
}
