public import Base

/// Finds wrong clocks. Nodes compare their clocks themselves, but only over open connections. A
/// node without connections would not notice that its clock is years off, and would blame its
/// certificate. So the program that collects the nodes' status reports also compares the clocks.
extension ClusterSurvey {
    /// A clock that is off by no more than this is not reported: the nodes' times are in whole
    /// seconds, and so small an error breaks no connection.
    private static let clockErrorMillisecondsMaximum: Int64 = 5_000
    /// If a node's clock is ahead by this much or more, its reports of expiring certificates are
    /// dropped. A clock that is less far ahead makes such a report only a little early.
    private static let misjudgingMillisecondsMinimum: Int64 = 3_600_000

    /// Adds the symptom `clock_off` to the report of each node whose clock is wrong, and that has
    /// not noticed it. The median clock counts as correct. A clock that is far ahead also makes its
    /// node report valid certificates as expired. Those reports are dropped if at least two other
    /// clocks show the error.
    ///
    /// - Parameters:
    ///   - times: what each node's own clock showed when the node answered.
    ///   - span: how long it took to get all answers.
    public mutating func compareClocks(_ times: SortedMap<NodeID, WallTime>, within span: Duration)
    {
        let clocks = times.map { (node: $0.key, time: $0.value.milliseconds) }
            .sorted { ($0.time, $0.node) < ($1.time, $1.node) }
        guard clocks.count > 1 else { return }
        var reference = clocks[(clocks.count - 1) / 2]
        if clocks.count == 2 {
            guard !clocks.contains(where: { reportsOwnClock($0.node) }) else { return }
            // Prefer the clock that is closer to that of the machine that asks. This is only a
            // guess, because that machine may be one of the two.
            let distances = clocks.map { abs($0.time - time.milliseconds) }
            if distances[1] < distances[0] { reference = clocks[1] }
        }
        let errorMaximum = Self.clockErrorMillisecondsMaximum + span.nanoseconds / 1_000_000
        for clock in clocks where abs(clock.time - reference.time) > errorMaximum {
            guard !reportsOwnClock(clock.node) else { continue }
            let other = clocks.count == 2 ? reference.node : nil
            blameClock(of: clock.node, aheadMilliseconds: clock.time - reference.time, of: other)
        }
    }

    private func reportsOwnClock(_ node: NodeID) -> Bool {
        let symptoms = reports.first { $0.node.node == node }?.health?.symptoms ?? []
        return symptoms.contains { $0.code == ProblemCode.clockOff.rawValue }
    }

    /// - Parameter other: the node with the only other known clock; nil if more clocks are known.
    private mutating func blameClock(of node: NodeID, aheadMilliseconds: Int64, of other: NodeID?) {
        guard let index = reports.firstIndex(where: { $0.node.node == node }) else { return }
        if other == nil, aheadMilliseconds >= Self.misjudgingMillisecondsMinimum {
            reports[index].health?.symptoms.removeAll {
                $0.code == ProblemCode.certificateEnds.rawValue
            }
        }
        var symptom = Symptom.clockOff(node, aheadMilliseconds: aheadMilliseconds, of: other)
        // A problem is reported only after it has lasted for a while. No node tracks how long this
        // symptom has lasted, so it gets that minimum at once.
        symptom.seconds = ProblemCode.clockOff.delaySeconds
        reports[index].health?.symptoms.append(symptom)
    }
}
