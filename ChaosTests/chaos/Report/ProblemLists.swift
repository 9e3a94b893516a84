import AdminWire
import Base
import FaultTesting

/// Runs `clusterctl problems` every few seconds under load, and records what it lists.
final class ProblemLists: RunPart {
    private static let interval = 3 * Nanoseconds.second
    /// The time limit of `clusterctl problems`, which waits 5 s for each node that hangs.
    private static let timeout = 60 * Nanoseconds.second
    private static let problemsMaximum = 50

    private unowned let run: PlanRun
    private var running: (command: Command, since: WorldTime)?
    private var next = WorldTime.start

    init(_ run: PlanRun) { self.run = run }

    /// Begins the next list without the usual pause.
    func hurry() { next = run.now }

    func advance() throws(ChaosFailure) {
        guard let (command, since) = running else {
            guard run.hasLoad, run.now >= next else { return }
            running = (try run.startClusterctl(["problems", "--json"]), run.now)
            next = run.now.advanced(by: Self.interval)
            return
        }
        let result = try command.result()
        guard result != nil || run.now > since.advanced(by: Self.timeout) else { return }
        running = nil
        let problems = result.map(problems) ?? [noAnswer("the program did not end")]
        run.log.listings.append(FaultLog.Listing(times: since...run.now, problems))
    }

    private func problems(in result: Command.Result) -> [FaultLog.Problem] {
        do throws(AdminFailure) {
            return try Problem.decodeList(result.output).prefix(Self.problemsMaximum)
                .map(FaultLog.Problem.init)
        } catch {
            return [noAnswer(result.summary)]
        }
    }

    /// The entry for a call that printed no list. If no node is reachable, it counts as naming all
    /// nodes, because the operator then knows that all are down.
    private func noAnswer(_ text: String) -> FaultLog.Problem {
        let nodes = run.watch.reports.isEmpty ? run.members : []
        return FaultLog.Problem(FaultLog.Problem.noAnswer, nodes: nodes, text: text)
    }
}

extension FaultLog.Problem {
    /// Finds the nodes that the problem names. A problem of a link or a group has them only in its
    /// sentence.
    init(_ problem: Problem) {
        // Ignore the details in brackets. They name other nodes too, such as one that relays for a
        // broken link.
        let subject = problem.what.prefix { $0 != "(" }
        let named = subject.split { !$0.isLetter && !$0.isNumber }.compactMap { word in
            word.hasPrefix("n")
                ? UInt8(word.dropFirst()).flatMap { $0 > 0 ? UInt16($0) : nil } : nil
        }
        self.init(
            problem.code,
            nodes: problem.node.map { [$0] } ?? Set(named).sorted().map { NodeID($0) },
            text: String(problem.what.prefix(300)))
    }
}
