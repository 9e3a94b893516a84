public import Base

/// What `Correspondents` need from a run besides sending requests.
public protocol CorrespondentsWorld: CallerWorld {
    /// Nil until the faults begin.
    var faultsBegan: WorldTime? { get }
    /// Whether the cluster has recovered from the faults.
    var isSettled: Bool { get }

    /// Gives `body` the node, the name and the content of each data file whose name is wanted. It
    /// may leave out files that have no `ContentMarker`.
    mutating func readFiles(
        where isWanted: (String) -> Bool, _ body: (Int, String, Bytes) -> Void)
}

extension FaultPlan {
    /// Why the plan cannot have `correspondents`. Only one `Caller` can act during the faults, and
    /// the checkers tolerate only one clock that is ahead.
    public var problemsOfCorrespondents: [PlanFailure.Problem] {
        guard hasCorrespondents else { return [] }
        let drawn = nemeses ?? (steps.isEmpty ? NemesisKind.ordinary : [])
        let clocks: [NemesisKind] = [.wallJump, .weekPasses, .clocksAhead]
        let others =
            clocks.filter((drawn + steps.map(\.kind)).contains).map(\.rawValue)
            + (acquaintances > 0 ? ["acquaintances"] : [])
        return others.map(problemOfCorrespondents)
    }

    public func problemOfCorrespondents(with other: String) -> PlanFailure.Problem {
        problem(with: "correspondents", "\"correspondents\" does not go with \"\(other)\"")
    }
}
