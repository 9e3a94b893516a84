public import Base

/// No send of a steady client waits longer than a second, unless a fault has just harmed a node.
///
/// Joins, moves, splits and removals harm no node, so they are no excuse.
public enum SendsArePrompt {
    private static let name = "SendsArePrompt"
    private static let op = "slowest-send"
    private static let waitMaximum = Nanoseconds.second
    /// How long sends may still be slow after a fault. Meanwhile the node's registration expires,
    /// its users move to other nodes, and the node catches up.
    private static let aftermath = 10 * Nanoseconds.second

    /// The record of the slowest among the `count` sends of one second.
    public static func call(to chat: ChatID, _ times: ClosedRange<WorldTime>, among count: Int)
        -> Call
    {
        var call = Call(
            op, key: "\(chat)", .text("\(count)"), by: "steady", at: times.lowerBound)
        call.complete(.ok, at: times.upperBound)
        return call
    }

    /// Nil in a run without steady clients.
    public static func finding(in record: RunRecord) -> Finding? {
        let calls = record.history.calls.filter { $0.op == op }
        guard !calls.isEmpty else { return nil }
        let harms = record.log.faults.filter { !$0.harmed.isEmpty }.map {
            $0.began...$0.times.upperBound.advanced(by: aftermath)
        }
        var violations: [Violation] = []
        var longest = (calm: Int64(0), harmed: Int64(0))
        for call in calls {
            let times = call.invoked...max(call.invoked, call.completed ?? call.invoked)
            let waited = record.log.workingTime(within: times)
            guard !harms.contains(where: times.overlaps) else {
                longest.harmed = max(longest.harmed, waited)
                continue
            }
            longest.calm = max(longest.calm, waited)
            guard waited > waitMaximum else { continue }
            var violation = Violation(
                name, "a send to \(call.key) waited \(Nanoseconds.inSeconds(waited)) without a harm"
            )
            violation.times = times
            violations.append(violation)
        }
        let count = calls.reduce(0) { $0 + Int($1.input.string.flatMap { UInt32($0) } ?? 0) }
        return Finding(
            name, count: count,
            lookedAt: "\(count.groupedDigits) sends; longest wait"
                + " \(longest.calm / Nanoseconds.millisecond) ms, after a harm"
                + " \(longest.harmed / Nanoseconds.millisecond) ms", violations)
    }
}
