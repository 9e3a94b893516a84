extension Verdict {
    /// The checkers of what an operator did and saw.
    static func ofOperators(_ record: RunRecord) -> [Finding] {
        [
            ReplicasAgree.finding(in: record.history), StopsAreSafe.finding(in: record.history),
            RotationLogsNobodyOut.finding(in: record), GreenSurvives.finding(in: record.history),
        ].compactMap(\.self)
    }
}
