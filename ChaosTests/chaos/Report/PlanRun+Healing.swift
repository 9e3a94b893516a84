import AdminWire
import Base
import FaultTesting

extension PlanRun {
    /// The time under load after the recovery, so that a report shows whether service is back.
    private static let recovered = Duration.seconds(2)
    /// How long a problem may still be listed when the cluster has recovered.
    private static let problemDelayMaximum = 20 * Nanoseconds.second

    /// Runs the event loop under load until the cluster has recovered, at most for `healSeconds`.
    /// Then waits until the problems of the faults are no longer listed.
    func heal() throws(ChaosFailure) {
        let since = log.faultsEnded ?? now
        _ = try writeConfiguration(for: nil)
        var healing = try askForStatus()
        while !healing.complaints.isEmpty {
            try turns.pause(.milliseconds(500))
            guard log.workingTime(within: since...now) < plan.healSeconds * Nanoseconds.second
            else { break }
            healing = try askForStatus()
        }
        log.healing = healing
        guard healing.complaints.isEmpty else {
            return say("the cluster has not recovered: \(healing.complaints[0].printable())")
        }
        say("the cluster has recovered")
        try turns.pause(Self.recovered)
        try waitForProblemsToEnd(after: healing.at)
    }

    private func askForStatus() throws(ChaosFailure) -> FaultLog.Healing {
        let asked = now
        let result = try clusterctl(["status", "--json"])
        return FaultLog.Healing(
            at: asked, complaints: result.isSuccess ? [] : complaints(in: result))
    }

    /// Why `clusterctl status` has failed, without the problems that the plan causes for the whole
    /// run.
    private func complaints(in result: Command.Result) -> [String] {
        do {
            let status = try JSONValue.parse(result.output)
            let sentences =
                ((status["exceptions"]?.array ?? []) + (status["problems"]?.array ?? []))
                .compactMap(\.string)
            guard !sentences.isEmpty else { return [result.summary] }
            let permanent = try (status["diagnosis"]?.array ?? []).map(Problem.init(from:))
                .filter { OperatorIsTold.isPermanent(FaultLog.Problem($0), in: plan) }.map(\.what)
            return sentences.filter { !permanent.contains($0) }
        } catch {
            return [result.summary]
        }
    }

    private func waitForProblemsToEnd(after healed: WorldTime) throws(ChaosFailure) {
        while true {
            let count = log.listings.count
            part(ProblemLists.self).hurry()
            try turns.wait(for: "a list of problems", within: .seconds(90)) {
                log.listings.count > count
            }
            guard let last = log.listings.last, last.times.lowerBound >= healed else { continue }
            let isLate =
                log.workingTime(within: healed...last.times.lowerBound) > Self.problemDelayMaximum
            if isLate || OperatorIsTold.leftovers(in: last, of: plan).isEmpty { return }
            try turns.pause(.seconds(1))
        }
    }
}
