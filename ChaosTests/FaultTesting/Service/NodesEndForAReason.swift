import Base

/// A process ends only by the run's signal, or by a fault that allows it, with the status that
/// `chatnode --help` gives for that case.
enum NodesEndForAReason {
    private enum Ending: Hashable {
        case status(Int32)
        case signal(Int32)

        static let stopped = status(0)
        static let diskFailed = status(70)
        static let startRefused = status(78)
        static let killed = signal(9)
        static let terminated = signal(15)
    }

    private static let name = "NodesEndForAReason"
    /// How long after a fault the end of its process may be noticed.
    private static let delayMaximum = 5 * Nanoseconds.second

    /// How a process may end by itself during a fault of its node.
    private static let allowed: [NemesisKind: [Ending]] = [
        .failSync: [.diskFailed],
        .readError: [.diskFailed, .startRefused],
        .damage: [.diskFailed, .startRefused],
        .downgrade: [.startRefused],
        // Lost directory entries can leave a node with snapshots but without a log.
        .lyingSync: [.startRefused],
        // The preloaded library sends the signal.
        .killMidWrite: [.killed],
        // The plan's author may signal a node, or take away what it needs for its files.
        .command: [.stopped, .killed, .terminated, .diskFailed],
    ]

    /// During these faults, a node that gets SIGTERM may exit with the status of a failed disk.
    private static let hangingDisks: Set<NemesisKind> = [
        .diskStall, .logStall, .readStall, .readsHang, .filesHang, .logHangs,
    ]

    static func finding(in record: RunRecord) -> Finding {
        let log = record.log
        let violations = log.ends.filter { !hasReason($0, log) }.map { end in
            let how = end.exitCode.map { "with status \($0)" } ?? "by signal \(end.signal ?? 0)"
            let why = end.request == .stop ? "after SIGTERM" : "although no fault allows that"
            var violation = Violation(name, "\(end.node) ended \(how) \(why); see its log")
            violation.times = end.at...end.at
            return violation
        }
        let count = log.ends.count
        return Finding(
            name, count: count,
            lookedAt: count == 1 ? "1 end of a process" : "\(count) ends of processes",
            violations)
    }

    private static func hasReason(_ end: FaultLog.ProcessEnd, _ log: FaultLog) -> Bool {
        let ending = end.exitCode.map(Ending.status) ?? .signal(end.signal ?? 0)
        let kinds = log.faults.filter { fault in
            (fault.harmed.contains(end.node) || fault.step.kind == .command)
                && fault.began <= end.at
                && end.at <= fault.times.upperBound.advanced(by: delayMaximum)
        }.map(\.step.kind)
        if kinds.contains(where: { allowed[$0]?.contains(ending) == true }) { return true }
        if ending == .startRefused, wasDismissed(end, log) { return true }
        // A node whose data was wiped cannot begin a new log on a full disk.
        let wasWiped = log.faults.contains {
            $0.step.kind == .wipe && $0.harmed.contains(end.node) && $0.began <= end.at
        }
        if ending == .startRefused, wasWiped, kinds.contains(.diskFull) { return true }
        return switch end.request {
        case .kill: ending == .killed
        case .stop:
            ending == .stopped || ending == .terminated && !hasServed(before: end, log)
                || ending == .diskFailed && kinds.contains(where: hangingDisks.contains)
        case .none: false
        }
    }

    private static func wasDismissed(_ end: FaultLog.ProcessEnd, _ log: FaultLog) -> Bool {
        log.faults.contains {
            guard $0.step.kind == .dismissNodes, case .nodes(let nodes) = $0.step.on else {
                return false
            }
            return nodes.contains(end.node) && $0.began <= end.at
        }
    }

    /// A process that has only just started does not handle SIGTERM yet.
    private static func hasServed(before end: FaultLog.ProcessEnd, _ log: FaultLog) -> Bool {
        let earlier = log.ends.last { $0.node == end.node && $0.at < end.at }?.at ?? .start
        return log.nodeSightings.contains {
            $0.node == end.node && earlier <= $0.at && $0.at <= end.at
                && ($0.state == .ready || $0.state == .behind)
        }
    }
}
