public import Base

/// Checks that `clusterctl status` is right when it exits with 0. Every chat must then still be
/// served after the loss of any one node, host or zone that its `must_not_fail` does not list.
public enum GreenSurvives {
    public static let name = "GreenSurvives"
    private static let op = "lose-domain"

    /// The record of one trial, in which the run kills the nodes of `domain`. It ends as `ok`, or
    /// as `fail` with the reason.
    public static func call(_ domain: FailureDomain, chatsCount: Int, at now: WorldTime) -> Call {
        Call(op, key: "\(domain)", .integer(Int64(chatsCount)), by: "operator", at: now)
    }

    /// Nil if the run has made no trial.
    public static func finding(in history: History) -> Finding? {
        let trials = history.calls.filter { $0.op == op && $0.outcome != .info }
        guard !trials.isEmpty else { return nil }
        let violations = trials.filter { $0.outcome == .fail }.map { call in
            var violation = Violation(
                name,
                "the status did not need \(call.key), but not all chats were served without it: "
                    + (call.output.string ?? ""))
            violation.times = call.invoked...max(call.invoked, call.completed ?? call.invoked)
            return violation
        }
        let lookedAt = trials.map { "\($0.input.integer ?? 0) chats without \($0.key)" }
        return Finding(
            name, count: trials.count { $0.input.integer ?? 0 > 0 },
            lookedAt: lookedAt.joined(separator: ", "), violations)
    }
}
