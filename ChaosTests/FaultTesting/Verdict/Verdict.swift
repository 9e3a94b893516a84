/// All that a run has left behind, and all that its verdict depends on.
public struct RunRecord: Sendable {
    public var plan: FaultPlan
    public var history: History
    public var log: FaultLog

    public init(plan: FaultPlan, history: History, log: FaultLog) {
        self.plan = plan
        self.history = history
        self.log = log
    }
}

/// The result of one checker.
public struct Finding: Sendable {
    public let checker: String
    /// How much it looked at, such as `412 messages`.
    public var lookedAt: String
    /// How many things the checker compared. In `chaos`, the checkers of `HistoryChecker` give the
    /// size of their input instead.
    public var count: Int
    public var violations: [Violation]
    /// Why the checker could not decide. Any entry here means that the run proves nothing.
    public var doubts: [String] = []

    public init(
        _ checker: String, count: Int, lookedAt: String, _ violations: [Violation] = []
    ) {
        self.checker = checker
        self.count = count
        self.lookedAt = lookedAt
        self.violations = violations
    }

    /// False if the run gave it nothing to check. That does not change the outcome of `chaos`.
    public var isExercised: Bool { count > 0 }
}

/// The results of all checkers.
public struct Verdict: Sendable {
    /// The raw value is the exit status of `chaos`.
    public enum Outcome: Int32, Sendable {
        case passed = 0
        case violated = 1
        case provesNothing = 3
    }

    public let findings: [Finding]
    /// Why the run proves nothing.
    public let doubts: [String]

    public init(_ record: RunRecord) {
        findings =
            HistoryChecker.findings(in: record.history) + Self.ofCalls(record.history)
            + Self.ofClients(record) + Self.ofLosses(record) + Self.ofService(record)
            + Self.ofOperators(record)
        doubts = record.log.doubts + findings.flatMap(\.doubts)
    }

    public var violations: [Violation] { findings.flatMap(\.violations) }

    /// A violation counts even if the run could not do all that its plan says.
    public var outcome: Outcome {
        !violations.isEmpty ? .violated : doubts.isEmpty ? .passed : .provesNothing
    }
}
