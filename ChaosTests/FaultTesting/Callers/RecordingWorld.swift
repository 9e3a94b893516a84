public import HTTPWire

/// The world of callers that act while some of their requests are unanswered. They record their
/// calls in the history, where a checker judges them later.
public protocol RecordingWorld: CallerWorld {
    /// A request whose response has not been read yet.
    associatedtype OpenRequest

    /// The nodes that `loseReplies` harms now. Callers use the list to choose their nodes. No
    /// checker depends on it.
    var nodesLosingReplies: [Int] { get }

    /// Sends the request once, and returns at once.
    ///
    /// - Parameter timeout: in nanoseconds.
    mutating func open(_ request: Request, at node: Int, within timeout: Int64) -> OpenRequest
    /// Waits for the response. Returns nil if none comes in time.
    mutating func response(to request: OpenRequest) -> HTTPResponse?
    /// Adds a completed call to the run's history.
    mutating func record(_ call: Call)
}

extension FaultPlan {
    /// Why the plan cannot have `opposites` or `cursors`. Only one `Caller` can act during the
    /// faults. The callers of these keys do not renew their tokens, so no wall clock may jump.
    public var problemsOfRecordingCallers: [PlanFailure.Problem] {
        guard hasOpposites || hasCursors else { return [] }
        let key: String = hasOpposites ? "opposites" : "cursors"
        let drawn: [NemesisKind] = nemeses ?? (steps.isEmpty ? NemesisKind.ordinary : [])
        let kinds: [NemesisKind] = drawn + steps.map(\.kind)
        let clocks: [NemesisKind] = [.wallJump, .weekPasses, .clocksAhead, .oneClockAhead]
        let callers: [(key: String, isSet: Bool)] = [
            ("cursors", hasOpposites && hasCursors), ("acquaintances", acquaintances > 0),
            ("correspondents", hasCorrespondents), ("deletions", hasDeletions), ("check", hasCheck),
            ("thefts", hasThefts), ("readers", hasReaders), ("phones", hasPhones),
            ("bucket", hasBucket), ("revocations", hasRevocations),
        ]
        let others: [String] =
            callers.filter(\.isSet).map(\.key) + clocks.filter(kinds.contains).map(\.rawValue)
        var texts: [String] = others.map { "does not go with \"\($0)\"" }
        if hasOpposites, !kinds.contains(.loseReplies) { texts.append("needs \"loseReplies\"") }
        return texts.map { problem(with: key, "\"\(key)\" \($0)") }
    }
}
