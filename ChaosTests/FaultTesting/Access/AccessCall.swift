import Base

/// A `Call` with an `AccessOperation`, as the checker reads it.
struct AccessCall {
    /// The call's index in `History.calls`.
    let index: Int
    let operation: AccessOperation
    let call: Call

    init?(_ call: Call, index: Int) {
        guard let operation = AccessOperation(rawValue: call.op) else { return nil }
        (self.index, self.operation, self.call) = (index, operation, call)
    }

    var actor: UserID? { call.input["by"]?.string.flatMap(UserID.init(digits:)) }
    var target: UserID? { call.input["user"]?.string.flatMap(UserID.init(digits:)) }
    var invite: Int64? { call.input["invite"]?.integer }

    /// The other members of a new group.
    var members: [UserID] {
        (call.input["members"]?.array ?? []).compactMap { $0.string.flatMap(UserID.init(digits:)) }
    }

    /// The status of the answer, and the time from the call to the answer. Nil unless the answer
    /// says something about rights, which a timeout or `limit_reached` does not.
    var answer: (status: Int64, times: ClosedRange<WorldTime>)? {
        guard call.outcome != .info, let status = call.output["status"]?.integer, status != 408,
            call.output["code"]?.string != "limit_reached", let completed = call.completed
        else { return nil }
        return (status, call.invoked...max(call.invoked, completed))
    }

    var sentence: String {
        let (input, output) = (call.input.encoded().text ?? "", call.output.encoded().text ?? "")
        let end = call.completed.map { "\(call.outcome.rawValue) \(output) at \($0)" }
        return "\(call.caller): \(call.op) \(call.key) \(input) at \(call.invoked),"
            + " \(end ?? "no answer")"
    }
}
