public import Base

/// While the key that signs tokens is replaced, each node accepts the tokens of both keys.
/// Afterwards it accepts only those of the new key.
public enum RotationLogsNobodyOut {
    /// The key that signed a token.
    public enum Key: String, Sendable {
        case old
        case new
        /// The old key, after the last step of the rotation.
        case retired
    }

    private static let name = "RotationLogsNobodyOut"
    private static let op = "show-token"

    /// The record of one request with a token, and of the HTTP status of its answer.
    public static func call(to node: NodeID, signedBy key: Key, status: Int, at now: WorldTime)
        -> Call
    {
        var call = Call(op, key: node.digits, .text(key.rawValue), by: "operator", at: now)
        call.complete(.ok, .integer(Int64(status)), at: now)
        return call
    }

    /// Nil if the run rotated no key.
    public static func finding(in record: RunRecord) -> Finding? {
        let calls = record.history.calls.filter { $0.op == op }
        guard !calls.isEmpty else { return nil }
        // A node whose clock is far ahead rightly takes any token for expired.
        let mayExpire = record.log.faults.contains {
            [.wallJump, .clocksAhead, .oneClockAhead, .weekPasses].contains($0.step.kind)
        }
        let violations = calls.compactMap { call -> Violation? in
            let key = call.input.string ?? ""
            let isRetired = key == Key.retired.rawValue
            let status = call.output.integer
            guard isRetired ? status == 200 : status == 401 && !mayExpire else { return nil }
            let verb = isRetired ? "accepts" : "rejects"
            var violation = Violation(name, "n\(call.key) \(verb) a token of the \(key) key")
            violation.times = call.invoked...call.invoked
            return violation
        }
        var finding = Finding(
            name, count: calls.count, lookedAt: "\(calls.count) requests", violations)
        for key in [Key.old, .new, .retired].map(\.rawValue) {
            let statuses = calls.filter { $0.input.string == key }.map(\.output.integer)
            if !statuses.isEmpty, !statuses.contains(200), !statuses.contains(401) {
                finding.doubts.append("no node accepted or rejected a token of the \(key) key")
            }
        }
        return finding
    }
}
