import FaultTesting

extension SimulationResult {
    /// These counts appear in words among the findings, and not in the line `Also tested`.
    static let casesInFindings: [CheckedCase] = [
        .green, .notGreen, .outagesTold, .oneNodeLost, .severalNodesLost, .nothingToLose,
        .oldChatsServed, .overloadsSurvived,
    ]

    /// The rows of the report: the checkers of the history, and the main ones inside the nodes.
    /// Their violations are in `violations`.
    var allFindings: [Finding] {
        func count(_ cases: CheckedCase...) -> Int { cases.reduce(0) { $0 + (checked[$1] ?? 0) } }
        func finding(_ checker: String, _ count: Int, _ lookedAt: String) -> Finding {
            Finding(checker, isExercised: count > 0, lookedAt: lookedAt)
        }
        let (answers, outages): (Int, Int) = (count(.green, .notGreen), count(.outagesTold))
        let loss: String =
            count(.oneNodeLost, .severalNodesLost) > 0 ? ", and one trial that stops nodes" : ""
        return findings + [
            finding("ElectionSafety", electionsCount, electionsCount.counting("election")),
            finding("LogsMatch", electionsCount, "the Raft logs of all replicas"),
            finding("StateMachineSafety", electionsCount, "the states of all replicas"),
            finding(
                "OperationsAreLinearizable", coordination.answersCount,
                coordination.answersCount.counting("answer") + " to ZooKeeper clients"),
            finding("GreenSurvives", answers, "\(answers.counting("answer")) of the status\(loss)"),
            finding("OperatorIsTold", outages, outages.counting("report") + " of an outage"),
            finding("GoodputReturns", count(.overloadsSurvived), "the messages after an overload"),
        ]
    }
}
